package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReplica;
import org.rmqtt.wire.RetainedWatermarksProto;

/** A repair of a node whose release does not understand offers. */
class RetainedRepairTest {
    private static final int TOPICS = 300;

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

    @Test
    void anEarlierReleaseGetsAllMessagesAndTombstonesWithoutARequest() {
        TestCluster nodes = new TestCluster(2);
        TestNode sender = nodes.node(1);
        RetainedMessages source = sender.cluster.parts.retained();
        RetainedMessages target = nodes.node(2).cluster.parts.retained();
        target.replica().merge(new RetainedReplica.Copy("r/0", message(0), 1, 2), false);
        source.replica().merge(new RetainedReplica.Copy("r/0", null, 2, 1), false);
        for (int i = 1; i <= TOPICS; i++) {
            source.replica().merge(new RetainedReplica.Copy("r/" + i, message(i), 2, 1), false);
        }
        CompletableFuture<RetainedRepair> ended = new CompletableFuture<>();

        sender.loop().execute(() -> new RetainedRepair(
                        source,
                        sender.cluster.hub,
                        sender.loop(),
                        2,
                        () -> {
                            throw new AssertionError("an earlier release does not answer requests");
                        },
                        ended::complete)
                .start(false, RetainedWatermarksProto.getDefaultInstance()));
        nodes.await(ended);
        nodes.hop();

        assertThat(target.count()).isEqualTo(TOPICS);
        assertThat(target.replica().digest()).isEqualTo(source.replica().digest());
    }
}
