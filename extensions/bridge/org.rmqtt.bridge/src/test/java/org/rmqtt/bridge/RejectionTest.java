package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;

class RejectionTest {
    @Test
    void theStoredFormIsStableAndHoldsTheWholeMessage() {
        Message message = new Message(
                "a b/c",
                new byte[] {0, -1},
                QoS.EXACTLY_ONCE,
                true,
                new MessageProperties(
                        true,
                        60,
                        "type",
                        "response",
                        new byte[] {1},
                        List.of(new UserProperty("dead-letter", "forged"))),
                new Origin(Origin.Kind.LASTWILL, 3, "client", "user", "10.0.0.1:5"),
                1234,
                -99);
        Rejection letter = new Rejection(message, true, 2, "local", "two\nlines");

        Message stored = letter.encode(7, 5678, "source");

        assertThat(stored.properties().userProperties())
                .containsExactly(
                        new UserProperty("dead-letter", "in 2 2 true 60 LASTWILL 3 1234 -99 source"),
                        new UserProperty("topic", "a b/c"),
                        new UserProperty("local-topic", "local"),
                        new UserProperty("reason", "two lines"),
                        new UserProperty("dead-letter", "forged"));
        assertThat(stored.properties().hasExpiry()).isFalse();
        assertThat(Rejection.decode(stored)).usingRecursiveComparison().isEqualTo(letter);
        assertThat(Rejection.sourceOf(stored)).isEqualTo("source");
        assertThat(Rejection.sourceOf(letter.encode(7, 5678, ""))).isEmpty();
    }
}
