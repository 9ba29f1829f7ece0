package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.simulator.world.SimClient;

/** A persistent subscriber of a broadcast cluster has a route from every node at all times, in whatever order announcements arrive. */
class BroadcastRoutesTest extends BroadcastScenario {
    private static final String GROUP = "$share/g/t";

    /** Longer than the interval of announcements, and shorter than the time after which a peer counts as slow. */
    private static final long ANNOUNCEMENT_MILLIS = 300;

    private SimClient member(SimClient client) {
        subscribe(client, GROUP, QoS.EXACTLY_ONCE);
        return client;
    }

    private SimClient offlineMember(long node) {
        SimClient member = member(persistent("offline", node));
        member.disconnect();
        settle();
        return member;
    }

    @Seeded
    void anOfflineMemberGetsMessagesAsSoonAsTheLastConnectedOneHasLeft(long seed) {
        startBroadcast(seed);
        SimClient publisher = persistent("publisher", 1);
        SimClient connected = member(clean("connected", 1));
        SimClient offline = offlineMember(2);
        publish(publisher, "t", "1");
        publish(publisher, "t", "2");
        expect(connected, "1", "2");

        delayRequests(1, 2);
        delayRequests(1, 3);
        cluster.scheduler().runFor(ANNOUNCEMENT_MILLIS);
        connected.disconnect();
        cluster.scheduler().runFor(ANNOUNCEMENT_MILLIS);
        publish(publisher, "t", "3");
        releaseRequests(1, 2);
        releaseRequests(1, 3);

        connect(offline, 2);
        expect(offline, "3");
    }

    @Seeded
    void aMessageMayPassThroughTheSameQueueTwice(long seed) {
        startBroadcast(seed);
        SimClient publisher = persistent("publisher", 1);
        List<SimClient> leaving = List.of(member(clean("a", 1)), member(clean("b", 2)));
        SimClient offline = offlineMember(3);

        // each of the two nodes believes that the other one has a connected member
        delayRequests(1, 2);
        leaving.forEach(SimClient::disconnect);
        cluster.scheduler().runFor(ANNOUNCEMENT_MILLIS);
        publish(publisher, "t", "1");
        cluster.scheduler().runFor(ANNOUNCEMENT_MILLIS);
        releaseRequests(1, 2);

        connect(offline, 3);
        expect(offline, "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", GROUP})
    void aNodeThatMissedAMoveUsesTheOldNodeUntilItReachesTheNewOne(String filter) {
        startBroadcast(1);
        SimClient publisher = persistent("publisher", 1);
        SimClient subscriber = persistent("subscriber", 2);
        subscribe(subscriber, filter, QoS.EXACTLY_ONCE);
        partition(1, 2);
        partition(1, 3);
        until("node 1 is alone", () -> broadcast(1).gauges().get("cluster.nodes") == 1);
        assertThat(connect(subscriber, 3)).isTrue();

        heal(1, 2);
        cluster.scheduler().runFor(5000);
        publish(publisher, "t", "1");
        expect(subscriber, "1");

        heal(1, 3);
        cluster.scheduler().runFor(5000);
        publish(publisher, "t", "2");
        expect(subscriber, "1", "2");
        assertThat(runtime(1).counters()).containsEntry(Counter.FORWARDED.metricName(), 2L);
    }

    @Seeded
    void membersThatKeepMovingGetEachMessageOnce(long seed) {
        startBroadcast(seed);
        Random random = new Random(seed);
        List<SimClient> publishers = List.of(clean("p1", 1), clean("p2", 2), clean("p3", 3));
        List<SimClient> members = List.of(member(persistent("a", 1)), member(persistent("b", 2)));
        int messages = 900;
        for (int i = 0; i < messages; i++) {
            publishers.get(i % publishers.size()).publish("t", "m" + i, QoS.EXACTLY_ONCE);
            SimClient member = members.get(random.nextInt(members.size()));
            if (member.isConnected() && random.nextInt(5) == 0) {
                member.drop(random.nextBoolean());
                member.connect(cluster.node(1 + random.nextInt(3)));
            }
            cluster.scheduler().runFor(1);
        }

        until(
                "all messages have arrived",
                () -> members.stream()
                                .mapToInt(member -> member.deliveries().size())
                                .sum()
                        >= messages);
        settle();
        assertThat(members.stream().flatMap(member -> member.received().stream()))
                .hasSize(messages)
                .doesNotHaveDuplicates();
    }
}
