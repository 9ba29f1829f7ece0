package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A session moves while its node has not acknowledged a message that is older than its subscription. */
class LateSubscriptionTest extends ClusterScenario {
    /** Enough log entries that a follower may install a snapshot. */
    private static final int ENTRIES = 15;

    @Seeded
    void aSubscriptionFromASnapshotIsNewerThanTheMessagesInFlight(long seed) {
        create(seed, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        long leader = cluster.log().leader();
        long lagging = leader % 3 + 1;
        SimClient subscriber = persistent("subscriber", leader);
        subscribe(subscriber, "early", QoS.AT_LEAST_ONCE);
        subscribe(clean("other", leader), "late", QoS.AT_LEAST_ONCE);
        SimClient publisher = clean("publisher", lagging);
        settle();

        // the sender ignores acknowledgements from a node that is ahead of it in the log
        Runnable heal = cluster.network().cutLog(lagging, leader);
        for (int i = 0; i < ENTRIES; i++) {
            clean("idle" + i, leader);
        }
        publisher.publish("late", "unwanted", QoS.AT_LEAST_ONCE);
        settle();
        subscribe(subscriber, "late", QoS.AT_LEAST_ONCE);
        connect(subscriber, lagging % 3 + 1);
        publisher.publish("early", "wanted", QoS.AT_LEAST_ONCE);
        settle();
        heal.run();

        expect(subscriber, "wanted");
    }

    @Seeded
    void aMessageFromBeforeTheSubscriptionDoesNotFollowTheSession(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        SimClient offline = persistent("offline", 1);
        subscribe(offline, "t", QoS.AT_LEAST_ONCE);
        offline.disconnect();
        SimClient subscriber = persistent("subscriber", 1);
        SimClient publisher = clean("publisher", 2);
        settle();
        cluster.node(1).suspendStorage();
        settle();
        publisher.publish("t", "before", QoS.AT_LEAST_ONCE);
        settle();
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        publisher.publish("t", "after", QoS.AT_LEAST_ONCE);
        until("the later message has arrived", () -> subscriber.hasReceived("after"));

        connect(subscriber, 3);
        cluster.node(1).startStorage();
        until("both messages are acknowledged", publisher::isQuiet);
        settle();

        assertThat(subscriber.received()).containsOnly("after");
    }
}
