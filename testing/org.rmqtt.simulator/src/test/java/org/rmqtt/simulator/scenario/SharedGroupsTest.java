package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.SharedStrategy;
import org.rmqtt.core.delivery.SharedStrategy.Kind;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The strategies of shared subscriptions, with members on different nodes and loops. */
class SharedGroupsTest extends BroadcastScenario {
    /** The in-flight window of a simulated connection. */
    private static final int WINDOW = 16;

    private static final int SMALL_QUEUE = 5;

    enum Topology {
        SINGLE,
        RAFT,
        BROADCAST
    }

    private void start(Topology topology, Kind strategy) {
        if (topology == Topology.BROADCAST) {
            startBroadcast(1);
        } else {
            create(1, SimCluster.Settings.of(topology == Topology.RAFT ? 3 : 1)).start();
        }
        use(strategy, SharedStrategy.STICKY_CACHE_DEFAULT);
    }

    private void use(Kind strategy, int stickyCacheSize) {
        for (SimNode node : cluster.nodes()) {
            node.broker().nodeDelivery().setPicker(new SharedStrategy(node.process(), strategy, stickyCacheSize));
        }
    }

    /** Consecutive places are on different nodes and loops. */
    private SimClient client(String id, boolean isClean, int place) {
        SimClient client = new SimClient(cluster, id, isClean);
        client.connect(node(place), place);
        until(id + " is connected", client::isConnected);
        return client;
    }

    private SimNode node(int place) {
        return cluster.node(1 + place % cluster.nodes().size());
    }

    private SimClient member(String id, boolean isClean, int place, String filter, QoS qos) {
        SimClient member = client(id, isClean, place);
        subscribe(member, filter, qos);
        return member;
    }

    private List<SimClient> group(String name, String filter, int size) {
        return IntStream.range(0, size)
                .mapToObj(i -> member(name + i, false, i, filter, QoS.AT_LEAST_ONCE))
                .toList();
    }

    private void limitQueue(SimClient member, int place) {
        Session session = node(place).broker().registry().get(member.id());
        session.loop().execute(() -> session.replicated(session.subscriptions(), SMALL_QUEUE));
        settle();
    }

    private static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private void publish(SimClient publisher, List<String> texts, QoS qos) {
        texts.forEach(text -> publisher.publish("t", text, qos));
        until("all messages are acknowledged", publisher::isQuiet);
        settle();
    }

    private static List<String> received(List<SimClient> members) {
        return members.stream().flatMap(member -> member.received().stream()).toList();
    }

