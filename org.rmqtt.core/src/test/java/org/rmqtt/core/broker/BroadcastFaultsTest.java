package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.test.support.Seeds;

/** Seeded histories of a broadcast cluster: clients that move while all is well, and nodes that fail while clients stay. */
class BroadcastFaultsTest {
    private static final List<String> PUBLISHERS = List.of("p1", "p2", "p3");
    private static final List<String> SUBSCRIBERS = List.of("s1", "s2", "s3");
    private static final List<String> MEMBERS = List.of("m1", "m2");

    private final TestMesh mesh = new TestMesh(3);
    private final Map<String, TestClient> clients = new TreeMap<>();
    private final Map<String, Long> homes = new HashMap<>();
    private final Map<String, CompletableFuture<Boolean>> connects = new HashMap<>();
    private Random random;
    private int next;

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.clients.rounds", 4);
    }

    @AfterEach
    void close() {
        mesh.close();
    }

    private void begin(long seed) {
        random = new Random(seed);
        for (String name : Stream.of(PUBLISHERS, SUBSCRIBERS, MEMBERS, List.of("sender", "receiver"))
                .flatMap(List::stream)
                .toList()) {
            clients.put(name, new TestClient(name));
            homes.put(name, 1L + random.nextInt(3));
            connect(name).join();
            String filter = SUBSCRIBERS.contains(name) ? "t/#" : MEMBERS.contains(name) ? "$share/g/t/#" : "nothing";
            clients.get(name).subscribe(filter, QoS.EXACTLY_ONCE).join();
        }
    }

    private CompletableFuture<Boolean> connect(String name) {
        connects.put(name, mesh.brokers.connect(clients.get(name), homes.get(name), random.nextInt(2)));
        return connects.get(name);
    }

    private void live(int steps, boolean moves) {
        for (int step = 0; step < steps; step++) {
            String name = List.copyOf(clients.keySet()).get(random.nextInt(clients.size()));
            TestClient client = clients.get(name);
            QoS qos = QoS.of(1 + random.nextInt(2));
            if (PUBLISHERS.contains(name) || name.equals("sender")) {
                client.publish(
                        name.equals("sender") ? DirectTopics.of("receiver", "t/x") : "t/x",
                        name + " " + qos.value() + " " + next++,
                        qos);
            }
            if (moves && random.nextInt(connects.get(name).isDone() ? 15 : 200) == 0) {
                client.lose(random.nextBoolean() || !connects.get(name).isDone());
                homes.put(name, 1L + random.nextInt(3));
            }
            if (!client.isConnected() && mesh.brokers.isAlive(homes.get(name))) {
                connect(name);
            }
            LockSupport.parkNanos(500_000);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clientsThatMoveMissNothing(long seed) {
        begin(seed);
        live(1500, true);
        judge(true);
        assertThat(mesh.runtime(1).counters().get(Counter.SESSION_ARRIVED.metricName()))
                .isPositive();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nodesThatFailLoseNothing(long seed) {
        begin(seed);
        boolean kills = seed % 2 == 0;
        for (int fault = 0; fault < 3; fault++) {
            live(200, false);
            long node = 1 + random.nextInt(3);
            int steps = random.nextInt(random.nextInt(4) == 0 ? 3000 : 300);
            if (kills) {
                homes.forEach((name, home) -> {
                    if (home == node) {
                        clients.get(name).lose(false);
                    }
                });
                mesh.kill(node);
                live(steps, false);
                mesh.start(node);
            } else {
                mesh.cut(node);
                if (random.nextBoolean()) {
                    mesh.leave(node);
                }
                live(steps, false);
                mesh.join(node);
            }
        }
        judge(!kills);
    }

    private List<String> all(List<String> names, Function<TestClient, List<String>> what) {
        return names.stream().map(clients::get).map(what).flatMap(List::stream).toList();
    }

    private void await(String what, BooleanSupplier condition) {
        until(what, () -> {
            clients.keySet().stream()
                    .filter(name -> !clients.get(name).isConnected())
                    .forEach(this::connect);
            return condition.getAsBoolean();
        });
    }

    private void judge(boolean once) {
        await("all are answered", () -> clients.values().stream().allMatch(TestClient::isQuiet));
        for (String name : SUBSCRIBERS) {
            judge(PUBLISHERS, List.of(name), once);
            PUBLISHERS.forEach(publisher -> assertThat(clients.get(name).taken().stream()
                            .distinct()
                            .filter(text -> text.startsWith(publisher))
                            .map(text -> Integer.valueOf(text.split(" ")[2])))
                    .as("order of %s at %s", publisher, name)
                    .isSorted());
        }
        judge(PUBLISHERS, MEMBERS, once);
        judge(List.of("sender"), List.of("receiver"), once);
    }

    private void judge(List<String> from, List<String> to, boolean once) {
        List<String> owed = all(from, TestClient::acknowledged);
        assertThat(owed).isNotEmpty();
        await(to + " have all", () -> Set.copyOf(all(to, TestClient::taken)).containsAll(owed));
        Set<String> seen = new HashSet<>();
        assertThat(all(to, TestClient::taken).stream().filter(text -> once && text.contains(" 2 ") && !seen.add(text)))
                .as("twice at %s", to)
                .isEmpty();
    }
}
