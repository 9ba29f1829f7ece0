package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.topic.tree.TopicTrees;

/**
 * Wills and delayed messages pass from a record of their own to the records of sessions. Whatever a crash or a back-up finds on that way,
 * the next process delivers them, and once with QoS 2.
 */
class CrashMomentsTest {
    private final MemoryJournal journal = new MemoryJournal(Runnable::run);

    /** One process of the broker. */
    private static final class Life implements AutoCloseable {
        final NettyLoops loops = new NettyLoops(2, "nio");
        final Broker broker = new Broker(SystemEnvironment.INSTANCE, 1, loops, new TopicTrees());

        Life(Journal journal) throws IOException {
            broker.journal().use(journal);
        }

        TestClient connect(TestClient client, int loop) {
            client.connect(broker, loops.all().get(loop)).join();
            return client;
        }

        /** A subscriber on each loop, that is away. */
        void subscribe() {
            for (int loop = 0; loop < 2; loop++) {
                String id = "away" + loop;
                TestClient away = connect(new TestClient(id), loop);
                away.subscribe("t", QoS.EXACTLY_ONCE).join();
                away.lose(true);
                until(
                        "it has left",
                        () -> broker.cluster()
                                .read(state -> !state.client(id).isOnline())
                                .toCompletableFuture()
                                .join());
            }
        }

        /** What each subscriber gets before a delayed message that a client publishes now. */
        List<List<String>> fetch(TestClient last) {
            last.publish("$delayed/0/t", "end", QoS.EXACTLY_ONCE);
            List<List<String>> all = new ArrayList<>();
            for (int loop = 0; loop < 2; loop++) {
                TestClient back = connect(new TestClient("away" + loop), loop);
                until("the last one has come", () -> back.taken().contains("end"));
                all.add(back.taken().subList(0, back.taken().indexOf("end")));
            }
            return all;
        }

        @Override
        public void close() {
            loops.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDelayedMessageComesOnceThoughItsPublisherBringsItAgain(int loop) throws IOException {
        List<MemoryJournal> moments;
        try (Life life = new Life(journal)) {
            life.subscribe();
            TestClient publisher = life.connect(new TestClient("publisher"), loop);
            publisher.turnDeaf();
            journal.watch();
            publisher.publish("$delayed/0/t", "late", QoS.EXACTLY_ONCE);
            until("it has gone its way", () -> journal.hasDropped(record -> record.hasDelayed()));
            moments = journal.moments();
        }

        for (MemoryJournal moment : moments) {
            try (Life next = new Life(moment)) {
                TestClient publisher = next.connect(new TestClient("publisher"), loop);
                publisher.publish("$delayed/0/t", "late", QoS.EXACTLY_ONCE);
                assertThat(next.fetch(publisher))
                        .as("moment %d of %d", moments.indexOf(moment), moments.size())
                        .containsOnly(List.of("late"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWillComesOnce(boolean isClean) throws IOException {
        List<MemoryJournal> moments;
        try (Life life = new Life(journal)) {
            life.subscribe();
            TestClient dies = isClean ? TestClient.clean("dies") : new TestClient("dies");
            life.connect(dies.withWill("t", "will", QoS.EXACTLY_ONCE), 0);
            journal.watch();
            dies.lose(true);
            until("it has gone its way", () -> journal.hasDropped(record -> record.hasWill()));
            moments = journal.moments();
        }

        for (MemoryJournal moment : moments) {
            try (Life next = new Life(moment)) {
                // its CONNACK waits for the will
                assertThat(next.fetch(next.connect(new TestClient("dies"), 0)))
                        .as("moment %d of %d", moments.indexOf(moment), moments.size())
                        .containsOnly(List.of("will"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void nothingIsLostOrRepeatedWhenTheBrokerEndsInOrder(QoS qos) throws Exception {
        List<String> dying = IntStream.range(0, 2000).mapToObj(i -> "dies" + i).toList();
        List<String> late = IntStream.range(0, 2000).mapToObj(i -> "late" + i).toList();
        ExecutorService writer = Executors.newSingleThreadExecutor();
        MemoryJournal disk = new MemoryJournal(writer);
        try (Life life = new Life(disk)) {
            life.subscribe();
            dying.forEach(id -> life.connect(TestClient.clean(id).withWill("t", id, qos), id.hashCode() & 1));
            life.broker.closeClients(ReasonCode.SERVER_SHUTTING_DOWN);
            late.forEach(text ->
                    life.broker.delayed().add(TestClient.message("t", text, qos, text.hashCode()), 0, null, () -> {}));
            life.broker.journal().leave(disk);
            disk.writeUntold();
        }

        try (Life next = new Life(disk.crash())) {
            dying.forEach(id -> next.connect(TestClient.clean(id), 0));
            for (List<String> got : next.fetch(next.connect(new TestClient("last"), 0))) {
                assertThat(got).hasSize(dying.size() + late.size()).doesNotHaveDuplicates();
            }
        } finally {
            writer.shutdown();
        }
    }
}
