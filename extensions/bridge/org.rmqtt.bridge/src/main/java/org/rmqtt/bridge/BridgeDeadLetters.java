package org.rmqtt.bridge;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.settings.QueueLimits;

/** Connects a bridge to its {@link DeadLetterStore}, whose steps run on the bridge's thread. */
final class BridgeDeadLetters implements DeadLetterStore.Owner {
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READY_SECONDS = 2;

    private final Site site;
    private final RetryRouter router;
    private final DeadLetterStore<Feed> store;

    /** The same for all retries of a step, so that none overtakes one that has failed. */
    private Inlet inlet;

    private long nextStepNanos = System.nanoTime();
    private volatile boolean isWoken;

    BridgeDeadLetters(Site site, boolean onEveryNode, RetryRouter router) {
        this.router = router;
        this.site = site;
        this.inlet = site.deadLetterInlet();
        QueueLimits limits = QueueLimits.of(site.settings(), "dead_letters");
        int max = limits.maxMessages();
        int window = Math.max(1, Math.min(DeadLetterStore.MAX_LISTED, max / 2));
        Duration maxAge = limits.maxAge();
        FeedSettings feed = new FeedSettings(
                site.name() + DeadLetterStore.SUFFIX,
                Set.of(),
                Set.of(),
                window,
                max == Integer.MAX_VALUE ? max : Math.max(1, max - window),
                limits.maxBytes(),
                maxAge,
                onEveryNode);
        this.store = new DeadLetterStore<>(
                this,
                BrokerTime::millis,
                maxAge,
                reader -> site.runtime().feed(feed, batch -> reader.accept(DeadLetterStore.leasesOf(batch))));
    }

    DeadLetterStore<Feed> store() {
        return store;
    }

    /** Waits briefly for a new store to exist. A dead letter that comes before that fails its connection, and is sent again. */
    void awaitReady() throws InterruptedException, ExecutionException {
        store.feed()
                .ready()
                .thenApply(ready -> true)
                .toCompletableFuture()
                .completeOnTimeout(false, READY_SECONDS, TimeUnit.SECONDS)
                .get();
        // drops are counted from here on
        store.step();
    }

    @Override
    public DeadLetter decode(String id, Message stored) {
        Rejection letter = Rejection.decode(stored);
        return new DeadLetter(id, letter.isIncoming(), letter.reason(), stored.createdMillis(), letter.message());
    }

    @Override
    public String sourceOf(Message stored) {
        return Rejection.sourceOf(stored);
    }

    @Override
    public CompletionStage<?> requeue(WorkQueue.Lease letter) {
        return inlet.retry(Rejection.decode(letter.message()), router);
    }

    @Override
    public void wake() {
        isWoken = true;
        site.wake();
    }

    @Override
    public void dropped(long count) {
        site.meters().deadLettersDropped(count);
    }

    /** Unlike that of a queue, the drop counter of a bridge includes purged letters. */
    CompletionStage<Long> purge(String id) {
        return store.purge(id).thenApply(count -> {
            site.meters().add(Meters.Count.DEAD_LETTERS_DROPPED, count);
            return count;
        });
    }

    void step() {
        if (!isWoken && System.nanoTime() - nextStepNanos < 0) {
            return;
        }
        isWoken = false;
        nextStepNanos = System.nanoTime() + STEP_NANOS;
        inlet = site.deadLetterInlet();
        store.step();
    }

    /** After the thread of the bridge has ended. The letters stay stored. */
    void close() {
        store.feed().close();
    }
}
