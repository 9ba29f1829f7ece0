package org.rmqtt.sys.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class MosquittoMetricsTest {
    @Test
    void valuesHaveMosquittosFormats() {
        MosquittoMetrics metrics = new MosquittoMetrics("1.0");
        Map<String, Long> gauges = Map.of("sessions.count", 5L, "connections.count", 3L);
        metrics.sample(Map.of("messages.publish.custom", 40L), gauges, 0, 9);

        assertThat(metrics.sample(Map.of("messages.publish.custom", 140L), gauges, 60_000, 7))
                .containsEntry("uptime", "60 seconds")
                .containsEntry("clients/disconnected", "2")
                .containsEntry("heap/maximum", "9")
                .containsEntry("publish/messages/received", "140")
                .containsEntry("load/publish/received/1min", "63.21")
                .containsEntry("load/publish/received/15min", "6.45");
    }
}
