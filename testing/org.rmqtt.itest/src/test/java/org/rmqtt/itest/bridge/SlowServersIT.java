package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** The bridges besides MQTT deliver a message that takes longer than their timeouts, and then notice that the same link is dead. */
@Tag("soak")
class SlowServersIT {
    private static final int BYTES_PER_SECOND = 20_000;
    private static final String TIMEOUT = "; timeout = '4s'";
    private static Bridged broker;

    private final LinkProxy proxy = new LinkProxy(Duration.ofMillis(100), BYTES_PER_SECOND);

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        broker = new Bridged(home, "egress-http", "egress-sql", "egress-nats", "ingress-nats", "egress-kafka").start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void closeProxy() {
        proxy.close();
    }

    private static void upload(String plugin, String name, String keys, String entry, int seconds) throws Exception {
        broker.set(plugin, bridge(name, keys + TIMEOUT) + entry("local.topic_filter = '" + name + "'; " + entry));
        broker.await(plugin + "/" + name, "state", "connected");
        try (Probe probe = new Probe("p", broker.port())) {
            probe.publish(name, "x".repeat(seconds * BYTES_PER_SECOND));
        }
        assertThat(broker.await(plugin + "/" + name, "sent", 1).get("repeated").getAsInt())
                .isZero();
    }

    private void noticesADeadLink(String plugin, String name) throws Exception {
        proxy.mode(LinkProxy.Mode.SILENT, 0);
        try (Probe probe = new Probe("p", broker.port())) {
            probe.publish(name, "small");
        }
        broker.await(plugin + "/" + name, "state", "down");
        broker.set(plugin, "");
    }

    @Test
    void http() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
        try {
            upload(
                    "egress-http",
                    "web",
                    "url = 'http://127.0.0.1:" + proxy.open(server.getAddress().getPort()) + "'",
                    "",
                    10);
            noticesADeadLink("egress-http", "web");
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void sql(String kind) throws Exception {
        try (SqlServer server = new SqlServer(kind, directory)) {
            upload(
                    "egress-sql",
                    kind,
                    server.keys().replace(":" + server.port(), ":" + proxy.open(server.port())),
                    "",
                    10);
            noticesADeadLink("egress-sql", kind);
        }
    }

    @Test
    void natsInBothDirections() throws Exception {
        int port = BrokerProcess.freePort();
        try (ChildProcess server = ChildProcess.in(directory, "nats-server", "-a", "127.0.0.1", "-p", "" + port)
                .readyOnOutput("Server is ready")) {
            server.start();
            String keys = "ping_interval = '1s'; servers = 'nats://127.0.0.1:" + proxy.open(port) + "'";
            broker.set(
                    "ingress-nats", bridge("nats", keys + TIMEOUT) + entry("remote.topic = 's'; local.topic = 'back'"));
            broker.await("ingress-nats/nats", "state", "connected");
            upload("egress-nats", "nats", keys, "remote.topic = 's'", 10);
            broker.await("ingress-nats/nats", "received", 1);
            noticesADeadLink("egress-nats", "nats");
            noticesADeadLink("ingress-nats", "nats");
        }
    }

    /** The client's own request timeout is 30 s. */
    @Test
    void kafka() throws Exception {
        int port = BrokerProcess.freePort();
        int slowPort = proxy.open(port);
        Files.writeString(
                directory.resolve("kafka.properties"), """
                process.roles=broker,controller
                node.id=1
                controller.quorum.bootstrap.servers=127.0.0.1:%2$d
                listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                advertised.listeners=PLAINTEXT://127.0.0.1:%3$d
                controller.listener.names=CONTROLLER
                log.dirs=kafka
                """.formatted(port, BrokerProcess.freePort(), slowPort));
        String format = "kafka.tools.StorageTool format --standalone -t AAAAAAAAAAAAAAAAAAAAAQ -c kafka.properties";
        Tools.run(directory, Jvm.server("kafka", format).toArray(String[]::new));
        try (ChildProcess server = ChildProcess.in(directory, Jvm.server("kafka", "kafka.Kafka kafka.properties"))
                .readyOnOutput("Kafka Server started")) {
            server.start();
            upload(
                    "egress-kafka",
                    "kafka",
                    "min_bytes_per_second = '2KB'; servers = '127.0.0.1:" + slowPort + "'",
                    "remote.topic = 't'",
                    40);
            noticesADeadLink("egress-kafka", "kafka");
        }
    }
}
