package org.rmqtt.link.retained;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.link.WriteStamp.Kind;
import org.rmqtt.api.mqtt.Message;

/**
 * Appends repairs to the link's queue, so that they stay in order with the messages of their topics. One batch is queued at a time, and it
 * pushes no message out. Confined to the thread of its {@link Comparison}, except for {@link #passed}.
 */
final class Repairer {
    private static final int BATCH_MESSAGES = 256;
    private static final int BATCH_BYTES = 512 << 10;

    private final RetainedState state;
    private final RetainedState.Queue queue;
    private final FilterSet twoWay;
    private final long nodeId;

    private final Deque<String> pending = new ArrayDeque<>();
    private final AtomicInteger queued = new AtomicInteger();

    Repairer(RetainedState state, RetainedState.Queue queue, FilterSet twoWay, long nodeId) {
        this.state = state;
        this.queue = queue;
        this.twoWay = twoWay;
        this.nodeId = nodeId;
    }

    void add(String topic) {
        pending.add(topic);
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** A repair has reached the head of the queue; returns whether it was the last of its batch. Any thread. */
    boolean passed() {
        return queued.decrementAndGet() == 0;
    }

    /** Queues the next batch, if the previous one has been sent or dropped. Blocks. */
    void proceed() {
        RetainedState.Queue.View view = queue.view();
        if (queued.get() > 0 && view.queued() > 0) {
            return;
        }
        List<Message> batch = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int left = Math.min(BATCH_MESSAGES, view.room()); left > 0 && !pending.isEmpty(); left--) {
            String topic = pending.remove();
            Entry original =
                    state.get(topic).filter(entry -> entry.link().isEmpty()).orElse(null);
            if (original != null && !original.isDeletion()) {
                values.add(topic);
            } else if (original != null && twoWay.covers(topic)) {
                batch.add(Repairs.empty(topic, Kind.REPAIR, original.writtenMillis(), nodeId, state.nowMillis()));
            } else {
                batch.add(Repairs.empty(topic, Kind.GONE, 0, nodeId, state.nowMillis()));
            }
        }
        read(values, batch);
        queued.set(batch.size());
        batch.forEach(queue::add);
    }

    private void read(List<String> topics, List<Message> batch) {
        AtomicInteger bytesLeft = new AtomicInteger(BATCH_BYTES);
        state.read(topics, original -> {
            batch.add(Repairs.of(original, nodeId, state.nowMillis()));
            return bytesLeft.addAndGet(-original.payload().length) > 0;
        });
        if (bytesLeft.get() <= 0) {
            String last = batch.get(batch.size() - 1).topic();
            for (int i = topics.size() - 1; !topics.get(i).equals(last); i--) {
                pending.addFirst(topics.get(i));
            }
        }
    }
}
