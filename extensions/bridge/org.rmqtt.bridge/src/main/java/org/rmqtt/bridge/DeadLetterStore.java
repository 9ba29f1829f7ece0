package org.rmqtt.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Message;

/**
 * The dead letters of one bridge. They are the queue of a feed without filters, and so are persisted, replicated and bounded like the bridge's
 * own queue. One node reads that feed, and acknowledges a message only when it is retried, purged or too old. Its window is what can be listed.
 * Thread-safe; nothing blocks.
 */
final class DeadLetterStore {
    private static final int WINDOW = 1000;
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READY_SECONDS = 2;

    private enum Stage {
        STORED,
        DUE,
        RETRYING
    }

    private static final class Slot {
        final Feed.Batch batch;
        final int index;
        final Message stored;
        Stage stage = Stage.STORED;

        Slot(Feed.Batch batch, int index) {
            this.batch = batch;
            this.index = index;
            this.stored = batch.messages().get(index);
        }

        String id() {
            return Long.toHexString(stored.number());
        }
    }

    private final Site site;
    private final long maxAgeMillis;
    private final Feed feed;

    /** The window, by id, the oldest first. */
    private final Map<String, Slot> slots = new LinkedHashMap<>();

    /** Letters up to this time are retried as they enter the window. One that is rejected again is younger. */
    private long retryUntilMillis;

    /** Publishes the retries; it does not depend on the bridge's connection. Confined to the thread of the bridge. */
    private Inlet inlet;

    private long sweepNanos = System.nanoTime();
    private volatile boolean hasDue;

    DeadLetterStore(Site site, boolean onEveryNode) {
        this.site = site;
        Table settings = site.settings();
        int max = settings.number("dead_letters.max_messages");
        int window = Math.max(1, Math.min(WINDOW, max / 2));
        Duration maxAge = settings.duration("dead_letters.max_age");
        maxAgeMillis = maxAge.toMillis();
        inlet = new Inlet(site);
        feed = site.runtime()
                .feed(
                        new FeedSettings(
                                site.name() + "/dead-letters",
                                Set.of(),
                                Set.of(),
                                window,
                                Math.max(1, max - window),
                                settings.size("dead_letters.max_size"),
                                maxAge,
                                onEveryNode),
                        this::offer);
    }

    Feed feed() {
        return feed;
    }

    /** Waits briefly for a new store to exist. A dead letter that comes before that fails its connection, and is sent again. */
    void awaitReady() throws InterruptedException, ExecutionException {
        feed.ready()
                .thenApply(ready -> true)
                .toCompletableFuture()
                .completeOnTimeout(false, READY_SECONDS, TimeUnit.SECONDS)
                .get();
    }

    private synchronized void offer(Feed.Batch batch) {
        removeWithdrawn();
        for (int i = 0; i < batch.messages().size(); i++) {
            Slot slot = new Slot(batch, i);
            slot.stage = slot.stored.createdMillis() <= retryUntilMillis ? Stage.DUE : Stage.STORED;
            // a client can address any session directly, and a message can be appended twice after a failover
            if (!slot.stored.topic().equals(Feed.APPENDED) || slots.putIfAbsent(slot.id(), slot) != null) {
                batch.acknowledgeOne(i);
            }
        }
        wake();
    }

    private void wake() {
        hasDue = true;
        site.wake();
    }

    private void removeWithdrawn() {
        slots.values().removeIf(slot -> slot.batch.isWithdrawn());
    }

    /** How many this node has. */
    long count() {
        return feed.queue().messages();
    }

    synchronized List<DeadLetter> list(int limit) {
        removeWithdrawn();
        return slots.values().stream()
                .filter(slot -> slot.stage == Stage.STORED)
                .limit(limit)
                .map(slot -> {
                    Rejection letter = Rejection.decode(slot.stored);
                    return new DeadLetter(
                            slot.id(),
                            letter.isIncoming(),
                            letter.reason(),
                            slot.stored.createdMillis(),
                            letter.message());
                })
                .toList();
    }

    /** Marks one letter, or all for an empty id, to be retried; returns how many. */
    synchronized long retry(String id) {
        removeWithdrawn();
        List<Slot> due = slots.values().stream()
                .filter(slot ->
                        slot.stage == Stage.STORED && (id.isEmpty() || slot.id().equals(id)))
                .toList();
        due.forEach(slot -> slot.stage = Stage.DUE);
        wake();
        if (!id.isEmpty()) {
            return due.size();
        }
        retryUntilMillis = System.currentTimeMillis();
        return Math.max(count(), due.size());
    }

    /** Deletes one letter, or all for an empty id; completes with how many. */
    synchronized CompletionStage<Long> purge(String id) {
        if (id.isEmpty()) {
            return feed.clear();
        }
        removeWithdrawn();
        Slot slot = slots.get(id);
        if (slot != null) {
            drop(slot);
        }
        return CompletableFuture.completedFuture(slot == null ? 0L : 1L);
    }

    private void drop(Slot slot) {
        remove(slot);
        site.meters().add(Meters.Count.DEAD_LETTERS_DROPPED, 1);
    }

    private synchronized void remove(Slot slot) {
        slots.remove(slot.id(), slot);
        slot.batch.acknowledgeOne(slot.index);
    }

    /** Retries the letters that are due, and drops those that are too old; on the thread of the bridge. */
    void step() {
        if (!hasDue && System.nanoTime() - sweepNanos < 0) {
            return;
        }
        hasDue = false;
        sweepNanos = System.nanoTime() + SWEEP_NANOS;
        if (feed.isHere()) {
            site.meters().storeHasDropped(feed.queue().dropped());
        }
        if (inlet.hasFailed()) {
            inlet.close();
            inlet = new Inlet(site);
        }
        for (Slot slot : takeDue()) {
            inlet.retry(Rejection.decode(slot.stored)).handle((done, failure) -> retried(slot, failure == null));
        }
    }

    private synchronized List<Slot> takeDue() {
        removeWithdrawn();
        long oldestMillis = System.currentTimeMillis() - maxAgeMillis;
        List<Slot> due = new ArrayList<>();
        for (Slot slot : List.copyOf(slots.values())) {
            if (slot.stage == Stage.DUE) {
                slot.stage = Stage.RETRYING;
                due.add(slot);
            } else if (slot.stage == Stage.STORED && slot.stored.createdMillis() < oldestMillis) {
                drop(slot);
            }
        }
        return due;
    }

    private synchronized boolean retried(Slot slot, boolean isQueued) {
        if (isQueued) {
            remove(slot);
        } else {
            slot.stage = Stage.DUE;
        }
        return isQueued;
    }

    /** After the thread of the bridge has ended. The letters stay stored. */
    void close() {
        inlet.close();
        feed.close();
    }
}
