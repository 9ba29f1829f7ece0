package org.rmqtt.bridge;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.bridge.BridgeControl;

/** The service of a configured bridge. It stays registered while an edit replaces the {@link Bridge} behind it. Thread-safe. */
final class BridgeHandle implements BridgeControl {

    /** A queue may not open at all, for example without a quorum. */
    private static final long OPEN_SECONDS = 2;

    private volatile BridgeControl bridge;
    private volatile String pauseKey = "";

    // guarded by this
    private CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);
    private long stops;

    BridgeHandle(BridgeControl bridge) {
        this.bridge = bridge;
    }

    /** The bridge is outdated. The key is that of the new settings, in which its table may have another index. */
    synchronized void stopping(String nextPauseKey) {
        pauseKey = nextPauseKey;
        stops++;
        if (restart.isDone()) {
            restart = new CompletableFuture<>();
        }
    }

    /** Its successor runs. The stage completes when that has opened its queues. */
    synchronized void started(BridgeControl successor, CompletionStage<Void> opened) {
        bridge = successor;
        pauseKey = "";
        long stopsBefore = stops;
        var unused = opened.toCompletableFuture()
                .copy()
                .completeOnTimeout(null, OPEN_SECONDS, TimeUnit.SECONDS)
                .whenComplete((done, failure) -> finish(stopsBefore));
    }

    private synchronized void finish(long stopsBefore) {
        if (stops == stopsBefore) {
            restart.complete(null);
        }
    }

    /** It gets no successor. */
    synchronized void removed() {
        restart.completeExceptionally(new IllegalStateException("the bridge has been stopped"));
    }

    @Override
    public synchronized CompletionStage<Void> restarted() {
        return restart.copy();
    }

    @Override
    public View view() {
        String key = pauseKey;
        View view = bridge.view();
        return key.isEmpty()
                ? view
                : new View(
                        view.plugin(),
                        view.name(),
                        key,
                        view.server(),
                        view.state(),
                        view.lastError(),
                        view.lastErrorMillis(),
                        view.counters(),
                        view.gauges());
    }

    @Override
    public String warning() {
        return bridge.warning();
    }

    @Override
    public List<DeadLetter> deadLetters(int limit) {
        return bridge.deadLetters(limit);
    }

    @Override
    public long retryDeadLetters(String id) {
        return bridge.retryDeadLetters(id);
    }

    @Override
    public CompletionStage<Long> purgeDeadLetters(String id) {
        return bridge.purgeDeadLetters(id);
    }

    @Override
    public String withoutDeadLetters() {
        return bridge.withoutDeadLetters();
    }

    @Override
    public boolean skip() {
        return bridge.skip();
    }

    @Override
    public CompletionStage<Long> dropQueue() {
        return bridge.dropQueue();
    }

    @Override
    public CompletionStage<Void> test() {
        return bridge.test();
    }
}
