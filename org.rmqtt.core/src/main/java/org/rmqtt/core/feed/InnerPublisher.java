package org.rmqtt.core.feed;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.core.client.InnerConnection;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.session.FeedQueue;
import org.rmqtt.core.topic.DirectTopics;

/**
 * A publisher with a clean session. It speaks MQTT 3.1.1, where a full disk makes a client wait; a refusal would let later
 * messages overtake.
 */
final class InnerPublisher extends InnerConnection implements Publisher {
    private static final int BUSY_MESSAGES = 4096;
    private static final long BUSY_BYTES = 8L << 20;
    private static final int MOST_MESSAGES = 32_768;
    private static final long MOST_BYTES = 256L << 20;
    private static final int IN_A_TURN = 256;

    /** The feed is null for a message that is published, and {@code recorded} unless it keeps its number. */
    private record Waiting(
            Message message,
            long delaySeconds,
            NodeFeed feed,
            CompletableFuture<?> recorded,
            CompletableFuture<Void> done) {}

    private final Queue<Waiting> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean isCalled = new AtomicBoolean();
    private volatile boolean isEnding;
    private final Queue<Waiting> sent = new ArrayDeque<>();
    private boolean isHeld;
    private int packetId;

    InnerPublisher(SessionLoop loop) {
        super(loop, 1, 1);
    }

    void open(LoopContexts gate, String clientId) {
        connect(gate, new Connect(MqttVersion.V3_1_1, clientId, true, 0, null, null, null, PropertySet.NONE));
    }

    @Override
    public CompletionStage<Void> publish(Message message, Duration delay) {
        return publish(message, delay, null);
    }

    @Override
    public CompletionStage<Void> publishOnce(Message message, Duration delay, CompletionStage<?> recorded) {
        CompletableFuture<?> gate = recorded.toCompletableFuture();
        CompletionStage<Void> done = publish(message, delay, gate);
        var unused = gate.whenComplete((result, failure) -> call());
        return done;
    }

    private CompletionStage<Void> publish(Message message, Duration delay, CompletableFuture<?> recorded) {
        if (!Topics.isValidName(message.topic())) {
            throw new IllegalArgumentException("the topic is empty, too long, or contains a wildcard");
        }
        return submit(new Waiting(message, delay.toSeconds(), null, recorded, new CompletableFuture<>()));
    }

    @Override
    public CompletionStage<Void> append(Feed feed, Message message) {
        return submit(new Waiting(message, 0, (NodeFeed) feed, null, new CompletableFuture<>()));
    }

    private CompletionStage<Void> submit(Waiting waiting) {
        if (!isEnding && (messages.get() >= MOST_MESSAGES || bytes.get() >= MOST_BYTES)) {
            close();
        }
        if (isEnding) {
            return CompletableFuture.failedFuture(refusal());
        }
        messages.incrementAndGet();
        bytes.addAndGet(FeedQueue.bytesOf(waiting.message));
        unsent.add(waiting);
        call();
        return waiting.done;
    }

    private static Exception refusal() {
        return new IllegalStateException("the broker is not accepting messages from this publisher now");
    }

    private void call() {
        if (isCalled.compareAndSet(false, true)) {
            onLoop(this::sendSome);
        }
    }

    private void sendSome() {
        isCalled.set(false);
        for (int i = 0; isConnected() && !isHeld && !unsent.isEmpty(); i++) {
            if (i == IN_A_TURN) {
                loop().afterInput(this::call);
                return;
            }
            Waiting next = unsent.element();
            if (next.recorded != null && !next.recorded.isDone()) {
                break;
            }
            Optional<Message> message = next.feed == null ? Optional.of(next.message) : addressed(next);
            if (message.isEmpty() || (next.recorded != null && next.recorded.isCompletedExceptionally())) {
                close();
                return;
            }
            sent.add(unsent.remove());
            packetId = packetId % 0xFFFF + 1;
            if (next.recorded == null) {
                say(message.get(), packetId, next.delaySeconds);
            } else {
                sayNumbered(message.get(), packetId, next.delaySeconds);
            }
        }
        if (isClosed() || isEnding && !isConnected()) {
            closed();
        }
    }

    /** An appended message as a direct message for the feed's session; empty if there is none. */
    private static Optional<Message> addressed(Waiting appended) {
        Message message = appended.message;
        return appended.feed
                .appendTarget()
                .map(clientId -> new Message(
                        DirectTopics.of(clientId, Feed.APPENDED),
                        message.payload(),
                        QoS.AT_LEAST_ONCE,
                        false,
                        message.properties(),
                        message.origin(),
                        message.createdMillis()));
    }

    @Override
    protected void connected() {
        call();
    }

    @Override
    protected void answered(MqttPacket pubAck) {
        taken(sent).complete(null);
    }

    private CompletableFuture<Void> taken(Queue<Waiting> from) {
        Waiting first = from.remove();
        messages.decrementAndGet();
        bytes.addAndGet(-FeedQueue.bytesOf(first.message));
        return first.done;
    }

    @Override
    protected void closed() {
        isEnding = true;
        while (!sent.isEmpty() || !unsent.isEmpty()) {
            taken(sent.isEmpty() ? unsent : sent).completeExceptionally(refusal());
        }
    }

    @Override
    public boolean isBusy() {
        return messages.get() >= BUSY_MESSAGES || bytes.get() >= BUSY_BYTES;
    }

    @Override
    public void close() {
        isEnding = true;
        disconnect();
        call();
    }

    @Override
    public void pauseReading() {
        isHeld = true;
    }

    @Override
    public void resumeReading() {
        isHeld = false;
        call();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    /** It takes nothing, whatever an operator subscribes it to. */
    @Override
    public boolean publish(
            Message message, SharedFrames shared, QoS qos, boolean retain, boolean dup, int id, int[] subscriptionIds) {
        return false;
    }
}
