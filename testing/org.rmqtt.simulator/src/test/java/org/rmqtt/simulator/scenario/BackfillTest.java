package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;

/** A long backlog moves in the background, and survives what happens meanwhile. The limits are so low that it takes many seconds. */
class BackfillTest extends ClusterScenario {
    private static final int MESSAGES = 300;
    private static final int MESSAGE_BYTES = 8000;
    private static final String SUBSCRIBER = "subscriber";

    private final List<String> published = new ArrayList<>();
    private SimClient subscriber;
    private SimClient publisher;
    private long follower;
    private long bystander;

    /** The subscriber is offline, and its backlog is on node 1 and on {@link #follower}. */
    private void start(long seed) {
        SimCluster.Settings usual = SimCluster.Settings.of(3);
        Limits limits = new Limits(
                Limits.STANDARD.segmentBytes(), Limits.STANDARD.frameItems(), Limits.STANDARD.windowFrames(), 2048);
        create(
                        seed,
                        new SimCluster.Settings(
                                3,
                                usual.downTimeout(),
                                usual.memoryBytes(),
                                usual.journalBytes(),
                                ReplicaPolicy.DEFAULT,
                                limits))
                .start();
        subscriber = persistent(SUBSCRIBER, 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        settle();
        follower = place().copies().contains(2L) ? 2 : 3;
        bystander = follower == 2 ? 3 : 2;
        publisher = clean("publisher", bystander);
        for (int i = 0; i < MESSAGES; i++) {
            publishNext();
        }
        settle();
    }

    private void publishNext() {
        String text = "m" + published.size() + ".";
        published.add(text);
        publisher.publish(new SimClient.Published("t", text, QoS.EXACTLY_ONCE, false, MESSAGE_BYTES));
        until(text + " is acknowledged", publisher::isQuiet);
    }

    private InboxPlace place() {
        return cluster.log().state().client(SUBSCRIBER).inbox();
    }

    private boolean lacksMostOfTheBacklog(long node) {
        return cluster.node(node).disk().size() < (long) MESSAGES * MESSAGE_BYTES / 2;
    }

    /** Moves the session to a node, without acknowledging a message. */
    private void visit(long node) {
        assertThat(connect(subscriber, node)).isTrue();
        subscriber.close();
    }

    /** Node 1 has crashed, and the bystander is named in its place. */
    private void failOver() {
        cluster.node(1).kill();
        publishNext();
        assertThat(place().copies()).containsExactlyInAnyOrder(follower, bystander);
        assertThat(lacksMostOfTheBacklog(bystander)).isTrue();
    }

    private void awaitBackfill() {
        cluster.scheduler().runUntil(() -> !place().isBackfilling(), 600_000);
        assertThat(place().isBackfilling()).isFalse();
    }

    private void expectAll(long node) {
        assertThat(connect(subscriber, node)).isTrue();
        expect(subscriber, published.toArray(String[]::new));
    }

    private void loseDisk(long id) {
        SimNode node = cluster.node(id);
        node.kill();
        node.disk().wipe();
    }

    @Test
    void connAckAndPubAckDoNotWaitForTheBacklog() {
        start(1);

        visit(bystander);
        publishNext();

        assertThat(lacksMostOfTheBacklog(bystander)).isTrue();
        expectAll(bystander);
    }

    @Test
    void aMoveBetweenReplicasDoesNotWriteTheBacklogAgain() {
        start(2);
        long before = cluster.node(follower).disk().size();

        visit(follower);
        settle();
        awaitBackfill();

        assertThat(cluster.node(follower).disk().size()).isLessThan(before * 5 / 4);
        // the inherited records are found again
        loseDisk(1);
        cluster.node(follower).losePower();
        cluster.start();
        expectAll(follower);
    }

    @Test
    void aBackfilledReplicaIsEnoughAlone() {
        start(3);
        failOver();
        awaitBackfill();

        loseDisk(1);
        loseDisk(follower);
        cluster.node(bystander).losePower();
        cluster.start();

        expectAll(bystander);
    }

    @Test
    void theFormerPrimarySuppliesTheBacklogIfTheOtherFullReplicaIsLost() {
        start(4);
        failOver();

        loseDisk(follower);
        cluster.node(bystander).losePower();
        cluster.start();

        expectAll(bystander);
    }

    @Test
    void aNodeDoesNotInheritTheRecordThatItHasFoundDamaged() {
        start(8);
        cluster.expectDamage();
        NodeRef damaged = incarnation(follower);
        cluster.node(follower).disk().flipInside(published.get(MESSAGES / 2));

        // the new primary fetches the backlog from the damaged node, and then makes that its follower again
        Runnable resume = cluster.node(1).pause();
        visit(bystander);
        cluster.scheduler().runUntil(() -> !damaged.equals(incarnation(follower)), 600_000);
        until(
                "the node is a replica again",
                () -> !damaged.equals(incarnation(follower))
                        && incarnation(follower) != null
                        && place().copies().contains(follower));
        resume.run();
        awaitBackfill();
        assertThat(place().copies()).containsExactlyInAnyOrder(follower, bystander);

        loseDisk(bystander);
        expectAll(follower);
    }

    @Test
    void backfilledRecordsThatAFullDiskHasNotAcceptedSurviveAStorageRestart() {
        start(9);
        cluster.expectDamage();
        SimNode primary = cluster.node(bystander);
        NodeRef before = incarnation(bystander);
        visit(bystander);
        settle();
        primary.disk().setFull(true);
        cluster.scheduler().runFor(5000);

        // the records that the disk has not accepted do not fit in memory either
        long limit = broker(bystander).memory().limit();
        broker(bystander).memory().setLimit(1);
        primary.stopStorage();
        until("the storage has stopped", primary::isReady);
        broker(bystander).memory().setLimit(limit);
        primary.disk().setFull(false);
        primary.startStorage();
        until(
                "the node admits sessions",
                () -> !broker(bystander)
                        .nodeDelivery()
                        .journal()
                        .clusterCapacity()
                        .of(bystander)
                        .rejects());
        expectAll(bystander);
        assertThat(incarnation(bystander)).isEqualTo(before);
    }

    @Test
    void aFollowerKeepsWhatItConfirmedWhileItsStorageWasUnloaded() {
        start(10);
        cluster.expectDamage();
        SimNode lossy = cluster.node(follower);
        // no node can take its place, so it confirms the message when its storage has stopped
        publisher = clean("local", 1);
        cluster.node(bystander).kill();
        lossy.disk().setFull(true);
        published.add("unwritten.");
        publisher.publish("t", "unwritten.", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(200);
        long limit = broker(follower).memory().limit();
        broker(follower).memory().setLimit(1);
        lossy.stopStorage();
        until("the storage has stopped", lossy::isReady);
        until("the message is acknowledged", publisher::isQuiet);
        assertThat(place().copies()).contains(follower);
        cluster.node(1).kill();
        broker(follower).memory().setLimit(limit);
        lossy.disk().setFull(false);
        lossy.startStorage();
        cluster.node(bystander).start();
        cluster.scheduler().runFor(20_000);

        cluster.start();
        expectAll(bystander);
    }

    @Test
    void aBacklogThatNoNodeHasIsReportedAndNewerMessagesArrive() {
        start(5);
        cluster.expectLoss();
        failOver();

        loseDisk(follower);
        cluster.node(follower).start();
        assertThat(connect(subscriber, bystander)).isTrue();
        cluster.scheduler().runFor(20_000);
        assertThat(subscriber.received()).as("node 1 may return").doesNotContain(published.get(MESSAGES));
        await(runtime(bystander).giveUp(List.of(1L)));

        until("the newest message arrives", () -> subscriber.hasReceived(published.get(MESSAGES)));
        assertThat(published)
                .containsSubsequence(subscriber.received())
                .hasSizeGreaterThan(subscriber.received().size());
        assertThat(runtime(bystander).counters().get("session.salvaged")).isPositive();
    }

    @Test
    void aNodeThatDetachesLeavesAnIncompleteSessionInTheCluster() {
        start(6);
        assertThat(connect(subscriber, bystander)).isTrue();
        subscriber.turnDeaf();
        until("the bystander is named", () -> place().copies().contains(bystander));
        assertThat(lacksMostOfTheBacklog(bystander)).isTrue();

        cluster.node(bystander).stopPlugin();
        until("the node has left", () -> !broker(bystander).cluster().isMember() && incarnation(bystander) == null);
        subscriber.close();

        expectAll(1);
    }

    @Test
    void aQos2MessageThatIsRepeatedAfterAMoveIsRecognisedInTheBacklog() {
        start(7);
        SimClient repeater = persistent("repeater", bystander);
        published.add("once.");
        repeater.publish("t", "once.", QoS.EXACTLY_ONCE);
        repeater.turnDeaf();
        settle();
        repeater.close();
        for (int i = 0; i < MESSAGES / 10; i++) {
            publishNext();
        }
        cluster.nodes().forEach(SimNode::kill);
        cluster.start();
        visit(bystander);

        connect(repeater, follower);
        until("the repeat is acknowledged", repeater::isQuiet);

        expectAll(bystander);
    }
}
