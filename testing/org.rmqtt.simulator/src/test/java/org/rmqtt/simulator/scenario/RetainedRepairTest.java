package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.ItemProto;

/** A repair of a node whose release does not understand offers. */
class RetainedRepairTest extends ScriptedScenario {
    private static final int TOPICS = 300;

    /** Makes each node look like an earlier release to the others. */
    private static byte[] asEarlierRelease(byte[] bytes) {
        try {
            FrameProto.Builder frame = FrameProto.parseFrom(bytes).toBuilder();
            assertThat(frame.getItemsList())
                    .as("an earlier release gets no requests")
                    .noneMatch(ItemProto::hasRetainedRepair);
            if (frame.hasHeartbeat()) {
                frame.getHeartbeatBuilder().clearRetainedRepair();
            }
            return frame.build().toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> topics(long node) {
        return runtime(node).retained("r/#", 0, Integer.MAX_VALUE).stream()
                .map(Message::topic)
                .sorted()
                .toList();
    }

    @Test
    void anEarlierReleaseGetsAllMessagesAndTombstonesWithoutARequest() {
        create(3).network().filterFrames(RetainedRepairTest::asEarlierRelease);
        cluster.start();
        SimClient publisher = client("publisher", true);
        connect(publisher, 1);
        publisher.publish(new SimClient.Published("r/0", "deleted", QoS.AT_LEAST_ONCE, true, 0));
        poll("node 2 has the message", () -> topics(2).contains("r/0"));
        isolate(2);
        declareDown(incarnation(2));
        assertThat(await(runtime(1).deleteRetained("r/0"))).isTrue();
        for (int i = 1; i <= TOPICS; i++) {
            publisher.publish(new SimClient.Published("r/" + i, "m" + i, QoS.AT_LEAST_ONCE, true, 10_000));
        }
        until("all messages are acknowledged", publisher::isQuiet);
        List<String> expected = topics(1);
        assertThat(expected).hasSize(TOPICS).doesNotContain("r/0");

        reconnect(2);

        poll("node 2 is repaired", () -> topics(2).equals(expected));
        assertThat(runtime(2).retained("r/#", 0, TOPICS)).allSatisfy(message -> {
            assertThat(message.payload()).hasSize(10_000);
            assertThat(SimClient.text(message.payload()))
                    .isEqualTo(message.topic().replace("r/", "m"));
        });
    }
}
