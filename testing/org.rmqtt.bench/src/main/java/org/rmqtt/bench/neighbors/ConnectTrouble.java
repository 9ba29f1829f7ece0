package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Packets;

/** Troublemakers that load the acceptor, the handshake slots and authentication. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed request shows as missing work.
final class ConnectTrouble {
    static final int STORM_CLIENTS = 1_000;
    static final int WILLS = 3_000;

    private static final int RETRY_MILLIS = 1_000;
    private static final int TLS_HANDSHAKE_RECORD = 22;

    private ConnectTrouble() {}

    /** Ordinary clients in quick succession, so that the JIT compiles the common paths. */
    static Runnable warmUp(Scenario scenario) {
        return times(30, i -> {
            String topic = scenario.id(i);
            byte[] connect = i % 2 == 0 ? Packets.connect(topic) : scenario.persistent(i);
            scenario.fleet.reconnectForever(
                    scenario.testbed.node(i).mqttPort,
                    0,
                    device -> device.connect(connect)
                            .thenCompose(done -> device.subscribe(1, List.of(topic)))
                            .thenCompose(done -> device.publish(scenario.id(i + 1), false, new byte[64]))
                            .thenCompose(done -> device.unsubscribe(topic))
                            .whenComplete((done, failure) -> device.abort()));
        });
    }

    static Runnable silentSockets(Scenario scenario) {
        return times(
                2_000, i -> scenario.fleet.reconnectForever(scenario.port(), RETRY_MILLIS, device -> scenario.count()));
    }

    /** Twenty clones of one device take its persistent session from each other. */
    static Runnable reconnectLoop(Scenario scenario) {
        byte[] connect = scenario.persistent(0);
        return times(
                20,
                i -> scenario.fleet.reconnectForever(scenario.testbed.node(i).mqttPort, 0, device -> {
                    device.onPacket(Packets.CONNACK, scenario::count);
                    device.connect(connect).whenComplete((connected, failure) -> device.abort());
                }));
    }

    /** The clients do not retry, so all are admitted only if the broker lets them wait. */
    static Runnable storm(Scenario scenario) {
        return times(
                STORM_CLIENTS,
                i -> scenario.fleet
                        .connect(scenario.port(), Packets.connect(scenario.id(i)))
                        .thenRun(scenario::count));
    }

    /** Devices that do not trust the certificate: they hang up when the server has answered, and retry. */
    static Runnable tlsHandshakes(Scenario scenario) throws IOException {
        SSLEngine engine = scenario.testbed.settings.tls().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), out);
        byte[] clientHello = Arrays.copyOf(out.array(), out.position());
        return times(
                400,
                i -> scenario.fleet.reconnectForever(scenario.testbed.node(0).tlsPort, 0, device -> {
                    device.onBytes(bytes -> {
                        scenario.count(bytes.readByte() == TLS_HANDSHAKE_RECORD ? 1 : 0);
                        device.abort();
                    });
                    device.send(clientHello);
                }));
    }

    static Runnable outdatedPasswords(Scenario scenario) {
        return times(
                Passwords.OUTDATED_USERS,
                i -> retryLogin(scenario, Packets.login(scenario.id(i), "user" + i, "outdated" + i), scenario::count));
    }

    static Runnable authErrors(Scenario scenario) {
        return () -> retryLogin(
                scenario, Packets.login(scenario.id(0), AuthServer.BROKEN_USER, Passwords.PASSWORD), scenario::count);
    }

    static Runnable authTimeouts(Scenario scenario) {
        scenario.testbed.authServer.onUnansweredRequest(scenario::count);
        return times(
                300,
                i -> retryLogin(
                        scenario,
                        Packets.login(scenario.id(i), AuthServer.HANGING_USER, Passwords.PASSWORD),
                        () -> {}));
    }

    /** A device that gives up after five seconds, and retries after one. */
    private static void retryLogin(Scenario scenario, byte[] connect, Runnable onRefusal) {
        scenario.fleet.reconnectForever(scenario.port(), RETRY_MILLIS, device -> {
            scenario.fleet.schedule(5_000, device::abort);
            device.connect(connect).whenComplete((connected, failure) -> {
                if (failure != null && device.channel().isActive()) {
                    onRefusal.run();
                }
                device.abort();
            });
        });
    }

    static Runnable massDisconnect(Scenario scenario) throws IOException {
        Device backend = scenario.subscribers(1, 1, 1, "status/+").get(0);
        List<Device> devices = scenario.fleet.awaitAll(
                WILLS,
                i -> scenario.fleet.connect(scenario.port(), Packets.connectWithWill(scenario.id(i), "status/" + i)));
        return () -> {
            backend.onPacket(Packets.PUBLISH, scenario::count);
            devices.forEach(Device::abort);
        };
    }

    private static Runnable times(int count, IntConsumer action) {
        return () -> IntStream.range(0, count).forEach(action);
    }
}
