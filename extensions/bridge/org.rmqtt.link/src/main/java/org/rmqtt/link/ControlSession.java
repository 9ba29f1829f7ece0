package org.rmqtt.link;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.mqtt.SessionHandler;
import org.rmqtt.link.retained.Frame;

/**
 * One control connection of the dialing side. It receives the {@link Announcement}s, which on the data connection would wait behind its
 * backlog. Confined to the connection's loop, except for the methods that say otherwise.
 */
final class ControlSession implements SessionHandler, DialerStage.Server {

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final int FILTER_BYTES = 100;
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(4 * Announcement.HEARTBEAT_SECONDS);

    /** The filters of the grant's {@code out}, and those that the link's session has. */
    record Greeting(Set<String> offered, Set<String> subscribed) {}

    private final String clientId;
    private final Consumer<Set<String>> onInterest;
    private final LongConsumer onIndex;
    private final IntConsumer onCount;
    private final DialerStage stages;
    private final CompletableFuture<Greeting> greeting = new CompletableFuture<>();
    private final Set<String> offered = new HashSet<>();
    private final Set<String> subscribed = new HashSet<>();
    private final Set<String> interest = new HashSet<>();
    private volatile @Nullable Channel channel;
    private volatile String features = "";
    private long sequence;
    private long index;
    private boolean hasChanged = true;
    private long bytes;
    private volatile long receivedNanos;

    /**
     * For one connection of a link.
     *
     * @param onInterest gets each complete interest of the server, and must not keep the set
     * @param onIndex gets the log index of each announcement after that, also if the interest has not changed
     * @param onCount gets the number of the session's subscriptions, with each heartbeat
     */
    ControlSession(
            String name,
            Consumer<Set<String>> onInterest,
            LongConsumer onIndex,
            IntConsumer onCount,
            DialerStage stages) {
        this.stages = stages;
        this.onIndex = onIndex;
        this.onCount = onCount;
        this.clientId = LinkIds.PREFIX + name + "/" + UUID.randomUUID();
        this.onInterest = onInterest;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public boolean isClean() {
        return true;
    }

    @Override
    public List<UserProperty> connectProperties() {
        return stages.connectProperties();
    }

    @Override
    public boolean supports(String feature) {
        return Features.has(features, feature);
    }

    @Override
    public CompletionStage<Void> send(byte[] content) {
        Channel open = Objects.requireNonNull(channel);
        CompletableFuture<Void> written = new CompletableFuture<>();
        try {
            // always as a task, so that frames keep the order of the calls
            open.eventLoop().execute(() -> write(open, content, written));
        } catch (RejectedExecutionException e) {
            written.completeExceptionally(e);
        }
        return written;
    }

    private void write(Channel open, byte[] content, CompletableFuture<Void> written) {
        open.writeAndFlush(publish(Frame.TOPIC, content))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(done -> {
                    if (done.isSuccess()) {
                        written.complete(null);
                    } else {
                        written.completeExceptionally(done.cause());
                    }
                });
    }

    /** Asks the server to announce its interest as of a log index. Any thread. */
    void request(long wantedIndex) {
        Objects.requireNonNull(channel)
                .writeAndFlush(
                        publish(Announcement.TOPIC, Long.toString(wantedIndex).getBytes(StandardCharsets.UTF_8)))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private static MqttPublishMessage publish(String topic, byte[] payload) {
        return MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(MqttQoS.AT_MOST_ONCE)
                .payload(Unpooled.wrappedBuffer(payload))
                .build();
    }

    @Override
    public void connected(Channel newChannel) {
        channel = newChannel;
        receivedNanos = System.nanoTime();
        newChannel
                .closeFuture()
                .addListener(
                        closed -> greeting.completeExceptionally(new IOException("the server closed the connection")));
    }

    @Override
    public boolean consume(MqttMessage packet) throws IOException {
        if (!(packet instanceof MqttPublishMessage publish)) {
            return false;
        }
        try {
            if (publish.variableHeader().topicName().equals(Announcement.TOPIC)) {
                receivedNanos = System.nanoTime();
                for (String item : Announcement.read(ByteBufUtil.getBytes(publish.payload()), sequence++)) {
                    apply(item.charAt(0), item.substring(1));
                }
            } else if (publish.variableHeader().topicName().equals(Frame.TOPIC)) {
                stages.frameReceived(ByteBufUtil.getBytes(publish.payload()));
            }
        } catch (IOException e) {
            greeting.completeExceptionally(e);
            throw e;
        }
        acknowledge(publish);
        return true;
    }

    /** A stray message, such as one of an auto-subscription, would otherwise occupy the in-flight window. The bridge answers PUBREL. */
    private void acknowledge(MqttPublishMessage publish) {
        MqttQoS qos = publish.fixedHeader().qosLevel();
        if (qos != MqttQoS.AT_MOST_ONCE) {
            MqttMessageType type = qos == MqttQoS.AT_LEAST_ONCE ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
            Objects.requireNonNull(channel)
                    .write(new MqttMessage(
                            new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0),
                            MqttMessageIdVariableHeader.from(
                                    publish.variableHeader().packetId())))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
    }

    private void apply(char kind, String text) throws IOException {
        hasChanged |= kind == Announcement.ADDED || kind == Announcement.REMOVED;
        switch (kind) {
            case Announcement.FEATURES -> features = text;
            case Announcement.OFFERED -> add(offered, text);
            case Announcement.SUBSCRIBED -> add(subscribed, text);
            case Announcement.ADDED -> add(interest, text);
            case Announcement.REMOVED -> bytes -= interest.remove(text) ? weight(text) : 0;
            case Announcement.INDEX -> index = InterestStamps.parse(text);
            case Announcement.COMMIT -> commit();
            case Announcement.COUNT -> onCount.accept(Integer.parseInt(text));
            case Announcement.ERROR -> throw new IOException("the server ended the link: " + text);
            default -> {}
        }
    }

    private void add(Set<String> filters, String filter) throws IOException {
        if (TopicFilter.parse(filter).isPresent() && filters.add(filter)) {
            bytes += weight(filter);
        }
        if (bytes > MAX_BYTES) {
            throw new IOException("the server's filters exceed a sixteenth of the heap; lower max_filters there");
        }
    }

    private static long weight(String filter) {
        return FILTER_BYTES + (long) filter.length();
    }

    private void commit() throws IOException {
        if (!Features.areListed(features)) {
            throw new IOException("the server's link protocol is too old; update the broker there");
        }
        if (!greeting.isDone()) {
            stages.greeted();
        }
        if (hasChanged) {
            hasChanged = false;
            onInterest.accept(interest);
        }
        onIndex.accept(index);
        if (!greeting.isDone()) {
            greeting.complete(new Greeting(new HashSet<>(offered), new HashSet<>(subscribed)));
        }
    }

    /** Waits for the first commit, on another thread. The timeout restarts on progress. */
    Greeting awaitGreeting(Duration timeout) throws IOException, InterruptedException, ExecutionException {
        while (true) {
            try {
                return greeting.get(receivedNanos + timeout.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                checkSilence(timeout.toNanos());
            }
        }
    }

    /** Fails if the heartbeats have ended. Any thread. */
    void checkHeartbeat() throws IOException {
        checkSilence(SILENCE_NANOS);
    }

    private void checkSilence(long maxNanos) throws IOException {
        if (System.nanoTime() - receivedNanos >= maxNanos) {
            throw new IOException(
                    "timeout: the server announces no subscriptions; it must run rmqtt-link, and let this user read "
                            + Announcement.TOPIC);
        }
    }
}
