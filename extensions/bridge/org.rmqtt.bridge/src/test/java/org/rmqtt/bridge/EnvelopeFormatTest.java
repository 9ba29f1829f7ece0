package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class EnvelopeFormatTest {
    @FormatSample(file = "bridge-queues/envelope.txt", writers = Envelope.class)
    void envelope(Sample sample) {
        Load load = new Load(new ModelBridge(ModelBridge.Kind.PIPELINE, 1).outlet, null);
        MessageProperties all = new MessageProperties(
                true, 60, "text/plain", "reply", new byte[] {1, 2}, List.of(new UserProperty("name", "value")));
        Origin origin = new Origin(Origin.Kind.CUSTOM, 3, "client", "user", "192.0.2.1:4000");
        // The first message expired long ago, so its remaining expiry interval is constant.
        for (Message message : List.of(
                new Message("a/b", "text".getBytes(UTF_8), QoS.AT_LEAST_ONCE, true, all, origin, 1000, 77),
                new Message(
                        "a/b", new byte[] {-1}, QoS.AT_MOST_ONCE, false, MessageProperties.NONE, origin, 1000, 78))) {
            Parcel parcel =
                    new Parcel(load, new Parcel.Source(0, 1, message, 2000), 4, new Route("a/#", false, 0, true));
            sample.add("envelope", Envelope.of(parcel));
        }
    }
}
