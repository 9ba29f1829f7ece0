package org.rmqtt.core.limits.memory;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.packet.Will;

/** About how many bytes of the heap a message takes. */
public final class Weight {
    /** The objects of a message without what is in them: itself, its topic, its payload. */
    private static final int OBJECTS = 144;

    private static final int PROPERTIES = 48;
    private static final int TEXT = 40;

    private Weight() {}

    /** A message with its topic, payload and properties. */
    public static int of(Message message) {
        return of(message.topic(), message.payload(), message.properties());
    }

    /** A will with its topic, payload and properties. */
    public static int of(Will will) {
        return of(will.topic(), will.payload(), will.properties());
    }

    /** A decoded packet of a client. */
    public static long ofPacket(MqttPacket packet) {
        return switch (packet) {
            case Publish publish -> of(publish.topic(), publish.payload(), publish.properties());
            case Subscribe subscribe ->
                ofRequest(subscribe.properties())
                        + subscribe.entries().stream()
                                .mapToLong(entry -> PROPERTIES + of(entry.filter()))
                                .sum();
            case Unsubscribe unsubscribe ->
                ofRequest(unsubscribe.properties())
                        + unsubscribe.filters().stream().mapToLong(Weight::of).sum();
            case PubRel release -> ofRequest(release.properties());
            case Auth auth -> ofRequest(auth.properties());
            default -> OBJECTS;
        };
    }

    private static long ofRequest(PropertySet properties) {
        byte[] data = properties.binary(Property.AUTHENTICATION_DATA);
        long sum = (long) OBJECTS
                + of(properties.string(Property.REASON_STRING))
                + of(properties.string(Property.AUTHENTICATION_METHOD))
                + (data == null ? 0 : data.length);
        for (UserProperty user : properties.userProperties()) {
            sum += of(user.name()) + of(user.value());
        }
        return sum;
    }

    private static int of(String topic, byte[] payload, MessageProperties properties) {
        int sum = OBJECTS + topic.length() + payload.length;
        return properties == MessageProperties.NONE ? sum : sum + of(properties);
    }

    private static int of(MessageProperties properties) {
        int sum = PROPERTIES + of(properties.contentType()) + of(properties.responseTopic());
        if (properties.correlationData() != null) {
            sum += TEXT + properties.correlationData().length;
        }
        for (UserProperty user : properties.userProperties()) {
            sum += of(user.name()) + of(user.value());
        }
        return sum;
    }

    private static int of(String text) {
        return text == null ? 0 : TEXT + text.length();
    }
}
