package org.rmqtt.http.api.figures;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import org.junit.jupiter.api.Test;

class JvmFiguresTest {
    private static boolean hasPauses(JvmFigures jvm) {
        return jvm.show().asList().stream()
                .anyMatch(meter ->
                        meter.getAsJsonObject().get("name").getAsString().equals("jvm.gc.pause"));
    }

    /** Collects garbage until a listener, which comes after those that are there, has been told of it. */
    private static void collect() throws Exception {
        CountDownLatch told = new CountDownLatch(1);
        NotificationListener last = (notification, handback) -> told.countDown();
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) bean).addNotificationListener(last, null, null);
        }
        System.gc();
        assertThat(told.await(1, TimeUnit.MINUTES)).isTrue();
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) bean).removeNotificationListener(last);
        }
    }

    /** The CPU load of the process is the load since the previous read, so a second read would report none. */
    @Test
    void aMetricIsReadOnce() {
        AtomicInteger reads = new AtomicInteger();
        Gauge load = Gauge.builder("load", () -> reads.incrementAndGet() == 1 ? 0.5 : 0)
                .register(new SimpleMeterRegistry());

        assertThat(JvmFigures.show(load).getAsJsonObject("values").get("VALUE").getAsDouble())
                .isEqualTo(0.5);
        assertThat(reads).hasValue(1);
    }

    @Test
    void theCpuLoadOfTheProcessIsReported() {
        try (JvmFigures jvm = new JvmFigures()) {
            assertThat(jvm.show())
                    .map(meter -> meter.getAsJsonObject().get("name").getAsString())
                    .contains("process.cpu.usage");
        }
    }

    @Test
    void collectionsAreCountedUntilItIsClosed() throws Exception {
        JvmFigures closed = new JvmFigures();
        closed.close();
        try (JvmFigures open = new JvmFigures()) {
            collect();
            assertThat(hasPauses(open)).isTrue();
            assertThat(hasPauses(closed)).isFalse();
        }
    }
}
