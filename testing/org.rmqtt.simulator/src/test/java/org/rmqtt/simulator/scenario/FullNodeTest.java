package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;
import org.rmqtt.state.InboxPlace;

/** A disk quota holds whichever node a message enters at, and a full node can always be drained. */
class FullNodeTest extends BroadcastScenario {
    private static final int QUOTA = 1 << 20;
    private static final int SIZE = 16 << 10;

    private SimClient publisher;

    private void start(int nodes) {
        start(SimCluster.Settings.of(nodes));
    }

    private void start(SimCluster.Settings settings) {
        create(1, settings).start().network().setSpikes(false);
        connectPublisher(1);
    }

    private void connectPublisher(long node) {
        publisher = new SimClient(cluster, "publisher", true).withMqtt5(16).withLatency(1000);
        connect(publisher, node);
    }

    private SimClient offline(String id, String filter, long node, QoS qos) {
        SimClient client = persistent(id, node);
        subscribe(client, filter, qos);
        client.disconnect();
        settle();
        return client;
    }

    private SimClient offline(String topic, long node) {
        return offline(topic, topic, node, QoS.EXACTLY_ONCE);
    }

    private InboxPlace place(String clientId) {
        return cluster.log().state().client(clientId).inbox();
    }

    private long owner(String clientId) {
        return cluster.log().state().client(clientId).owner().id();
    }

    private SimNode follower(String clientId) {
        return cluster.node(place(clientId).copies().stream()
                .filter(node -> node != owner(clientId))
                .findFirst()
                .orElseThrow());
    }

    private boolean accepts(String topic) {
        return accepts(topic, false, SIZE);
    }

    private boolean accepts(String topic, boolean retain, int size) {
        int number = publisher.publications().size();
        publisher.publish(new Published(topic, "m" + number, QoS.EXACTLY_ONCE, retain, size));
        until("message " + number + " is answered", publisher::isQuiet);
        return publisher.publications().get(number).isAcknowledged();
    }

    /** Publishes so many bytes; false as soon as a message is rejected. */
    private boolean flood(String topic, int bytes) {
        for (int i = 0; i < bytes / SIZE; i++) {
            if (!accepts(topic)) {
                return false;
            }
        }
        return true;
    }

    /** Fills a node with the backlog of a client, and its last tenth with two small ones; returns the first client. */
    private SimClient fill(long node) {
        cluster.node(node).setQuota(QUOTA);
        List<String> small = List.of("small1", "small2");
        small.forEach(topic -> offline(topic, node));
        SimClient client = offline("large", node);
        assertThat(flood("large", 2 * QUOTA)).as("all are accepted").isFalse();
        small.forEach(topic -> assertThat(flood(topic, QUOTA)).isFalse());
        assertThat(cluster.node(node).isStorageFull()).isTrue();
        assertQuotasHold(0);
        return client;
    }

    private void assertQuotasHold(int inFlightBytes) {
        cluster.nodes()
                .forEach(node -> assertThat(node.disk().size())
                        .as("bytes on node " + node.id())
                        .isLessThan(node.quotaBytes() + inFlightBytes));
    }

    private void drain(SimClient client, long node) {
        connect(client, node);
        expect(client, acknowledged(client.id()));
    }

    private String[] acknowledged(String topic) {
        return publisher.acknowledged().stream()
                .filter(message -> message.topic().equals(topic))
                .map(Published::text)
                .toArray(String[]::new);
    }

    private void assertRecovers(String topic) {
        until("no node is full", () -> cluster.nodes().stream().noneMatch(SimNode::isStorageFull));
        cluster.scheduler().runFor(3000);
        assertThat(accepts(topic)).isTrue();
    }

