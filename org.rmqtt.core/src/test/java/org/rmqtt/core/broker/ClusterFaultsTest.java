package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.TestNet;
import org.rmqtt.core.feed.Feeds;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.test.support.Seeds;

/**
 * Three or five brokers of a cluster that suffer one {@link Fault} after the other, while clients with persistent sessions publish,
 * receive and change nodes. What is judged is what they saw: everything is acknowledged in the end, nothing of it is lost, QoS 2 comes
 * once, and what one publishes comes in order, on whatever connections.
 */
class ClusterFaultsTest {
    private static final int FAULTS = Integer.getInteger("rmqtt.clients.faults", 3);

    /** So many messages are published in a round. */
    private static final int MOST = 900;

    /** The last one of them that the fault of now may have: each has its part. */
    private int most;

    /** Those that happen: the property is a pattern of their names. */
    private static final List<Fault> KINDS = Stream.of(Fault.values())
            .filter(fault -> fault.name()
                    .matches(System.getProperty("rmqtt.clients.only", ".*").replace(',', '|')))
            .toList();

    private static final List<String> PUBLISHERS = List.of("p1", "p2", "p3");
    private static final List<String> SUBSCRIBERS = List.of("s1", "s2", "s3", "away");
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");

    /** Its messages name a receiver, which has no subscription. */
    private static final String SENDER = "p4";

    private static final String RECEIVER = "receiver";

    private final Map<String, TestClient> clients = new LinkedHashMap<>();
    private final Map<String, Long> homes = new HashMap<>();
    private final List<String> story = new ArrayList<>();
    /** What a plug-in has read that runs on all nodes. */
    private final Queue<String> fed = new ConcurrentLinkedQueue<>();

    /** Of the nodes that live. The loops of a killed one end one by one here, and the last may go on with a message left out. */
    private final Map<Long, Feeds> reading = new ConcurrentHashMap<>();

    private TestBrokers brokers;
    private TestNet net;
    private int nodes;
    private Random random;
    private int next;

    /** Where no client connects now. */
    private final Set<Long> bad = new HashSet<>();

