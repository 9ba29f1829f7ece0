package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** Faults that last, and that concern only a part of the cluster. */
class PartialFaultsTest extends ClusterScenario {
    private static final long SERVED_AGAIN_MILLIS =
            2 * ClusterSettings.DEFAULT.nodeDownTimeout().toMillis();

    private void start(long seed, int nodes) {
        create(seed, SimCluster.Settings.of(nodes)).start();
    }

    private void within(long millis, String what, BooleanSupplier condition) {
        assertThat(cluster.scheduler().runUntil(condition, millis))
                .as("%s within %d ms", what, millis)
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"leader, lanes", "leader, log", "leader, both", "follower, lanes", "follower, both"})
    void allClientsAreServedAcrossACutLinkThatNeverHeals(String end, String ports) {
        for (long seed = 1; seed <= 8; seed++) {
            start(seed, 3);
            long one = end.equals("leader")
                    ? cluster.log().leader()
                    : cluster.log().leader() % 3 + 1;
            long other = one % 3 + 1;
            SimClient subscriber = persistent("subscriber", one);
            subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
            SimClient publisher = persistent("publisher", other);
            List<NodeRef> incarnations = List.of(incarnation(one), incarnation(other));

            cut(one, other, ports);
            if (seed % 2 == 0) {
                cut(other, one, ports);
            }
            if (seed % 4 < 2 && !ports.equals("log")) {
                cluster.network().reset(one, other);
            }
            publisher.publish("t", "one", QoS.EXACTLY_ONCE);
            SimClient newcomer = new SimClient(cluster, "newcomer", true);
            newcomer.connect(cluster.node(other));
            within(SERVED_AGAIN_MILLIS, "all are served", () -> publisher.isQuiet() && newcomer.isConnected());

            cluster.scheduler().runFor(30_000);
            publisher.publish("t", "two", QoS.EXACTLY_ONCE);
            within(1000, "a later message is acknowledged", publisher::isQuiet);
            expect(subscriber, "one", "two");
            assertThat(List.of(incarnation(one), incarnation(other))).isEqualTo(incarnations);
        }
    }

    @ParameterizedTest
    @CsvSource({"leader, inbound", "leader, outbound", "follower, inbound", "follower, outbound"})
    void aNodeWhosePortIsBlockedInOneDirectionStaysOutUntilItIsOpen(String role, String direction) {
        for (long seed = 1; seed <= 4; seed++) {
            start(seed, 3);
            long blocked = role.equals("leader")
                    ? cluster.log().leader()
                    : cluster.log().leader() % 3 + 1;
            long healthy = blocked % 3 + 1;
            SimClient subscriber = persistent("subscriber", blocked);
            subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
            SimClient publisher = persistent("publisher", healthy);
            NodeRef before = incarnation(healthy);

            Runnable open = cluster.network().blockPort(blocked, direction.equals("inbound"));
            publisher.publish("t", "one", QoS.EXACTLY_ONCE);
            within(SERVED_AGAIN_MILLIS, "the publisher is acknowledged", publisher::isQuiet);

            cluster.scheduler().runFor(SERVED_AGAIN_MILLIS);
            assertThat(subscriber.hasSocket()).isFalse();
            assertThat(cluster.scheduler().runUntil(() -> incarnation(blocked) != null, 30_000))
                    .as("the node joins again")
                    .isFalse();
            publisher.publish("t", "two", QoS.EXACTLY_ONCE);
            within(1000, "a later message is acknowledged", publisher::isQuiet);

            open.run();
            until("the node is back", () -> incarnation(blocked) != null);
            settle();
            assertThat(connect(subscriber, blocked)).isTrue();
            expect(subscriber, "one", "two");
            assertThat(incarnation(healthy)).isEqualTo(before);
        }
    }

    @Seeded
    void aNodeThatTheQuorumNeedsDoesNotWithdrawForABlockedPort(long seed) {
        start(seed, 3);
        SimClient client = clean("client", 1);
        cluster.node(3).kill();
        until("node 3 is declared down", () -> incarnation(3) == null);
        NodeRef before = incarnation(1);

        cluster.network().blockPort(1, true);
        cluster.scheduler().runFor(30_000);

        assertThat(client.isConnected()).isTrue();
        assertThat(incarnation(1)).isEqualTo(before);
    }

    private void cut(long from, long to, String ports) {
        if (!ports.equals("log")) {
            cluster.network().cutLanes(from, to);
        }
        if (!ports.equals("lanes")) {
            cluster.network().cutLog(from, to);
        }
    }

    @Seeded
    void aSubAckWaitsForALiveNodeWhoseConnectionsWereReset(long seed) {
        start(seed, 3);
        SimClient subscriber = clean("subscriber", 2);
        SimClient publisher = clean("publisher", 3);
        cluster.node(3).applier().setStalled(true);
        subscriber.subscribe("t", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(2000);

        cluster.network().reset(2, 3);
        cluster.scheduler().afterMillis(2000, () -> cluster.node(3).applier().setStalled(false));
        until("the SUBACK arrives", subscriber::isQuiet);
        publish(publisher, "t", "after the SUBACK");

        expect(subscriber, "after the SUBACK");
    }

    @Seeded
    void aSubAckDoesNotWaitUntilACrashedNodeIsDeclaredDown(long seed) {
        start(seed, 3);
        long leader = cluster.log().leader();
        long crashed = leader % 3 + 1;
        SimClient subscriber = clean("subscriber", leader);

        cluster.node(crashed).kill();
        subscriber.subscribe("t", QoS.EXACTLY_ONCE);

        within(2000, "the SUBACK arrives", subscriber::isQuiet);
        assertThat(incarnation(crashed)).isNotNull();
    }

    @Seeded
    void aNodeThatRestartsBehindADetourBecomesAReplicaAgain(long seed) {
        SimCluster.Settings usual = SimCluster.Settings.of(3);
        create(
                        seed,
                        new SimCluster.Settings(
                                3,
                                usual.downTimeout(),
                                usual.memoryBytes(),
                                usual.journalBytes(),
                                new ReplicaPolicy(3, 2)))
                .start();
        persistent("client", 1);
        Runnable heal = cluster.network().cutLanes(1, 3);
        until("there is a detour", () -> broker(1).cluster().hub().detours() == 1);

        cluster.node(3).losePower();
        heal.run();
        cluster.scheduler().runFor(300 * seed);
        cluster.start();
        cluster.scheduler().runFor(10_000);

        assertThat(broker(1).cluster().hub().hears(3)).isTrue();
        assertThat(cluster.log().state().client("client").inbox().copies()).hasSize(3);
    }

    @Seeded
    void aSessionThatWaitsForLostNodesDelaysOnlyItsOwnPublishers(long seed) {
        start(seed, 5);
        SimClient stuck = persistent("stuck", 1);
        subscribe(stuck, "stuck", QoS.EXACTLY_ONCE);
        stuck.disconnect();
        settle();
        List<Long> lost = cluster.log().state().client("stuck").inbox().copies();
        lost.forEach(node -> cluster.node(node).kill());
        until("both replicas are declared down", () -> lost.stream().allMatch(node -> incarnation(node) == null));
        long heir = cluster.log().state().client("stuck").owner().id();
        long sender = cluster.nodes().stream()
                .map(SimNode::id)
                .filter(node -> node != heir && !lost.contains(node))
                .findFirst()
                .orElseThrow();
        SimClient subscriber = persistent("subscriber", heir);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        SimClient waiting = clean("waiting", sender);
        SimClient bystander = clean("bystander", sender);

        for (String text : List.of("one", "two", "three")) {
            waiting.publish("stuck", text, QoS.EXACTLY_ONCE);
            bystander.publish("t", text, QoS.EXACTLY_ONCE);
            within(1000, "the bystander is acknowledged", bystander::isQuiet);
            cluster.network().reset(sender, heir);
            cluster.scheduler().runFor(6000);
        }
        expect(subscriber, "one", "two", "three");
        assertThat(waiting.acknowledged()).isEmpty();

        cluster.node(lost.get(0)).start();
        until("the other publisher is acknowledged", waiting::isQuiet);
        connect(stuck, sender);
        expect(stuck, "one", "two", "three");
    }

    @Seeded
    void aCleanSubscriberThatHasMissedMessagesIsDisconnected(long seed) {
        start(seed, 3);
        SimClient reliable = clean("reliable", 1);
        subscribe(reliable, "t", QoS.AT_LEAST_ONCE);
        SimClient casual = clean("casual", 1);
        subscribe(casual, "t", QoS.AT_MOST_ONCE);
        SimClient publisher = clean("publisher", 2);
        Runnable heal = cluster.partition(List.of(1L));
        until("node 1 is declared down", () -> incarnation(1) == null);
        publish(publisher, "t", "missed");

        heal.run();
        until("node 1 is back", () -> incarnation(1) != null);
        settle();

        assertThat(reliable.hasSocket()).isFalse();
        publish(publisher, "t", "later");
        expect(casual, "later");
    }

    @ParameterizedTest
    @ValueSource(ints = {-36_000_000, -30_000, 30_000, 36_000_000})
    void aClockMayJumpOnAnyNode(int millis) {
        for (long wrong = 1; wrong <= 3; wrong++) {
            start(wrong, 3);
            SimClient subscriber = persistent("subscriber", 1);
            subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
            subscriber.disconnect();
            SimClient publisher = clean("publisher", 2);
            publish(publisher, "t", "before");

            SimProcess right = cluster.node(wrong % 3 + 1).process();
            List<Long> ages = new ArrayList<>();
            cluster.log().onCommit(command -> {
                if (command instanceof Command.Timed timed) {
                    ages.add(right.currentTimeMillis() - timed.timeMillis());
                }
            });
            cluster.node(wrong).process().setClockOffset(millis);
            publish(publisher, "t", "at once");
            cluster.scheduler().runFor(10_000);
            retain(clean("meanwhile", wrong), "meanwhile");
            assertThat(connect(subscriber, 1)).isTrue();
            expect(subscriber, "before", "at once");
            assertThat(ages)
                    .as("the times in commands, from which wills are due")
                    .isNotEmpty()
                    .allMatch(age -> age > -1000 && age < 1000);

            cluster.node(wrong).process().setClockOffset(0);
            retain(clean("afterwards", wrong % 3 + 1), "afterwards");
        }
    }

    private void retain(SimClient publisher, String text) {
        publisher.publish(new SimClient.Published("r", text, QoS.AT_LEAST_ONCE, true, 0));
        until("the message is acknowledged", publisher::isQuiet);
        for (SimNode node : cluster.nodes()) {
            assertThat(runtime(node.id()).retained("r", 0, 1))
                    .extracting(message -> SimClient.text(message.payload()))
                    .containsExactly(text);
        }
    }

    @Seeded
    void delayedMessagesOutliveTheNodeThatHasAcceptedThem(long seed) {
        start(seed, 3);
        SimClient subscriber = persistent("subscriber", 3);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        publish(clean("first", 1), "$delayed/60/t", "of a drained node");
        terminate(1);
        cluster.node(1).start();
        until("node 1 is back", cluster.node(1)::isReady);
        publish(clean("second", 2), "$delayed/60/t", "of a lost disk");
        cluster.node(2).losePower();
        cluster.node(2).disk().wipe();

        cluster.scheduler().runFor(30_000);
        assertThat(subscriber.received()).isEmpty();
        expect(subscriber, "of a drained node", "of a lost disk");
        assertThat(List.of(1L, 3L))
                .allMatch(node -> await(runtime(node).delayed()).isEmpty());
    }

    @Seeded
    void aNodeThatDrainsWhenItsPluginStopsRefusesClientsUntilItIsBack(long seed) {
        start(seed, 3);
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        SimClient publisher = clean("publisher", 2);

        cluster.node(1).stopPlugin(true);
        until("the subscriber is disconnected", () -> !subscriber.hasSocket());
        publish(publisher, "t", "meanwhile");
        assertThat(attempt(subscriber, 1).isAccepted()).isFalse();

        until("the plug-in has stopped", cluster.node(1)::isReady);
        join(1);
        settle();
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "meanwhile");
    }

    /** Two nodes that have just started cannot tell whose clock is right. */
    @Seeded
    void nodesThatRestartWithAClockBehindPublishWillsAndDelayedMessages(long seed) {
        start(seed, 3);
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "#", QoS.EXACTLY_ONCE);
        SimClient publisher = new SimClient(cluster, "publisher", true).withWill(QoS.EXACTLY_ONCE);
        connect(publisher, 1);
        publish(publisher, "$delayed/20/t", "late");

        cluster.nodes().forEach(SimNode::kill);
        for (SimNode node : cluster.nodes()) {
            node.start();
            node.process().setClockOffset(-600_000);
        }
        cluster.start();
        connect(subscriber, 2);

        expect(subscriber, publisher.willText(0), "late");
    }
}
