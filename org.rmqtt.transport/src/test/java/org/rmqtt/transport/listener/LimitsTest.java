package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.overload.FairSlots;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.Served;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.TestLoops;

class LimitsTest {
    @Test
    void refusesMoreThanMaxConnectionsAndTakesOneAgainWhenOneIsGone() throws Exception {
        try (Listening server = new Listening("max_connections", 2)) {
            TestClient first = new TestClient(server.listener.boundAddress());
            first.connect(MqttVersion.V5);
            Served served = server.gate.take();
            TestClient second = new TestClient(server.listener.boundAddress());
            second.connect(MqttVersion.V5);
            try (TestClient third = new TestClient(server.listener.boundAddress())) {
                third.expectClosed();
            }
            assertThat(server.listener.connections()).isEqualTo(2);
            assertThat(server.listener.accepted()).isEqualTo(2);
            assertThat(server.listener.refused()).isEqualTo(1);

            first.close();
            served.awaitClosed();
            assertThat(server.listener.connections()).isEqualTo(1);
            try (TestClient fourth = new TestClient(server.listener.boundAddress())) {
                fourth.connect(MqttVersion.V5);
            }
            second.close();
        }
    }

    @Test
    void countsTheConnectionsWithoutConnAck() throws Exception {
        try (Listening server = new Listening(new TestLoops("nio", 1));
                TestClient first = new TestClient(server.listener.boundAddress());
                TestClient second = new TestClient(server.listener.boundAddress())) {
            Connection connection = server.gate.take().connection();
            server.gate.take();
            EventLoop loop = connection.loop().unwrap(EventLoop.class);
            assertThat(loop.submit(connection::pendingHandshakes).get()).isEqualTo(2);
            second.connect(MqttVersion.V5);
            assertThat(loop.submit(connection::pendingHandshakes).get()).isEqualTo(1);
            first.connect(MqttVersion.V5);
            assertThat(loop.submit(connection::pendingHandshakes).get()).isZero();
        }
    }

    @Test
    void silentSocketsHoldNoHandshakeSlot() throws Exception {
        try (Listening server = new Listening("max_handshaking_limit", 1);
                TestClient silent = new TestClient(server.listener.boundAddress());
                TestClient second = new TestClient(server.listener.boundAddress())) {
            FairSlots slots = server.gate.take().connection().handshakeSlots().orElseThrow();
            assertThat(List.of(acquire(slots), acquire(slots))).containsExactly(true, false);
            second.connect(MqttVersion.V5);
            silent.connect(MqttVersion.V5);
        }
    }

