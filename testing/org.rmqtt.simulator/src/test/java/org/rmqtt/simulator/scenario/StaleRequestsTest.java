package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A request that has waited through a pause or a partition does not override what its client has done since. */
class StaleRequestsTest extends ClusterScenario {
    /** Starts a cluster, and returns a follower. */
    private SimNode follower(long seed, int downSeconds) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(downSeconds), 64 << 20, 256 << 20))
                .start();
        settle();
        return cluster.node(cluster.log().leader() % 3 + 1);
    }

    private void assertNewSessionSurvives(Runnable endOfFault) {
        long healthy = cluster.log().leader();
        SimClient device = persistent("device", healthy);
        subscribe(device, "t", QoS.EXACTLY_ONCE);
        device.disconnect();
        publish(clean("publisher", healthy), "t", "queued");
        endOfFault.run();
        cluster.scheduler().runFor(15_000);

        assertThat(connect(device, healthy)).as("Session Present").isTrue();
        expect(device, "queued");
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "2, 2, false", "3, 60, true", "4, 60, false"})
    void aCleanStartInTheSocketOfAPausedNodeHasNoEffect(long seed, int downSeconds, boolean isClosed) {
        SimNode node = follower(seed, downSeconds);
        Runnable resume = node.pause();
        SimClient abandoned = new SimClient(cluster, "device", true);
        abandoned.connect(node);
        cluster.scheduler().runFor(4000);
        if (isClosed) {
            abandoned.close();
        }

        assertNewSessionSurvives(resume);
    }

    @ParameterizedTest
    @CsvSource({"1, 200, true", "2, 4000, false"})
    void aClaimOnItsWayToTheLeaderHasNoEffect(long seed, int patienceMillis, boolean isClosed) {
        SimNode node = follower(seed, 60);
        cluster.log().setHeld(node.id(), true);
        SimClient abandoned = new SimClient(cluster, "device", true);
        abandoned.connect(node);
        cluster.scheduler().runFor(patienceMillis);
        if (isClosed) {
            abandoned.close();
        }

        assertNewSessionSurvives(() -> cluster.log().setHeld(node.id(), false));
    }

    @Seeded
    void aReturningNodeDoesNotImportAConnectionThatItsClientHasReplaced(long seed) {
        SimNode node = follower(seed, 2);
        clean("device", node.id()).drop(false);
        Runnable heal = cluster.partition(Set.of(node.id()));
        until("it is declared down", () -> incarnation(node.id()) == null);

        assertNewSessionSurvives(heal);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "2, 2, false", "3, 8, true", "4, 8, false"})
    void aRetainedMessageInTheSocketOfAPausedNodeDoesNotReplaceANewerOne(long seed, int downSeconds, boolean isClean) {
        SimNode node = follower(seed, downSeconds);
        SimClient device = new SimClient(cluster, "device", isClean);
        connect(device, node.id());
        Runnable resume = node.pause();
        device.publish(new SimClient.Published("t", "old", QoS.AT_MOST_ONCE, true, 0));
        cluster.scheduler().runFor(4000);
        connect(device, cluster.log().leader());
        device.publish(new SimClient.Published("t", "new", QoS.AT_MOST_ONCE, true, 0));
        settle();
        resume.run();
        cluster.scheduler().runFor(15_000);

        SimClient reader = clean("reader", node.id());
        subscribe(reader, "t", QoS.AT_MOST_ONCE);
        expect(reader, "new");
    }

    @Seeded
    void aClientThatConnectedJustBeforeAPauseReconnectsJustAfterIt(long seed) {
        SimNode node = follower(seed, 60);
        SimClient device = persistent("device", node.id());
        Runnable resume = node.pause();
        cluster.scheduler().runFor(4000);
        resume.run();

        assertThat(connect(device, node.id())).isTrue();
    }
}
