package org.rmqtt.api.deadletter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.lease.WorkQueue.Lease;
import org.rmqtt.api.mqtt.Message;

/**
 * The dead letters of one work queue or bridge. They are the messages of a feed without filters, and so are persisted, replicated and bounded like
 * any queue. The owner appends to that feed. One node reads it, and acknowledges a letter only when it is retried, purged or too old. The feed's
 * window is what can be listed. Thread-safe; nothing blocks.
 *
 * @param <F> the kind of feed
 */
public final class DeadLetterStore<F extends Feed> {
    /** What follows the owner's name in that of the feed. */
    public static final String SUFFIX = "/dead-letters";

    /** The largest window. */
    public static final int MAX_LISTED = 1000;

    /** The maximum age of letters that do not expire. */
    public static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

    /** A duplicate follows its original by at most the window of the owner's queue. */
    private static final int MAX_DELETED_SOURCES = 32_768;

    /** The queue or bridge, which defines the stored form of its letters. */
    @ConsumerType
    public interface Owner {
        /** A stored letter as operators see it. */
        DeadLetter decode(String id, Message stored);

        /**
         * Identifies the queue entry that a stored letter was made from; empty if that is unknown. A crash between storing a letter and
         * acknowledging its entry stores it again, and the store discards such a duplicate.
         */
        default String sourceOf(Message stored) {
            return "";
        }

        /** Queues a letter again; called by {@link #step}. The store deletes it on success, and otherwise calls again in a later step. */
        CompletionStage<?> requeue(Lease letter);

        /** Asks for a {@link #step} soon; any thread. */
        void wake();

        /** Letters did not fit or were too old; called by {@link #step}. */
        void dropped(long count);
    }

    private enum State {
        STORED,
        DUE,
        RETRYING
    }

    private static final class Slot {
        final Lease lease;
        final String id;
        final String source;
        State state = State.STORED;

        Slot(Lease lease, String source) {
            this.source = source;
            this.lease = lease;
            this.id = Long.toHexString(lease.message().number());
        }
    }

    private record BatchLease(Feed.Batch batch, int index, Message message) implements Lease {
        @Override
        public void acknowledge() {
            batch.acknowledgeOne(index);
        }

        @Override
        public void recordDrop(DropReason reason) {
            batch.recordDrop(index, reason);
        }

        @Override
        public boolean isWithdrawn() {
            return batch.isWithdrawn();
        }
    }

    private final Owner owner;
    private final LongSupplier clock;
    private final long maxAgeMillis;
    private final F feed;
    private final DropMeter drops;

    /** The window, by id, the oldest first. */
    private final Map<String, Slot> slots = new LinkedHashMap<>();

    /** The sources of the letters that were deleted last, whose duplicates may still be behind the window. */
    private final SequencedSet<String> deletedSources = new LinkedHashSet<>();

    /** Letters up to this time are retried as they enter the window. One that fails again is younger. */
    private long retryUntilMillis;

    /** At most so many are, because the clock of the node that rejects them may be behind. */
    private long retriesLeft;

    /**
     * Opens the store.
     *
     * @param clock the time in milliseconds
     * @param opener opens the feed for a reader
     */
    public DeadLetterStore(
            Owner owner, LongSupplier clock, Duration maxAge, Function<Consumer<List<Lease>>, F> opener) {
        this.owner = owner;
        this.clock = clock;
        this.maxAgeMillis = maxAge.toMillis();
        this.feed = opener.apply(this::offer);
        this.drops = new DropMeter(feed);
    }

    /** Adapts the batch of a plain feed for the reader. */
    public static List<Lease> leasesOf(Feed.Batch batch) {
        List<Message> messages = batch.messages();
        return IntStream.range(0, messages.size())
                .<Lease>mapToObj(i -> new BatchLease(batch, i, messages.get(i)))
                .toList();
    }

    /** Where the owner appends letters. They stay stored when it closes the feed. */
    public F feed() {
        return feed;
    }

