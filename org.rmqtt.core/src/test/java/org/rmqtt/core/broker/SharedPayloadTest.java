package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

/** A message for many persistent sessions is in the journal once, for as long as one of them needs it. */
class SharedPayloadTest {
    private static final int SESSIONS = 1000;
    private static final String TEXT = "one for all";

    private static long payloads(MemoryJournal journal) {
        journal.writeUntold();
        return journal.kept().values().stream()
                .filter(record -> new String(record, StandardCharsets.ISO_8859_1).contains(TEXT))
                .count();
    }

    private static long entries(MemoryJournal journal) {
        journal.writeUntold();
        return journal.kept().values().stream()
                .map(record -> MemoryJournal.parse(record).getCopy().getRecord().toByteArray())
                .filter(record -> MemoryJournal.parse(record).hasEntry())
                .count();
    }

    private static void receive(SingleNode node, int from, int to) {
        List<TestClient> clients =
                IntStream.range(from, to).mapToObj(i -> node.resume("s" + i)).toList();
        for (TestClient client : clients) {
            until("the message has arrived", () -> !client.taken().isEmpty());
            assertThat(client.taken()).containsExactly(TEXT);
        }
    }

    /** With the lower limit, recovery leaves most entries in the journal. */
    @ParameterizedTest
    @ValueSource(longs = {1 << 30, 400_000})
    void itIsStoredOnceSurvivesRestartsAndIsDroppedWithTheLastAcknowledgement(long memory) throws IOException {
        MemoryJournal first = new MemoryJournal(Runnable::run);
        MemoryJournal second;
        try (SingleNode node = new SingleNode(new SeededEnvironment(1), first, 1 << 30)) {
            for (int i = 0; i < SESSIONS; i++) {
                String id = "s" + i;
                TestClient client = new TestClient(id);
                node.connect(client);
                client.subscribe("t", QoS.AT_LEAST_ONCE).join();
                client.lose(true);
            }
            until("all are offline", () -> IntStream.range(0, SESSIONS).noneMatch(i -> node.isOnline("s" + i)));
            TestClient publisher = TestClient.clean("publisher");
            node.connect(publisher);
            publisher.publish("t", TEXT, QoS.AT_LEAST_ONCE);
            until("it is acknowledged", publisher::isQuiet);
            second = first.crash();
        }
        assertThat(payloads(second)).isEqualTo(1);
        assertThat(entries(second)).isEqualTo(SESSIONS);

        MemoryJournal third;
        try (SingleNode node = new SingleNode(new SeededEnvironment(2), second, memory)) {
            receive(node, 0, SESSIONS - 1);
            until("one entry is left", () -> entries(second) == 1);
            assertThat(payloads(second)).isEqualTo(1);
            third = second.crash();
        }

        try (SingleNode node = new SingleNode(new SeededEnvironment(3), third, memory)) {
            receive(node, SESSIONS - 1, SESSIONS);
            until("the payload is dropped", () -> payloads(third) == 0);
            assertThat(entries(third)).isZero();
        }
    }
}
