package org.rmqtt.queue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;

/** Moves messages between a queue and its {@link DeadLetterStore}. Confined to the queue's loop, unless a method says otherwise. */
final class QueueDeadLetters implements DeadLetterStore.Owner {
    private static final long LISTED_BYTES = 8L << 20;

    private final QueueCounters counters;
    private final Executor loop;
    private final DeadLetterStore<WorkQueue> store;
    private final Appender toStore;
    private final Appender toQueue;

    /** Any thread. */
    QueueDeadLetters(Host host, QueueDefinition definition, Feed queue, QueueCounters counters, Executor loop) {
        this.counters = counters;
        this.loop = loop;
        WorkQueue.Settings settings = new WorkQueue.Settings(
                definition.name() + DeadLetterStore.SUFFIX,
                Optional.empty(),
                Optional.empty(),
                Integer.MAX_VALUE,
                definition.maxBytes(),
                definition.whenFull(),
                LISTED_BYTES);
        this.store = new DeadLetterStore<>(
                this,
                host.clock(),
                DeadLetterStore.FOREVER,
                reader -> host.runtime().workQueues().open(settings, reader));
        // while the store is full, failed messages stay in the queue
        this.toStore = new Appender(host, definition.name(), store.feed(), store.feed()::isFull, loop);
        // a retry must get into a full queue, or neither could drain
        this.toQueue = new Appender(host, definition.name(), queue, () -> false, loop);
    }

    /** Any thread. */
    DeadLetterStore<WorkQueue> store() {
        return store;
    }

    /** Stores a leased message as a dead letter, and then runs an action. */
    void add(WorkQueue.Lease lease, Message message, String reason, Runnable done) {
        toStore.add(new Appender.Move(lease, message, reason, () -> {
            counters.add(QueueCounters.Name.DEAD_LETTERED, lease.isWithdrawn() ? 0 : 1);
            done.run();
        }));
    }

    @Override
    public DeadLetter decode(String id, Message stored) {
        return new DeadLetter(id, false, Envelope.reason(stored), stored.createdMillis(), Envelope.unwrap(stored));
    }

    @Override
    public CompletionStage<?> requeue(WorkQueue.Lease letter) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Message stored = letter.message();
        toQueue.add(
                new Appender.Move(letter, Envelope.unwrap(stored), Envelope.reason(stored), () -> done.complete(true)));
        return done;
    }

    @Override
    public void wake() {
        loop.execute(store::step);
    }

    @Override
    public void dropped(long count) {
        counters.add(QueueCounters.Name.DEAD_LETTERS_DROPPED, count);
    }

    void tick() {
        store.feed().setWindow(DeadLetterStore.MAX_LISTED);
        store.step();
        toStore.tick();
        toQueue.tick();
    }

    void close() {
        toStore.close();
        toQueue.close();
    }
}
