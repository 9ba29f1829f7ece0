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
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;

/** Whoever keeps messages for clients that subscribe later; mostly nobody. Its faults harm nobody else. Any thread. */
public final class Backlog {
    private static final long PATIENCE_SECONDS = 5;

    private volatile Guarded<MessageStore> keeper;

    Backlog() {}

    /** Tells somebody from now on, or nobody if the store is null. */
    public void use(Guarded<MessageStore> store) {
        keeper = store;
    }

    /** Whether anybody keeps messages. */
    public boolean isOn() {
        return keeper != null;
    }

    /** How many messages are kept; -1 if nobody keeps any. */
    public long count() {
        Guarded<MessageStore> current = keeper;
        return current == null ? -1 : current.call(MessageStore::count, 0L);
    }

    private void tell(Consumer<MessageStore> news) {
        Guarded<MessageStore> current = keeper;
        if (current != null) {
            current.run(news);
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
        Guarded<MessageStore> current = keeper;
        if (current == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompletionStage<List<Message>> answer =
                current.call(store -> store.subscribed(subscription), CompletableFuture.completedFuture(List.of()));
        long deadline = current.deadline(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
        return current.await(answer, deadline, HookResults::allStored, List.of());
    }
}
