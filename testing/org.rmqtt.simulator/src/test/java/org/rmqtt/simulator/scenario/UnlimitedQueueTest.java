package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** A session without a limit, or far below it, exceeds its share of the memory, which is about 80 messages. */
class UnlimitedQueueTest extends ClusterScenario {
    private static final int MESSAGES = 300;
    private static final int PAYLOAD_BYTES = 10_000;

    private int maxQueued = Integer.MAX_VALUE;

    private void start(int nodes, boolean hasStorage) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(5), 2 << 20, 256 << 20));
        if (!hasStorage) {
            cluster.nodes().forEach(node -> node.disableStorage());
        }
        cluster.start();
    }

    private SimClient reader(boolean isClean) {
        SimClient reader =
                new SimClient(cluster, "reader", isClean).withMqtt5(4).withMaxQueued(maxQueued);
        connect(reader, 1);
        subscribe(reader, "t", QoS.AT_LEAST_ONCE);
        return reader;
    }

    private SimClient offlineReader() {
        SimClient reader = reader(false);
        reader.disconnect();
        settle();
        return reader;
    }

    private SimClient publisher() {
        SimClient publisher = new SimClient(cluster, "publisher", true).withMqtt5(16);
        connect(publisher, 1);
        return publisher;
    }

    private static String[] texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toArray(String[]::new);
    }

    private void send(SimClient publisher, QoS qos, String... texts) {
        for (String text : texts) {
            publisher.publish(new Published("t", text, qos, false, PAYLOAD_BYTES));
            cluster.scheduler().runFor(5);
        }
        settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPersistentSessionWithAJournalGetsEverything(int nodes) {
        start(nodes, true);
        SimClient reader = offlineReader();

        send(publisher(), QoS.AT_LEAST_ONCE, texts(0, MESSAGES));

        connect(reader, 1);
        expect(reader, texts(0, MESSAGES));
    }

    @ParameterizedTest
    @CsvSource({"1, 2147483647", "3, 2147483647", "1, 100000"})
    void oneWithoutAJournalRejectsPublishersUntilItHasDrained(int nodes, int limit) {
        maxQueued = limit;
        start(nodes, false);
        SimClient reader = offlineReader();
        SimClient publisher = publisher();

        send(publisher, QoS.AT_LEAST_ONCE, texts(0, MESSAGES));

        int accepted = publisher.acknowledged().size();
        assertThat(accepted).isBetween(10, MESSAGES - 1);
        connect(reader, 1);
        expect(reader, texts(0, accepted));
        send(publisher, QoS.AT_LEAST_ONCE, "later");
        assertThat(reader.received()).endsWith("later");
    }

    @Test
    void anMqtt3PublisherIsPausedInstead() {
        start(1, false);
        SimClient reader = offlineReader();
        SimClient publisher = clean("publisher", 1);

        send(publisher, QoS.AT_LEAST_ONCE, texts(0, MESSAGES));

        assertThat(publisher.acknowledged()).hasSizeLessThan(MESSAGES);
        connect(reader, 1);
        expect(reader, texts(0, MESSAGES));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void qos0MessagesAreDroppedOldestFirstAndRejectNobody(boolean hasStorage) {
        start(1, hasStorage);
        SimClient reader = offlineReader();
        SimClient publisher = publisher();

        send(publisher, QoS.AT_LEAST_ONCE, "first");
        send(publisher, QoS.AT_MOST_ONCE, texts(0, MESSAGES));
        send(publisher, QoS.AT_LEAST_ONCE, "last");

        connect(reader, 1);
        until("the last message has arrived", () -> reader.hasReceived("last"));
        List<String> received = reader.received();
        assertThat(received).startsWith("first").hasSizeBetween(10, MESSAGES);
        assertThat(received.subList(1, received.size() - 1))
                .containsExactly(texts(MESSAGES - received.size() + 2, MESSAGES));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, 100_000})
    void aSlowCleanSessionIsDisconnectedBeforeItHasAGap(int limit) {
        maxQueued = limit;
        start(1, true);
        SimClient reader = reader(true);
        List<Publish> unacknowledged = new ArrayList<>();
        reader.acknowledgeManually(unacknowledged::add);
        SimClient publisher = publisher();

        send(publisher, QoS.AT_LEAST_ONCE, texts(0, 10));
        send(publisher, QoS.AT_MOST_ONCE, texts(0, MESSAGES));
        send(publisher, QoS.AT_LEAST_ONCE, texts(10, 20));
        assertThat(reader.isConnected()).isTrue();

        send(publisher, QoS.AT_LEAST_ONCE, texts(20, MESSAGES));

        assertThat(reader.isConnected()).isFalse();
        assertThat(reader.received()).containsExactly(texts(0, unacknowledged.size()));
        assertThat(publisher.publications()).noneMatch(Publication::isRefused);
        assertThat(publisher.isQuiet()).isTrue();
    }
}
