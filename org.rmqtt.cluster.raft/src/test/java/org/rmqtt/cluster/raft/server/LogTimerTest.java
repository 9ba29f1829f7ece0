package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogTimerTest {
    private long millis;
    private final LogTimer timer = new LogTimer(() -> millis * 1_000_000);

    @Test
    void aBusyLogThatMakesProgressIsNotStalled() {
        for (int flushed = 0; flushed < 5; flushed++) {
            millis += 2000;
            assertThat(timer.latencyMillis(flushed, flushed + 100)).isZero();
        }
        millis += 2000;
        assertThat(timer.latencyMillis(4, 200)).isEqualTo(2000);
        assertThat(timer.latencyMillis(200, 200)).isZero();
    }

    @Test
    void aSlowSyncCountsWhileItRunsAndUntilTheNextOne() {
        timer.syncMark(true, () -> {
            millis += 2000;
            assertThat(timer.latencyMillis(0, 0)).isEqualTo(2000);
        });
        timer.syncMark(false, () -> millis += 3);
        assertThat(timer.latencyMillis(0, 0)).isEqualTo(2000);
        timer.probe();
        timer.syncMark(false, () -> millis += 3);
        assertThat(timer.latencyMillis(0, 0)).isEqualTo(3);
    }
}
