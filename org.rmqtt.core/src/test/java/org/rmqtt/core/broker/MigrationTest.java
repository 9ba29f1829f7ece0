package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.recovery.OldJournals;
import org.rmqtt.wire.KeptProto;

/**
 * A journal that a single node of release b10a2f72 has left in a crash. Its clients are:
 *
 * <ul>
 *   <li>{@code single}: offline, with two entries that contain their messages;
 *   <li>{@code left} and {@code right}: offline, with shared entries: one with QoS 1, two with QoS 2 and their commit records, and one
 *       with QoS 2 whose commit record was not written;
 *   <li>{@code unreleased} and {@code interrupted}: the publishers of the last two, which have received no PUBREC;
 *   <li>{@code online}: connected, with two messages in flight;
 *   <li>{@code parted}: offline, with one message in flight and one queued;
 *   <li>{@code halfway}: has sent PUBREC;
 *   <li>{@code dies}: connected, with a will; {@code died}: offline, with a will that is delayed by 30 s;
 *   <li>{@code mourner}: offline, subscribed to both wills.
 * </ul>
 */
class MigrationTest {
    private static final long CRASH_MILLIS = 1_798_333_013_224L;
    private static final long PLENTY = 1 << 30;

    private long processes;

    private static MemoryJournal oldJournal() throws IOException {
        return MemoryJournal.of(OldJournals.read("single-node"), Runnable::run);
    }

    private SingleNode start(MemoryJournal journal, long memory) throws IOException {
        return new SingleNode(new SeededEnvironment(++processes, () -> CRASH_MILLIS + 60_000), journal, memory);
    }

    /** Migrates the journal, and returns what a crash leaves after each write. */
    private List<MemoryJournal> migrate() throws IOException {
        MemoryJournal journal = oldJournal();
        journal.watch();
        try (SingleNode node = start(journal, PLENTY)) {
            awaitWills(node);
            until("the wills are dropped", () -> kinds(journal).noneMatch(KeptProto.KindCase.WILL::equals));
            return journal.moments();
        }
    }

    /** The CONNACK of a client waits for its will. */
    private static void awaitWills(SingleNode node) {
        node.resume("dies");
        node.resume("died");
    }

    private static Stream<KeptProto.KindCase> kinds(MemoryJournal journal) {
        journal.writeUntold();
        return journal.kept().values().stream()
                .map(MemoryJournal::parse)
                .map(record -> record.hasCopy()
                        ? MemoryJournal.parse(record.getCopy().getRecord().toByteArray())
                        : record)
                .map(KeptProto::getKindCase);
    }

    /** What a client receives before a message that is published now. */
    private static List<String> receivedBeforeEnd(TestClient client) {
        until("the last message has arrived", () -> client.taken().contains("end"));
        return client.taken().subList(0, client.taken().indexOf("end"));
    }

    private void assertWhole(MemoryJournal journal, long memory) throws IOException {
        try (SingleNode node = start(journal, memory)) {
            awaitWills(node);
            Map<String, TestClient> clients = new HashMap<>();
            for (String id : List.of("single", "left", "right", "online", "parted", "halfway", "mourner")) {
                clients.put(id, node.resume(id));
            }
            for (String id : List.of("unreleased", "interrupted")) {
                TestClient publisher = node.resume(id);
                publisher.publish("both", id + " again", QoS.EXACTLY_ONCE);
                until("it is acknowledged", publisher::isQuiet);
            }
            TestClient last = TestClient.clean("last");
            node.connect(last);
            List.of("own", "both", "flight", "half", "wills")
                    .forEach(topic -> last.publish(topic, "end", QoS.EXACTLY_ONCE));

            assertThat(receivedBeforeEnd(clients.get("single"))).containsExactly("first", "second");
            for (String id : List.of("left", "right")) {
                assertThat(receivedBeforeEnd(clients.get(id)))
                        .containsExactly("shared", "released", "unreleased", "interrupted again");
            }
            assertThat(receivedBeforeEnd(clients.get("online"))).containsExactly("sent", "later");
            assertThat(receivedBeforeEnd(clients.get("parted"))).containsExactly("sent", "later");
            assertThat(receivedBeforeEnd(clients.get("halfway"))).isEmpty();
            assertThat(receivedBeforeEnd(clients.get("mourner")))
                    .containsExactlyInAnyOrder("will of a connection", "delayed will");
            assertThat(clients.get("single").redelivered()).isEmpty();
            assertThat(clients.get("online").redelivered()).containsExactly("sent", "later");
            assertThat(clients.get("parted").redelivered()).containsExactly("sent");
            assertThat(clients.get("halfway").released()).startsWith(1);

            Set<KeptProto.KindCase> ofMessages = EnumSet.of(
                    KeptProto.KindCase.MESSAGE,
                    KeptProto.KindCase.ENTRY,
                    KeptProto.KindCase.RECEIVED,
                    KeptProto.KindCase.RELEASED);
            until("no record of a message is left", () -> kinds(journal).noneMatch(ofMessages::contains));
        }
    }

    @Test
    void everySessionOpensWhole() throws IOException {
        assertWhole(oldJournal(), PLENTY);
    }

    @Test
    void everySessionOpensWholeAfterASecondRestart() throws IOException {
        List<MemoryJournal> moments = migrate();
        MemoryJournal journal = moments.get(moments.size() - 1);
        start(journal, PLENTY).close();
        journal.writeUntold();

        assertWhole(journal.crash(), PLENTY);
    }

    @Test
    void everySessionOpensWholeIfMostMessagesStayInTheJournal() throws IOException {
        assertWhole(oldJournal(), 4000);
    }

    @Test
    void everySessionOpensWholeAfterACrashAtAnyWriteOfTheMigration() throws IOException {
        List<MemoryJournal> moments = migrate();
        assertThat(moments).hasSizeGreaterThan(20);
        for (MemoryJournal moment : moments) {
            assertThatCode(() -> assertWhole(moment, PLENTY))
                    .as("moment %d of %d", moments.indexOf(moment), moments.size())
                    .doesNotThrowAnyException();
        }
    }
}
