package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.InnerIds;

/** With the default terms, a broadcast cluster loses nothing while nodes start, stop or have the plug-in stopped. */
class BroadcastOutageTest extends BroadcastScenario {
    private SimClient device;

    @BeforeEach
    void useDefaults() {
        terms = new Broadcast.Terms(
                "test",
                Duration.ofSeconds(5),
                true,
                8,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Duration.ofSeconds(BrokerState.NEVER_EXPIRES));
    }

    /** The device is offline, and its session is on node 1. */
    private void subscribeDevice() {
        device = new SimClient(cluster, "device", false).withMqtt5(16).withSessionExpiry(86_400);
        connect(device, 1);
        subscribe(device, "t", QoS.EXACTLY_ONCE);
        device.disconnect();
        settle();
    }

    private void send(long node) {
        publish(clean("office", node), "t", "command");
    }

    private void expectCommand(long node) {
        assertThat(connect(device, node)).isTrue();
        expect(device, "command");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSessionOfAStoppedNodeIsNotReplaced(boolean otherNodeRestarts) {
        startBroadcast(1);
        subscribeDevice();
        send(1);
        stop(1);
        if (otherNodeRestarts) {
            stop(2);
            boot(2);
            enter(2);
        }
        cluster.scheduler().runFor(3000);

        assertThat(attempt(device, 2).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        boot(1);
        enter(1);
        expectCommand(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWithoutThePlugInQueuesForNewSubscribersAndReplacesNoSession(boolean restarts) {
        startBroadcast(1);
        leave(2);
        if (restarts) {
            terminate(2);
            boot(2);
        }
        subscribeDevice();
        cluster.scheduler().runFor(90_000);

        send(2);
        assertThat(attempt(device, 2).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        enter(2);
        expectCommand(2);
    }

    @Seeded
    void aNewNodeQueuesForAPeerThatItHasNeverMet(long seed) {
        create(seed, SimCluster.Settings.of(2));
        boot(1);
        subscribeDevice();
        boot(2);
        enter(2);

        send(2);
        enter(1);

        expectCommand(1);
        assertThat(await(runtime(2).subscriptions(InnerIds.link(2, 1))))
                .as("once the peer has announced its filters")
                .extracting(route -> route.filter())
                .containsExactly("t");
    }

    @Seeded
    void deletingItsQueuesMakesANodeStandalone(long seed) {
        startBroadcast(seed);
        leave(2);

        await(runtime(2).kick(InnerIds.link(2, 1)));
        await(runtime(2).kick(InnerIds.link(2, 3)));

        assertThat(connect(new SimClient(cluster, "newcomer", false), 2)).isFalse();
    }
}
