package org.rmqtt.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.embedded.Rmqtt;

class TestClientTest {
    private static final Authenticator PASSWORD = (client, password) -> completedFuture(
            Arrays.equals(password, "right".getBytes(UTF_8)) ? AuthDecision.ALLOW : AuthDecision.BAD_CREDENTIALS);
    private static final Authorizer RULE =
            (client, action, topic, qos, retain) -> topic.equals("denied") ? Verdict.DENY : Verdict.ALLOW;
    private static final PublishInterceptor KICK =
            (client, message) -> message.topic().equals("kick")
                    ? new Interception.Refuse(ReasonCode.QUOTA_EXCEEDED, null, true)
                    : Interception.PROCEED;

    private final Rmqtt broker =
            Rmqtt.builder().with(PASSWORD).with(RULE).with(KICK).start();
    private final TestClient client = new TestClient(broker);

    @AfterEach
    void close() {
        client.close();
        broker.close();
    }

    @Test
    void returnsTheReasonCodeOfARefusedConnect() {
        assertThat(client.connect("c", "ada", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void returnsTheReasonCodesOfDeniedRequests() {
        assertThat(client.connect("c", "ada", "right")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(client.subscribe("denied")).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(client.publish("denied", "x")).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void receivesInOrderWhatArrivedDuringOtherRequests() {
        client.connect("c");
        client.publish("t", new byte[20_000], true);
        assertThat(client.subscribe("t")).isEqualTo(ReasonCode.GRANTED_QOS_1);
        TestClient.Received retained = client.receive();
        assertThat(retained.retain()).isTrue();
        assertThat(retained.payload()).hasSize(20_000);

        // more than an in-flight window, which only acknowledgements reopen
        for (int i = 0; i < 200; i++) {
            assertThat(client.publish("t", "é" + i)).isEqualTo(ReasonCode.SUCCESS);
        }
        for (int i = 0; i < 200; i++) {
            assertThat(client.receive().text()).isEqualTo("é" + i);
        }
    }

    @Test
    void reportsTheReasonOfADisconnect() {
        client.connect("c");
        assertThatThrownBy(() -> {
                    client.publish("kick", "x");
                    client.receive();
                })
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("DISCONNECT with QUOTA_EXCEEDED");
    }
}
