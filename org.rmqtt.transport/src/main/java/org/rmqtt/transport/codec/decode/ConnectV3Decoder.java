package org.rmqtt.transport.codec.decode;

import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Will;
import org.rmqtt.transport.codec.wire.PacketReader;

/** CONNECT of MQTT 3.1 and 3.1.1, section 3.1, behind the protocol level. The core checks [MQTT3-3.1.2-22], which depends on the authenticators. */
final class ConnectV3Decoder {
    private ConnectV3Decoder() {}

    static Connect decode(PacketReader in, boolean isBridge) {
        ConnectHeader header = ConnectHeader.read(in);
        String clientId = in.string("Client Identifier");
        Will will = header.hasWill() ? will(in, header) : null;
        String username = header.hasUsername() && !isLeftOut(in) ? in.string("User Name") : null;
        byte[] password = header.hasPassword() && !isLeftOut(in) ? in.binary("Password") : null;
        return new Connect(
                in.version(),
                clientId,
                header.cleanStart(),
                header.keepAliveSeconds(),
                username,
                password,
                will,
                PropertySet.NONE,
                isBridge);
    }

    private static Will will(PacketReader in, ConnectHeader header) {
        String topic = ConnectHeader.readWillTopic(in);
        byte[] payload = in.binary("Will Message");
        return new Will(topic, payload, header.willQos(), header.willRetain(), 0, MessageProperties.NONE);
    }

    /** MQTT 3.1 section 3.1: the Remaining Length takes precedence over the flags of the user name and the password. */
    private static boolean isLeftOut(PacketReader in) {
        return in.version() == MqttVersion.V3_1 && in.remaining() == 0;
    }
}
