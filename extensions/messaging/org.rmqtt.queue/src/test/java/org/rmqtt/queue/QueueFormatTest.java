package org.rmqtt.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.queue.Frame.Entry;
import org.rmqtt.queue.Frame.Op;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class QueueFormatTest {
    @FormatSample(file = "work-queues/frames.txt", writers = Frame.class)
    void frames(Sample sample) {
        for (Op op : Op.values()) {
            addFrame(sample, op.name(), new Frame("jobs", true, 11, 12, List.of(new Entry(op, 13, 14, 15)), List.of()));
        }
        addFrame(sample, "close", new Frame("jobs", false, 11, Frame.CLOSE, List.of(), List.of()));
        sample.add("outcomes by code", Frame.OUTCOMES.toString());
        sample.add(
                "values in entries",
                "forbidden %s, returned %s, expelled %s, doublings from bit %s"
                        .formatted(Frame.FORBIDDEN, Frame.RETURNED, Frame.EXPELLED, Frame.DOUBLINGS_SHIFT));
    }

    private static void addFrame(Sample sample, String label, Frame frame) {
        sample.add(label, frame.toMail(2).header());
        assertThat(Frame.of(frame.toMail(2))).contains(frame);
    }

    /** The journal stores the wrapper like any message, so its fields are the format. */
    @FormatSample(file = "work-queues/dead-letter.txt", writers = Envelope.class)
    void deadLetter(Sample sample) {
        MessageProperties properties = new MessageProperties(
                true, 60, "text/plain", "reply", null, List.of(new UserProperty("name", "value")));
        Origin origin = new Origin(Origin.Kind.CUSTOM, 3, "client", "user", "192.0.2.1:4000");
        Message stored = Envelope.wrap(
                new Message("a/b", "payload".getBytes(UTF_8), QoS.EXACTLY_ONCE, true, properties, origin, 1000),
                "rejected",
                4,
                2000);
        sample.add("topic", stored.topic());
        sample.add("payload", stored.payload());
        sample.add(
                "QoS, retain, time, expiry, origin, node",
                List.of(
                                stored.qos().value(),
                                stored.retain(),
                                stored.createdMillis(),
                                stored.properties().expirySeconds(),
                                stored.origin().kind(),
                                stored.origin().nodeId())
                        .toString());
        stored.properties().userProperties().forEach(user -> sample.add("user property " + user.name(), user.value()));

        assertThat(Envelope.reason(stored)).isEqualTo("rejected");
        assertThat(Envelope.unwrap(stored))
                .extracting(Message::topic, Message::createdMillis)
                .containsExactly("a/b", 1000L);
    }
}
