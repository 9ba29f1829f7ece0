package org.rmqtt.http.api.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

class MessageRowsTest {

    @ParameterizedTest
    @CsvSource({
        "61c3a4, 3, plain, aä, false",
        "61c3a4, 2, plain, a, true",
        "61c3, 2, base64, YcM=, false",
        "ff0001, 2, base64, /wA=, true",
        "'', 0, plain, '', false"
    })
    void textStaysTextAlsoIfTheLimitCutsACharacter(
            String hex, int limit, String encoding, String shown, boolean isTruncated) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        Message message = new Message(
                "t", HexFormat.of().parseHex(hex), QoS.AT_MOST_ONCE, false, MessageProperties.NONE, origin, 0);
        MessagePage.Item item =
                new MessagePage.Item(MessagePage.State.QUEUED, 0, QoS.AT_MOST_ONCE, false, Optional.of(message), 0);

        JsonObject row = MessageRows.row(item, 1, limit, 0);

        assertThat(row.get("encoding").getAsString()).isEqualTo(encoding);
        assertThat(row.get("payload").getAsString()).isEqualTo(shown);
        assertThat(row.get("truncated").getAsBoolean()).isEqualTo(isTruncated);
    }
}
