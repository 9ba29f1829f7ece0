package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClassArchive;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.test.support.Ports;

/**
 * Data folders that releases have written as a cluster of one. In each, the client {@code in-snapshot} has subscribed to {@code all/#}
 * and {@code all/one} was published; the node was restarted; {@code in-log} has subscribed and {@code all/two} was retained; the
 * node was killed. The folders never change.
 */
@Tag("long")
class DataFolderIT {
    private static final long NEVER = 4_294_967_295L;

    @TempDir
    Path directory;

    private BrokerProcess broker;

    static Path archive(String name) {
        return BrokerProcess.root().resolve("testing/org.rmqtt.itest/src/test/resources/data-folders/" + name + ".zip");
    }

    static String clusterOfOne() {
        return "node_grpc_addrs = ['1@127.0.0.1:%d']%nraft_peer_addrs = ['1@127.0.0.1:%d']%n"
                .formatted(Ports.free(), Ports.free());
    }

    static void unpack(String name, Path data) throws IOException {
        ClassArchive.lendBundles(data);
        try (ZipFile zip = new ZipFile(archive(name).toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                Path target = data.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip.getInputStream(entry), target);
            }
        }
    }

    private void open(String name, String clusterId, String password) throws Exception {
        unpack(name, directory.resolve("data"));
        broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.message_expiry_interval", "\"0\"")
                .key("plugins.default_startups", "[\"rmqtt-cluster-raft\", \"rmqtt-http-api\"]")
                .plugin("rmqtt-cluster-raft", clusterOfOne())
                .start();
        assertThat(broker.output())
                .contains("state machine starts from the snapshot")
                .doesNotContain("ERROR");
        for (String restricted : List.of("data", "data/felix-cache", "data/raft", "data/raft/log")) {
            assertThat(Files.getPosixFilePermissions(directory.resolve(restricted)))
                    .as(restricted)
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        assertThat(new Api(broker).get("/cluster").text()).contains(clusterId);
        assertThat(Console.of(broker).get("/status-rmqtt-routes.txt").body()).contains("in-snapshot", "in-log");
        assertThat(new Console(broker, password).get("/status-rmqtt-routes.txt").statusCode())
                .as("the password that the release has logged")
                .isEqualTo(401);
        try (Client publisher = Client.clean("publisher", broker.port())) {
            publisher.publish("all/new", "3", 1);
        }
    }

    @AfterEach
    void close() {
        if (broker != null) {
            broker.close();
        }
    }

    private void expect(String clientId, String... messages) throws Exception {
        try (Client client = Client.connect(clientId, broker.port(), false, NEVER)) {
            assertThat(client.sessionPresent()).isTrue();
            assertThat(client.next(messages.length)).containsExactly(messages);
        }
    }

    /** Of commit ab822a8, which kept no messages. */
    @Test
    void oneOfLevel2Opens() throws Exception {
        open("level-2", "d68d2ab0-25c2-438f-9e40-9b8a9cfdf6c5", "hZbnrbkm1hUBwLogiceO");
        expect("in-snapshot", "all/new=3");
        expect("in-log", "all/new=3");
    }

    @Test
    void oneOfLevel3OpensWithItsMessages() throws Exception {
        open("level-3", "825a2695-dd3e-4f53-8567-0a366a2d5e59", "v2WCaZJnu9NjBRLrlpnl");
        expect("in-snapshot", "all/one=1", "all/two=2", "all/new=3");
        expect("in-log", "all/two=2", "all/new=3");
        try (Client client = Client.clean("late", broker.port())) {
            client.subscribe("all/#", 1);
            assertThat(client.next()).isEqualTo("all/two=2");
        }
    }
}
