package org.rmqtt.itest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Console;

/** The storage plug-in is not installed, fails to open its journal, is stopped, is switched off, or finds damage. */
@Tag("long")
class AbsentStorageIT {
    private static final String PLUGIN = "rmqtt-session-storage";

    @TempDir
    Path directory;

    private BrokerProcess.Builder broker() {
        return BrokerProcess.in(directory).plugin("rmqtt-http-api", "");
    }

    private static void queue(int port, String payload) throws Exception {
        try (Client subscriber = Client.durable("meter", port);
                Client publisher = Client.clean("first", port)) {
            subscriber.subscribe("t", 1);
            subscriber.disconnect();
            publisher.publish("t", payload, 1);
        }
    }

    private static void expectQueued(int port, String... messages) throws Exception {
        try (Client subscriber = Client.durable("meter", port)) {
            assertThat(subscriber.sessionPresent()).isTrue();
            assertThat(subscriber.next(messages.length)).containsExactly(messages);
        }
    }

    private static void bundle(BrokerProcess broker, String action) throws Exception {
        assertThat(Console.of(broker)
                        .post("/bundles/org.rmqtt.session.storage", Map.of("action", action))
                        .statusCode())
                .isEqualTo(200);
    }

    private static void configure(BrokerProcess broker, String toml) throws Exception {
        int mark = broker.mark();
        broker.plugin(PLUGIN, toml);
        broker.awaitLine(mark, line -> line.contains("takes effect after rmqtt-session-storage is restarted"));
    }

    @Test
    void onlyAnExplicitChangeMeansMemoryOnly() throws Exception {
        try (BrokerProcess broker = broker().start();
                Client publisher = Client.clean("publisher", broker.port())) {
            Api api = new Api(broker);
            queue(broker.port(), "1");

            bundle(broker, "stop");
            CompletableFuture<?> acknowledged = publisher.send("t", "2", 1, false);
            api.await("/health/check", answer -> answer.text().contains("the session storage is not running"));
            assertThat(api.get("/health/ready").status()).isEqualTo(503);
            assertThat(acknowledged).isNotDone();
            bundle(broker, "start");
            acknowledged.get(1, TimeUnit.MINUTES);

            api.call("PUT", "/plugins/1/" + PLUGIN + "/unload", null);
            publisher.publish("t", "3", 1);
            api.await("/alarms", answer -> answer.object().get("now").toString().contains("in memory only"));
            api.call("PUT", "/plugins/1/" + PLUGIN + "/load", null);
            api.await(
                    "/alarms", answer -> !answer.object().get("now").toString().contains("in memory only"));

            configure(broker, "storage.type = 'ram'\n");
            bundle(broker, "stop");
            bundle(broker, "start");
            publisher.publish("t", "4", 1);

            configure(broker, "storage.disk.path = 'moved'\n");
            int mark = broker.mark();
            bundle(broker, "stop");
            bundle(broker, "start");
            broker.awaitLine(mark, line -> line.contains("Wrote the state from memory"));
            publisher.publish("t", "5", 1);
            assertThat(publisher.stayedConnected()).isTrue();
        }
        try (FileChannel file = FileChannel.open(directory.resolve("data/moved/lock"), StandardOpenOption.WRITE)) {
            FileLock lock = file.lock();
            try (BrokerProcess broker = broker().plugin(PLUGIN, "storage.disk.path = 'moved'\n")
                    .key("plugins.boot_timeout", "'1s'")
                    .launch()) {
                broker.awaitLine(
                        line -> line.contains("listeners stay closed until it is ready: sessions are not persisted"));
                assertThat(broker.output()).doesNotContain("Banner RMQTT");
                lock.release();
                broker.awaitLine(line -> line.contains("Banner RMQTT"));
                expectQueued(broker.port(), "t=1", "t=2", "t=3", "t=4", "t=5");
            }
        }
    }

    @Test
    void aDamagedNodeRestartsWithoutASupervisorAndIsRepaired() throws Exception {
        try (ClusterNodes nodes =
                new ClusterNodes(directory, 3).withoutFailureDetection().startAll()) {
            BrokerProcess node = nodes.node(1);
            queue(node.port(), "precious");
            int mark = node.mark();
            bundle(node, "stop");
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(node.directory().resolve("data/sessions"))) {
                for (Path file : files) {
                    Files.writeString(
                            file, Files.readString(file, ISO_8859_1).replace("precious", "precioux"), ISO_8859_1);
                }
            }
            // the shutdown may end this request
            Throwable unused = catchThrowable(() -> bundle(node, "start"));

            node.awaitLine(mark, line -> line.contains("restarting the node to recover"));
            node.awaitLine(mark, line -> line.contains("not trusted as a replica"));
            node.awaitLine(mark, line -> line.contains("Banner RMQTT"));

            expectQueued(nodes.port(1), "t=precious");
            assertThat(node.terminate()).isZero();
        }
    }

    @Test
    void aMissingBundleKeepsTheListenersClosedUntilThePluginIsDisabled() throws Exception {
        Path jar = Files.copy(BrokerProcess.jar(), directory.resolve("custom.jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Path index = content.getPath("bundles/index");
            Files.writeString(index, Files.readString(index).replaceAll(".*session\\.storage.*\n", ""));
        }
        try (BrokerProcess broker = broker().jar(jar)
                .key("plugins.boot_timeout", "'1s'")
                .key("plugins.disabled_default_startups", "[]")
                .launch()) {
            broker.awaitLine(line -> line.contains("listeners stay closed") || line.contains("Banner RMQTT"));
            assertThat(broker.output()).doesNotContain("Banner RMQTT").contains(PLUGIN + " is not installed");

            broker.edit("[]", "['" + PLUGIN + "']");
            broker.awaitLine(line -> line.contains("Banner RMQTT"));
            queue(broker.port(), "1");
            expectQueued(broker.port(), "t=1");
        }
    }
}
