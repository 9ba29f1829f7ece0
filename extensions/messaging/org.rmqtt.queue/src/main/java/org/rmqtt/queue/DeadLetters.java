package org.rmqtt.queue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;

/** The dead letters of one queue, in a second stored queue. Those that can be listed are leased. Confined to the queue's loop. */
final class DeadLetters {
    /** What follows the name of the queue in that of the second one. */
    static final String SUFFIX = "/dead-letters";

    private static final int LISTED = 1000;
    private static final long LISTED_BYTES = 8L << 20;

    private final Appender toStore;
    private final Appender toQueue;
    private final Executor loop;
    private final QueueCounters counters;
    private final WorkQueue store;
    private final DropMeter drops;

    /** By id, the oldest first; without those that are being retried. */
    private final Map<String, WorkQueue.Lease> listed = new LinkedHashMap<>();

    /** So many of the next leases are retried at once. */
    private long toRetry;

    private int retrying;

    /** Any thread. */
    DeadLetters(Host host, QueueDefinition definition, Feed queue, QueueCounters counters, Executor loop) {
        this.loop = loop;
        this.counters = counters;
        this.store = host.runtime()
                .workQueues()
                .open(
                        new WorkQueue.Settings(
                                definition.name() + SUFFIX,
                                Optional.empty(),
                                Optional.empty(),
                                Integer.MAX_VALUE,
                                definition.maxBytes(),
                                definition.whenFull(),
                                LISTED_BYTES),
                        leases -> loop.execute(() -> leases.forEach(this::leased)));
        // while the store is full, failed messages stay in the queue; a retry must get into a full queue, or neither
        // could drain
        this.toStore = new Appender(host, definition.name(), store, store::isFull, loop);
        this.toQueue = new Appender(host, definition.name(), queue, () -> false, loop);
        this.drops = new DropMeter(store, counters, QueueCounters.Name.DEAD_LETTERS_DROPPED);
    }

    /** Any thread. */
    Feed store() {
        return store;
    }

    /** Stores a job as a dead letter, and then runs an action. */
    void add(Job job, String reason, Runnable done) {
        toStore.add(new Appender.Move(job.lease, job.message, reason, () -> {
            counters.add(QueueCounters.Name.DEAD_LETTERED, job.lease.isWithdrawn() ? 0 : 1);
            done.run();
        }));
    }

    private void leased(WorkQueue.Lease lease) {
        if (toRetry > 0) {
            toRetry--;
            retry(lease);
            return;
        }
        WorkQueue.Lease twin = listed.put(Long.toHexString(lease.message().number()), lease);
        if (twin != null) {
            // a message can be appended twice during a failover
            twin.acknowledge();
        }
    }

    void tick() {
        store.setWindow(LISTED);
        if (!listed.isEmpty() && listed.values().iterator().next().isWithdrawn()) {
            removeWithdrawn();
        }
        toRetry = store.isHere() ? Math.min(toRetry, store.queue().messages()) : 0;
        drops.tick();
        toStore.tick();
        toQueue.tick();
    }

    private void removeWithdrawn() {
        listed.values().removeIf(WorkQueue.Lease::isWithdrawn);
    }

    List<DeadLetter> list(int limit) {
        removeWithdrawn();
        return listed.entrySet().stream()
                .limit(limit)
                .map(each -> {
                    Message stored = each.getValue().message();
                    return new DeadLetter(
                            each.getKey(),
                            false,
                            Envelope.reason(stored),
                            stored.createdMillis(),
                            Envelope.unwrap(stored));
                })
                .toList();
    }

    /** Starts to retry one letter, or all for an empty id; returns how many. */
    long retry(String id) {
        removeWithdrawn();
        if (!id.isEmpty()) {
            return take(id).map(this::retry).orElse(0L);
        }
        List<WorkQueue.Lease> all = List.copyOf(listed.values());
        listed.clear();
        all.forEach(this::retry);
        toRetry = Math.max(0, store.queue().messages() - retrying);
        return all.size() + toRetry;
    }

    private Optional<WorkQueue.Lease> take(String id) {
        return Optional.ofNullable(listed.remove(id));
    }

    private long retry(WorkQueue.Lease lease) {
        retrying++;
        Message stored = lease.message();
        toQueue.add(new Appender.Move(lease, Envelope.unwrap(stored), Envelope.reason(stored), () -> {
            retrying--;
            lease.acknowledge();
        }));
        return 1;
    }

    /** Deletes one letter, or all for an empty id; completes with how many. */
    CompletionStage<Long> purge(String id) {
        if (id.isEmpty()) {
            toRetry = 0;
            return drops.purge(loop);
        }
        removeWithdrawn();
        Optional<WorkQueue.Lease> found = take(id);
        found.ifPresent(WorkQueue.Lease::acknowledge);
        return CompletableFuture.completedFuture(found.isPresent() ? 1L : 0L);
    }

    void close() {
        toStore.close();
        toQueue.close();
    }
}
