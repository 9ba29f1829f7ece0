package org.rmqtt.core.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counters;

/**
 * Hands events to the listeners, each through a bounded queue and on a thread of its own. Whoever emits asks {@link
 * #wants} first, so that an event nobody wants costs one volatile read. Any thread.
 */
public final class Events implements AutoCloseable {
    static final int QUEUE_MAX_EVENTS_DEFAULT = 10_000;

    private static final long DRAIN_MILLIS = 3000;

    private final Environment env;
    private final Counters counters;
    private final Hooks hooks;
    private final MemoryBudget budget;
    private final List<ListenerQueue> queues = new ArrayList<>();
    private volatile ListenerQueue[] current = {};
    private volatile long wanted;

    /** What is left of the time that a shutdown may wait for listeners; negative until it begins. */
    private volatile long drainMillis = -1;

    /** No listeners yet; what waits for them takes from a budget. */
    public Events(Environment env, Counters counters, Hooks hooks, MemoryBudget budget) {
        this.budget = budget;
        this.counters = counters;
        this.hooks = hooks;
        this.env = env;
    }

    /** Whether any listener wants events of this type. */
    public boolean wants(EventType type) {
        return (wanted & type.bit()) != 0;
    }

    /** Hands an event to who wants it; never waits. */
    public void emit(EventType type, BrokerEvent event) {
        for (ListenerQueue queue : current) {
            if ((queue.types() & type.bit()) != 0) {
                queue.offer(event);
            }
        }
    }

    synchronized void add(Object key, String name, BrokerListener listener, long types, int maxEvents) {
        queues.add(new ListenerQueue(
                key,
                hooks.monitor().guard(name, BrokerListener.class, listener),
                types,
                maxEvents,
                new ListenerQueue.Surroundings(env.newExecutor("rmqtt-events", 1), counters, budget)));
        publish();
    }

    synchronized void update(Object key, long types, int maxEvents) {
        queues.stream().filter(queue -> queue.key().equals(key)).forEach(queue -> queue.update(types, maxEvents));
        publish();
    }

    /** The node is shutting down: waits until the listeners have had their queued events. All such waits share one timeout. */
    public void drain() {
        if (drainMillis < 0) {
            drainMillis = DRAIN_MILLIS;
        }
        awaitIdle(Stream.of(current));
    }

    private void awaitIdle(Stream<ListenerQueue> some) {
        long start = env.nanoTime();
        env.await(
                CompletableFuture.allOf(some.map(ListenerQueue::idle).toArray(CompletableFuture[]::new)), drainMillis);
        drainMillis = Math.max(0, drainMillis - TimeUnit.NANOSECONDS.toMillis(env.nanoTime() - start));
    }

    void remove(Object key) {
        if (drainMillis > 0) {
            awaitIdle(Stream.of(current).filter(queue -> queue.key().equals(key)));
        }
        discard(key);
    }

    private synchronized void discard(Object key) {
        queues.removeIf(queue -> {
            boolean gone = queue.key().equals(key);
            if (gone) {
                queue.close();
            }
            return gone;
        });
        publish();
    }

    private void publish() {
        long union = 0;
        for (ListenerQueue queue : queues) {
            union |= queue.types();
        }
        current = queues.toArray(ListenerQueue[]::new);
        wanted = union;
    }

    @Override
    public synchronized void close() {
        queues.forEach(ListenerQueue::shutDown);
    }

    /** Tells a listener of all events, where there is no framework. */
    public void append(BrokerListener listener) {
        add(listener, listener.getClass().getName(), listener, EventType.all(), QUEUE_MAX_EVENTS_DEFAULT);
    }

    /** The same for some {@link BrokerListener#TYPES}. */
    public void append(BrokerListener listener, String[] types) {
        add(listener, listener.getClass().getName(), listener, EventType.parse(types), QUEUE_MAX_EVENTS_DEFAULT);
    }
}