    @Test
    void publishersOnOtherNodesAreRejectedOrPausedUntilTheNodeIsDrained() {
        start(3);
        SimClient large = fill(2);
        SimClient mqtt3 = clean("mqtt3", 3);
        mqtt3.publish("large", "paused", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(20_000);
        assertThat(mqtt3.acknowledged()).isEmpty();
        assertThat(accepts("large")).isFalse();
        assertThat(accepts("$delayed/1/large")).isFalse();
        connect(large, 2);
        until("the paused message arrives", () -> large.hasReceived("paused"));
        assertThat(large.deliveries()).hasSize(acknowledged("large").length + 1);
        assertRecovers("large");
    }

    @Test
    void messagesThatTheFullNodeNeedNotPersistAreAccepted() {
        start(3);
        offline("elsewhere", 3);
        offline("skipped", "$share/g/jobs", 2, QoS.AT_LEAST_ONCE);
        SimClient member = offline("jobs", "$share/g/jobs", 3, QoS.AT_LEAST_ONCE);
        offline("only", "$share/g/other", 2, QoS.AT_LEAST_ONCE);
        offline("state", 2);
        assertThat(accepts("state", true, 1)).isTrue();
        fill(2);
        subscribe(clean("live", 2), "live", QoS.AT_LEAST_ONCE);
        assertThat(List.of("live", "elsewhere", "jobs", "jobs")).allMatch(this::accepts);
        assertThat(accepts("other")).isFalse();
        assertThat(accepts("state", true, Published.EMPTY)).isTrue();
        drain(member, 3);
    }

    @Test
    void aFullFollowerIsReplaced() {
        start(3);
        SimClient large = offline("large", 1);
        SimNode full = follower("large");
        full.setQuota(QUOTA);
        assertThat(flood("large", 2 * QUOTA)).isTrue();
        assertQuotasHold(0);
        assertThat(place("large").copies()).hasSize(2).doesNotContain(full.id());
        drain(large, 1);
    }

    @Test
    void threeReplicasBecomeTwoUntilTheFullNodeHasSpace() {
        start(new SimCluster.Settings(3, Duration.ofSeconds(5), 64 << 20, 256 << 20, new ReplicaPolicy(3, 2)));
        cluster.node(2).setQuota(QUOTA);
        SimClient large = offline("large", 1);
        assertThat(flood("large", 2 * QUOTA)).isTrue();
        cluster.scheduler().runFor(10_000);
        assertThat(place("large").copies()).containsExactly(1L, 3L);
        assertThat(cluster.node(2).isStorageFull()).isFalse();
        drain(large, 1);
        until("the third replica is back", () -> place("large").copies().size() == 3);
    }

    private void startWithOneRequiredReplica() {
        start(new SimCluster.Settings(2, Duration.ofSeconds(5), 64 << 20, 256 << 20, new ReplicaPolicy(2, 1)));
    }

    @Test
    void aFullFollowerThatIsRemovedFreesItsReplicaAndBecomesOneAgain() {
        startWithOneRequiredReplica();
        cluster.node(2).setQuota(QUOTA);
        SimClient large = offline("large", 1);
        assertThat(flood("large", 2 * QUOTA)).isTrue();
        drain(large, 1);

        assertRecovers("large");
        until("the second replica is back", () -> place("large").copies().size() == 2);
    }

    @Test
    void anOutdatedReplicaIsFreedWhenItsNodeBecomesFullLater() {
        startWithOneRequiredReplica();
        SimClient large = offline("large", 1);
        assertThat(flood("large", 2 * QUOTA)).isTrue();
        Runnable heal = cluster.network().cutLanes(1, 2);
        assertThat(accepts("large")).isTrue();
        assertThat(place("large").copies()).containsExactly(1L);

        cluster.node(2).setQuota(QUOTA);
        until("node 2 is full", cluster.node(2)::isStorageFull);
        heal.run();
        drain(large, 1);

        assertRecovers("large");
        until("the second replica is back", () -> place("large").copies().size() == 2);
    }

    @Test
    void withoutAReplacementPublishersAreRejected() {
        start(2);
        cluster.node(2).setQuota(QUOTA);
        SimClient large = offline("large", 1);
        assertThat(flood("large", 2 * QUOTA)).isFalse();
        assertThat(accepts("state", true, 1)).isFalse();
        assertThat(accepts("nobody")).isTrue();
        assertQuotasHold(0);
        drain(large, 2);
        assertRecovers("large");
    }

    @Test
    void oneBacklogDoesNotFillOneNodeAfterTheOther() {
        start(5);
        SimClient large = offline("large", 1);
        cluster.nodes().stream().skip(1).forEach(node -> node.setQuota(3 * QUOTA));
        follower("large").setQuota(6 * QUOTA);
        assertThat(flood("large", 12 * QUOTA)).isFalse();
        cluster.scheduler().runFor(10_000);
        assertThat(cluster.nodes()).filteredOn(SimNode::isStorageFull).hasSize(2);
        assertQuotasHold(QUOTA / 2);
        drain(large, 1);
        assertRecovers("large");
    }

    @Test
    void aFullNodeGetsANewReplicaOnlyToDrainASessionThatHasNoOther() {
        start(3);
        SimClient other = offline("other", 1);
        assertThat(flood("other", QUOTA / 16)).isTrue();
        SimNode lost = follower("other");
        long full = 5 - lost.id();
        fill(full);
        assertThat(attempt(other, full).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        assertThat(attempt(new SimClient(cluster, "new", false), full).reason())
                .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        lost.kill();
        cluster.scheduler().runFor(20_000);
        assertThat(place("other").copies()).doesNotContain(full);
        assertThat(accepts("other")).isFalse();
        drain(other, 1);
    }

    @Test
    void aNodeThatCannotWriteHandsItsSessionsOver() {
        start(3);
        SimClient large = offline("large", 2);
        SimClient online = persistent("online", 2);
        SimClient stays = clean("stays", 2);
        assertThat(accepts("large")).isTrue();
        cluster.node(2).disk().setFull(true);
        assertThat(accepts("large")).as("the message in flight").isTrue();
        until("the connected session has moved", () -> owner("online") != 2 && !online.hasSocket());
        assertThat(attempt(online, 2).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        assertThat(connect(online, 3)).isTrue();
        assertThat(stays.isConnected()).isTrue();
        assertThat(accepts("large")).isTrue();
        assertThat(place("large").copies()).containsExactly(1L, 3L);
        drain(large, 3);
    }

    @Test
    void nodesThatFailTogetherKeepTheirClients() {
        start(3);
        SimClient online = persistent("online", 2);
        cluster.nodes().forEach(node -> node.disk().setFull(true));
        publisher.publish(new Published("state", "written by all", QoS.AT_MOST_ONCE, true, 0));
        cluster.scheduler().runFor(20_000);
        assertThat(cluster.nodes()).allMatch(SimNode::isStorageFull);
        assertThat(online.isConnected()).isTrue();
    }

    @Test
    void aWorkQueueLeavesAFailedNodeAndIsDrainedFromAFullOne() {
        SimQueues queues = new SimQueues(
                create(1, SimCluster.Settings.of(3)), Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "jobs"));
        cluster.start().network().setSpikes(false);
        settle();
        SimNode failed = queues.dispatcher().orElseThrow();
        connectPublisher(failed.id() % 3 + 1);
        failed.disk().setFull(true);
        assertThat(accepts("jobs")).isTrue();
        until(
                "another node dispatches",
                () -> queues.dispatcher().filter(node -> !node.equals(failed)).isPresent());
        failed.disk().setFull(false);
        assertRecovers("jobs");
        queues.dispatcher().orElseThrow().setQuota(QUOTA);
        connect(publisher, failed.id());
        assertThat(flood("jobs", 2 * QUOTA)).isFalse();
        // a large queue leaves a tenth free
        SimNode full = queues.dispatcher().orElseThrow();
        full.setQuota(QUOTA * 7 / 8);
        until("the node is full", full::isStorageFull);
        SimClient worker = new SimClient(cluster, "jobs", true);
        worker.subscribe("$share/$queue:jobs/jobs", QoS.AT_LEAST_ONCE);
        drain(worker, failed.id());
        assertRecovers("jobs");
    }

    @Test
    void theBallastLetsANodeDrainAfterAnotherProgramHasFilledItsDisk() {
        start(1);
        SimNode node = cluster.node(1);
        node.setQuota(QUOTA);
        SimClient large = offline("large", 1);
        offline("small", 1);
        for (int i = 0; i < 40; i++) {
            assertThat(accepts("large") && accepts("small", false, 100)).isTrue();
        }
        settle();
        node.disk().fillUp();
        drain(large, 1);
        until("the journal is compacted", () -> node.disk().size() < QUOTA / 4);
    }

    @Test
    void theQuotaHoldsInABroadcastCluster() {
        startBroadcast(1);
        connectPublisher(1);
        SimClient large = fill(2);
        offline("elsewhere", 3);
        assertThat(accepts("elsewhere")).isTrue();
        drain(large, 3);
        offline("again", 2);
        assertRecovers("again");
    }
}
