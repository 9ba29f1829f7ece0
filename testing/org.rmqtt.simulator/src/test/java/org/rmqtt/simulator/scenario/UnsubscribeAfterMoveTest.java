package org.rmqtt.simulator.scenario;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A node that lags behind the log routes by subscriptions that their client has ended on another node. */
class UnsubscribeAfterMoveTest extends ClusterScenario {
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void aMessageFollowsTheSessionOnlyWhileItIsSubscribed(long seed, boolean movesAgain) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        long leader = cluster.log().leader();
        long lagging = leader % 3 + 1;
        SimClient subscriber = persistent("subscriber", lagging);
        subscribe(subscriber, "ended", QoS.AT_LEAST_ONCE);
        subscribe(subscriber, "current/#", QoS.AT_LEAST_ONCE);
        SimClient publisher = clean("publisher", lagging);
        settle();

        cluster.node(lagging).applier().setStalled(true);
        connect(subscriber, leader);
        subscriber.unsubscribe("ended");
        until("the subscriber has an UNSUBACK", subscriber::isQuiet);
        if (movesAgain) {
            connect(subscriber, lagging % 3 + 1);
        }
        publisher.publish("ended", "unwanted", QoS.AT_LEAST_ONCE);
        publisher.publish("current/1", "wanted", QoS.AT_LEAST_ONCE);
        settle();
        cluster.node(lagging).applier().setStalled(false);

        until("both messages are acknowledged", publisher::isQuiet);
        expect(subscriber, "wanted");
    }
}
