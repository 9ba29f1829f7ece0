package org.rmqtt.core.plugin;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;

/** The bounded queue of one listener; at most one thread at a time empties it. The lock is held for a queue operation only. */
final class ListenerQueue {
    private static final int TURN = 256;

    /** The payload of a smaller message does not count: the bound of events is enough for them. */
    private static final int LARGE = 1024;

    private final Object key;
    private final Guarded<BrokerListener> listener;
    private volatile long types;
    private volatile int maxEvents;
    private final Surroundings surroundings;
    private final ArrayDeque<BrokerEvent> waiting = new ArrayDeque<>();
    private boolean running;
    private boolean closed;

    /** Null unless somebody waits for the queue to become empty. */
    private CompletableFuture<Void> idle;

    record Surroundings(ExecutorService executor, Counters counters, MemoryBudget budget) {}

    ListenerQueue(Object key, Guarded<BrokerListener> listener, long types, int maxEvents, Surroundings surroundings) {
        this.key = key;
        this.listener = listener;
        this.types = types;
        this.maxEvents = maxEvents;
        this.surroundings = surroundings;
    }

    Object key() {
        return key;
    }

    long types() {
        return types;
    }

    void update(long newTypes, int newMaxEvents) {
        types = newTypes;
        maxEvents = newMaxEvents;
    }

    void offer(BrokerEvent event) {
        boolean start;
        int weight = weight(event);
        synchronized (waiting) {
            if (closed) {
                return;
            }
            if (waiting.size() >= maxEvents
                    || weight > 0 && surroundings.budget().isCrowded(Holder.EVENTS)) {
                surroundings.counters().add(Counter.EVENT_DROPPED);
                return;
            }
            waiting.add(event);
            weigh(weight);
            start = !running;
            running = true;
        }
        if (start) {
            surroundings.executor().execute(this::run);
        }
    }

    private static int weight(BrokerEvent event) {
        int size =
                event instanceof BrokerEvent.OfMessage about ? about.message().payload().length : 0;
        return size < LARGE ? 0 : size;
    }

    private void weigh(int bytes) {
        if (bytes != 0) {
            surroundings.budget().add(Holder.EVENTS, bytes);
        }
    }

    private void run() {
        for (int i = 0; i < TURN; i++) {
            BrokerEvent event;
            synchronized (waiting) {
                event = waiting.poll();
                if (event == null) {
                    running = false;
                    if (idle != null) {
                        idle.complete(null);
                        idle = null;
                    }
                    return;
                }
            }
            weigh(-weight(event));
            listener.run(plugin -> plugin.onEvent(event));
        }
        surroundings.executor().execute(this::run);
    }

    /** Completes when the listener has returned from its last queued event. */
    CompletableFuture<Void> idle() {
        synchronized (waiting) {
            if (!running) {
                return CompletableFuture.completedFuture(null);
            }
            idle = idle == null ? new CompletableFuture<>() : idle;
            return idle;
        }
    }

    void close() {
        listener.retire();
        synchronized (waiting) {
            closed = true;
            waiting.forEach(event -> weigh(-weight(event)));
            waiting.clear();
        }
        shutDown();
    }

    /** Ends the thread after its current turn. */
    void shutDown() {
        surroundings.executor().shutdown();
    }
}
