package org.rmqtt.transport.codec.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.rmqtt.transport.codec.Bytes.packet;
import static org.rmqtt.transport.codec.Bytes.properties;
import static org.rmqtt.transport.codec.Bytes.raw;
import static org.rmqtt.transport.codec.Bytes.u16;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.transport.codec.Bytes;

/** Topics and properties with characters that many clients close their connection for, MQTT 5.0 section 1.5.4. */
class ControlCharactersTest {
    private static final String TOPIC = "house/\u0007/door";

    static Stream<Arguments> packets() {
        return Stream.of(
                arguments("Topic Name", MqttVersion.V3_1_1, packet(0x30, TOPIC, raw("x"))),
                arguments("Topic Name", MqttVersion.V5, packet(0x30, TOPIC, properties(), raw("x"))),
                arguments("Response Topic", MqttVersion.V5, packet(0x30, "t", properties(0x08, TOPIC), raw("x"))),
                arguments("Content Type", MqttVersion.V5, packet(0x30, "t", properties(0x03, TOPIC), raw("x"))),
                arguments("User Property name", MqttVersion.V5, packet(0x30, "t", properties(0x26, TOPIC, "v"))),
                arguments("User Property value", MqttVersion.V5, packet(0x30, "t", properties(0x26, "n", TOPIC))),
                arguments(
                        "User Property value",
                        null,
                        packet(0x10, "MQTT", 5, 6, u16(0), properties(), "c", properties(0x26, "n", TOPIC), "t", "p")),
                arguments("Topic Filter", MqttVersion.V3_1_1, packet(0x82, u16(1), TOPIC, 0)),
                arguments("Topic Filter", MqttVersion.V5, packet(0x82, u16(1), properties(), TOPIC, 0)),
                arguments("Topic Filter", MqttVersion.V3_1_1, packet(0xA2, u16(1), TOPIC)),
                arguments("Will Topic", null, packet(0x10, "MQTT", 4, 6, u16(0), "c", TOPIC, "p")),
                arguments(
                        "Will Topic",
                        null,
                        packet(0x10, "MQTT", 5, 6, u16(0), properties(), "c", properties(), TOPIC, "p")));
    }

    private static FrameDecoder decoder(MqttVersion version, boolean takesControl) {
        FrameDecoder decoder = new FrameDecoder(Decoding.MAX_PACKET_SIZE, 0, takesControl);
        if (version != null) {
            Decoding.whole(decoder, Bytes.connect(version));
        }
        return decoder;
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("packets")
    void areRefusedUnlessTheListenerTakesThem(String field, MqttVersion version, byte[] packet) {
        Decoding.whole(decoder(version, true), packet);

        CodecViolation violation =
                Decoding.refuse(decoder(version, false), packet, ReasonCode.MALFORMED_PACKET, "MQTT5-1.5.4");

        assertThat(violation.detail().replace('_', ' ')).containsIgnoringCase(field);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u0001", "\t", "\u001F", "\u007F", "\u0080", "\u009F", "\uFDD0", "\uFFFF", "\uD83F\uDFFE"})
    void areAllRefused(String character) {
        Decoding.refuse(
                decoder(MqttVersion.V3_1_1, false),
                packet(0x30, "ü" + character, raw("x")),
                ReasonCode.MALFORMED_PACKET,
                "MQTT3-1.5.3");
    }

    @Test
    void becomeSpacesInThePropertiesThatALinkForwards() {
        FrameDecoder decoder = decoder(null, false);
        Decoding.whole(decoder, packet(0x10, "MQTT", 5, 2, u16(0), properties(), "$link/site"));

        Publish publish =
                (Publish) Decoding.whole(decoder, packet(0x30, "t", properties(0x03, "two\nlines"), raw("\u0001")));

        assertThat(publish.properties().contentType()).isEqualTo("two lines");
    }
}
