package org.rmqtt.api.security.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.rmqtt.api.security.Authorizer.Action.PUBLISH;
import static org.rmqtt.api.security.Authorizer.Action.SUBSCRIBE;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer.Action;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.TopicRule;

class GrantsTest {
    private static final Map<String, Object> CLAIMS =
            Map.of("client_attrs", Map.of("site", "north", "line", "hall/1", "any", "#", "units", List.of("a", "b")));

    private static ClientInfo client(String id, String user) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ConnectionInfo connection = new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT);
        return new ClientInfo(id, user, MqttVersion.V5, false, connection);
    }

    private static Map<String, Object> entry(String permission, String action, String topic) {
        return Map.of("permission", permission, "action", action, "topic", topic);
    }

    private static List<TopicRule> rules(Object acl, ClientInfo client) {
        Grant grant = new Grant(Grants.attributes(CLAIMS), Grant.NEVER, List.of(), Grants.lists(CLAIMS));
        return Grants.withAcl(new AuthDecision.Allow(false, grant), acl, client, false)
                .grant()
                .rules();
    }

    private static String decide(List<TopicRule> rules, Action action, String topic) {
        return TopicRule.decide(rules, action, topic, QoS.AT_MOST_ONCE, false)
                .map(verdict -> verdict.allowed() ? "allow" : "deny")
                .orElse("defer");
    }

    @Test
    void aListWithAnAllowEntryEndsInDenyForBothActions() {
        List<TopicRule> rules = rules(List.of(entry("allow", "publish", "%u/#")), client("c", "bob"));

        assertThat(decide(rules, PUBLISH, "bob/state")).isEqualTo("allow");
        assertThat(decide(rules, PUBLISH, "ada/state")).isEqualTo("deny");
        assertThat(decide(rules, SUBSCRIBE, "bob/#")).isEqualTo("deny");
        assertThat(decide(rules, SUBSCRIBE, "$SYS/#")).isEqualTo("deny");
    }

    @Test
    void aListWhoseAllowEntriesMatchNothingDeniesAll() {
        List<TopicRule> rules = rules(List.of(entry("allow", "all", "own/${clientid}")), client("#", "bob"));

        assertThat(decide(rules, PUBLISH, "other")).isEqualTo("deny");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            config/%c | pump | bob | config/pump | deny
            config/%c | pump | bob | config/other | defer
            config/%c | + | bob | config/pump | deny
            config/%c | + | bob | state/pump | defer
            eq config/%c | + | bob | config/pump | deny
            config/%c | pump/x | bob | config/pump | deny
            config/%c | pump/x | bob | config/pump/x | deny
            config/%u/# | pump | | config/bob/a | deny
            config/%u/# | pump | '' | config/bob/a | deny
            config/%C | pump | bob | config/pump | deny
            dev-%u-in/# | pump | | dev-bob-in/a | deny
            dev-%u-in/# | pump | | +/a | deny
            dev-%u-in/# | pump | | dev-in/a | defer
            dev-%u-in/# | pump | | public/# | defer
            site/${attr.site} | pump | bob | site/north | deny
            site/${client_attrs.site} | pump | bob | site/north | deny
            site/${client_attrs.units} | pump | bob | site/b | deny
            site/${attr.line} | pump | bob | site/hall/1 | deny
            site/${attr.line} | pump | bob | site/north | defer
            site/${attr.any} | pump | bob | site/north | deny
            site/${attr.absent} | pump | bob | site/north | defer
            """)
    void aClientEscapesNoDenyEntryAndKeepsUnrelatedTopics(
            String denied, String id, String user, String filter, String expected) {
        List<TopicRule> rules = rules(List.of(entry("deny", "all", denied)), client(id, user));

        assertThat(decide(rules, SUBSCRIBE, filter)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "PUBLISH, up/pump, allow",
        "SUBSCRIBE, up/pump, deny",
        "SUBSCRIBE, down/#, allow",
        "SUBSCRIBE, down/a, deny",
        "PUBLISH, both/bob, allow",
        "SUBSCRIBE, both/bob, allow",
        "PUBLISH, other, deny"
    })
    void theObjectOfEmqxAllowsOnlyItsTopics(Action action, String topic, String expected) {
        Object acl = Map.of(
                "pub", List.of("up/${clientid}"), "sub", List.of("eq down/#"), "all", List.of("both/${username}"));

        assertThat(decide(rules(acl, client("pump", "bob")), action, topic)).isEqualTo(expected);
        assertThat(decide(rules(Map.of(), client("pump", "bob")), action, topic))
                .isEqualTo("deny");
    }

    static Stream<Object> invalidLists() {
        return Stream.of(
                "a/#",
                Map.of("publish", List.of("a")),
                Map.of("pub", "a"),
                Map.of("pub", List.of(1)),
                Map.of("pub", List.of("a/${zone}")),
                List.of(entry("deny", "all", "a/${password}")),
                List.of(entry("deny", "all", "a/${attr.rmqtt.tenant}")),
                List.of(Map.of("permission", "allow", "action", "all", "topic", "#", "ipaddr", "10.0.0.0/8")));
    }

    @ParameterizedTest
    @MethodSource("invalidLists")
    void whatIsNotUnderstoodRefusesTheClient(Object acl) {
        assertThatIllegalArgumentException().isThrownBy(() -> rules(acl, client("c", "bob")));
    }

    @Test
    void anAttributeIsRefusedWhileTheClientHasNoGrant() {
        Object acl = List.of(entry("deny", "all", "site/${attr.site}"));

        assertThatIllegalArgumentException().isThrownBy(() -> Grants.rules(acl, client("c", "bob"), false));
    }

    @Test
    void clientAttrsReplaceNoClaim() {
        Map<String, Object> claims = Map.of("site", "top", "client_attrs", Map.of("site", "inner", "aud", "mqtt"));
        Grant grant = new Grant(Grants.attributes(claims), Grant.NEVER, List.of());
        ClientInfo client = client("c", "bob").with(new AuthDecision.Allow(false, grant));

        assertThat(Template.valueOf("${attr.site}", client)).isEqualTo("top");
        assertThat(Template.valueOf("${client_attrs.site}", client)).isEqualTo("inner");
        assertThat(grant.attributes()).doesNotContainKey("aud");
    }
}
