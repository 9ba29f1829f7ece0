package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;

class AdmissionWatchTest {
    private static final long SECOND = 1_000_000_000;

    private final AdmissionWatch watch = new AdmissionWatch();

    private void refuseAt(ReasonCode reason, long... seconds) {
        LongStream.of(seconds).forEach(second -> watch.refused(new Refusal(reason, "the cause"), second * SECOND));
    }

    @ParameterizedTest
    @CsvSource({"SERVER_UNAVAILABLE", "QUOTA_EXCEEDED"})
    void tenSecondsOfRefusalsAreAnOutageUntilAClientIsAcceptedOrNoneTries(ReasonCode reason) {
        refuseAt(reason, 0, 9);
        assertThat(watch.outage(9 * SECOND)).isEmpty();
        refuseAt(reason, 10);
        assertThat(watch.outage(10 * SECOND))
                .contains(new AdmissionWatch.Outage("every CONNECT has been refused for 10 s: the cause", false));
        assertThat(watch.outage(20 * SECOND)).isEmpty();
        watch.accepted();
        assertThat(watch.outage(10 * SECOND)).isEmpty();
    }

    @Test
    void anOutageThatAProbeConfirmsIsAFailureOfTheNode() {
        LongStream.of(0, 5, 10)
                .forEach(second -> watch.refused(Refusal.of((AuthDecision.Deny) AuthDecision.OUTAGE), second * SECOND));
        assertThat(watch.outage(10 * SECOND).orElseThrow().isNodeFailure()).isTrue();
    }

    @Test
    void wrongPasswordsAndIsolatedRefusalsAreNoOutage() {
        refuseAt(ReasonCode.BAD_USER_NAME_OR_PASSWORD, 0, 5, 10);
        assertThat(watch.outage(10 * SECOND)).isEmpty();
        refuseAt(ReasonCode.SERVER_UNAVAILABLE, 10, 30);
        assertThat(watch.outage(30 * SECOND)).isEmpty();
    }
}
