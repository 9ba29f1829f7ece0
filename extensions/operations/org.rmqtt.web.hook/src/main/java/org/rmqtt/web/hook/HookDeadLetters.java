package org.rmqtt.web.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.web.hook.Sender.Outcome;
import org.rmqtt.web.hook.Sender.Result;

/**
 * The events of one queue that the server has rejected. A stored letter has the event as its payload, and the user properties {@code topic} and
 * {@code reason}, in this order. Thread-safe.
 */
final class HookDeadLetters implements DeadLetterStore.Owner {
    private final BrokerRuntime runtime;
    private final QueueSpec spec;
    private final DeadLetterStore<Feed> store;

    // guarded by this
    private Optional<Publisher> publisher = Optional.empty();
    private boolean isClosed;

    HookDeadLetters(BrokerRuntime runtime, QueueSpec spec) {
        this.runtime = runtime;
        this.spec = spec;
        FeedSettings feed = new FeedSettings(
                spec.feed().name() + DeadLetterStore.SUFFIX,
                Set.of(),
                Set.of(),
                DeadLetterStore.MAX_LISTED,
                spec.feed().maxMessages(),
                Long.MAX_VALUE,
                FeedSettings.FOREVER,
                true);
        this.store = new DeadLetterStore<>(
                this,
                BrokerTime::millis,
                DeadLetterStore.FOREVER,
                reader -> runtime.feed(feed, batch -> reader.accept(DeadLetterStore.leasesOf(batch))));
    }

    DeadLetterStore<Feed> store() {
        return store;
    }

    static Message encode(String topic, Origin from, String json, String reason, long nowMillis) {
        List<UserProperty> users = List.of(
                new UserProperty("topic", topic), new UserProperty("reason", Topics.replaceControl(reason, '?')));
        return new Message(
                Feed.APPENDED,
                json.getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                new MessageProperties(false, MessageProperties.NO_EXPIRY, null, null, null, users),
                new Origin(Origin.Kind.SYSTEM, from.nodeId(), from.clientId(), from.username(), from.remoteAddress()),
                nowMillis);
    }

    /** Completes when the event of a message is stored. */
    synchronized CompletionStage<Void> add(Message message, String json, String reason) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the queue is closed"));
        }
        Publisher used = publisher.orElseGet(() -> runtime.publisher(spec.feed().name()));
        publisher = Optional.of(used);
        return used.append(store.feed(), encode(message.topic(), message.origin(), json, reason, BrokerTime.millis()))
                .whenComplete((stored, failure) -> {
                    if (failure != null) {
                        discard(used);
                    }
                });
    }

    private synchronized void discard(Publisher failed) {
        failed.close();
        publisher = publisher.filter(current -> !current.equals(failed));
    }

    @Override
    public DeadLetter decode(String id, Message stored) {
        List<UserProperty> users = stored.properties().userProperties();
        Message event = stored.withTopic(users.get(0).value()).withProperties(MessageProperties.NONE);
        return new DeadLetter(id, false, users.get(1).value(), stored.createdMillis(), event);
    }

    @Override
    public CompletionStage<?> requeue(WorkQueue.Lease letter) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        Message event = decode("", letter.message()).message();
        String json = new String(event.payload(), UTF_8);
        spec.target().add(String.valueOf(event.origin().clientId()), new Retry(json, letter, result));
        return result.thenCompose(last -> last.outcome() == Outcome.SENT
                ? CompletableFuture.completedFuture(null)
                : add(event, json, last.detail()));
    }

    private record Retry(String json, WorkQueue.Lease letter, CompletableFuture<Result> result) implements QueuedEvent {
        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public boolean isWithdrawn() {
            return letter.isWithdrawn();
        }

        @Override
        public void settle(Result last) {
            result.complete(last);
        }
    }

    @Override
    public void wake() {
        spec.target().execute(() -> store.step());
    }

    @Override
    public void dropped(long count) {
        spec.target().dropped(count);
    }

    /** The letters stay stored. */
    synchronized void close() {
        isClosed = true;
        publisher.ifPresent(Publisher::close);
        store.feed().close();
    }
}
