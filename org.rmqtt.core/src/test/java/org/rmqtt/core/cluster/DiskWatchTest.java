package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.journal.TimedStore;

class DiskWatchTest {
    private static final DiskWatch.Limits DEFAULTS = new DiskWatch.Limits(1000, 10_000);

    private final DiskWatch watch = new DiskWatch();

    private record Store(String location, long latencyMillis) implements TimedStore {
        @Override
        public void probe() {}
    }

    /** Returns whether the disk has failed by the end of the hang. */
    private boolean hang(int seconds) {
        for (long age = DiskWatch.SAMPLE_MILLIS; age <= 1000L * seconds; age += DiskWatch.SAMPLE_MILLIS) {
            watch.sample(new Store("journal", age), DEFAULTS, false);
        }
        return watch.failure() != null;
    }

    /** Returns whether the disk still counts as failed afterwards. */
    private boolean work(int seconds) {
        for (long millis = 0; millis < 1000L * seconds; millis += DiskWatch.SAMPLE_MILLIS) {
            watch.sample(new Store("journal", 1), DEFAULTS, false);
        }
        return watch.failure() != null;
    }

    @ParameterizedTest
    @CsvSource({"7,1,2", "3,1,5", "5,5,3", "9,8,2"})
    void repeatedHangsAddUpAndTheFailureOutlastsThePauses(int hangSeconds, int workSeconds, int failingHang) {
        for (int hangs = 1; hangs < 20; hangs++) {
            assertThat(hang(hangSeconds)).isEqualTo(hangs >= failingHang);
            assertThat(work(workSeconds)).isEqualTo(hangs >= failingHang);
        }
    }

    @ParameterizedTest
    @CsvSource({"8,30", "2,5", "1,0"})
    void occasionalHangsNeverAddUp(int hangSeconds, int workSeconds) {
        for (int hangs = 0; hangs < 100; hangs++) {
            assertThat(hang(hangSeconds)).isFalse();
            work(workSeconds);
        }
    }

    @Test
    void aDiskRecoversAfterTheTimeoutAndBeginsWithAnEmptyWindow() {
        assertThat(hang(60)).isTrue();
        assertThat(work(9)).isTrue();
        assertThat(work(1)).isFalse();
        assertThat(hang(8)).isFalse();
    }

    @Test
    void aTimeoutOfZeroEndsAFailure() {
        assertThat(hang(60)).isTrue();
        watch.sample(new Store("journal", 60_000), new DiskWatch.Limits(1000, 0), false);
        assertThat(watch.failure()).isNull();
    }
}
