package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.await;
import static org.rmqtt.test.support.Await.until;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.test.support.Seeds;
import org.rmqtt.topic.tree.TopicTrees;

/**
 * A broker that dies at any moment, again and again, while clients with persistent sessions publish, receive, leave and come
 * back. What is judged is what they saw: nothing acknowledged is lost, QoS 2 comes once, and in order.
 */
class CrashTest {
    private static final int LIVES = 6;
    private static final int STEPS = 60;
    private static final int LOOPS = 2;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    /** What the journal of a dead process has to say reaches nobody. */
    private void disk(Runnable write) {
        thread.execute(() -> {
            try {
                write.run();
            } catch (RejectedExecutionException e) {
                // its loops are gone
            }
        });
    }

    /** One process of the broker. */
    private static final class Life {
        MemoryJournal journal;
        final NettyLoops loops = new NettyLoops(LOOPS, "nio");
        final Broker broker = new Broker(SystemEnvironment.INSTANCE, 1, loops, new TopicTrees());

        Life(MemoryJournal journal, long memory) throws Exception {
            this.journal = journal;
            broker.memory().setLimit(memory);
            broker.journal().use(journal);
        }

        SessionLoop loop(Random random) {
            return loops.all().get(random.nextInt(LOOPS));
        }

        /** The plug-in that has the journal stops and starts. */
        void restartPlugin() throws Exception {
            broker.journal().leave(journal);
            journal.write();
            journal = journal.crash();
            broker.journal().use(journal);
        }

        void end() {
            loops.close();
        }
    }

    @Test
    void nothingAcknowledgedIsLostAndNothingComesTwiceWithQos2() throws Exception {
        for (long seed : Seeds.rounds("rmqtt.crash.rounds", 20)) {
            round(seed);
        }
        thread.shutdown();
    }

    @Test
    @Timeout(45)
    void aFullDiskHoldsUpNeitherTheEndOfItsStorageNorPublishersAfterwards() throws Exception {
        Life life = new Life(new MemoryJournal(this::disk), 1 << 30);
        SessionLoop loop = life.loops.all().get(0);
        TestClient away = new TestClient("away");
        TestClient publisher = TestClient.clean("publisher");
        away.connect(life.broker, loop).get();
        away.subscribe("t", QoS.AT_LEAST_ONCE).get();
        away.turnDeaf();
        publisher.connect(life.broker, loop).get();
        life.journal.setRoom(false);
        publisher.publish("t", "waits", QoS.AT_LEAST_ONCE);

        life.broker.journal().leave(life.journal, true);
        life.broker.journal().setMemoryOnly(true);

        until("it is acknowledged, as without a storage", publisher::isQuiet);
        life.end();
        thread.shutdown();
    }

    private void round(long seed) throws Exception {
        Random random = new Random(seed);
        Map<String, TestClient> clients = new HashMap<>();
        for (String name : List.of("p1", "p2", "s1", "s2", "away")) {
            clients.put(name, new TestClient(name));
        }
        // in every other round most messages are in the journal only
        long memory = seed % 2 == 0 ? 1 << 30 : 1_200_000;
        Life life = new Life(new MemoryJournal(this::disk), memory);
        for (TestClient client : clients.values()) {
            client.connect(life.broker, life.loop(random)).get(10, TimeUnit.SECONDS);
        }
        for (String name : List.of("s1", "s2", "away")) {
            clients.get(name).subscribe("two/#", QoS.EXACTLY_ONCE).get(10, TimeUnit.SECONDS);
            clients.get(name).subscribe("one/#", QoS.AT_LEAST_ONCE).get(10, TimeUnit.SECONDS);
        }
        clients.get("away").lose(true);
        int[] next = new int[1];
        for (int i = 0; i < LIVES; i++) {
            live(life, clients, random, next);
            if (random.nextInt(3) == 0) {
                life.restartPlugin();
                live(life, clients, random, next);
            }
            clients.values().forEach(client -> client.lose(false));
            MemoryJournal left = life.journal.crash();
            life.end();
            life = new Life(left, memory);
            for (Map.Entry<String, TestClient> each : clients.entrySet()) {
                if (!each.getKey().equals("away") && random.nextInt(4) > 0) {
                    boolean present = each.getValue()
                            .connect(life.broker, life.loop(random))
                            .get(10, TimeUnit.SECONDS);
                    assertThat(present || each.getKey().startsWith("p"))
                            .as("session of %s with seed %s", each.getKey(), seed)
                            .isTrue();
                }
            }
        }
        for (TestClient client : clients.values()) {
            if (!client.isConnected()) {
                client.connect(life.broker, life.loop(random)).get(10, TimeUnit.SECONDS);
            }
        }
        judge(clients, seed);
        life.end();
    }

    private static void live(Life life, Map<String, TestClient> clients, Random random, int[] next) {
        for (int step = 0; step < STEPS; step++) {
            String name = random.nextBoolean() ? "p1" : "p2";
            boolean twice = random.nextBoolean();
            String text = name + (twice ? " two " : " one ") + next[0];
            if (clients.get(name)
                    .publish(twice ? "two/x" : "one/x", text, twice ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE)) {
                next[0]++;
            }
            if (random.nextInt(20) == 0) {
                TestClient mover = clients.get(List.of("p1", "p2", "s1", "s2").get(random.nextInt(4)));
                if (mover.isConnected()) {
                    mover.lose(true);
                } else {
                    mover.connect(life.broker, life.loop(random));
                }
            }
            if (random.nextInt(3) == 0) {
                Thread.yield();
            }
        }
    }

    private static void judge(Map<String, TestClient> clients, long seed) {
        List<String> acknowledged = new ArrayList<>(clients.get("p1").acknowledged());
        acknowledged.addAll(clients.get("p2").acknowledged());
        for (String name : List.of("s1", "s2", "away")) {
            TestClient client = clients.get(name);
            await(name + " has every acknowledged message with seed " + seed)
                    .untilAsserted(() -> assertThat(client.taken()).containsAll(acknowledged));
            until(
                    "all clients are quiet with seed " + seed,
                    () -> clients.values().stream().allMatch(TestClient::isQuiet));
            List<String> taken = client.taken();
            assertThat(taken.stream().filter(text -> text.contains(" two ")))
                    .as("twice at %s with seed %s", name, seed)
                    .doesNotHaveDuplicates();
            for (String publisher : List.of("p1", "p2")) {
                assertThat(taken.stream()
                                .filter(text -> text.startsWith(publisher + " two "))
                                .map(text -> Integer.parseInt(text.substring(7))))
                        .as("order of %s at %s with seed %s", publisher, name, seed)
                        .isSorted();
            }
        }
    }
}
