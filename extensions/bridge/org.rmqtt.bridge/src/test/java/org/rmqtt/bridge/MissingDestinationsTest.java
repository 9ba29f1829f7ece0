package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MissingDestinationsTest {
    private final AtomicLong seconds = new AtomicLong();
    private final MissingDestinations missing =
            new MissingDestinations(Duration.ofSeconds(15), () -> TimeUnit.SECONDS.toNanos(seconds.get()));

    private boolean missedAt(long second) {
        seconds.set(second);
        missing.missed("a");
        return missing.isOverdue("a");
    }

    @Test
    void isOverdueAfterTwoTimeoutsUntilItIsFound() {
        assertThat(List.of(missedAt(0), missedAt(29), missedAt(30))).containsExactly(false, false, true);
        missing.found("a");
        assertThat(missedAt(31)).isFalse();
    }

    @Test
    void anOldReportStartsANewGracePeriod() {
        assertThat(List.of(missedAt(0), missedAt(1000))).containsOnly(false);
    }
}