    private enum Fault {
        KILL,
        /** It stands still. */
        STOP,
        /** From everybody. */
        CUT,
        /** It is cut off, and dies with all that it has only in memory. */
        CUT_AND_KILL,
        /** Between two nodes; the others hear both. */
        LINK,
        ONE_WAY,
        /** It hears of commands late, and of all at once. */
        LAG,
        LEAVE,
        /** Its cluster plug-in goes and comes. */
        UPDATE,
        /** It is declared down without hearing of it, and misses that another one has a new life. */
        DOWN_AND_RESTART,
        FULL,
        SLOW_DISK,
        /** It dies and comes back with an empty disk. */
        NEW_DISK,
        TWO,
        /** All die; one may come back with an empty disk. */
        POWER_CUT,
        /** One after the other ends in order, until none is left. */
        ALL_LEAVE
    }

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.clients.rounds", 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clientsSeeNothingOfAFault(long seed) throws Exception {
        random = new Random(seed);
        nodes = seed % 4 == 0 ? 5 : 3;
        try (TestBrokers all = new TestBrokers(nodes)) {
            brokers = all;
            net = all.net;
            begin();
            if (seed % 3 == 0) {
                slowDisks();
            }
            for (int i = 0; i < FAULTS; i++) {
                most = MOST * (i + 1) / FAULTS - 30;
                live(20 + random.nextInt(100));
                fault();
            }
            most = MOST;
            live(50);
            judge();
        }
    }

    /** Faults meet messages that are in no record yet. */
    private void slowDisks() {
        for (long node = 1; node <= nodes; node++) {
            brokers.slowDisk(node, random.nextInt(3) == 0 ? 0 : random.nextInt(150));
        }
    }

    private void tell(String what) {
        story.add(next + ": " + what);
    }

    // ---- what clients do

    private void begin() throws Exception {
        for (String name : Stream.of(PUBLISHERS, SUBSCRIBERS, MEMBERS, List.of(SENDER, RECEIVER))
                .flatMap(List::stream)
                .toList()) {
            clients.put(name, new TestClient(name));
            homes.put(name, 1L + random.nextInt(nodes));
            connect(name).get(10, TimeUnit.SECONDS);
            if (SUBSCRIBERS.contains(name) || MEMBERS.contains(name)) {
                String share = MEMBERS.contains(name) ? "$share/g/" : "";
                clients.get(name).subscribe(share + "two/#", QoS.EXACTLY_ONCE).get(10, TimeUnit.SECONDS);
                clients.get(name).subscribe(share + "one/#", QoS.AT_LEAST_ONCE).get(10, TimeUnit.SECONDS);
            }
        }
        for (long node = 1; node <= nodes; node++) {
            feed(node).ready().toCompletableFuture().get(1, TimeUnit.MINUTES);
        }
        tell("clients are at " + homes);
        clients.get("away").lose(true);
        net.settle();
    }

    private Feed feed(long node) {
        Feeds feeds = brokers.broker(node).feeds();
        feeds.begin();
        reading.put(node, feeds);
        return feeds.feed(FeedSettings.of("feed", "#"), batch -> {
            if (reading.get(node) == feeds) {
                batch.messages().forEach(message -> fed.add(new String(message.payload(), UTF_8).split("#")[0]));
                batch.acknowledge();
            }
        });
    }

    private CompletableFuture<Boolean> connect(String name) {
        return brokers.connect(clients.get(name), homes.get(name), random.nextInt(2));
    }

    private void live(int steps) {
        for (int step = 0; step < steps; step++) {
            String publisher = random.nextInt(6) == 0 ? SENDER : PUBLISHERS.get(random.nextInt(PUBLISHERS.size()));
            boolean twice = random.nextBoolean();
            String text = publisher + (twice ? " two " : " one ") + next;
            String topic = publisher.equals(SENDER) ? DirectTopics.of(RECEIVER, "one/x") : twice ? "two/x" : "one/x";
            if (next < most
                    && clients.get(publisher).publish(topic, text, twice ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE)) {
                next++;
            }
            List<String> names = List.copyOf(clients.keySet());
            String name = names.get(random.nextInt(names.size()));
            if (!name.equals("away")) {
                comeAndGo(name);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void comeAndGo(String name) {
        boolean isConnected = clients.get(name).isConnected();
        if (bad.contains(homes.get(name)) && random.nextInt(10) == 0 || isConnected && random.nextInt(50) == 0) {
            clients.get(name).lose(brokers.isAlive(homes.get(name)));
            homes.put(name, 1L + random.nextInt(nodes));
            if (!bad.contains(homes.get(name))) {
                tell(name + " connects to " + homes.get(name));
                connect(name);
            }
        } else if (!isConnected && !bad.contains(homes.get(name))) {
            tell(name + " connects again to " + homes.get(name));
            connect(name);
        }
    }

    // ---- what happens to nodes

    private void fault() {
        Fault fault = KINDS.get(random.nextInt(KINDS.size()));
        List<Long> order =
                new ArrayList<>(LongStream.rangeClosed(1, nodes).boxed().toList());
        Collections.shuffle(order, random);
        long node = order.get(0);
        int steps = 20 + random.nextInt(random.nextBoolean() ? 300 : 3000);
        NodeRef ref = net.ref(node);
        tell(fault + " of the first of " + order + " for " + steps);
        Runnable isOver = begin(fault, order);
        live(steps / 2);
        if (random.nextBoolean()
                && EnumSet.of(
                                Fault.KILL,
                                Fault.STOP,
                                Fault.CUT,
                                Fault.CUT_AND_KILL,
                                Fault.LAG,
                                Fault.NEW_DISK,
                                Fault.UPDATE)
                        .contains(fault)) {
            tell(node + " is declared down");
            net.apply(new Command.NodeDown(ref, 1));
        }
        live(steps / 2);
        isOver.run();
        bad.clear();
        tell("it is over");
        until(node + " is a member again: " + story, () -> net.ref(node) != null);
    }

    /** Does it to the first of some nodes, or to as many as it takes; gives what ends it. */
    private Runnable begin(Fault fault, List<Long> order) {
        long node = order.get(0);
        long other = order.get(1);
        return switch (fault) {
            case KILL -> kill(List.of(node), false);
            case NEW_DISK -> kill(List.of(node), true);
            case POWER_CUT -> kill(order, random.nextBoolean());
            case TWO -> two(order);
            case STOP -> {
                shun(node);
                Runnable wake = net.freeze(node);
                yield () -> net.wake(node, wake, random.nextBoolean());
            }
            case CUT -> {
                shun(node);
                net.isolate(node);
                yield () -> net.heal(node);
            }
            case CUT_AND_KILL -> {
                net.isolate(node);
                yield () -> kill(List.of(node), false).run();
            }
            case LINK -> {
                net.cut(node, other);
                yield () -> net.mend(node, other);
            }
            case ONE_WAY -> {
                net.mute(node, other);
                yield () -> net.mend(node, other);
            }
            case LAG -> {
                net.lag(node);
                yield () -> net.heal(node);
            }
            case DOWN_AND_RESTART -> {
                NodeRef life = net.ref(node);
                net.lag(node);
                net.apply(new Command.NodeDown(life, 1));
                Runnable start = kill(List.of(other), false);
                yield () -> {
                    start.run();
                    net.heal(node);
                };
            }
            case FULL -> {
                brokers.setRoom(node, false);
                yield () -> brokers.setRoom(node, true);
            }
            case SLOW_DISK -> {
                // it stays so for the faults that follow
                brokers.slowDisk(node, 5 + random.nextInt(30));
                yield () -> {};
            }
            case UPDATE -> {
                shun(node);
                yield net.update(node);
            }
            case LEAVE -> leave(node);
            case ALL_LEAVE -> {
                List<Runnable> starts = new ArrayList<>();
                order.forEach(each -> starts.add(leave(each)));
                Collections.shuffle(starts, random);
                yield () -> starts.forEach(Runnable::run);
            }
        };
    }

    /** Clients lose their patience with a node, or do not. */
    private void shun(long node) {
        if (random.nextBoolean()) {
            bad.add(node);
        }
    }

    private Runnable kill(List<Long> some, boolean losesDisk) {
        bad.addAll(some);
        clients.forEach((name, client) -> {
            if (some.contains(homes.get(name))) {
                client.lose(false);
            }
        });
        some.forEach(reading::remove);
        brokers.kill(some);
        long unlucky = some.get(random.nextInt(some.size()));
        if (losesDisk && !net.hasOnlyCopy(unlucky)) {
            tell(unlucky + " loses its disk");
            brokers.replaceDisk(unlucky);
        }
        return () -> some.forEach(node -> {
            brokers.start(node);
            feed(node);
            tell(node + " is back");
            bad.remove(node);
            live(random.nextInt(50));
        });
    }

    /** Two die; the third of three has nobody who would decide anything. */
    private Runnable two(List<Long> order) {
        net.hold(order.get(2));
        Runnable start = kill(order.subList(0, 2), false);
        return () -> {
            net.goOn(order.get(2));
            start.run();
        };
    }

    private Runnable leave(long node) {
        bad.add(node);
        CompletableFuture<Void> left = brokers.shutDown(node);
        while (!left.isDone()) {
            live(1);
        }
        left.join();
        tell(node + " has left");
        return kill(List.of(node), false);
    }

    // ---- what clients have seen

    private void judge() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Integer.getInteger("rmqtt.clients.patience", 60));
        while (System.nanoTime() < deadline && !isComplete()) {
            clients.forEach((name, client) -> {
                if (!client.isConnected()) {
                    tell(name + " connects at last to " + homes.get(name));
                    connect(name);
                }
            });
            LockSupport.parkNanos(10_000_000);
        }
        for (String name : SUBSCRIBERS) {
            List<String> taken = clients.get(name).taken();
            judge(name, acknowledged(), taken);
            assertThat(taken).noneMatch(text -> text.startsWith(SENDER));
            PUBLISHERS.forEach(publisher -> judgeOrder(name, taken, publisher));
        }
        judge("the group", acknowledged(), group());
        judge(
                RECEIVER,
                clients.get(SENDER).acknowledged(),
                clients.get(RECEIVER).taken());
        judgeOrder(RECEIVER, clients.get(RECEIVER).taken(), SENDER);
        assertThat(acknowledged().stream().filter(Predicate.not(Set.copyOf(fed)::contains)))
                .as("lost by the feed after %s", story)
                .isEmpty();
        PUBLISHERS.forEach(publisher -> judgeOrder("the feed", List.copyOf(fed), publisher));
        clients.forEach((name, client) -> assertThat(client.unfinished())
                .as("unfinished at %s after %s", name, story)
                .isEmpty());
    }

    private void judgeOrder(String name, List<String> taken, String publisher) {
        assertThat(taken.stream()
                        .distinct()
                        .filter(text -> text.startsWith(publisher))
                        .map(text -> Integer.parseInt(text.substring(7))))
                .as("order of %s at %s after %s", publisher, name, story)
                .isSorted();
    }

    private List<String> group() {
        return MEMBERS.stream()
                .flatMap(name -> clients.get(name).taken().stream())
                .toList();
    }

    private List<String> acknowledged() {
        return PUBLISHERS.stream()
                .flatMap(name -> clients.get(name).acknowledged().stream())
                .toList();
    }

    private boolean isComplete() {
        return clients.values().stream().allMatch(TestClient::isQuiet)
                && Set.copyOf(group()).containsAll(acknowledged())
                && Set.copyOf(fed).containsAll(acknowledged())
                && Set.copyOf(clients.get(RECEIVER).taken())
                        .containsAll(clients.get(SENDER).acknowledged())
                && SUBSCRIBERS.stream()
                        .allMatch(name -> Set.copyOf(clients.get(name).taken()).containsAll(acknowledged()))
                && clients.values().stream().allMatch(TestClient::isQuiet);
    }

    private void judge(String who, List<String> owed, List<String> taken) {
        List<String> lost = new ArrayList<>(owed);
        lost.removeAll(taken);
        assertThat(lost).as("lost by %s after %s", who, story).isEmpty();
        Set<String> seen = new HashSet<>();
        assertThat(taken.stream().filter(text -> text.contains(" two ") && !seen.add(text)))
                .as("twice at %s after %s", who, story)
                .isEmpty();
    }
}
