package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;

/** A client uses the client id of another identity, with the default {@code session_takeover}. */
class SessionOwnerTest extends AccessScenario {
    private SimClient ada;
    private SimClient sender;

    private void connectAda(String filter) {
        ada = client("pump", "ada", false).withWill(QoS.AT_LEAST_ONCE);
        connect(ada, 1);
        subscribe(ada, filter, QoS.AT_LEAST_ONCE);
        sender = clean("sender", 1);
    }

    private void assertRefused(String user) {
        for (boolean isClean : List.of(false, true)) {
            assertThat(attempt(client("pump", user, isClean), otherNode).reason())
                    .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRefusedNewcomerChangesNothing(Topology topology) {
        start(topology);
        deny("bob", "ada/");
        connectAda("ada/#");
        subscribe(sender, "will/#", QoS.AT_LEAST_ONCE);

        assertRefused("bob");
        settle();
        assertThat(ada.isConnected()).isTrue();
        expect(sender);

        ada.drop(true);
        expect(sender, ada.willText(0));
        publish(sender, "ada/orders", "queued");
        assertRefused("bob");

        assertThat(connect(ada, otherNode)).isTrue();
        expect(ada, "queued");
    }

    @ParameterizedTest
    @EnumSource
    void anAuthorizedNewcomerGetsOnlyTheMessagesOfTheSubscriptions(Topology topology) {
        start(topology);
        deny("bob", "ada/");
        connectAda("public/#");
        subscribe(ada, "ada/#", QoS.AT_LEAST_ONCE);
        ada.acknowledgeManually(_ -> {});
        publish(sender, "ada/orders", "private");
        publish(sender, "public/news", "public");
        ada.unsubscribe("ada/#");
        settle();

        SimClient bob = client("pump", "bob", false);

        assertThat(connect(bob, otherNode)).isTrue();
        expect(bob, "public");
    }

    @ParameterizedTest
    @EnumSource
    void aNewcomerNeitherReadsNorDestroysP2pMessages(Topology topology) {
        start(topology, (Addressing) topic -> topic.equals("to/pump") ? new Addressing.Address("pump", "t") : null);
        connectAda("public/#");
        ada.disconnect();
        settle();
        publish(sender, "to/pump", "direct");

        assertRefused("bob");

        assertThat(connect(ada, 1)).isTrue();
        expect(ada, "direct");
    }

    @Test
    void aClientThatOnlyClaimsTheNameIsNotTheOwner() {
        start(Topology.SINGLE, (Addressing) _ -> null);
        connectAda("ada/#");
        restartFirstNode();

        verifiesNames = false;

        assertRefused("ada");
    }

    @Test
    void aSessionThatThePreviousReleaseHasStoredUnderAnUnverifiedNameIsResumed() throws Exception {
        start(Topology.SINGLE, (Addressing) _ -> null);
        verifiesNames = false;
        connectAda("ada/#");
        ada.disconnect();
        settle();
        publish(sender, "ada/orders", "queued");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest("user\0ada".getBytes(StandardCharsets.UTF_8));
        long previousIdentity = ByteBuffer.wrap(digest).getLong() | 1;
        BrokerAccess.setOwner(broker(1), "pump", previousIdentity);
        settle();
        restartFirstNode();

        assertRefused("bob");
        assertThat(connect(ada, 1)).isTrue();
        expect(ada, "queued");
        assertThat(BrokerAccess.owner(broker(1), "pump")).as("for a rollback").isEqualTo(previousIdentity);

        verifiesNames = true;
        assertThat(connect(ada, 1)).isTrue();
        verifiesNames = false;
        assertRefused("ada");
    }
}
