package org.rmqtt.test.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for conditions. A condition runs on the caller's thread, and an exception from it ends the wait. */
public final class Await {
    /** Detects hangs only: a passing test never comes near it, however busy the machine is. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The interval grows with each poll, so short waits stay short and long ones leave the CPU free. */
    private static final int MAX_POLL_MILLIS = 250;

    private Await() {}

    /** Awaitility with this project's settings; a timeout names what was awaited. */
    public static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min((long) count * count, MAX_POLL_MILLIS)))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    /** Waits until a condition holds. */
    public static void until(String what, Callable<Boolean> condition) {
        await(what).until(condition);
    }

    /** Reads a value until it is accepted, and returns it. A timeout reports the last value. */
    public static <T> T until(String what, Callable<T> reader, Predicate<? super T> accepted) {
        return await(what).until(reader, accepted);
    }
}
