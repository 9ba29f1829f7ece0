package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.RawClient.Packet;

/** A backup has every file of a node that the manual does not declare disposable, and restores the node elsewhere. */
@Tag("long")
class BackupIT {
    private static final String TOKEN = "the-token-of-the-administrator";
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    private final String raft = "node_grpc_addrs = ['1@127.0.0.1:%d']\nraft_peer_addrs = ['1@127.0.0.1:%d']"
            .formatted(Ports.free(), Ports.free());

    @TempDir
    Path directory;

    /** The names in the first column of the rows whose last column begins with a text. */
    private static List<String> namesInManual(String backup) throws IOException {
        return Files.readAllLines(BrokerProcess.root().resolve("docs/reference/data-directory.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1))
                .filter(cells -> cells[cells.length - 2].strip().startsWith(backup))
                .flatMap(cells -> NAME.matcher(cells[1]).results().map(name -> name.group(1)))
                .toList();
    }

    private static boolean matchesAny(List<String> globs, String name) {
        return globs.stream().anyMatch(glob -> name.matches(Pattern.quote(glob).replace("*", "\\E.*\\Q")));
    }

    private static List<String> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString())
                    .toList();
        }
    }

    private List<String> entries(String archive) throws IOException {
        try (ZipFile zip = new ZipFile(directory.resolve(archive).toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    private String rmqttd(String line) throws Exception {
        return Tools.run(directory, Jvm.rmqttd(line.split(" ", -1)).toArray(String[]::new));
    }

    private BrokerProcess start(String name) throws IOException {
        Path jars = Files.createDirectories(directory.resolve(name).resolve("jars"));
        BrokerProcess broker = BrokerProcess.in(directory.resolve(name))
                .plugin("rmqtt-cluster-raft", raft)
                .plugin("rmqtt-http-api", "http_bearer_token = '" + TOKEN + "'")
                .plugin("rmqtt-message-storage", "storage.type = 'disk'")
                .plugin("rmqtt-auth-file", "password_file = '" + directory.resolve("shared/passwd") + "'")
                .arguments("--plugins-dir", jars.toString())
                .start();
        broker.awaitLine(line -> line.contains("is a member of the cluster"));
        Await.until("the shell listens", () -> Files.exists(jars.resolveSibling("data/shell")));
        api(broker).await("/bans", answer -> answer.status() == 200);
        return broker;
    }

    private static Api api(BrokerProcess broker) {
        return new Api(broker, "Authorization", "Bearer " + TOKEN);
    }

    private int download(BrokerProcess broker, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + broker.httpPort() + "/api/v1/backup"))
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        Files.deleteIfExists(directory.resolve("api.zip"));
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofFile(directory.resolve("api.zip")))
                .statusCode();
    }

    @Test
    void theManualAndTheCodeDeclareTheSameFilesDisposable() throws IOException {
        assertThat(namesInManual("no"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(DataFiles.LOCAL, DataFiles.TRANSIENT, DataFiles.TEMPORARY, DataFiles.IN_STORES)
                                .flatMap(List::stream)
                                .distinct()
                                .toList());
    }

    @Test
    void everyFileOfANodeIsArchivedOrDisposableAndTheNodeContinuesElsewhere() throws Exception {
        rmqttd("init old/config");
        Files.writeString(Files.createDirectory(directory.resolve("shared")).resolve("passwd"), "");
        List<String> ofInit = files(directory.resolve("old/config"));
        List<String> ofNode;
        try (BrokerProcess broker = start("old");
                Peer away = Peer.of(4, "away").notClean().connect(broker.port())) {
            away.subscribe("t", 1);
            away.publish("t", 1, "queued");
            away.subscribe("after", 2);
            try (Peer meter = Peer.of(4, "meter").notClean().connect(broker.port())) {
                meter.subscribe("unused", 1);
                beginExchange(meter, 8, "after", "open");
                beginExchange(meter, 9, "after", "completed");
                beginExchange(meter, 10, "after", "same");
            }
            String operator = api(broker)
                    .post("/tokens", "{\"name\":\"night-shift\",\"scope\":\"operate\",\"duration\":\"forever\"}")
                    .object()
                    .get("token")
                    .getAsString();
            api(broker).post("/bans", "{\"kind\":\"clientid\",\"value\":\"mallory\",\"duration\":\"forever\"}");
            api(broker)
                    .post("/accounts", "{\"name\":\"ada\",\"scope\":\"administer\",\"password\":\"a long password\"}");
            assertThat(download(broker, operator)).isEqualTo(403);
            assertAFailedRaftSnapshotIsReported(broker);

            ofNode = files(directory.resolve("old/data"));
            assertThat(download(broker, TOKEN)).isEqualTo(200);
            assertThat(rmqttd("backup node.zip --data-dir old/data"))
                    .contains("Also archived: ")
                    .containsPattern("log index [1-9]");
        }

        List<String> entries = entries("node.zip");
        assertNothingIsMissing(ofNode, entries("api.zip"));
        assertNothingIsMissing(ofNode, entries);
        assertThat(entries).anyMatch(name -> name.startsWith("rmqtt-backup/external/"));
        assertThat(entries("api.zip")).noneMatch(name -> name.startsWith("rmqtt-backup/external/"));

        rmqttd("restore api.zip --new-cluster -f new/config/rmqtt.toml --data-dir new/data");
        assertThat(files(directory.resolve("new/config"))).containsAll(ofInit);
        try (BrokerProcess broker = start("new");
                Peer back = Peer.of(4, "away").notClean().connect(broker.port())) {
            assertOnlyNewMessagesAreDelivered(broker, back);
            assertThat(api(broker).get("/bans").text()).contains("mallory");
            assertThat(api(broker).get("/tokens").text()).contains("night-shift");
            assertThat(api(broker).get("/accounts").text()).contains("ada");
        }
    }

    /** Publishes with QoS 2, and sends no PUBREL. */
    private static void beginExchange(Peer publisher, int packetId, String topic, String text) throws IOException {
        publisher.sendPublish(4, topic, packetId, Props.none(), text);
        publisher.awaitAck(5, packetId);
    }

    /** The publisher retransmits one message of the backup, and reuses the packet identifiers of two others, once for the same content. */
    private static void assertOnlyNewMessagesAreDelivered(BrokerProcess broker, Peer reader) throws IOException {
        try (Peer meter = Peer.of(4, "meter").notClean().connect(broker.port())) {
            meter.sendPublish(8 | 4, "after", 8, Props.none(), "open");
            meter.awaitAck(5, 8);
            meter.sendPublish(8 | 4, "after", 9, Props.none(), "new");
            meter.awaitAck(5, 9);
            beginExchange(meter, 10, "after", "same");
            meter.publish("after", 1, "last");
        }
        assertThat(takeAfterRelease(reader, 7))
                .containsExactly("queued", "open", "completed", "same", "new", "same", "last");
    }

    /** The subscriber holds every packet identifier, as from exchanges after the backup, and discards a new QoS 2 message with a held one. */
    private static List<String> takeAfterRelease(Peer reader, int count) throws IOException {
        Set<Integer> released = new HashSet<>();
        List<String> texts = new ArrayList<>();
        for (int received = 0; received < count; ) {
            Packet packet = reader.raw().read();
            if (packet.type() == 6) {
                released.add(packet.shortAt(0));
                reader.ack(7, packet.shortAt(0), 0);
                continue;
            }
            received++;
            Peer.Delivery delivery = reader.decode(packet);
            reader.ack(delivery.qos() == 2 ? 5 : 4, delivery.id(), 0);
            if (delivery.qos() == 1 || delivery.isDup() || released.contains(delivery.id())) {
                texts.add(delivery.text());
            }
        }
        return texts;
    }

    /** A file in the place of Ratis' temporary directory stands for a full disk. */
    private void assertAFailedRaftSnapshotIsReported(BrokerProcess broker) throws Exception {
        Path raft = directory.resolve("old/data/raft");
        String vote = files(raft).stream()
                .filter(name -> name.endsWith("current/raft-meta"))
                .findFirst()
                .orElseThrow();
        Path temporary = raft.resolve(vote.replace("current/raft-meta", "tmp"));
        Files.deleteIfExists(temporary);
        Files.createFile(temporary);
        assertThat(api(broker).post("/backup", "").text()).contains("cannot write a Raft snapshot");
        Files.delete(temporary);
    }

    private static void assertNothingIsMissing(List<String> files, List<String> entries) throws IOException {
        List<String> missing = new ArrayList<>(files);
        missing.removeAll(entries);
        missing.removeIf(DataFiles::isDisposable);
        // a snapshot stands for the Raft log, and that of a journal needs no mark of what is synced
        assertThat(entries).contains("cluster.snapshot");
        missing.removeIf(name -> name.matches("raft/.*|(sessions|messages)/synced"));
        assertThat(missing).as("neither in the archive nor declared disposable").isEmpty();

        List<String> documented = namesInManual("");
        assertThat(files.stream().map(name -> name.split("/", 2)[0]).distinct())
                .filteredOn(name -> !matchesAny(documented, name))
                .as("each needs a row in docs/reference/data-directory.md")
                .isEmpty();
    }
}
