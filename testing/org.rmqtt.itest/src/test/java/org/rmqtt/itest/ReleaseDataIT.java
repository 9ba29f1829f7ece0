package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.ReleaseData.PUBREC;
import static org.rmqtt.itest.ReleaseData.PUBREL;
import static org.rmqtt.itest.ReleaseData.QOS_2_FLAGS;
import static org.rmqtt.itest.ReleaseData.RUNS;
import static org.rmqtt.itest.ReleaseData.UNRELEASED_PACKET_ID;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.CommonBroker;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** This build opens the data directories that {@link ReleaseData} has written with earlier releases. The archives never change. */
@Tag("long")
class ReleaseDataIT {
    private static final List<String> QUEUED = List.of("stopped 1", "stopped 2", "killed 1", "killed 2");
    private static final int PUBACK = 4;
    private static final int PUBCOMP = 7;
    private static final int DUP = 0b1000;
    private static final int BANNED = 0x8A;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "2960e751, standalone",
        "2960e751, raft",
        "737d8a9f, standalone",
        "737d8a9f, raft",
        "4673d78a, standalone",
        "4673d78a, raft",
        "3fb64fec, standalone",
        "3fb64fec, raft",
        "c0602b3b, standalone",
        "c0602b3b, raft"
    })
    void everythingThatAReleaseHasStoredIsRecovered(String release, String mode) throws Exception {
        DataFolderIT.unpack(release + "-" + mode, directory.resolve("data"));
        checkNode(release, mode);
    }

    @Test
    void theBackupOfAReleaseIsRestored() throws Exception {
        String archive = DataFolderIT.archive("c0602b3b-backup").toString();
        List<String> restore =
                Jvm.rmqttd("restore", archive, "--new-cluster", "-f", "config/rmqtt.toml", "--data-dir", "data");
        Tools.run(directory, restore.toArray(String[]::new));
        checkNode("c0602b3b", "backup");
    }

    private void checkNode(String release, String mode) throws Exception {
        try (Peer remote = Peer.of(5, CommonBroker.unique("remote")).connect(CommonBroker.port())) {
            remote.subscribe(release + "/" + mode, 1);
            try (BrokerProcess broker = ReleaseData.node(directory, release, mode, CommonBroker.port())
                            .start();
                    Peer reader = Peer.of(5, "reader").connect(broker.port())) {
                assertThat(take(remote, QUEUED.size())).as("the bridge's queue").isEqualTo(QUEUED);
                reader.subscribe("retained/#", 1);
                assertThat(take(reader, RUNS.size())).containsExactlyInAnyOrderElementsOf(RUNS);
                reader.expectNothing();
                if (ReleaseData.hasWorkQueues(release)) {
                    reader.subscribe("$queue/jobs", 1);
                    assertThat(take(reader, QUEUED.size()))
                            .as("the work queue")
                            .containsExactlyInAnyOrderElementsOf(QUEUED);
                }
                for (String run : RUNS) {
                    checkSessions(broker, run, mode.equals("backup") ? ReleaseDataIT::takeRestored : Peer::take);
                    checkDelayedMessage(broker, run);
                    assertThat(Peer.of(5, "banned-" + run)
                                    .refused(broker.port())
                                    .at(1))
                            .isEqualTo(BANNED);
                }
                assertThat(new Api(broker)
                                .get("/cluster/update")
                                .object()
                                .get("level")
                                .getAsInt())
                        .isEqualTo(8);
                Await.until(
                        "the level is persisted",
                        () -> Files.readString(directory.resolve("data/level")).startsWith("level=8\n"));
                assertThat(broker.output()).doesNotContain("ERROR");
            }
        }
    }

    private static void checkSessions(BrokerProcess broker, String run, Receiver receiver) throws IOException {
        try (Peer publisher = ReleaseData.connect(broker, "publisher-" + run);
                Peer subscriber = ReleaseData.connect(broker, "subscriber-" + run)) {
            assertThat(List.of(publisher, subscriber)).allMatch(Peer::sessionPresent);
            // the stored packet identifier marks this as a duplicate
            publisher.sendPublish(QOS_2_FLAGS | DUP, "queued/" + run, UNRELEASED_PACKET_ID, Props.none(), run + " 2");
            publisher.awaitAck(PUBREC, UNRELEASED_PACKET_ID);
            publisher.ack(PUBREL, UNRELEASED_PACKET_ID, 0);
            publisher.publish("queued/" + run, 1, "new");

            assertThat(receiver.take(subscriber))
                    .returns("in flight", Delivery::text)
                    .returns(true, Delivery::isDup);
            Delivery queued = receiver.take(subscriber);
            assertThat(queued.text()).isEqualTo(run + " 1");
            assertThat(queued.props().text(Props.CONTENT_TYPE)).isEqualTo("text/plain");
            assertThat(receiver.take(subscriber).text()).isEqualTo(run + " 2");
            assertThat(receiver.take(subscriber).text()).isEqualTo("new");
        }
    }

    private interface Receiver {
        Delivery take(Peer subscriber) throws IOException;
    }

    /** A restored session also sends PUBREL for each packet identifier before its first use. */
    private static Delivery takeRestored(Peer subscriber) throws IOException {
        var packet = subscriber.raw().read();
        while (packet.type() == PUBREL) {
            subscriber.ack(PUBCOMP, packet.shortAt(0), 0);
            packet = subscriber.raw().read();
        }
        Delivery delivery = subscriber.decode(packet);
        subscriber.ack(delivery.qos() == 1 ? PUBACK : PUBREC, delivery.id(), 0);
        return delivery;
    }

    /** Whether the message is due depends on the machine's date. */
    private static void checkDelayedMessage(BrokerProcess broker, String run) throws IOException {
        Api api = new Api(broker);
        try (Peer timer = ReleaseData.connect(broker, "timer-" + run)) {
            Await.until("the delayed message is delivered or pending", () -> {
                timer.ping();
                return timer.poll() != null || api.get("/delayed").text().contains("later/" + run);
            });
        }
    }

    private static List<String> take(Peer subscriber, int count) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(subscriber.take().text());
        }
        return texts;
    }
}
