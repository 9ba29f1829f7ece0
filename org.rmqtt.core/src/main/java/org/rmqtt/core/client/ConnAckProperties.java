package org.rmqtt.core.client;

import java.nio.charset.StandardCharsets;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;

/** What CONNACK says beside its reason, MQTT 5.0 section 3.2.2.3, and whether it fits into what the client takes. */
final class ConnAckProperties {
    /** The least size of a CONNACK: header, length, flags, reason and length of the properties. */
    static final int LEAST_BYTES = 5;

    private ConnAckProperties() {}

    /**
     * The properties of an accepted CONNECT.
     *
     * @param check what applies of the CONNECT
     * @param enhanced the enhanced authentication of the connection, or null
     * @param retains whether retained messages are available
     * @param shares whether shared subscriptions are
     */
    static PropertySet of(
            Connect connect,
            ClientInfo info,
            ConnectCheck check,
            EnhancedAuthFlow enhanced,
            boolean retains,
            boolean shares) {
        if (!info.version().isV5()) {
            return PropertySet.NONE;
        }
        PropertySet whole = of(connect, info, check, enhanced, retains, shares, true);
        // a client that is told of no aliases uses none; all else is a limit or an identifier that it must know
        return size(whole) <= check.maximumPacketSize()
                ? whole
                : of(connect, info, check, enhanced, retains, shares, false);
    }

    private static PropertySet of(
            Connect connect,
            ClientInfo info,
            ConnectCheck check,
            EnhancedAuthFlow enhanced,
            boolean retains,
            boolean shares,
            boolean aliases) {
        PropertySet.Builder properties = PropertySet.builder();
        var limits = info.connection().policy().limits();
        long expiry = check.sessionExpirySeconds();
        if (expiry != connect.properties().number(Property.SESSION_EXPIRY_INTERVAL, 0)) {
            properties.set(Property.SESSION_EXPIRY_INTERVAL, expiry);
        }
        // Paho Java reads a signed number, and cannot publish if it is negative
        properties.set(
                Property.RECEIVE_MAXIMUM,
                Math.min(Short.MAX_VALUE, info.connection().policy().delivery().maxInflight()));
        if (limits.maxQos() != QoS.EXACTLY_ONCE) {
            properties.set(Property.MAXIMUM_QOS, limits.maxQos().value());
        }
        if (!retains) {
            properties.set(Property.RETAIN_AVAILABLE, 0);
        }
        if (!shares) {
            properties.set(Property.SHARED_SUBSCRIPTION_AVAILABLE, 0);
        }
        properties.set(Property.MAXIMUM_PACKET_SIZE, (long) limits.maxPacketSize());
        if (connect.clientId().isEmpty()) {
            properties.set(
                    Property.ASSIGNED_CLIENT_IDENTIFIER, Tenant.localView(info).clientId());
        }
        if (limits.maxTopicAliases() > 0 && aliases) {
            properties.set(Property.TOPIC_ALIAS_MAXIMUM, limits.maxTopicAliases());
        }
        if (check.keepAliveSeconds() != connect.keepAliveSeconds()) {
            properties.set(Property.SERVER_KEEP_ALIVE, check.keepAliveSeconds());
        }
        if (enhanced != null) {
            properties.set(Property.AUTHENTICATION_METHOD, enhanced.method());
            properties.set(Property.AUTHENTICATION_DATA, enhanced.finalData());
        }
        return properties.build();
    }

    /** The Reason String of a refusal, unless it would make CONNACK larger than the client takes [MQTT5-3.2.2-19]. */
    static PropertySet of(Refusal refusal, int maximumPacketSize) {
        PropertySet reason = ClientConnection.reasonString(refusal.detail());
        return size(reason) <= maximumPacketSize ? reason : PropertySet.NONE;
    }

    /** How many bytes a CONNACK of MQTT 5.0 has with these properties. */
    static int size(PropertySet properties) {
        int[] bytes = {0};
        properties.forEach((property, value) -> bytes[0] += 1
                + switch (property.type()) {
                    case BYTE -> 1;
                    case TWO_BYTE -> 2;
                    case FOUR_BYTE, VARIABLE_BYTE -> 4;
                    case UTF8 -> 2 + ((String) value).getBytes(StandardCharsets.UTF_8).length;
                    case BINARY -> 2 + ((byte[]) value).length;
                    case UTF8_PAIR -> throw new IllegalArgumentException("no User Property in CONNACK");
                });
        int rest = 2 + lengthBytes(bytes[0]) + bytes[0];
        return 1 + lengthBytes(rest) + rest;
    }

    private static int lengthBytes(int length) {
        return length < 1 << 7 ? 1 : length < 1 << 14 ? 2 : 3;
    }
}
