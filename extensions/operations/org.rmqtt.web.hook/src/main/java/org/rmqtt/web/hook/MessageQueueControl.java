package org.rmqtt.web.hook;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.time.BrokerTime;

/** Lists a web-hook's queue among the bridges, so that operators can inspect and purge it. */
record MessageQueueControl(MessageQueue queue) implements BridgeControl {
    private DeadLetterStore<Feed> letters() {
        return queue.deadLetters().store();
    }

    @Override
    public View view() {
        Feed.Queue backlog = queue.feed().queue();
        Target.Failure failure = queue.spec().target().lastFailure();
        long ageMillis = backlog.oldestMillis() == 0 ? 0 : Math.max(0, BrokerTime.millis() - backlog.oldestMillis());
        return new View(
                WebHook.NAME,
                queue.spec().name(),
                "",
                KeyCatalog.withoutUrlSecrets(queue.spec().url()),
                isDown() ? State.DOWN : State.CONNECTED,
                failure.detail(),
                failure.millis(),
                Map.of("sent", queue.sent(), "dropped", backlog.dropped()),
                Map.of(
                        "queue_messages", backlog.messages(),
                        "queue_bytes", backlog.bytes(),
                        "queue_age_seconds", ageMillis / 1000,
                        "dead_letters", letters().count()));
    }

    private boolean isDown() {
        return queue.spec().target().isFailing() && queue.feed().queue().messages() > 0;
    }

    @Override
    public String warning() {
        return letters().count() > 0 ? "has dead letters; retry or purge them" : "";
    }

    @Override
    public List<DeadLetter> deadLetters(int limit) {
        return letters().list(limit);
    }

    @Override
    public long retryDeadLetters(String id) {
        return letters().retry(id);
    }

    @Override
    public CompletionStage<Long> purgeDeadLetters(String id) {
        return letters().purge(id);
    }

    @Override
    public boolean skip() {
        return isDown() && queue.spec().target().requestSkip();
    }

    @Override
    public CompletionStage<Long> dropQueue() {
        return queue.purge();
    }

    @Override
    public CompletionStage<Void> test() {
        return CompletableFuture.failedFuture(new IllegalStateException("a web-hook has no connection test"));
    }
}