    private long dropped() {
        return cluster.nodes().stream()
                .flatMap(node -> runtime(node.id()).counters().entrySet().stream())
                .filter(counter -> counter.getKey().startsWith("messages.dropped."))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void everyStrategyIsFairInEachGroup(Kind strategy) {
        start(Topology.RAFT, strategy);
        List<SimClient> withOffline = group("c", "$share/c/t/#", 9);
        List<List<SimClient>> groups = List.of(
                group("a", "$share/a/t/#", 6),
                group("b", "$share/b/t/#", 3),
                // the same name with another filter is another group
                group("other", "$share/a/t/+", 3),
                withOffline.subList(3, 9));
        withOffline.subList(0, 3).forEach(SimClient::disconnect);
        settle();

        List<String> texts = texts(0, 180);
        for (int i = 0; i < texts.size(); i++) {
            SimClient publisher = client("publisher-" + i, true, i);
            publisher.publish("t/" + i, texts.get(i), QoS.AT_LEAST_ONCE);
            until("the message is acknowledged", publisher::isQuiet);
            publisher.disconnect();
        }
        settle();

        boolean isExact =
                !List.of(Kind.RANDOM, Kind.HASH_CLIENTID, Kind.HASH_TOPIC).contains(strategy);
        for (List<SimClient> members : groups) {
            assertThat(received(members)).containsExactlyInAnyOrderElementsOf(texts);
            int share = texts.size() / members.size();
            int tolerance = isExact ? 0 : share / 2;
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.received())
                            .as(member.id())
                            .hasSizeBetween(share - tolerance, share + tolerance));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STICKY", "HASH_CLIENTID", "HASH_TOPIC"})
    void aStrategyWithAffinityStaysWithItsMemberEvenIfThatIsFull(Kind strategy) {
        start(Topology.SINGLE, strategy);
        List<SimClient> members = group("a", "$share/g/t", 2);
        List<SimClient> sameName = group("b", "$share/g/#", 2);
        SimClient publisher = client("publisher", true, 0);
        publish(publisher, texts(0, 10), QoS.AT_LEAST_ONCE);
        for (List<SimClient> group : List.of(members, sameName)) {
            assertThat(group).map(member -> member.received().size()).containsExactlyInAnyOrder(0, 10);
        }

        int place = members.get(0).received().isEmpty() ? 1 : 0;
        limitQueue(members.get(place), place);
        members.get(place).turnDeaf();
        publish(publisher, texts(10, 50), QoS.AT_LEAST_ONCE);

        assertThat(members.get(1 - place).received()).isEmpty();
        assertThat(dropped()).isEqualTo(40 - WINDOW - SMALL_QUEUE);
    }

    @Test
    void theStickyCacheIsBoundedForAllGroupsTogether() {
        start(Topology.SINGLE, Kind.STICKY);
        use(Kind.STICKY, 1);
        List<SimClient> members = group("a", "$share/a/t", 2);
        group("b", "$share/b/t", 2);

        publish(client("publisher", true, 0), texts(0, 4), QoS.AT_LEAST_ONCE);

        // each group's assignment evicts that of the other
        assertThat(members).map(member -> member.received().size()).containsExactly(2, 2);
    }

    @ParameterizedTest
    @CsvSource({
        "SINGLE, ROUND_ROBIN, true, AT_LEAST_ONCE",
        "SINGLE, RANDOM, false, AT_LEAST_ONCE",
        "SINGLE, ROUND_ROBIN_PER_GROUP, false, EXACTLY_ONCE",
        "RAFT, ROUND_ROBIN, true, AT_LEAST_ONCE",
        "RAFT, ROUND_ROBIN, false, AT_LEAST_ONCE",
        "RAFT, RANDOM, true, EXACTLY_ONCE",
        "RAFT, RANDOM, false, EXACTLY_ONCE",
        "RAFT, LOCAL, false, AT_LEAST_ONCE",
        "BROADCAST, ROUND_ROBIN, true, AT_LEAST_ONCE",
        "BROADCAST, RANDOM, false, EXACTLY_ONCE"
    })
    void aHungMemberCostsOnlyWhatFitsIntoItsSession(Topology topology, Kind strategy, boolean isClean, QoS qos) {
        start(topology, strategy);
        SimClient hung = member("hung", isClean, 1, "$share/g/t", qos);
        SimClient healthy = member("healthy", isClean, 2, "$share/g/t", qos);
        limitQueue(hung, 1);
        hung.turnDeaf();
        List<SimClient> publishers = IntStream.range(0, 3)
                .mapToObj(i -> client("publisher-" + i, true, i))
                .toList();

        List<String> texts = texts(0, 150);
        texts.forEach(text -> publishers.get(Integer.parseInt(text) % 3).publish("t", text, qos));
        until("all messages are acknowledged", () -> publishers.stream().allMatch(SimClient::isQuiet));
        settle();

        assertThat(dropped()).isZero();
        assertThat(healthy.received()).doesNotHaveDuplicates().hasSize(texts.size() - WINDOW - SMALL_QUEUE);
        if (!isClean) {
            connect(hung, node(1).id());
            settle();
            assertThat(received(List.of(hung, healthy))).containsExactlyInAnyOrderElementsOf(texts);

            int before = hung.received().size();
            publish(publishers.get(0), texts(150, 170), qos);
            assertThat(hung.received()).as("it gets messages again").hasSizeGreaterThan(before);
        }
    }

    @ParameterizedTest
    @EnumSource(Topology.class)
    void aFullGroupDropsAndCountsWhatDoesNotFit(Topology topology) {
        start(topology, Kind.ROUND_ROBIN);
        List<SimClient> members = group("a", "$share/g/t", 3);
        for (int i = 0; i < members.size(); i++) {
            limitQueue(members.get(i), i);
            members.get(i).turnDeaf();
        }

        publish(client("publisher", true, 0), texts(0, 100), QoS.AT_LEAST_ONCE);

        int capacity = members.size() * (WINDOW + SMALL_QUEUE);
        assertThat(dropped()).isEqualTo(100 - capacity);
        IntStream.range(0, members.size()).forEach(i -> connect(members.get(i), node(i).id()));
        settle();
        assertThat(received(members)).doesNotHaveDuplicates().hasSize(capacity);
    }

    @Test
    void anOfflineMemberWithRoomIsPreferredToAFullOneAlsoMuchLater() {
        start(Topology.RAFT, Kind.ROUND_ROBIN);
        SimClient hung = member("hung", false, 1, "$share/g/t", QoS.AT_LEAST_ONCE);
        SimClient offline = member("offline", false, 2, "$share/g/t", QoS.AT_LEAST_ONCE);
        limitQueue(hung, 1);
        hung.turnDeaf();
        offline.disconnect();
        SimClient publisher = client("publisher", true, 0);
        settle();
        publish(publisher, texts(0, WINDOW + SMALL_QUEUE), QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(10_000);

        long forwarded = runtime(2).counters().get("messages.forwarded");
        publish(publisher, texts(100, 110), QoS.AT_LEAST_ONCE);

        assertThat(runtime(2).counters()).as("no detour").containsEntry("messages.forwarded", forwarded);
        connect(offline, 3);
        expect(offline, texts(100, 110).toArray(String[]::new));
    }

    private SimNode nodeWithTwoLoops() {
        return cluster.nodes().stream()
                .filter(node -> node.process().all().size() > 1)
                .findFirst()
                .orElseThrow();
    }

    private SimClient onLoop(String id, SimNode node, int loop) {
        SimClient client = new SimClient(cluster, id, false).withLatency(100).withMaxQueued(SMALL_QUEUE);
        client.connect(node, loop);
        until(id + " is connected", client::isConnected);
        return client;
    }

    @Test
    void aSessionThatHasMovedRedirectsNothingFromItsPreviousNode() {
        start(Topology.RAFT, Kind.ROUND_ROBIN);
        SimNode home = nodeWithTwoLoops();
        SimClient member = onLoop("member", home, 1);
        subscribe(member, "$share/g/t", QoS.EXACTLY_ONCE);
        member.disconnect();
        settle();
        SimClient publisher = onLoop("publisher", home, 0);
        publish(publisher, texts(0, SMALL_QUEUE), QoS.EXACTLY_ONCE);
        SimExecutor loop = home.process().loop(1).thread();

        loop.setStalled(true);
        publisher.publish("t", "late", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(50);
        connect(member, home.id() % 3 + 1);
        cluster.scheduler().runFor(500);
        loop.setStalled(false);
        until("the message is acknowledged", publisher::isQuiet);
        settle();

        assertThat(member.received()).containsOnlyOnce("late");
    }

    @Test
    void aSharedMessageThatOtherTrafficEvictsGoesToAnotherMember() {
        start(Topology.SINGLE, Kind.ROUND_ROBIN);
        SimClient offline = member("offline", false, 0, "$share/g/t", QoS.AT_LEAST_ONCE);
        subscribe(offline, "own", QoS.AT_LEAST_ONCE);
        offline.disconnect();
        settle();
        limitQueue(offline, 0);
        SimClient publisher = client("publisher", true, 0);
        publish(publisher, texts(0, 2), QoS.AT_LEAST_ONCE);
        SimClient other = member("other", true, 1, "$share/g/t", QoS.AT_LEAST_ONCE);

        texts(0, SMALL_QUEUE).forEach(text -> publisher.publish("own", text, QoS.AT_LEAST_ONCE));

        expect(other, "0", "1");
        assertThat(dropped()).isZero();
    }

    @Test
    void aMemberThatHasUsedUpItsMemoryIsFullToo() {
        SimCluster.Settings usual = SimCluster.Settings.of(1);
        create(1, new SimCluster.Settings(1, usual.downTimeout(), 1 << 20, usual.journalBytes()))
                .start();
        SimClient hung = member("hung", true, 0, "$share/g/t", QoS.AT_LEAST_ONCE);
        SimClient healthy = member("healthy", true, 1, "$share/g/t", QoS.AT_LEAST_ONCE);
        hung.turnDeaf();
        SimClient publisher = client("publisher", true, 0);

        for (String text : texts(0, 200)) {
            publisher.publish(new Published("t", text, QoS.AT_LEAST_ONCE, false, 16_000));
            // slow enough for the healthy member
            cluster.scheduler().runFor(50);
        }
        settle();

        assertThat(dropped()).isZero();
        assertThat(healthy.received()).hasSizeGreaterThan(150);
    }
}
