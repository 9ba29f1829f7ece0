package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a journal is full, and when it is not any more. */
class QuotaTest {
    private static final long MB = 1024 * 1024;

    @Test
    void aJournalThatWasFullDoesNotGoBackAndForth() {
        Quota quota = Quota.of(16 * MB, 1000 * MB);
        assertThat(quota.isUsedUp(14 * MB, false)).isFalse();
        assertThat(quota.isUsedUp(14 * MB + 1, false)).isTrue();
        assertThat(quota.isUsedUp(13 * MB + 1, true)).isTrue();
        assertThat(quota.isUsedUp(13 * MB, true)).isFalse();
    }
}
