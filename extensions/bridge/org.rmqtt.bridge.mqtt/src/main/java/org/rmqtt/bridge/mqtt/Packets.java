package org.rmqtt.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.Site;

/** Between settings and messages of the broker, and packets of Netty's codec. */
final class Packets {
    private static final int LONGEST_OLD_ID = 23;
    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;
    static final int LARGEST = 268_435_455;

    private Packets() {}

    /** MQTT 3.1 takes 23 characters. */
    static String clientId(Site site) {
        Table settings = site.settings();
        String id = settings.has("client_id")
                ? settings.text("client_id") + (site.isTest() ? ":test" : "")
                : site.clientName("client_id_prefix") + ":0:0";
        boolean isTooLong = settings.text("mqtt_ver").equals("v3") && id.length() > LONGEST_OLD_ID;
        return isTooLong
                ? UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString().substring(24)
                        + (site.isEgress() ? ":egress:" : ":ingress:")
                : id;
    }

    static boolean isClean(Table settings, boolean isV5) {
        return settings.flag(isV5 ? "v5.clean_start" : "v4.clean_session");
    }

    /** Unless it is set, a persistent session never expires, and a clean one ends with its connection. */
    static long sessionExpirySeconds(Table settings, boolean isV5) {
        if (isV5 && settings.has("v5.session_expiry_interval")) {
            return settings.duration("v5.session_expiry_interval").toSeconds();
        }
        return isClean(settings, isV5) ? 0 : NEVER_EXPIRES;
    }

    /** An upgraded CONNECT is one of MQTT 5 that asks for what the settings of MQTT 3 say. */
    static MqttMessage connect(
            Site site,
            String clientId,
            boolean isClean,
            boolean isUpgraded,
            Notifications notifications,
            SessionHandler handler) {
        Table settings = site.settings();
        MqttVersion version = switch (settings.text("mqtt_ver")) {
            case "v3" -> MqttVersion.MQTT_3_1;
            case "v4" -> MqttVersion.MQTT_3_1_1;
            default -> MqttVersion.MQTT_5;
        };
        MqttMessageBuilders.ConnectBuilder connect = MqttMessageBuilders.connect()
                .protocolVersion(isUpgraded ? MqttVersion.MQTT_5 : version)
                .clientId(clientId)
                .cleanSession(isClean)
                .keepAlive((int) settings.duration("keepalive").toSeconds());
        if (settings.has("username")) {
            connect.username(settings.text("username"));
        }
        if (settings.has("password")) {
            connect.password(settings.text("password").getBytes(UTF_8));
        }
        MqttProperties properties = new MqttProperties();
        if (handler != null) {
            handler.connectProperties()
                    .forEach(user -> properties.add(new MqttProperties.UserProperty(user.name(), user.value())));
        }
        if (site.isTest()) {
            return connect.properties(properties).build();
        }

        put(
                properties,
                MqttProperties.SESSION_EXPIRY_INTERVAL,
                (isUpgraded || handler != null) && isClean ? 0 : sessionExpirySeconds(settings, !isUpgraded));
        put(properties, MqttProperties.RECEIVE_MAXIMUM, settings.number("v5.receive_maximum"));
        put(properties, MqttProperties.MAXIMUM_PACKET_SIZE, Math.min(LARGEST, settings.size("v5.maximum_packet_size")));
        put(properties, MqttProperties.TOPIC_ALIAS_MAXIMUM, settings.number("v5.topic_alias_maximum"));
        notifications.addWill(connect);
        String will = version == MqttVersion.MQTT_5 ? "v5.last_will." : "v4.last_will.";
        if (settings.has(will + "topic")) {
            String text = settings.text(will + "message");
            connect.willFlag(true)
                    .willTopic(settings.text(will + "topic"))
                    .willMessage(
                            settings.text(will + "encoding").equals("base64")
                                    ? Base64.getMimeDecoder().decode(text)
                                    : text.getBytes(UTF_8))
                    .willQoS(MqttQoS.valueOf(settings.number(will + "qos")))
                    .willRetain(settings.flag(will + "retain"))
                    .willProperties(ofWill(settings));
        }
        return connect.properties(properties).build();
    }

    private static MqttProperties ofWill(Table settings) {
        MqttProperties properties = new MqttProperties();
        Map<String, String> will = settings.below("v5.last_will");
        put(
                properties,
                MqttProperties.WILL_DELAY_INTERVAL,
                settings.duration("v5.last_will.will_delay_interval").toSeconds());
        put(
                properties,
                MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                settings.duration("v5.last_will.message_expiry_interval").toSeconds());
        put(properties, MqttProperties.CONTENT_TYPE, will.get("content_type"));
        put(properties, MqttProperties.RESPONSE_TOPIC, will.get("response_topic"));
        if (will.containsKey("correlation_data")) {
            properties.add(new MqttProperties.BinaryProperty(
                    MqttProperties.CORRELATION_DATA,
                    will.get("correlation_data").getBytes(UTF_8)));
        }
        return properties;
    }

    static void put(MqttProperties properties, int id, long value) {
        if (value > 0) {
            properties.add(new MqttProperties.IntegerProperty(id, (int) value));
        }
    }

    private static void put(MqttProperties properties, int id, String value) {
        if (value != null) {
            properties.add(new MqttProperties.StringProperty(id, value));
        }
    }

    static long number(MqttProperties properties, int id, long absent) {
        Integer value = value(properties, id, Integer.class);
        return value == null ? absent : Integer.toUnsignedLong(value);
    }

    static <T> T value(MqttProperties properties, int id, Class<T> type) {
        MqttProperties.MqttProperty<?> property = properties.getProperty(id);
        return property == null ? null : type.cast(property.value());
    }

    static MessageProperties of(MqttProperties properties) {
        List<UserProperty> users = new ArrayList<>();
        for (MqttProperties.MqttProperty<?> each : properties.getProperties(MqttProperties.USER_PROPERTY)) {
            MqttProperties.StringPair pair = (MqttProperties.StringPair) each.value();
            users.add(new UserProperty(pair.key, pair.value));
        }
        return new MessageProperties(
                number(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, 0) == 1,
                number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, MessageProperties.NO_EXPIRY),
                value(properties, MqttProperties.CONTENT_TYPE, String.class),
                value(properties, MqttProperties.RESPONSE_TOPIC, String.class),
                value(properties, MqttProperties.CORRELATION_DATA, byte[].class),
                users);
    }

    static MqttMessage answer(MqttMessageType type, int packetId) {
        return new MqttMessage(
                new MqttFixedHeader(
                        type,
                        false,
                        type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE,
                        false,
                        0),
                MqttMessageIdVariableHeader.from(packetId));
    }

    /** A reason code with what the other side says about it. */
    static String words(int code, MqttProperties properties) {

        ReasonCode known = ReasonCode.of(code);
        return (known == null ? "code " + code : known.text().toLowerCase(Locale.ROOT)) + reasonString(properties);
    }

    /** The Reason String in parentheses, after a space; empty if there is none. */
    static String reasonString(MqttProperties properties) {
        String said = value(properties, MqttProperties.REASON_STRING, String.class);
        return said == null ? "" : " (" + said + ")";
    }
}
