package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;

/** How the core carries out the plug-in's decision on a link's name. */
class SiteAdmissionTest implements LinkGate, LinkConnection {
    private static final String DATA = "$link/a";
    private static final String CONTROL = "$link/a/1";
    private static final Duration PROBATION = Duration.ofSeconds(3);

    private final SteppedNode node = new SteppedNode();
    private final List<SiteHolder> holders = new ArrayList<>();
    private SiteClaim next = SiteClaim.UNIDENTIFIED;

    @Override
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
        return Optional.empty();
    }

    @Override
    public ClientLimits limits(ClientInfo client) {
        return ClientLimits.NONE;
    }

    @Override
    public LinkConnection open(ClientInfo client, Connect connect) {
        return this;
    }

    @Override
    public SiteClaim claim(SiteHolder holder) {
        holders.add(holder);
        return next;
    }

    @BeforeEach
    void start() {
        node.broker.hooks().append(this);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static SiteClaim site(String name) {
        return new SiteClaim.Accept(name, false, Duration.ZERO);
    }

    private SteppedClient dial(String clientId, SiteClaim claim) {
        next = claim;
        SteppedClient client = new SteppedClient(node, 0);
        PropertySet expiry =
                PropertySet.builder().set(Property.SESSION_EXPIRY_INTERVAL, 60L).build();
        client.write(new Connect(MqttVersion.V5, clientId, false, 0, null, null, null, expiry));
        node.settle();
        return client;
    }

    @Test
    void onlyAnAcceptedDataConnectionBecomesTheHolder() {
        SteppedClient first = dial(DATA, site("first"));
        dial(CONTROL, site("test"));
        SteppedClient refused = dial(DATA, new SiteClaim.Refuse("taken"));
        assertThat(((ConnAck) refused.last).reason()).isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
        assertThat(first.isClosed()).isFalse();
        first.close(null);
        node.settle();
        dial(CONTROL, site("test"));

        assertThat(holders).extracting(SiteHolder::site).containsExactly("", "first", "first", "first");
        assertThat(holders).extracting(SiteHolder::isConnected).containsExactly(false, true, true, false);
        assertThat(holders.get(3).address()).isEqualTo("127.0.0.1:1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherSiteInheritsNoOpenPacketIdentifier(boolean replacesSite) {
        SteppedClient reader = new SteppedClient(node, "reader", 0).subscribe(List.of("t"));
        node.settle();
        for (String site : List.of("old", "new")) {
            dial(DATA, new SiteClaim.Accept(site, replacesSite, Duration.ZERO))
                    .write(new Publish(
                            "t", site.getBytes(UTF_8), QoS.EXACTLY_ONCE, false, false, 1, MessageProperties.NONE));
            node.settle();
        }
        assertThat(reader.messages).isEqualTo(replacesSite ? List.of("t=old", "t=new") : List.of("t=old"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSiteOnProbationGetsTheSessionUnlessTheHolderReturns(boolean returns) {
        SteppedClient holder = dial(DATA, site("holder"));
        SteppedClient successor = dial(DATA, new SiteClaim.Accept("successor", false, PROBATION));
        assertThat(holder.isClosed()).isTrue();
        assertThat(successor.replies).isEmpty();

        SteppedClient winner = returns ? dial(DATA, site("holder")) : successor;
        node.elapse(PROBATION.toMillis());
        node.settle();
        assertThat(winner.replies).singleElement().isInstanceOf(ConnAck.class);
        assertThat(winner.isClosed()).isFalse();
        assertThat(successor.isClosed()).isEqualTo(returns);
    }
}