    @ParameterizedTest
    @MethodSource("org.rmqtt.transport.fixture.TestLoops#mechanisms")
    void acceptsABurstInOneLoopTurn(String mechanism) throws Exception {
        try (Listening server = new Listening(new TestLoops(mechanism, 1))) {
            EventLoop loop = server.loops.all().get(0).unwrap(EventLoop.class);
            List<TestClient> clients = new ArrayList<>();
            Future<Long> acceptedInNextTurn = loop.submit(() -> {
                        for (int i = 0; i < 40; i++) {
                            clients.add(new TestClient(server.listener.boundAddress()));
                        }
                        return loop.schedule(() -> server.listener.accepted(), 0, TimeUnit.SECONDS);
                    })
                    .get();
            // the kernel may not have queued the last ones yet
            assertThat(acceptedInNextTurn.get()).isGreaterThan(16);
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    private static boolean acquire(FairSlots slots) {
        return slots.request(new ClientSource("host", "user", "id"), granted -> {}, () -> {})
                .acquire(0);
    }

    @Test
    void aBusyNodeSlowsConnectionsAndRefusesNone() throws Exception {
        try (Listening server = new Listening()) {
            server.gate.setBusy(handshakes -> handshakes >= 2);
            FairSlots slots = server.listener.handshakes().slots();
            assertThat(List.of(acquire(slots), acquire(slots), acquire(slots))).containsExactly(true, true, false);
            assertThat(server.listener.refused()).isZero();
        }
    }

    @Test
    void evictsAStalledHandshakeButNoConnectedClient() throws Exception {
        try (Listening server = new Listening();
                TestClient connected = new TestClient(server.listener.boundAddress());
                TestClient silent = new TestClient(server.listener.boundAddress())) {
            connected.connect(MqttVersion.V5);
            server.gate.take();
            server.gate.take();
            HalfOpenConnections halfOpen = server.listener.admission().halfOpen();
            long later = System.nanoTime() + HalfOpenConnections.STALLED_NANOS;
            assertThat(List.of(halfOpen.evictStalled(later), halfOpen.evictStalled(later)))
                    .containsExactly(true, false);
            silent.expectClosed();
            assertThat(server.listener.refused()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 2048})
    void theAddressWithTheMostHalfOpenConnectionsLosesItsOldest(int limit) throws Exception {
        HalfOpenConnections halfOpen = new HalfOpenConnections(limit, ThrottleReporter.NONE);
        List<Integer> evicted = new ArrayList<>();
        for (int i : IntStream.range(0, limit + 2).toArray()) {
            InetAddress address = InetAddress.getByName(i == 0 ? "127.0.0.1" : "127.0.0.2");
            halfOpen.add(address, 0, () -> evicted.add(i));
            if (i < limit - 1) {
                halfOpen.add(address, 0, () -> evicted.add(-1)).remove();
            }
        }
        assertThat(halfOpen.evictStalled(1)).isFalse();
        assertThat(halfOpen.evictStalled(HalfOpenConnections.STALLED_NANOS)).isTrue();
        assertThat(evicted).containsExactly(1, 2, 0);
    }

    @Test
    void closesAConnectionThatSendsNoConnectInTime() throws Exception {
        try (Listening server = new Listening("handshake_timeout", "50ms");
                TestClient client = new TestClient(server.listener.boundAddress())) {
            client.expectClosed();
            server.gate.take().awaitClosed();
        }
    }

    @Test
    void closesAConnectionThatIsNotAcceptedInTimeThoughItMoved() throws Exception {
        try (Listening server = new Listening("handshake_timeout", "200ms");
                TestClient client = new TestClient(server.listener.boundAddress())) {
            server.gate.intercept((served, packet) -> {
                int next = (served.connection().loop().index() + 1)
                        % server.loops.all().size();
                served.connection().moveTo(server.loops.all().get(next), () -> {});
                return packet instanceof Connect;
            });
            client.send(Bytes.connect(MqttVersion.V5));
            client.expectClosed();
            server.gate.take().awaitClosed();
        }
    }

    @Test
    void keepsAConnectionThatWasAcceptedInTime() throws Exception {
        try (Listening server = new Listening("handshake_timeout", "300ms");
                TestClient accepted = new TestClient(server.listener.boundAddress());
                TestClient silent = new TestClient(server.listener.boundAddress())) {
            accepted.connect(MqttVersion.V5);
            Served served = server.gate.take();
            silent.expectClosed();
            accepted.send(Bytes.packet(0xC0));
            accepted.expect(Bytes.packet(0xD0));
            assertThat(served.connection().info().listener()).isEqualTo("test");
        }
    }

    @Test
    void spreadsConnectionsOverSoManyLoops() throws Exception {
        try (Listening server = new Listening("workers", 1)) {
            for (int i = 0; i < 4; i++) {
                try (TestClient client = new TestClient(server.listener.boundAddress())) {
                    client.connect(MqttVersion.V5);
                    assertThat(server.gate.take().connection().loop().index()).isZero();
                }
            }
        }
    }

    @Test
    void closesWhoFindsTooManyOfItsAddressWaiting() throws Exception {
        try (Listening server = new Listening("max_connections_per_address", 1, "workers", 1)) {
            List<TestClient> clients = new ArrayList<>();
            for (int i = 0; i <= AddressPlaces.MAX_WAITING; i++) {
                clients.add(new TestClient(server.listener.boundAddress()));
            }
            try (TestClient last = new TestClient(server.listener.boundAddress())) {
                last.expectClosed();
            }
            for (TestClient each : clients) {
                each.connect(MqttVersion.V5);
                each.close();
            }
            assertThat(server.listener.refused()).isOne();
        }
    }

    @Test
    void aSlowHandshakeOutlastsAnyNumberOfCompletedOnesFromItsAddress() {
        HalfOpenConnections halfOpen = new HalfOpenConnections(4, ThrottleReporter.NONE);
        InetAddress router = InetAddress.getLoopbackAddress();
        List<String> evicted = new ArrayList<>();
        halfOpen.add(router, 0, () -> evicted.add("slow"));

        for (int second = 0; second < 1000; second++) {
            halfOpen.add(router, TimeUnit.SECONDS.toNanos(second), () -> evicted.add("fast"))
                    .remove();
        }

        assertThat(evicted).isEmpty();
    }
}
