package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.api.security.Authorizer.Action.PUBLISH;
import static org.rmqtt.api.security.Authorizer.Action.SUBSCRIBE;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

/** Who gets a link's connection, and which topics it has. */
class GrantGateTest {

    /** The test vector "abc" of FIPS 180. */
    private static final String HASH = "sha256:BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD";

    private static final byte[] SECRET = "abc".getBytes(UTF_8);
    private static final String DATA = "$link/plant";
    private static final UserProperty SITE = new UserProperty("$link/site", "instance=a");
    private static final UserProperty FEATURES = new UserProperty("$link/features", "interest,retained");
    private static final UserProperty CONTROL = new UserProperty("$link/control", "1");
    private static final List<UserProperty> PROPERTIES = List.of(SITE, FEATURES, CONTROL);

    private final Set<String> held = new HashSet<>();
    private final GrantGate gate = new GrantGate(peer -> List.of(), held::contains);

    private static List<Table> grants(Object... keysAndValues) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "grants.0.name", "plant",
                "grants.0.in", new String[] {"sensors/#"},
                "grants.0.out", new String[] {"commands/+"}));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            String key = (String) keysAndValues[i];
            properties.put(key.startsWith("grants.") ? key : "grants.0." + key, keysAndValues[i + 1]);
        }
        return KeySchema.of(LinkKeys.Config.class).read(properties).usable().tables("grants");
    }

    private static ClientInfo client(String id, @Nullable String username) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new ClientInfo(
                id,
                username,
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT));
    }

    private LinkConnection open(String id) {
        return open(id, PROPERTIES);
    }

    private LinkConnection open(String id, List<UserProperty> properties) {
        PropertySet set = PropertySet.builder().addUserProperties(properties).build();
        return gate.open(client(id, null), new Connect(MqttVersion.V5, id, true, 0, null, SECRET, null, set));
    }

    private static Message message(String topic, @Nullable String responseTopic) {
        MessageProperties properties = new MessageProperties(false, -1, null, responseTopic, null, List.of());
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "rmqtt-link", null, null);
        return new Message(topic, new byte[0], QoS.AT_LEAST_ONCE, false, properties, origin, 0);
    }

    private static String outcome(Interception answer) {
        return switch (answer) {
            case Interception.Replace(Message message) ->
                message.topic() + " " + message.properties().responseTopic();
            case Interception.Refuse refusal -> refusal.disconnect() ? "disconnect" : "refused";
            case Interception.Proceed _, Interception.Later _ -> "unchanged";
        };
    }

    private static String published(LinkConnection link, String topic) {
        return outcome(link.onPublish(message(topic, null)));
    }

    private static String delivered(LinkConnection link, String topic) {
        return outcome(link.onDeliver(message(topic, null)));
    }

    @Test
    void noConnectionGetsTheQueueOfARemovedGrant() {
        gate.configure(grants("secret_hash", HASH));
        held.add(DATA);
        for (String id : List.of(DATA, DATA + "/1")) {
            assertThat(open(id).admit().toCompletableFuture().join()).asString().contains("removed grant");
        }
    }

    @Test
    void aDataConnectionHasTheTopicsOfItsGrantAndAControlConnectionNone() {
        gate.configure(grants("secret_hash", HASH));
        LinkConnection data = open(DATA);
        LinkConnection control = open(DATA + "/1");

        assertThat(List.of(published(data, "sensors/1"), delivered(data, "commands/1")))
                .containsOnly("unchanged");
        assertThat(List.of(
                        published(data, "commands/1"),
                        published(data, "$delayed/1/sensors/1"),
                        published(data, "$link/interest"),
                        delivered(data, "sensors/1"),
                        published(control, "sensors/1"),
                        delivered(control, "commands/1"),
                        // from a client that has the plug-in's name
                        delivered(control, "$link/interest")))
                .containsOnly("refused");
        assertThat(data.onFilter("commands/1", false)).contains("commands/1");
        assertThat(control.onFilter("commands/1", false)).isEmpty();
        for (String filter : List.of("#", "commands/#", "$share/g/commands/1", "$queue/commands/1")) {
            assertThat(data.onFilter(filter, false)).as(filter).isEmpty();
        }
    }

    @Test
    void aSubscriptionOfAWiderGrantStaysUntilItIsRemoved() {
        gate.configure(grants("secret_hash", HASH));
        LinkConnection data = open(DATA);

        assertThat(data.permits(SUBSCRIBE, "commands/#")).isTrue();
        assertThat(data.permits(SUBSCRIBE, "payroll/#")).isFalse();
        assertThat(data.onFilter("commands/#", true)).contains("commands/#");
    }

    @Test
    void aPrefixMapsTopicsFiltersAndResponseTopics() {
        gate.configure(grants("secret_hash", HASH, "prefix", "plants/7/"));
        LinkConnection data = open(DATA);

        assertThat(outcome(data.onPublish(message("sensors/1", "commands/1"))))
                .isEqualTo("plants/7/sensors/1 plants/7/commands/1");
        assertThat(outcome(data.onDeliver(message("plants/7/commands/1", "plants/7/sensors/1"))))
                .isEqualTo("commands/1 sensors/1");
        assertThat(outcome(data.onDeliver(message("plants/7/commands/1", "back"))))
                .isEqualTo("commands/1 back");
        assertThat(data.onFilter("commands/+", false)).contains("plants/7/commands/+");
        assertThat(List.of(
                        delivered(data, "commands/1"),
                        delivered(data, "plants/8/commands/1"),
                        published(data, "sensors/" + "x".repeat(65_525))))
                .containsOnly("refused");
        assertThat(data.permits(PUBLISH, "plants/7/sensors/1")).isTrue();
        assertThat(data.permits(PUBLISH, "sensors/1")).isFalse();
    }

    @Test
    void aWildcardMatchesNoDollarTopicBelowAPrefixWithFewFiltersOrMany() {
        for (int more : List.of(0, 100)) {
            GrantScope scope = new GrantScope(Stream.concat(
                            Stream.of("#", "$SYS/#", "$link/#"),
                            IntStream.range(0, more).mapToObj(i -> "t/" + i))
                    .toList());

            assertThat(Stream.of("p/a", "p/$SYS/a", "p/$app", "p/$link/a", "p/", "p", "q/a")
                            .filter(topic -> scope.matches("p/", topic)))
                    .containsExactly("p/a", "p/$SYS/a");
        }
    }

    @Test
    void onlyTheSecretOpensItsOwnLink() {
        gate.configure(grants("secret_hash", HASH));

        assertThat(gate.checkSecret(client(DATA + "/1", "any"), SECRET)).isEqualTo(AuthDecision.ALLOW);
        for (byte[] wrong : new byte[][] {null, {}, "abd".getBytes(UTF_8), HASH.getBytes(UTF_8)}) {
            assertThat(gate.checkSecret(client(DATA, ""), wrong)).isInstanceOf(AuthDecision.Deny.class);
        }
        assertThat(gate.checkSecret(client(DATA + "2", null), SECRET)).isEqualTo(AuthDecision.UNKNOWN);
        assertThat(gate.refusal(client(DATA + "2", null))).isPresent();
    }

    @Test
    void aSecretOpensItsLinkOnlyInTheTenantOfTheGrant() {
        List<String> ids =
                List.of(DATA, "$tenant/acme/" + DATA, "$tenant/acme/" + DATA + "/1", "$tenant/globex/" + DATA);
        Predicate<String> isAdmitted =
                id -> !(open(id).admit().toCompletableFuture().join() instanceof AuthDecision.Deny);

        gate.configure(grants("secret_hash", HASH));
        assertThat(ids.stream().filter(isAdmitted)).containsExactly(DATA);

        gate.configure(grants("secret_hash", HASH, "tenant", "acme"));
        assertThat(ids.stream().filter(isAdmitted)).containsExactly(ids.get(1), ids.get(2));
    }

    @Test
    void aSiteWithAnOldProtocolIsRefused() {
        gate.configure(grants("secret_hash", HASH));
        UserProperty fewer = new UserProperty(FEATURES.name(), "interest");

        assertThat(List.of(
                        open(DATA + "/1", List.of()),
                        open(DATA + "/1", List.of(FEATURES)),
                        open(DATA + "/1", List.of(SITE, fewer)),
                        open(DATA, List.of(SITE, FEATURES))))
                .extracting(link -> link.admit().toCompletableFuture().join())
                .containsOnly(new AuthDecision.Deny(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        "the link protocol of the dialing side is too old; update the broker that dials"));
        assertThat(open(DATA + "/1", List.of(SITE, FEATURES)).admit()).isCompletedWithValue(AuthDecision.ALLOW);
    }

    @Test
    void aChangedGrantRevokesItsConnectionsAndThoseBeingAuthenticated() {
        gate.configure(grants("secret_hash", HASH));
        LinkConnection data = open(DATA);
        gate.configure(grants("secret_hash", HASH));
        assertThat(data.revocation()).isEmpty();

        gate.configure(grants("secret_hash", HASH.replace('B', 'C')));
        assertThat(data.revocation()).isPresent();
        assertThat(List.of(published(data, "sensors/1"), delivered(data, "commands/1")))
                .containsOnly("disconnect");
        assertThat(open(DATA).admit().toCompletableFuture().join()).isInstanceOf(AuthDecision.Deny.class);
    }

    @Test
    void theOldestOfTooManyControlConnectionsIsRevoked() {
        gate.configure(grants("secret_hash", HASH));
        List<LinkConnection> all = new ArrayList<>();
        for (int i = 0; i <= ActiveGrant.MAX_CONTROL_CONNECTIONS; i++) {
            all.add(open(DATA + "/" + i));
            all.get(i).onConnected();
        }

        assertThat(all).filteredOn(each -> each.revocation().isPresent()).containsExactly(all.get(0));
    }

    @Test
    void anInvalidGrantIsRejectedWithItsKey() {
        for (String prefix : List.of("plants/7", "plants/+/", "#/", "$SYS/", "a\u0001/", "x".repeat(256) + "/")) {
            assertThatThrownBy(() -> grants("username", "u", "prefix", prefix))
                    .hasMessageContainingAll("prefix", "ends with a slash");
        }
        assertThatThrownBy(() -> grants()).hasMessageContainingAll("username", "secret_hash");
        assertThatThrownBy(() -> grants("username", "u", "secret_hash", HASH)).hasMessageContaining("remove one");
        assertThatThrownBy(() -> grants("secret_hash", "abc")).hasMessageContaining("64 hexadecimal digits");
        assertThatThrownBy(() -> grants(
                        "secret_hash", HASH, "grants.1.name", "b", "grants.1.secret_hash", HASH, "grants.1.in", "a"))
                .hasMessageContaining("same secret");
    }
}
