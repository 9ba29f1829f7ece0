package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.InboxPlace;

/** The backlog of a member of a shared group is backfilled too, and still goes to another member if the session ends meanwhile. */
class SharedBackfillTest extends ClusterScenario {
    private static final int MESSAGES = 200;
    private static final int MESSAGE_BYTES = 8000;
    private static final String FILTER = "$share/group/t";
    private static final String MEMBER = "member";

    private final List<String> published = new ArrayList<>();
    private long follower;
    private long bystander;

    /** Queues messages on node 1 and the follower, and moves the session to the bystander. Returns the offline member. */
    private SimClient moveBacklog(long seed) {
        return moveBacklog(seed, FILTER, true);
    }

    private SimClient moveBacklog(long seed, String filter, boolean hasStorage) {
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
                        limits));
        if (!hasStorage) {
            cluster.nodes().forEach(SimNode::disableStorage);
        }
        cluster.start();
        SimClient member = persistent(MEMBER, 1);
        subscribe(member, filter, QoS.AT_LEAST_ONCE);
        member.disconnect();
        settle();
        follower = place().copies().contains(2L) ? 2 : 3;
        bystander = follower == 2 ? 3 : 2;
        SimClient publisher = clean("publisher", 1);
        for (int i = 0; i < MESSAGES; i++) {
            published.add("m" + i + ".");
            publisher.publish(new SimClient.Published("t", published.get(i), QoS.AT_LEAST_ONCE, false, MESSAGE_BYTES));
            until("the message is acknowledged", publisher::isQuiet);
        }
        settle();
        member.acknowledgeManually(message -> {});
        assertThat(connect(member, bystander)).isTrue();
        member.close();
        return member;
    }

    private InboxPlace place() {
        return cluster.log().state().client(MEMBER).inbox();
    }

    private SimClient otherMember() {
        SimClient other = clean("other", bystander);
        subscribe(other, FILTER, QoS.AT_LEAST_ONCE);
        return other;
    }

    private void expectAll(SimClient other) {
        cluster.scheduler().runUntil(() -> other.received().size() >= MESSAGES, 120_000);
        settle();
        assertThat(other.received()).containsExactlyElementsOf(published);
    }

    private long records(long node) {
        return broker(node).nodeDelivery().journal().current().records();
    }

    @Test
    void connAckDoesNotWaitForTheBacklog() {
        moveBacklog(1);

        boolean lacksMost = cluster.node(bystander).disk().size() < (long) MESSAGES * MESSAGE_BYTES / 2;
        assertThat(lacksMost).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSessionThatEndsPassesOnWhatItsNodeLacksAndReleasesTheReplicas(boolean isCleanStart) {
        moveBacklog(2);
        SimClient other = otherMember();

        if (isCleanStart) {
            clean(MEMBER, follower);
        } else {
            assertThat(await(runtime(1).kick(MEMBER))).isTrue();
        }

        expectAll(other);
        cluster.nodes().forEach(node -> assertThat(records(node.id())).isLessThan(10));
    }

    @Test
    void oneDonorIsEnoughToPassTheBacklogOn() {
        moveBacklog(3);
        SimClient other = otherMember();

        clean(MEMBER, bystander);
        cluster.node(1).kill();

        expectAll(other);
    }

    @Test
    void theDonorsDropTheBacklogIfThePrimaryAndTheOtherMemberFail() {
        moveBacklog(4);
        otherMember();

        clean(MEMBER, follower);
        cluster.node(bystander).kill();

        cluster.scheduler().runUntil(() -> records(1) + records(follower) < 20, 700_000);
        assertThat(records(1) + records(follower)).isLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", FILTER})
    void nodesWithoutStorageDeliverTheBacklog(String filter) {
        moveBacklog(5, filter, false);
        SimClient returning = new SimClient(cluster, MEMBER, false);

        assertThat(connect(returning, bystander)).isTrue();

        expectAll(returning);
    }

    @Test
    void nodesWithoutStoragePassTheBacklogOn() {
        moveBacklog(6, FILTER, false);
        SimClient other = otherMember();

        clean(MEMBER, follower);

        expectAll(other);
    }
}
