package org.rmqtt.core.limits.memory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says what there was no room for: counted each time, written to the log at once and then every ten seconds at most for
 * each kind of holder. Any thread.
 */
public final class MemoryNotices {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.memory.MemoryBudget");
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MEGABYTE = 1024 * 1024;

    /** The index for client state, after those of the holders. */
    private static final int STATE = Holder.values().length;

    private final Environment env;
    private final MemoryBudget budget;
    private final AtomicLongArray nextNanos = new AtomicLongArray(STATE + 1);
    private final LongAdder[] unsaid = new LongAdder[STATE + 1];
    private volatile Counters counters;

    MemoryNotices(Environment env, MemoryBudget budget) {
        this.env = env;
        this.budget = budget;
        this.counters = new Counters(env, 0);
        for (int i = 0; i < unsaid.length; i++) {
            unsaid[i] = new LongAdder();
            nextNanos.set(i, env.nanoTime());
        }
    }

    /** Sets where is counted what is refused. */
    public void countIn(Counters newCounters) {
        counters = newCounters;
    }

    /** A message that was to wait for a client, or had waited, was dropped. */
    public void dropped(String clientId) {
        long count = count(Holder.SESSIONS, Counter.DROPPED_MEMORY);
        if (count > 0) {
            LOG.warn(
                    "Memory limit reached: dropped {} queued messages, the last one for client {}; {}",
                    count,
                    clientId,
                    state(Holder.SESSIONS));
        }
    }

    /** A message was not retained. */
    public void notRetained(String topic, String clientId) {
        long count = count(Holder.RETAINED, Counter.RETAINED_REFUSED_MEMORY);
        if (count > 0) {
            LOG.warn(
                    "Memory limit reached: did not store {} retained messages, the last one for topic {}"
                            + " from client {}; {}",
                    count,
                    topic,
                    clientId,
                    state(Holder.RETAINED));
        }
    }

    /** A message was not kept until its time. */
    public void notDelayed(String clientId) {
        long count = count(Holder.DELAYED, Counter.DELAYED_REFUSED_MEMORY);
        if (count > 0) {
            LOG.warn(
                    "Memory limit reached: did not store {} delayed messages, the last one from client {}; {}",
                    count,
                    clientId,
                    state(Holder.DELAYED));
        }
    }

    /** A CONNECT or a subscription was refused, and counts in the given counter. */
    public void stateRefused(Counter counter, String clientId) {
        long count = count(STATE, counter);
        if (count > 0) {
            LOG.warn(
                    "Memory limit reached: refused {} connections and subscriptions, the last one of client {};"
                            + " client state uses {} of {} MB (mqtt.max_state_percent)",
                    count,
                    clientId,
                    budget.state().used() / MEGABYTE,
                    budget.state().limit() / MEGABYTE);
        }
    }

    /** Counts one; gives how many have not been said if it is time to say so, else 0. */
    private long count(Holder holder, Counter counter) {
        return count(holder.ordinal(), counter);
    }

    private long count(int index, Counter counter) {
        counters.add(counter);
        LongAdder count = unsaid[index];
        count.increment();
        long now = env.nanoTime();
        long next = nextNanos.get(index);
        return now - next >= 0 && nextNanos.compareAndSet(index, next, now + PAUSE_NANOS) ? count.sumThenReset() : 0;
    }

    private String state(Holder holder) {
        return "%s use %d MB, all messages %d of %d MB (mqtt.max_memory_percent)"
                .formatted(
                        holder.text(),
                        budget.held(holder) / MEGABYTE,
                        budget.used() / MEGABYTE,
                        budget.limit() / MEGABYTE);
    }
}
