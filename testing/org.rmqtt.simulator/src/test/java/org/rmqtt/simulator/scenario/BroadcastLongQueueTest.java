package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.BrokerState;

/** A session whose queue is three times as large as the memory moves between the nodes of a broadcast cluster. */
class BroadcastLongQueueTest extends BroadcastScenario {
    private static final int MESSAGES = 300;

    private final List<String> sent = new ArrayList<>();
    private SimClient device;
    private SimClient office;

    private void create() {
        Duration timeout = Duration.ofSeconds(5);
        terms = new Broadcast.Terms(
                "test",
                timeout,
                true,
                8,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Duration.ofSeconds(BrokerState.NEVER_EXPIRES));
        create(1, new SimCluster.Settings(3, timeout, 1 << 20, 256 << 20));
    }

    /** The session is on node 1, with a connection that hangs and four messages in flight. */
    private void fillQueue(QoS qos) {
        startBroadcast();
        device = new SimClient(cluster, "device", false).withMqtt5(4).withSessionExpiry(86_400);
        connect(device, 1);
        subscribe(device, "t", qos);
        device.turnDeaf();
        office = clean("office", 1);
        for (int i = 0; i < MESSAGES; i++) {
            send(qos, 10_000);
        }
        until("the messages are acknowledged", office::isQuiet);
        device = new SimClient(cluster, "device", false).withMqtt5(4).withSessionExpiry(86_400);
    }

    private void send(QoS qos, int bytes) {
        sent.add("m" + sent.size() + ".");
        office.publish(new SimClient.Published("t", sent.getLast(), qos, false, bytes));
    }

    private void expectAll() {
        expect(device, sent.toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void itArrivesWholeAndInOrderWhileMessagesArePublished(QoS qos) {
        create();
        fillQueue(qos);

        device.connect(cluster.node(2));
        for (int i = 0; i < 5000 && !device.isConnected(); i++) {
            send(qos, 100);
            cluster.scheduler().runFor(5);
        }

        expectAll();
        assertThat(broker(1).registry().get("device")).isNull();
        assertThat(broker(1).counters().sum(Counter.DROPPED_SESSION_ENDED)).isZero();
    }

    @Test
    void aNodeWithoutRoomRefusesTheClientAndTheSessionStays() {
        create();
        cluster.node(2).disableStorage();
        fillQueue(QoS.AT_LEAST_ONCE);

        assertThat(attempt(device, 2).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        assertThat(connect(device, 3)).isTrue();
        expectAll();
    }

    @Test
    void thePartThatACrashLeavesOnTheNewNodeIsNotResumed() {
        create();
        fillQueue(QoS.AT_LEAST_ONCE);
        device.connect(cluster.node(2));
        until("a part has arrived", () -> {
            Session arriving = broker(2).registry().get("device");
            return arriving != null && arriving.outbound().queued() > MESSAGES / 3;
        });

        partition(1, 2);
        cluster.node(2).kill();
        settle();
        boot(2);
        enter(2);
        cluster.scheduler().runFor(10_000);
        assertThat(attempt(device, 2).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        heal(1, 2);
        cluster.scheduler().runFor(40_000);
        assertThat(connect(device, 2)).isTrue();
        expectAll();
    }
}
