package org.rmqtt.bench.neighbors;

import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import org.rmqtt.bench.cluster.BenchNode;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/**
 * The well-behaved clients. They start operations on a fixed schedule, whether or not earlier ones have completed, so a stall is not
 * underrepresented. They have their own event loop, which the troublemaker cannot delay.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Waits records the failures.
final class Probes implements AutoCloseable {
    private static final int TICKS_PER_ALLOWANCE = 25;
    private static final int TICKS_PER_VISIT = 5;
    private static final int LOGIN_PERIOD_MILLIS = 700;
    static final int TIMEOUT_SECONDS = 10;
    private static final String RETAINED_TOPIC = "probe/config";

    /** Makes client ids and topics unique. */
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private record Pair(Device publisher, String topic) {}

    private final Testbed testbed;
    private final Set<Operation> logins;
    private final Waits waits;
    private final int tickMillis;
    private final Fleet fleet = new Fleet(Testbed.HOST);
    private final List<Pair> pairs = new ArrayList<>();
    private final Map<Long, CompletableFuture<Long>> deliveries = new HashMap<>();
    private final Deque<String> offlineSessions = new ArrayDeque<>();
    private int ticks;
    private long lastTickNanos;
    private volatile long longestLagMillis;
    private volatile boolean isStopped;

    Probes(Testbed testbed, Set<Operation> logins, Waits waits) {
        this.testbed = testbed;
        this.logins = logins;
        this.waits = waits;
        this.tickMillis = testbed.topology.allowanceMillis() / TICKS_PER_ALLOWANCE;
    }

    /**
     * Connects two publishers, a clean subscriber and a persistent one to each loop of each node. A node has a loop per CPU, and assigns
     * connections to them in turn. The subscriber of a pair is on the next node and the next loop.
     */
    void connect() throws IOException {
        int loops = Runtime.getRuntime().availableProcessors();
        for (int node = 0; node < testbed.nodes.size(); node++) {
            List<String> topics = new ArrayList<>();
            for (int i = 0; i < 2 * loops; i++) {
                topics.add(connectSubscriber(testbed.node(node + 1).mqttPort, i < loops));
            }
            Collections.rotate(topics, -1);
            int port = testbed.node(node).mqttPort;
            for (String topic : topics) {
                pairs.add(new Pair(fleet.await(() -> fleet.connect(port, Packets.connect(newId()))), topic));
            }
        }
        fleet.await(() -> pairs.get(0).publisher.publish(RETAINED_TOPIC, true, new byte[Long.BYTES]));
    }

    private String connectSubscriber(int port, boolean isClean) throws IOException {
        String id = newId();
        String topic = "probe/" + id;
        fleet.await(() -> fleet.connect(port, isClean ? Packets.connect(id) : Packets.connectPersistent(id))
                .thenCompose(device -> {
                    device.onMessage(this::delivered);
                    return device.subscribe(1, List.of(topic));
                }));
        return topic;
    }

    private static String newId() {
        return "probe" + SEQUENCE.incrementAndGet();
    }

    void start() {
        fleet.execute(() -> {
            lastTickNanos = System.nanoTime();
            fleet.every(tickMillis, this::tick);
        });
    }

    private void tick() {
        long now = System.nanoTime();
        long lag = TimeUnit.NANOSECONDS.toMillis(now - lastTickNanos) - tickMillis;
        if (lag > longestLagMillis) {
            longestLagMillis = lag;
        }
        lastTickNanos = now;
        if (isStopped) {
            return;
        }
        ticks++;
        publish(pairs.get(ticks % pairs.size()), ticks / pairs.size() % 4 == 0);
        if (ticks % TICKS_PER_VISIT == 0 && logins.contains(Operation.CONNECT)) {
            int visit = ticks / TICKS_PER_VISIT;
            visit(testbed.node(visit).mqttPort, visit / testbed.nodes.size() % 3 == 0);
        }
        if (ticks % (LOGIN_PERIOD_MILLIS / tickMillis) == 0) {
            logins.stream()
                    .filter(kind -> kind != Operation.CONNECT && testbed.topology.supports(kind))
                    .forEach(kind -> waits.time(kind, login(kind)).thenAccept(Device::disconnect));
        }
    }

    private void publish(Pair pair, boolean retain) {
        long number = ticks;
        CompletableFuture<Long> delivery = new CompletableFuture<>();
        deliveries.put(number, delivery);
        waits.time(Operation.DELIVERY, delivery);
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        cancelOnRefusal(delivery, waits.time(Operation.PUBACK, pair.publisher.publish(pair.topic, retain, payload)));
    }

    private void delivered(long number) {
        CompletableFuture<Long> delivery = deliveries.remove(number);
        if (delivery != null) {
            delivery.complete(number);
        }
    }

    /** A message is not lost if the request for it has failed. */
    private static void cancelOnRefusal(CompletableFuture<Long> message, CompletableFuture<Device> request) {
        request.whenComplete((device, failure) -> {
            if (failure != null) {
                message.cancel(false);
            }
        });
    }

    /** A client connects, fetches a retained message and leaves. A persistent one resumes an earlier session, usually from another node. */
    private void visit(int port, boolean isPersistent) {
        String id = isPersistent && offlineSessions.size() > testbed.nodes.size() ? offlineSessions.remove() : newId();
        waits.time(
                        Operation.CONNECT,
                        fleet.connect(port, isPersistent ? Packets.connectPersistent(id) : Packets.connect(id)))
                .thenCompose(this::fetchRetained)
                .thenCompose(device -> waits.time(Operation.UNSUBSCRIBE, device.unsubscribe(RETAINED_TOPIC)))
                .thenAccept(device -> {
                    device.disconnect();
                    if (isPersistent) {
                        offlineSessions.add(id);
                    }
                });
    }

    private CompletableFuture<Device> fetchRetained(Device device) {
        CompletableFuture<Long> message = new CompletableFuture<>();
        device.onMessage(message::complete);
        CompletableFuture<Device> subscribed =
                waits.time(Operation.SUBSCRIBE, device.subscribe(1, List.of(RETAINED_TOPIC)));
        cancelOnRefusal(message, subscribed);
        return waits.time(Operation.RETAINED, message).thenCompose(received -> subscribed);
    }

    /** Logs in at the troublemaker's node. */
    private CompletableFuture<Device> login(Operation kind) {
        BenchNode node = testbed.node(0);
        String id = newId();
        if (kind != Operation.TLS_CONNECT) {
            String user = kind == Operation.PASSWORD_LOGIN ? testbed.nextUser() : id;
            return fleet.connect(node.mqttPort, Packets.login(id, user, Passwords.PASSWORD));
        }
        return fleet.open(node.tlsPort).thenCompose(device -> {
            SSLEngine engine = testbed.settings.tls().createSSLEngine();
            engine.setUseClientMode(true);
            device.channel().pipeline().addFirst(new SslHandler(engine));
            return device.connect(Packets.connect(id));
        });
    }

    /** Starts no more operations, and waits for the pending ones. */
    void stop() throws IOException, InterruptedException {
        isStopped = true;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        // On the loop, so that the check cannot fall between two steps of a visit.
        while (fleet.await(() -> CompletableFuture.completedFuture(waits.hasPending()))
                && System.nanoTime() - deadline < 0) {
            Thread.sleep(tickMillis);
        }
    }

    /** The longest time by which the probes' own thread was late, which is the error of the measurement. */
    long longestLagMillis() {
        return longestLagMillis;
    }

    @Override
    public void close() {
        fleet.execute(waits::finish);
        fleet.close();
    }
}
