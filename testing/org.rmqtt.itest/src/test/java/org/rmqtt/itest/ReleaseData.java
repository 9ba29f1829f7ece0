package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;

/**
 * Writes the data directories of {@link ReleaseDataIT} with the jar of a release; RELEASING.md has the command. The release runs twice. The
 * first process shuts down gracefully, which leaves a Raft snapshot, and the second one is killed. In the mode {@code backup}, the
 * result is the backup archive of a running Raft node. Nothing in the data expires.
 */
final class ReleaseData {
    static final List<String> RUNS = List.of("stopped", "killed");
    static final int UNRELEASED_PACKET_ID = 7;
    static final int PUBREC = 5;
    static final int PUBREL = 6;
    static final int QOS_2_FLAGS = 0b100;

    private static final long NO_SESSION_EXPIRY = 0xFFFF_FFFFL;

    private ReleaseData() {}

    /** The arguments are the release's name and its {@code rmqtt.jar}. */
    public static void main(String[] arguments) throws Exception {
        String release = arguments[0];
        Path jar = Path.of(arguments[1]).toAbsolutePath();
        for (String mode : List.of("standalone", "raft", "backup")) {
            Path archive = DataFolderIT.archive(release + "-" + mode);
            Path directory = Files.createTempDirectory("release-data");
            // nobody listens there, so the bridge's messages stay queued
            BrokerProcess.Builder node =
                    node(directory, release, mode, Ports.free()).jar(jar);
            for (String run : RUNS) {
                try (BrokerProcess broker = node.start()) {
                    fill(broker, release, run);
                    if (run.equals("stopped")) {
                        assertThat(broker.terminate()).isZero();
                    } else if (mode.equals("backup")) {
                        backUp(jar, directory, archive);
                    }
                }
            }
            if (!mode.equals("backup")) {
                zip(directory.resolve("data"), archive);
            }
        }
    }

    private static void backUp(Path jar, Path directory, Path archive) throws Exception {
        String data = directory.resolve("data").toString();
        Tools.run(directory, Jvm.JAVA, "-jar", jar.toString(), "backup", archive.toString(), "--data-dir", data);
    }

    static boolean hasWorkQueues(String release) {
        return !release.equals("2960e751");
    }

    static BrokerProcess.Builder node(Path directory, String release, String mode, int remotePort) {
        BrokerProcess.Builder node = BrokerProcess.in(directory)
                .key("listener.tcp.external.message_expiry_interval", "'0'")
                .key("listener.tcp.external.delayed_publish", "true")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-bridge-egress-mqtt", """
                        [[bridges]]
                        enable = true
                        name = "plant"
                        server = "tcp://127.0.0.1:%d"
                        queue.max_age = "36500d"
                        [[bridges.entries]]
                        local.topic_filter = "queued/#"
                        remote.topic = "%s/%s"
                        """.formatted(remotePort, release, mode));
        if (hasWorkQueues(release)) {
            node.plugin("rmqtt-queue", "[[queues]]\nname = 'jobs'\ntopic_filter = 'queued/#'\n");
        }
        if (!mode.equals("standalone")) {
            node.plugin("rmqtt-cluster-raft", DataFolderIT.clusterOfOne());
        }
        return node;
    }

    static Peer connect(BrokerProcess broker, String clientId) throws IOException {
        return Peer.of(5, clientId)
                .props(Props.none().number(Props.SESSION_EXPIRY, NO_SESSION_EXPIRY))
                .resume()
                .connect(broker.port());
    }

    private static void fill(BrokerProcess broker, String release, String run) throws Exception {
        Api api = new Api(broker);
        api.await("/bridges", answer -> answer.text().contains("\"down\""));
        if (hasWorkQueues(release)) {
            api.await("/queues/jobs", answer -> answer.status() == 200);
        }
        String ban = "{\"kind\":\"clientid\",\"value\":\"banned-" + run + "\",\"duration\":\"forever\"}";
        assertThat(api.post("/bans", ban).status()).isEqualTo(200);
        try (Peer publisher = connect(broker, "publisher-" + run);
                Peer subscriber = connect(broker, "subscriber-" + run);
                Peer timer = connect(broker, "timer-" + run)) {
            subscriber.subscribe(Props.none(), 2, "sent/" + run, "queued/" + run);
            publisher.publish("sent/" + run, 2, "completed");
            subscriber.take();
            publisher.publish("sent/" + run, 2, "in flight");
            subscriber.receive();
            subscriber.disconnect();
            timer.subscribe("later/" + run, 1);
            timer.disconnect();

            publisher.publish("queued/" + run, 1, run + " 1", Props.none().text(Props.CONTENT_TYPE, "text/plain"));
            publisher.sendPublish(QOS_2_FLAGS, "queued/" + run, UNRELEASED_PACKET_ID, Props.none(), run + " 2");
            publisher.awaitAck(PUBREC, UNRELEASED_PACKET_ID);
            publisher.publish("$delayed/600/later/" + run, 1, run);
            publisher.retain("retained/deleted/" + run, 1, "deleted");
            publisher.retain("retained/deleted/" + run, 1, "");
            publisher.retain("retained/" + run, 1, "replaced");
            publisher.retain("retained/" + run, 1, run);
        }
    }

    private static void zip(Path data, Path archive) throws IOException {
        try (Stream<Path> files = Files.walk(data);
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = data.relativize(file).toString();
                // the release's own code, and what names the machine or the process
                if (!name.matches("(bundles|felix-cache|log|tmp)/.*|shell|last-start|(.*[./])?lock")) {
                    out.putNextEntry(new ZipEntry(name));
                    Files.copy(file, out);
                }
            }
        }
    }
}
