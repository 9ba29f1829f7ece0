package org.rmqtt.core.delivery;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.env.Environment;

/** Whoever keeps messages for clients that subscribe later; mostly nobody. Its faults harm nobody else. Any thread. */
public final class Backlog {
    private static final long PATIENCE_SECONDS = 5;

    private record Keeper(MessageStore store, Consumer<Throwable> onFailure) {}

    private volatile Keeper keeper;
    private final Environment env;

    Backlog(Environment env) {
        this.env = env;
    }

    /** Tells somebody from now on, or nobody if the store is null. */
    public void use(MessageStore store, Consumer<Throwable> onFailure) {
        keeper = store == null ? null : new Keeper(store, onFailure);
    }

    /** Whether anybody keeps messages. */
    public boolean isOn() {
        return keeper != null;
    }

    /** How many messages are kept; -1 if nobody keeps any. */
    public long count() {
        Keeper current = keeper;
        return current == null ? -1 : current.store().count();
    }

    private void tell(Consumer<MessageStore> news) {
        Keeper current = keeper;
        if (current != null) {
            try {
                news.accept(current.store());
            } catch (RuntimeException | LinkageError e) {
                current.onFailure().accept(e);
            }
        }
    }

    void routed(Message message, long moment, List<String> groups) {
        tell(store -> store.routed(message, moment, groups));
    }

    /** A client has acknowledged a message, or has been sent one with QoS 0. */
    public void received(String clientId, Object session, Message message) {
        tell(store -> store.received(clientId, session, message));
    }

    /** A client has resumed a session that has a subscription. */
    public void resumed(String clientId, Object session, TopicFilter filter) {
        tell(store -> store.subscribed(new MessageStore.Subscribed(clientId, session, filter, false, 0, 0)));
    }

    /** A client does not subscribe to a filter any more. */
    public void unsubscribed(String clientId, Object session, TopicFilter filter) {
        tell(store -> store.unsubscribed(clientId, session, filter));
    }

    /** The session of a client has ended. */
    public void ended(String clientId, Object session, Set<Long> missed) {
        tell(store -> store.ended(clientId, session, missed));
    }

    /** What a client is to get that has subscribed; nothing if nobody says so in time. */
    public CompletionStage<List<Message>> subscribed(MessageStore.Subscribed subscription) {
        Keeper current = keeper;
        if (current == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompletionStage<List<Message>> answer;
        try {
            answer = current.store().subscribed(subscription);
        } catch (RuntimeException | LinkageError e) {
            answer = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<List<Message>> found = answer.exceptionally(failure -> {
                    current.onFailure().accept(failure);
                    return List.of();
                })
                .toCompletableFuture()
                .copy();
        return env.withTimeout(found, List.of(), TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
    }
}
