package org.rmqtt.core.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Gatekeeper;

/** The client id and user name of a CONNECT, and the user name that an authenticator assigns. */
class ClientNamesTest {
    private final SteppedNode node = new SteppedNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private SteppedClient send(MqttVersion version, String clientId, String username) {
        SteppedClient client = new SteppedClient(node, 0);
        client.write(new Connect(version, clientId, true, 0, username, new byte[1], null, PropertySet.NONE));
        node.runUntil(() -> client.isClosed() || !client.replies.isEmpty());
        return client;
    }

    private ReasonCode connect(String clientId, String username) {
        SteppedClient client = send(MqttVersion.V5, clientId, username);
        return ((ConnAck) (client.isClosed() ? client.last : client.replies.getFirst())).reason();
    }

    /** The authenticator replaces the name {@code other} by the given one. */
    private void renameTo(String name) {
        node.broker.hooks().append((Authenticator) (client, password) -> completedFuture(
                "other".equals(client.username())
                        ? new AuthDecision.Allow(false).withUsername(name)
                        : AuthDecision.ALLOW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\n", "\u0085", "a\uFFFF"})
    void aControlCharacterIsRefusedWhereverTheNameComesFrom(String name) {
        renameTo(name);

        assertThat(connect(name, "bob")).isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
        assertThat(connect("c", name)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(connect("c", "other")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(connect("größe", "größe")).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void aBanOfTheAssignedNameAppliesBeforeTheSessionIsTakenOver() {
        renameTo("eve");
        node.broker.hooks().append((Gatekeeper)
                client -> Optional.of(new AuthDecision.Deny(ReasonCode.BANNED, "banned"))
                        .filter(deny -> "eve".equals(client.username())));
        SteppedClient owner = send(MqttVersion.V5, "c", null);

        assertThat(connect("c", "other")).isEqualTo(ReasonCode.BANNED);
        node.settle();
        assertThat(owner.isClosed()).isFalse();
    }

    @Test
    void theEventsOfARefusedClientDoNotHaveItsToken() {
        List<BrokerEvent> events = new CopyOnWriteArrayList<>();
        node.broker.events().append(events::add);
        node.broker.hooks().append((Authenticator) (client, password) -> completedFuture(AuthDecision.BAD_CREDENTIALS));

        assertThat(connect("c", "eyJhbGciOiJIUzI1NiJ9.e30.c2ln")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);

        until("the refusal", () -> events.stream().anyMatch(BrokerEvent.ConnectRefused.class::isInstance));
        assertThat(events.toString()).contains("ConnectReceived").doesNotContain("eyJ");
    }

    /** [MQTT3-3.1.2-22]. */
    @Test
    void aPasswordWithoutUserNameClosesAnMqtt3Connection() {
        SteppedClient client = send(MqttVersion.V3_1_1, "c", null);

        assertThat(client.isClosed()).isTrue();
        assertThat(client.last).isNull();
    }
}