    /** How many letters this node has. */
    public long count() {
        return feed.queue().messages();
    }

    private synchronized void offer(List<Lease> leases) {
        removeWithdrawn();
        Set<String> sources = new HashSet<>();
        slots.values().forEach(slot -> sources.add(slot.source));
        for (Lease lease : leases) {
            // a client can address any session directly
            boolean isLetter = lease.message().topic().equals(Feed.APPENDED);
            Slot slot = new Slot(lease, isLetter ? owner.sourceOf(lease.message()) : "");
            boolean isDuplicate =
                    !slot.source.isEmpty() && (deletedSources.contains(slot.source) || !sources.add(slot.source));
            // one append can arrive twice during a failover
            if (!isLetter || isDuplicate || slots.putIfAbsent(slot.id, slot) != null) {
                lease.acknowledge();
            } else if (retriesLeft > 0 && lease.message().createdMillis() <= retryUntilMillis) {
                retriesLeft--;
                slot.state = State.DUE;
            }
        }
        owner.wake();
    }

    private void removeWithdrawn() {
        slots.values().removeIf(slot -> slot.lease.isWithdrawn());
    }

    private synchronized List<Slot> stored(String id) {
        removeWithdrawn();
        return slots.values().stream()
                .filter(slot -> slot.state == State.STORED && (id.isEmpty() || slot.id.equals(id)))
                .toList();
    }

    /** The oldest letters, without those that are being retried. */
    public List<DeadLetter> list(int limit) {
        return stored("").stream()
                .limit(limit)
                .map(slot -> owner.decode(slot.id, slot.lease.message()))
                .toList();
    }

    /** Starts to retry one letter, or all for an empty id; returns how many. */
    public synchronized long retry(String id) {
        List<Slot> due = stored(id);
        due.forEach(slot -> slot.state = State.DUE);
        owner.wake();
        if (!id.isEmpty()) {
            return due.size();
        }
        retryUntilMillis = clock.getAsLong();
        // the feed's count lags
        retriesLeft = count() + MAX_LISTED;
        return due.size() + Math.max(0, count() - slots.size());
    }

    /** Deletes one letter, or all for an empty id; completes with how many. */
    public CompletionStage<Long> purge(String id) {
        return id.isEmpty() ? drops.purge() : CompletableFuture.completedFuture(purgeOne(id));
    }

    private synchronized long purgeOne(String id) {
        List<Slot> found = stored(id);
        found.forEach(this::delete);
        return found.size();
    }

    private void delete(Slot slot) {
        slots.remove(slot.id, slot);
        slot.lease.acknowledge();
        if (!slot.source.isEmpty() && deletedSources.add(slot.source) && deletedSources.size() > MAX_DELETED_SOURCES) {
            deletedSources.removeFirst();
        }
    }

    /** Retries the letters that are due, and drops those that are too old. The owner calls it about once a second, and when it is woken. */
    public void step() {
        long dropped = drops.poll() + expire();
        if (dropped > 0) {
            owner.dropped(dropped);
        }
        for (Slot slot : takeDue()) {
            owner.requeue(slot.lease).whenComplete((result, failure) -> retried(slot, failure == null));
        }
    }

    private synchronized int expire() {
        long now = clock.getAsLong();
        List<Slot> expired = stored("").stream()
                .filter(slot -> now - slot.lease.message().createdMillis() > maxAgeMillis)
                .toList();
        expired.forEach(slot -> slot.lease.recordDrop(DropReason.EXPIRED));
        expired.forEach(this::delete);
        return expired.size();
    }

    private synchronized List<Slot> takeDue() {
        List<Slot> due = new ArrayList<>();
        for (Slot slot : slots.values()) {
            if (slot.state == State.DUE) {
                slot.state = State.RETRYING;
                due.add(slot);
            }
        }
        return due;
    }

    private synchronized void retried(Slot slot, boolean isQueued) {
        if (isQueued) {
            delete(slot);
        } else {
            slot.state = State.DUE;
        }
    }
}
