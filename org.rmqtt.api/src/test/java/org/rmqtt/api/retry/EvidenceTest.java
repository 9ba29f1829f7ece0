package org.rmqtt.api.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.retry.FailurePolicy.Attempts;
import org.rmqtt.api.retry.FailurePolicy.Verdict;

class EvidenceTest {
    private final FailurePolicy policy = new FailurePolicy(10, 1000, 60_000, new SplittableRandom(1));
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
