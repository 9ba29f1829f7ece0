package org.rmqtt.core.session;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.rmqtt.core.env.Environment;

/**
 * A hybrid logical clock in microseconds, which proposes the number of each connection. It runs with the monotonic clock, and jumps ahead
 * to the system clock and to every number that the node sees. The state machine makes the numbers of one log strictly increasing; this
 * clock carries their order into the next log, after a restart or on another node. Thread-safe.
 */
public final class ConnectionNumbers {
    /** The year 2112. A wrong clock must not push the numbers to 2^53, beyond which JSON parsers round them. */
    private static final long MAX_CLOCK_MILLIS = (1L << 52) / 1000;

    /** The stored limit is this far ahead, and is renewed halfway, so that no CONNECT waits for the disk. */
    private static final long RESERVED = TimeUnit.MINUTES.toMicros(2);

    private final Environment env;

    /** This clock minus the monotonic one. */
    private final AtomicLong offset;

    private final AtomicLong renewAt = new AtomicLong();
    private volatile LongConsumer store = limit -> {};

    ConnectionNumbers(Environment env) {
        this.env = env;
        this.offset = new AtomicLong(1 - monotonic());
    }

    /** Continues above the limit that the previous process has stored. {@code newStore} persists further limits, and must not block. */
    public void restore(long limit, LongConsumer newStore) {
        advance(limit);
        store = newStore;
    }

    /** A number above all that this node has seen. */
    public long now() {
        return advance(Math.min(env.currentTimeMillis(), MAX_CLOCK_MILLIS) * 1000);
    }

    /** The clock of another node has reached this number. */
    public void synchronize(long number) {
        advance(number + 1);
    }

    /** A connection has got this number. */
    void observe(long number) {
        advance(number + 1);
        long due = renewAt.get();
        if (number > due && renewAt.compareAndSet(due, number + RESERVED / 2)) {
            store.accept(number + RESERVED);
        }
    }

    private long advance(long lowest) {
        long monotonic = monotonic();
        long current = offset.get();
        return monotonic
                + (monotonic + current >= lowest ? current : offset.accumulateAndGet(lowest - monotonic, Math::max));
    }

    private long monotonic() {
        return TimeUnit.NANOSECONDS.toMicros(env.nanoTime());
    }
}
