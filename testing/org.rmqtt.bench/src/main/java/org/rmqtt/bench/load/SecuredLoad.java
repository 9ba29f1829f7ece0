package org.rmqtt.bench.load;

import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Devices that each have TLS, a password, a persistent session, five subscriptions, a will and a retained status. Like most client
 * libraries, they resume no TLS session, and subscribe again on each connection. A device that has lost its session fails the run.
 */
public final class SecuredLoad implements AutoCloseable {
    private static final int CONNECT_WINDOW = 500;
    private static final int DEVICES_PER_ADDRESS = 250;
    private static final int RETRY_MILLIS = 500;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int TICK_MILLIS = 10;
    private static final int TICKS_PER_SECOND = 1000 / TICK_MILLIS;
    private static final long DEADLINE_NANOS = TimeUnit.MINUTES.toNanos(3);
    private static final byte[] ONLINE = "online".getBytes(StandardCharsets.UTF_8);
    private static final byte[] REPORT = new byte[64];

    /** The credentials of a device. */
    public record Login(String name, String secret) {}

    private final Fleet fleet = new Fleet("127.0.0.1");
    private final List<Login> logins;
    private final SslContext tls;
    private final Device[] devices;

    public SecuredLoad(List<Login> logins, Path authority) throws IOException {
        this.logins = logins;
        devices = new Device[logins.size()];
        tls = SslContextBuilder.forClient()
                .trustManager(authority.toFile())
                .endpointIdentificationAlgorithm(null)
                // the same key exchange with each broker
                .option(OpenSslContextOption.GROUPS, new String[] {"x25519"})
                .build();
    }

    /** Returns when each device has the PUBACK of its status. A refused device retries. */
    public void connect(List<InetSocketAddress> nodes) throws IOException {
        long start = System.nanoTime();
        List<CompletableFuture<Device>> statuses = new ArrayList<>();
        fleet.awaitWithoutDeadline(() -> Requests.pipeline(
                CONNECT_WINDOW,
                i -> i < devices.length,
                i -> fleet.retry(
                                RETRY_MILLIS,
                                () -> System.nanoTime() - start < DEADLINE_NANOS,
                                attempt -> logIn((int) i, nodes.get((int) i % nodes.size())))
                        .thenRun(() -> statuses.add(announce((int) i)))));
        fleet.awaitWithoutDeadline(() -> CompletableFuture.allOf(statuses.toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<Void> logIn(int index, InetSocketAddress node) {
        Login login = logins.get(index);
        return open(node, 1 + index / DEVICES_PER_ADDRESS)
                .thenCompose(device ->
                        device.connect(Packets.connectDevice(login.name(), login.secret(), topic(index, "status"))))
                .thenAccept(device -> {
                    if (devices[index] != null && !device.isSessionPresent()) {
                        throw new IllegalStateException("the session of " + login.name() + " was lost");
                    }
                    devices[index] = device;
                });
    }

    private CompletableFuture<Device> announce(int index) {
        List<String> filters = List.of(
                topic(index, "commands/#"),
                topic(index, "config"),
                topic(index, "firmware/+"),
                "groups/" + index % 100 + "/#",
                "announcements");
        return devices[index]
                .subscribe(1, filters)
                .thenCompose(device -> device.publish(topic(index, "status"), true, ONLINE));
    }

    private String topic(int index, String suffix) {
        return "fleet/" + logins.get(index).name() + "/" + suffix;
    }

    private CompletableFuture<Device> open(InetSocketAddress node, int source) {
        return fleet.open(node, new InetSocketAddress("127.0.1." + source, 0)).thenApply(device -> {
            SslHandler handler = tls.newHandler(device.channel().alloc());
            handler.setHandshakeTimeoutMillis(TIMEOUT_MILLIS);
            device.channel().pipeline().addFirst(handler);
            return device.timeout(TIMEOUT_MILLIS);
        });
    }

    /** Each device publishes one QoS 1 report per second. Returns when a subscriber on this node has received all. */
    public void report(InetSocketAddress node, int seconds) throws IOException {
        Login login = logins.get(0);
        Device collector = fleet.await(() -> open(node, 1)
                .thenCompose(device -> device.connect(Packets.login("collector", login.name(), login.secret())))
                .thenCompose(device -> device.subscribe("fleet/+/report")));
        fleet.awaitWithoutDeadline(() -> {
            for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
                int first = tick % TICKS_PER_SECOND;
                int packetId = Packets.MAX_PACKET_ID - tick / TICKS_PER_SECOND;
                fleet.schedule(tick * TICK_MILLIS, () -> sendReports(first, packetId));
            }
            return collector.receive((long) seconds * devices.length, (topic, payload) -> {});
        });
        fleet.execute(collector::disconnect);
    }

    private void sendReports(int first, int packetId) {
        for (int i = first; i < devices.length; i += TICKS_PER_SECOND) {
            devices[i].send(Packets.publish(packetId, Packets.QOS_1, topic(i, "report"), REPORT));
        }
    }

    /** Resets all connections, so the broker publishes the wills. */
    public void loseNetwork() {
        fleet.execute(() -> Stream.of(devices).forEach(Device::abort));
    }

    @Override
    public void close() {
        fleet.close();
    }
}
