package org.rmqtt.core.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.HistogramView;
import org.rmqtt.core.loop.SystemEnvironment;

class DeliveryTimesTest {
    private final Counters counters = new Counters(SystemEnvironment.INSTANCE, 2);
    private final long now = System.currentTimeMillis();

    private static long count(HistogramView view) {
        return Arrays.stream(view.counts()).sum();
    }

    @Test
    void whatHasWaitedForAnAbsentClientIsCountedApart() {
        counters.page(0).delivered(now - 3_600_000, now);
        counters.page(1).delivered(now - 5_000, now);
        assertThat(count(counters.deliveryLatency().view())).isZero();
        assertThat(count(counters.absences())).isEqualTo(2);
        assertThat(counters.absences().sum()).isBetween(3605.0, 3700.0);
    }

    @Test
    void whatHasWaitedForAConnectedClientIsLatency() {
        counters.page(0).delivered(now - 100, now - 1000);
        assertThat(count(counters.deliveryLatency().view())).isEqualTo(1);
        assertThat(count(counters.absences())).isZero();
    }
}
