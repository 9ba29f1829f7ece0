package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The rate at which a link may fail to log in during an automatic ban. */
class BannedLinkAttemptsTest {
    @Test
    void onlyAFailedAttemptDelaysTheNextOfItsLink() {
        BannedLinkAttempts attempts = new BannedLinkAttempts();
        assertThat(attempts.tryAcquire("a", 0)).isTrue();
        attempts.succeeded("a");
        assertThat(attempts.tryAcquire("a", 0)).isTrue();

        assertThat(attempts.tryAcquire("a", BannedLinkAttempts.INTERVAL_NANOS - 1))
                .isFalse();
        assertThat(attempts.tryAcquire("b", 1)).isTrue();
        assertThat(attempts.tryAcquire("a", BannedLinkAttempts.INTERVAL_NANOS)).isTrue();
    }
}
