package org.rmqtt.link;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.mqtt.SessionHandler;
import org.rmqtt.link.retained.Comparison;
import org.rmqtt.link.retained.ComparisonTask;
import org.rmqtt.link.retained.Frame;
import org.rmqtt.link.retained.Repairs;
import org.rmqtt.link.retained.ServerClock;
import org.rmqtt.link.retained.Side;
import org.rmqtt.link.retained.Stamps;

/** The retained messages of a link at the dialing side, which also converts write times between the clocks of the sides. Thread-safe. */
final class RetainedDialerStage implements DialerStage {
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long CAUSALITY_SECONDS = 5;

    /** Frames are dropped while the socket is this far behind. */
    private static final long MAX_UNWRITTEN_BYTES = 16 << 20;

    private final LinkContext context;
    private final RetainedState state;
    private final Site site;
    private final Side side;
    private final ServerClock clock = new ServerClock();

    /** Null until the server has greeted, and in a connection test. */
    private volatile @Nullable ComparisonTask task;

    private volatile @Nullable Server server;
    private volatile @Nullable Channel data;
    private volatile Predicate<String> isWantedHere = topic -> true;
    private volatile Predicate<String> isWantedThere = topic -> true;
    private volatile CompletableFuture<String> control = new CompletableFuture<>();

    /** Opens at the {@link Frame.Causality} of this connection. */
    private volatile CountDownLatch causality = new CountDownLatch(1);

    /** Confined to the bridge's thread. */
    private long pingNanos;

    RetainedDialerStage(LinkContext context, Site site) {
        this.context = context;
        this.state = context.runtime().retainedState();
        this.site = site;
        this.side = new Side(
                LinkIds.PREFIX + site.settings().text("name"),
                new FilterSet(BridgeSettings.topics(site.settings(), true)),
                new FilterSet(BridgeSettings.topics(site.settings(), false)),
                topic -> topic,
                topic -> topic);
    }

    @Override
    public List<UserProperty> connectProperties() {
        return control.isDone() ? List.of(new UserProperty(RetainedLinkStage.CONTROL, control.getNow(""))) : List.of();
    }

    @Override
    public synchronized void greeted() {
        if (task == null && !site.isTest()) {
            long nodeId = context.runtime().nodeId();
            task = new ComparisonTask(
                    context.sweeper(), wake -> new Comparison(state, side, site.name(), nodeId, this::send, wake));
        }
    }

    @Override
    public void opening(Server greeter) throws IOException, InterruptedException {
        server = greeter;
        ping(greeter);
        try {
            control.get(site.settings().duration("connect_timeout").toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("timeout: the server has not told its time", e);
        }
    }

    @Override
    public void opened() throws InterruptedException {
        Server current = server;
        if (current != null && current.supports(Features.CAUSALITY)) {
            // without the frame, an older node has the data connection, and times order all writes
            var unused = causality.await(CAUSALITY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void ping(Server receiver) {
        pingNanos = System.nanoTime();
        var unused = receiver.send(new Frame.Ping(pingNanos).encode());
    }

    @Override
    public void connected(Channel channel, SessionHandler session) {
        data = channel;
        isWantedHere = session::retainsIncoming;
        isWantedThere = session::retainsOutgoing;
    }

    @Override
    public void frameReceived(byte[] content) {
        ComparisonTask current = task;
        if (Frame.isPong(content) && Frame.decode(content).orElse(null) instanceof Frame.Pong pong) {
            clock.measured(pong.nanos(), pong.millis(), System.nanoTime());
            control.complete(pong.control());
        } else if (Frame.isCausality(content)) {
            causality.countDown();
        } else if (current != null) {
            current.comparison().receive(content);
        }
    }

    private void send(Frame frame) {
        Channel channel = data;
        if (channel != null && channel.bytesBeforeWritable() < MAX_UNWRITTEN_BYTES) {
            channel.writeAndFlush(MqttMessageBuilders.publish()
                            .topicName(Frame.TOPIC)
                            .qos(MqttQoS.AT_MOST_ONCE)
                            .payload(Unpooled.wrappedBuffer(frame.encode()))
                            .build())
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
    }

    @Override
    public void flush() {
        Server current = server;
        ComparisonTask running = task;
        if (current != null && running != null) {
            running.start();
            if (System.nanoTime() - pingNanos >= PING_NANOS) {
                ping(current);
            }
        }
    }

    @Override
    public synchronized void closed() {
        ComparisonTask current = task;
        if (current != null) {
            current.close();
        }
        task = null;
        server = null;
        data = null;
        control = new CompletableFuture<>();
        causality = new CountDownLatch(1);
    }

    @Override
    public boolean sends(Message message) {
        ComparisonTask current = task;
        boolean isRepair = Repairs.isRepair(message);
        if (current == null || !(isRepair || message.retain())) {
            return !isRepair;
        }
        return current.comparison().sends(message, message.topic())
                && (!isRepair || isWantedThere.test(message.topic()));
    }

    @Override
    public Message outgoing(Message message) {
        long offset = message.retain() || Repairs.isRepair(message) ? offset() : 0;
        return Stamps.outgoing(message, message.topic(), side.link(), state, offset, causality.getCount() == 0);
    }

    @Override
    public @Nullable Message incoming(Message message) {
        if (message.properties().userProperties().isEmpty()) {
            return message;
        }
        Message next = Stamps.incoming(message, offset());
        boolean isRepair = next != null && next.retain() && !message.retain();
        return isRepair && !isWantedHere.test(message.topic()) ? null : next;
    }

    private long offset() {
        return clock.offsetMillis(state.nowMillis(), System.nanoTime());
    }
}
