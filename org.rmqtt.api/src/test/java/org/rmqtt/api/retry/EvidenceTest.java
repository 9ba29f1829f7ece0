package org.rmqtt.api.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.retry.FailurePolicy.Attempts;
import org.rmqtt.api.retry.FailurePolicy.Verdict;

class EvidenceTest {
    private final FailurePolicy policy = new FailurePolicy(10, 1000, new SplittableRandom(1));
    private final FailurePolicy.Receiver receiver = new FailurePolicy.Receiver();

    private Attempts send(Attempts message) {
        policy.started(message, receiver, 0);
        return message;
    }

    private Verdict fail(Attempts message) {
        return policy.failed(message, receiver, 2, 0);
    }

    @Test
    void aSuccessThatIsSlowerThanTheRetryIsEvidence() {
        Attempts bad = send(new Attempts());
        Attempts good = send(new Attempts());
        assertThat(List.of(fail(bad), fail(send(bad)))).containsOnly(Verdict.RETRY);

        policy.succeeded(good, receiver, 0);

        assertThat(fail(send(bad))).isEqualTo(Verdict.DEAD_LETTER);
    }

    @Test
    void anOutageThatReturnsMakesNoDeadLetterHoweverLongItLasts() {
        Attempts recovered = send(new Attempts());
        Attempts good = send(new Attempts());
        fail(recovered);
        fail(good);
        policy.succeeded(send(recovered), receiver, 0);

        for (long now = 0; now < 600_000; now += 30_000) {
            policy.started(good, receiver, now);
            assertThat(policy.failed(good, receiver, 5, now)).as("at %d", now).isEqualTo(Verdict.RETRY);
        }

        policy.succeeded(send(new Attempts()), receiver, 600_000);
        assertThat(fail(send(good))).isEqualTo(Verdict.DEAD_LETTER);
    }

    @Test
    void aWindowThatFailsAtOnceCostsOneBackoffAndBlamesNoMessage() {
        List<Attempts> window =
                Stream.generate(() -> send(new Attempts())).limit(64).toList();
        window.forEach(this::fail);
        assertThat(receiver.isReady(9)).isFalse();
        assertThat(receiver.isReady(10)).isTrue();

        policy.succeeded(send(window.get(0)), receiver, 0);

        assertThat(fail(send(window.get(1)))).isEqualTo(Verdict.RETRY);
    }
}
