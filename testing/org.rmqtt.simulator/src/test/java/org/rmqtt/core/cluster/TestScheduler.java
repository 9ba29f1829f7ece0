package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.logging.SimLogging;
import org.slf4j.event.Level;

/** The scheduler of a scripted test. {@code -Drmqtt.test.seed=N} runs the same scripts in another thread order. */
public final class TestScheduler {
    private static final long TIMEOUT_MILLIS = 60_000;

    private TestScheduler() {}

    /** A scheduler with a fixed seed. A logged error fails its run. */
    public static Scheduler create() {
        Scheduler scheduler = new Scheduler(Long.getLong("rmqtt.test.seed", 1));
        SimLogging.use((level, template, text, cause) -> {
            if (level == Level.ERROR) {
                scheduler.fail(new AssertionError(text.get(), cause));
            }
        });
        return scheduler;
    }

    /** Runs events until a condition holds, which must not run events itself. */
    public static void runUntil(Scheduler scheduler, String what, BooleanSupplier condition) {
        assertThat(scheduler.runUntil(condition, TIMEOUT_MILLIS)).as(what).isTrue();
    }
}
