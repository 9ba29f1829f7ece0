package org.rmqtt.api.security.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.security.AuthDecision;

class ServerOutageTest {
    @Test
    void onlyAFailedProbeConfirmsAnOutage() {
        ServerOutage outage = new ServerOutage("test");
        assertThat(outage.failed("one user")).isEqualTo(AuthDecision.UNAVAILABLE);
        outage.probeFailed("refused");
        assertThat(outage.failed("refused")).isEqualTo(AuthDecision.OUTAGE);
        outage.probeSucceeded();
        assertThat(outage.failed("one user")).isEqualTo(AuthDecision.UNAVAILABLE);
    }
}
