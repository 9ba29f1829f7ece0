package org.rmqtt.api.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyClockTest {
    private static final long HOUR = 3_600_000;

    private long now = 1_800_000_000_000L;
    private long error;
    private long suspended;
    private long pauseAfterRead;
    private final SteadyClock clock =
            new SteadyClock(this::readSystem, () -> (now - suspended) * 1_000_000, () -> suspended);

    private long readSystem() {
        long millis = now + error;
        now += pauseAfterRead;
        pauseAfterRead = 0;
        return millis;
    }

    @ParameterizedTest
    @ValueSource(longs = {1000, -1000, HOUR, -HOUR, 400_000 * HOUR, -400_000 * HOUR})
    void aStepIsAbsorbedBeforeAnyReadSeesIt(long step) {
        now += 5000;
        error = step;

        assertThat(clock.millis()).isEqualTo(now);
        assertThat(clock.offsetMillis()).isEqualTo(-step);
        error = 0;
        assertThat(clock.offsetMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, HOUR, -HOUR})
    void aSuspendCountsAlsoTogetherWithAStep(long step) {
        now += 8 * HOUR;
        suspended += 8 * HOUR;
        error = step;

        assertThat(clock.millis()).isEqualTo(now);
    }

    @Test
    void aPauseBetweenTheTwoReadingsIsNoStep() {
        pauseAfterRead = 5000;

        assertThat(clock.millis()).isEqualTo(now);
        assertThat(clock.offsetMillis()).isZero();
    }

    @Test
    void aSlewIsFollowed() {
        for (int second = 0; second < 10_000; second++) {
            now += 1000;
            error++;
            assertThat(clock.millis()).isEqualTo(now + error);
        }
    }
}
