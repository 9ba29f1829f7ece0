package org.rmqtt.core.retain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

/** Linked sites of different releases must compute the same hash. */
class ContentHashFormatTest {

    private static String hash(MessageProperties properties) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "sensor", null, null);
        Message message = new Message("door", "open".getBytes(UTF_8), QoS.AT_MOST_ONCE, true, properties, origin, 1);
        return Long.toHexString(ContentHash.of(message));
    }

    @FormatSample(file = "bridge-queues/link-content-hash.txt", writers = ContentHash.class)
    void hashes(Sample sample) {
        sample.add("without properties", hash(MessageProperties.NONE));
        sample.add(
                "with all properties",
                hash(new MessageProperties(
                        true, 60, "text/plain", "back", new byte[] {1}, List.of(new UserProperty("unit", "none")))));
    }
}
