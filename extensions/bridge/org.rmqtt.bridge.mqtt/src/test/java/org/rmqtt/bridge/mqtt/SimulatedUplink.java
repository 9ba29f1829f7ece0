package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.LinkDriver;
import org.rmqtt.bridge.ModelJournal;
import org.rmqtt.bridge.Words;

/**
 * The real MQTT link and a {@link ModelServer} on a network with a bandwidth and a round-trip time, in simulated time. The socket accepts all bytes at
 * once, which is the worst case for telling slow from dead. The bridge forwards {@code up/#}.
 */
final class SimulatedUplink {
    private static final KeySchema SCHEMA = KeySchema.of(MqttKeys.Egress.class);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long TURN = SECOND / 5;
    private static final int SEGMENT_BYTES = 1400;

    ModelServer server = new ModelServer(this::seconds);
    LinkDriver driver;
    MqttLink link;
    final List<String> failures = new ArrayList<>();
    final Direction up = new Direction();
    final Direction down = new Direction();

    /** Whether the network discards everything. */
    boolean isDead;

    private final long bytesPerSecond;
    private final long delay;
    private final Table table;
    private String serverName = "first";
    private EmbeddedChannel near;
    private EmbeddedChannel far;
    private long now;
    private long nextTurn;
    private long closeAt;
    private long number;

    /** Each setting has the form {@code key=value}. */
    SimulatedUplink(int kbit, int roundTripMillis, String... settings) {
        bytesPerSecond = kbit * 125L;
        delay = TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 2;
        Map<String, Object> keys = new HashMap<>(Map.of(
                "bridges.0.enable",
                true,
                "bridges.0.server",
                "127.0.0.1",
                "bridges.0.entries.0.local.topic_filter",
                "up/#"));
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            keys.put("bridges.0." + parts[0], parts[0].equals("topics") ? parts[1].split(",", -1) : parts[1]);
        }
        keys.put("bridges.0.try_private", false);
        table = SCHEMA.read(keys).usable().tables("bridges").get(0);
        start();
        connect();
    }

    private void start() {
        driver = new LinkDriver(
                table, OutRule.of(table, true).stream().map(OutRule::route).toList(), () -> now);
        link = new MqttLink(driver.site, () -> false, () -> now);
    }

    /** Persists the queue and the QoS 2 state in a journal; before the first step. */
    void persist(ModelJournal journal) throws Exception {
        driver.persist(journal);
        link.loadLedger();
    }

    /** Kills the bridge's process, and starts the next one. */
    void crash(ModelJournal journal) throws Exception {
        LinkDriver crashed = driver;
        near.finishAndReleaseAll();
        far.finishAndReleaseAll();
        start();
        driver.recover(journal, crashed);
        link.loadLedger();
        connect();
    }

    double seconds() {
        return (double) now / SECOND;
    }

    /** Publishes messages on numbered topics, and returns those. */
    List<String> publish(String name, int count, int qos, int bytes) {
        List<String> topics = new ArrayList<>();
        byte[] payload = new byte[bytes];
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "device", null, null);
        for (int i = 0; i < count; i++) {
            topics.add("up/" + name + ++number);
            driver.publish(new Message(
                    topics.get(i),
                    payload,
                    QoS.of(qos),
                    false,
                    MessageProperties.NONE,
                    origin,
                    System.currentTimeMillis(),
                    number));
        }
        return topics;
    }

    void run(double seconds) {
        double end = seconds() + seconds;
        runUntil(() -> seconds() >= end);
    }

    void runUntil(BooleanSupplier isDone) {
        long deadline = now + 7200 * SECOND;
        while (!isDone.getAsBoolean() && now < deadline) {
            step();
        }
        assertThat(isDone.getAsBoolean())
                .as(
                        "done in two hours; failures: %s",
                        failures.stream().distinct().toList())
                .isTrue();
    }

    /** Resets the connection. */
    void reset() {
        near.close().syncUninterruptibly();
    }

    /** Resets the connection; the next one goes to another server. */
    void failOver(String name, ModelServer other) {
        serverName = name;
        server = other;
        up.clear();
        down.clear();
        reset();
    }

    private void connect() {
        up.clear();
        down.clear();
        closeAt = Long.MAX_VALUE;
        far = server.accept();
        near = new EmbeddedChannel() {
            private boolean isRunningTasks;

            // Unlike a real event loop, this class would run the next task inside each write of the current one.
            @Override
            public void runPendingTasks() {
                if (!isRunningTasks) {
                    isRunningTasks = true;
                    try {
                        super.runPendingTasks();
                    } finally {
                        isRunningTasks = false;
                    }
                }
            }

            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883);
            }
        };
        near.freezeTime();
        near.pipeline()
                .addLast(link.handlers(serverName, false, true).toArray(ChannelHandler[]::new))
                .fireChannelActive();
    }

    private void step() {
        if (driver.isWoken() || now >= nextTurn) {
            nextTurn = now + TURN;
            turn();
        }
        server.tick();
        up.take(near);
        down.take(far);
        if (!far.isOpen()) {
            closeAt = Math.min(closeAt, Math.max(now, down.freeAt) + delay);
        }
        long next = Math.min(Math.min(nextTurn, closeAt), Math.min(up.due(), down.due()));
        long nanos = driver.isWoken() && link.ready().isDone() ? SECOND / 1000 : Math.max(SECOND / 1000, next - now);
        now += nanos;
        near.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
        up.deliver(far);
        down.deliver(near);
        if (now >= closeAt) {
            reset();
        }
    }

    private void turn() {
        try {
            if (link.ready().isDone()) {
                driver.step(link);
            }
        } catch (Exception e) {
            failures.add(Words.of(e));
            driver.failed(link, e);
            near.finishAndReleaseAll();
            far.finishAndReleaseAll();
            // the backoff and the TCP handshake
            now += TURN + 2 * delay;
            connect();
        }
    }

    private record Segment(long due, ByteBuf bytes) {}

    final class Direction {
        /** How many have crossed the network. */
        long bytes;

        private final Deque<Segment> segments = new ArrayDeque<>();
        private long freeAt;

        private void take(EmbeddedChannel source) {
            source.runPendingTasks();
            for (ByteBuf written = source.readOutbound(); written != null; written = source.readOutbound()) {
                byte[] all = ByteBufUtil.getBytes(written);
                written.release();
                for (int from = 0; from < all.length; from += SEGMENT_BYTES) {
                    int size = Math.min(SEGMENT_BYTES, all.length - from);
                    freeAt = Math.max(freeAt, now) + size * SECOND / bytesPerSecond;
                    segments.add(new Segment(freeAt + delay, Unpooled.wrappedBuffer(all, from, size)));
                }
            }
        }

        private long due() {
            return segments.isEmpty() ? Long.MAX_VALUE : segments.element().due;
        }

        private void deliver(EmbeddedChannel target) {
            while (due() <= now) {
                ByteBuf segment = segments.remove().bytes;
                bytes += segment.readableBytes();
                if (!isDead && target.isOpen()) {
                    target.writeInbound(segment);
                }
            }
        }

        private void clear() {
            segments.clear();
            freeAt = now;
        }
    }
}
