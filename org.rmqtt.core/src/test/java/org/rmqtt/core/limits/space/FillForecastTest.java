package org.rmqtt.core.limits.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.core.limits.capacity.StoreUsage;

class FillForecastTest {
    private static final long LIMIT = 36_000_000_000L;

    /** The forecast of each second, for a size by second. */
    private static List<Optional<Duration>> forecasts(int seconds, LongUnaryOperator size) {
        FillForecast forecast = new FillForecast();
        List<Optional<Duration>> all = new ArrayList<>();
        for (long second = 0; second <= seconds; second++) {
            all.add(forecast.update(1000 * second, new StoreUsage(size.applyAsLong(second), LIMIT)));
        }
        return all;
    }

    @Test
    void steadyGrowthGivesTheTimeThatIsLeft() {
        assertThat(forecasts(3600, second -> 1_000_000 * second).getLast()).contains(Duration.ofHours(9));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 60, 240})
    void aLoneBurstOnANearlyEmptyStorePredictsNothing(int seconds) {
        assertThat(forecasts(30_000, second -> 10_000_000L * Math.clamp(second - 1000, 0, seconds)))
                .allMatch(Optional::isEmpty);
    }

    @Test
    void hourlyBatchesCountAsGrowth() {
        assertThat(forecasts(7 * 3600 + 1800, second -> second / 3600 * 2_000_000_000L)
                        .getLast()
                        .orElseThrow())
                .isBetween(Duration.ofHours(10), Duration.ofHours(13));
    }

    @Test
    void aForecastEndsAtOnceWhenTheBacklogIsDeleted() {
        List<Optional<Duration>> all = forecasts(3601, second -> second > 3600 ? 0 : 1_000_000 * second);
        assertThat(all.get(3600)).isPresent();
        assertThat(all.getLast()).isEmpty();
    }
}
