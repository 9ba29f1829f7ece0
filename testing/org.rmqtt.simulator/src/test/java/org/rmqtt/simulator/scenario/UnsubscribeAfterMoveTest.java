package org.rmqtt.simulator.scenario;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A node that lags behind the log routes by subscriptions that their client has ended on another node. */
class UnsubscribeAfterMoveTest extends ClusterScenario {
    private long leader;
    private long lagging;
    private SimClient subscriber;
    private SimClient publisher;

    /** The subscriber moves to the leader, and the publisher's node does not learn of that. */
    private void start(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        leader = cluster.log().leader();
        lagging = leader % 3 + 1;
        subscriber = persistent("subscriber", lagging);
        subscribe(subscriber, "ended", QoS.AT_LEAST_ONCE);
        subscribe(subscriber, "current/#", QoS.AT_LEAST_ONCE);
        publisher = clean("publisher", lagging);
        settle();
        cluster.node(lagging).applier().setStalled(true);
        connect(subscriber, leader);
    }

    private void publishAndCatchUp() {
        publisher.publish("ended", "unwanted", QoS.AT_LEAST_ONCE);
        publisher.publish("current/1", "wanted", QoS.AT_LEAST_ONCE);
        settle();
        cluster.node(lagging).applier().setStalled(false);
        until("both messages are acknowledged", publisher::isQuiet);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void aMessageFollowsTheSessionOnlyWhileItIsSubscribed(long seed, boolean movesAgain) {
        start(seed);
        subscriber.unsubscribe("ended");
        until("the subscriber has an UNSUBACK", subscriber::isQuiet);
        if (movesAgain) {
            connect(subscriber, lagging % 3 + 1);
        }

        publishAndCatchUp();
        expect(subscriber, "wanted");
    }

    @Test
    void aCleanStartEndsTheSubscriptionsToo() {
        start(1);
        SimClient successor = clean(subscriber.id(), leader);

        publishAndCatchUp();
        expect(successor);
    }
}
