package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.retain.RetainedMessages;

/** Retained messages that are only on disk, in a broadcast cluster. */
class BroadcastRetainedTest {
    private static final int TOPICS = 150;

    private static Message message(int number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message(
                "r/" + number,
                new byte[10_000],
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                origin,
                System.currentTimeMillis(),
                number);
    }

    /** Versions and ages are broker time. */
    @Test
    void nodesWithDifferentClockOffsetsConverge() {
        try (TestMesh mesh = new TestMesh(2)) {
            mesh.leave(2);
            ClusterClock second = (ClusterClock) mesh.brokers.broker(2).env();
            second.forgetPeers();
            second.restore(new ClockCheckpoint(0, 3_600_000));

            mesh.join(2);

            until("node 2 has the time of node 1", () -> second.clockCorrectionMillis() == 0);
        }
    }

    /** The queue of a bridge is a session, so a node has sessions at its first start. */
    @Test
    void aNodeThatServesAloneKeepsItsTimeWhenItsFirstPeerStartsInThePast() {
        try (TestMesh mesh = new TestMesh(2)) {
            mesh.kill(2);
            ClusterClock first = (ClusterClock) mesh.brokers.broker(1).env();
            mesh.leave(1);
            first.forgetPeers();
            mesh.join(1);
            mesh.brokers.start(2);
            ClusterClock second = (ClusterClock) mesh.brokers.broker(2).env();
            second.restore(new ClockCheckpoint(0, -3_600_000));
            second.findSessionsWith(() -> true);

            mesh.join(2);

            until("node 2 has the time of node 1", () -> second.clockCorrectionMillis() == 0);
            assertThat(first.clockCorrectionMillis()).isZero();
        }
    }

    @Test
    void aNodeThatJoinsGetsTheEvictedOnes() {
        try (TestMesh mesh = new TestMesh(2)) {
            mesh.leave(2);
            mesh.brokers.broker(1).memory().setLimit(4 << 20);
            RetainedMessages source = mesh.brokers.broker(1).retained();
            for (int i = 1; i <= TOPICS; i++) {
                assertThat(source.accept(message(i))).isEqualTo(RetainedMessages.Outcome.STORED);
            }
            until("some are evicted", () -> source.evicted() > TOPICS / 4);

            mesh.join(2);

            until("node 2 has all", () -> mesh.brokers.broker(2).retained().count() == TOPICS);
            assertThat(mesh.runtime(2).retained("#", 0, TOPICS))
                    .allMatch(message -> message.payload().length == 10_000);
        }
    }
}
