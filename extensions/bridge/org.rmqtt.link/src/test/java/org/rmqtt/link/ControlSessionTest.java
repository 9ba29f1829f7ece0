package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which greetings the dialing side accepts. */
class ControlSessionTest {
    private final List<Set<String>> interests = new ArrayList<>();
    private final ControlSession session = new ControlSession(
            "plant", filters -> interests.add(Set.copyOf(filters)), _ -> {}, _ -> {}, new DialerStage() {});

    private void receive(String items) throws IOException {
        session.consume(MqttMessageBuilders.publish()
                .topicName(Announcement.TOPIC)
                .qos(MqttQoS.AT_MOST_ONCE)
                .payload(Unpooled.wrappedBuffer(items.replace(' ', '\0').getBytes(UTF_8)))
                .build());
    }

    @Test
    void aServerMayListUnknownFeatures() throws Exception {
        receive("0 finterest,future,retained odown/# +up/1 .");

        assertThat(session.awaitGreeting(Duration.ZERO).offered()).containsExactly("down/#");
        assertThat(interests).containsExactly(Set.of("up/1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 odown/# +up/1 .", "0 finterest odown/# +up/1 ."})
    void aServerWithAnOldProtocolFailsTheLinkAndLeavesItsQueueAlone(String greeting) {
        String error = "the server's link protocol is too old; update the broker there";

        assertThatThrownBy(() -> receive(greeting)).hasMessage(error);
        assertThatThrownBy(() -> session.awaitGreeting(Duration.ZERO)).hasRootCauseMessage(error);
        assertThat(interests).isEmpty();
    }
}
