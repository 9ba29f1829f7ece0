package org.rmqtt.web.hook;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.deadletter.DropMeter;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.web.hook.Sender.Result;

/**
 * Passes the messages of a feed to a {@link Target}, and acknowledges each when it is delivered or stored as a dead letter. The feed's window bounds
 * what is in memory. Thread-safe.
 */
final class MessageQueue {
    /**
     * A new message waits this long for the broker's event of its publication. That has its packet identifier, and follows the earlier
     * events of its client.
     */
    private static final long EVENT_WAIT_MILLIS = 1000;

    private final long nodeId;
    private final QueueSpec spec;
    private final PacketIds packetIds;
    private final Feed feed;
    private final DropMeter drops;
    private final HookDeadLetters deadLetters;

    private final Queue<Feed.Batch> offered = new ConcurrentLinkedQueue<>();

    /** Rejected events that could not be stored as dead letters; they are sent again. */
    private final Queue<Delivery> unstored = new ConcurrentLinkedQueue<>();

    /** Guarded by itself. */
    private final Deque<Entry> unsent = new ArrayDeque<>();

    private final LongAdder sent = new LongAdder();

    private record Entry(Feed.Batch batch, int index, long waitUntilMillis) {
        Message message() {
            return batch.messages().get(index);
        }
    }

    MessageQueue(BrokerRuntime runtime, QueueSpec spec, PacketIds packetIds) {
        this.nodeId = runtime.nodeId();
        this.spec = spec;
        this.packetIds = packetIds;
        this.deadLetters = new HookDeadLetters(runtime, spec);
        this.feed = runtime.feed(spec.feed(), this::offer);
        this.drops = new DropMeter(feed);
    }

    QueueSpec spec() {
        return spec;
    }

    long sent() {
        return sent.sum();
    }

    Feed feed() {
        return feed;
    }

    HookDeadLetters deadLetters() {
        return deadLetters;
    }

    /** On a loop, which must not wait for the conversion of messages. */
    private void offer(Feed.Batch batch) {
        offered.add(batch);
        spec.target().execute(this::send);
    }

    /** Passes on the messages that need not wait, in order. */
    void send() {
        synchronized (unsent) {
            long now = BrokerTime.millis();
            for (Feed.Batch batch = offered.poll(); batch != null; batch = offered.poll()) {
                for (int i = 0; i < batch.messages().size(); i++) {
                    long published = Math.min(now, batch.messages().get(i).createdMillis());
                    unsent.add(new Entry(batch, i, published + EVENT_WAIT_MILLIS));
                }
            }
            while (!unsent.isEmpty()) {
                Message message = unsent.element().message();
                OptionalInt packetId = packetIds.get(message.number());
                if (packetId.isEmpty() && now < unsent.element().waitUntilMillis) {
                    return;
                }
                BrokerEvent event =
                        new BrokerEvent.MessagePublished(message, packetId.orElse(0), true, message.createdMillis());
                new Delivery(unsent.remove(), EventJson.of(nodeId, spec.rule(), event)).start();
            }
        }
    }

    private final class Delivery implements QueuedEvent {
        private final Entry entry;
        private final String json;

        Delivery(Entry entry, String json) {
            this.entry = entry;
            this.json = json;
        }

        void start() {
            spec.target().add(String.valueOf(entry.message().origin().clientId()), this);
        }

        @Override
        public String json() {
            return json;
        }

        @Override
        public boolean isDurable() {
            return entry.message().qos() != QoS.AT_MOST_ONCE;
        }

        @Override
        public boolean isWithdrawn() {
            return entry.batch.isWithdrawn();
        }

        @Override
        public void settle(Result result) {
            if (result.outcome() == Sender.Outcome.REFUSED && isDurable()) {
                var unused = deadLetters
                        .add(entry.message(), json, result.detail())
                        .whenComplete((stored, failure) -> {
                            if (failure == null) {
                                entry.batch.acknowledgeOne(entry.index);
                            } else {
                                unstored.add(this);
                            }
                        });
                return;
            }
            if (result.outcome() == Sender.Outcome.RETRY) {
                entry.batch.recordDrop(entry.index, DropReason.EXPIRED);
            } else if (result.outcome() == Sender.Outcome.SENT) {
                sent.increment();
            }
            entry.batch.acknowledgeOne(entry.index);
        }
    }

    /** Call it a few times a second. */
    void tick() {
        for (int left = unstored.size(); left > 0; left--) {
            unstored.remove().start();
        }
        send();
        deadLetters.store().step();
        spec.target().dropped(drops.poll());
    }

    CompletionStage<Long> purge() {
        return drops.purge();
    }

    /** The messages stay stored, and the queue goes on collecting. */
    void close() {
        feed.close();
        deadLetters.close();
    }
}
