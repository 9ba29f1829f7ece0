package org.rmqtt.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;

class ClaimRulesTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final long NOW_SECONDS = 1_000_000;

    private static ClientInfo admit(Map<String, Object> settings, String username, Map<String, Object> claims) {
        ClientInfo client = new ClientInfo(
                "c",
                username,
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", ADDRESS, ADDRESS, null, ConnectionPolicy.DEFAULT));
        ClaimRules rules = new ClaimRules(new Settings("pid").as(JwtConfig.class, settings), settings);
        return client.with(rules.allow(claims, client, NOW_SECONDS * 1000));
    }

    private static Map<String, Object> valid(Map<String, Object> claims) {
        Map<String, Object> all = new HashMap<>(claims);
        all.put("exp", NOW_SECONDS + 1);
        return all;
    }

    @Test
    void theLifetimeIsCheckedByDefault() {
        assertThatThrownBy(() -> admit(Map.of(), "bob", Map.of("exp", 1))).hasMessageContaining("expired");
        assertThatThrownBy(() -> admit(Map.of(), "bob", Map.of())).hasMessageContaining("exp claim is missing");
        assertThatThrownBy(() -> admit(Map.of(), "bob", valid(Map.of("nbf", 2 * NOW_SECONDS))))
                .hasMessageContaining("nbf");
        assertThat(admit(Map.of(), "bob", valid(Map.of())).grant().endMillis()).isEqualTo((NOW_SECONDS + 1) * 1000);
    }

    @Test
    void anOperatorCanSwitchTheExpiryOff() {
        assertThat(admit(Map.of("validate_claims.exp", "false"), "bob", Map.of("exp", 1))
                        .grant()
                        .endMillis())
                .isEqualTo(Grant.NEVER);
        assertThat(admit(Map.of("disconnect_if_expiry", "false"), "bob", valid(Map.of()))
                        .grant()
                        .endMillis())
                .isEqualTo(Grant.NEVER);
    }

    @Test
    void aClaimReplacesTheUserName() {
        Map<String, Object> claims = valid(Map.of("sub", "7", "preferred_username", "bob"));

        assertThat(admit(Map.of(), "ada", claims).verifiedUsername()).isEqualTo("7");
        assertThat(admit(Map.of(), null, claims).verifiedUsername()).isEqualTo("7");
        assertThat(admit(Map.of("username_claim", "preferred_username"), "ada", claims)
                        .verifiedUsername())
                .isEqualTo("bob");
        assertThat(admit(Map.of(), "ada", valid(Map.of())).verifiedUsername()).isNull();
    }

    @Test
    void aBoundUserNameStaysButAnAlternativeValueBindsNothing() {
        Map<String, Object> settings = Map.of("validate_claims.name", new String[] {"${username}", "service"});

        assertThat(admit(settings, "bob", valid(Map.of("sub", "7", "name", "bob")))
                        .verifiedUsername())
                .isEqualTo("bob");
        assertThat(admit(settings, "ada", valid(Map.of("sub", "7", "name", "service")))
                        .verifiedUsername())
                .isEqualTo("7");
        assertThatThrownBy(() -> admit(settings, "ada", valid(Map.of("name", "bob"))))
                .hasMessageContaining("the name claim");
    }

    @Test
    void theAccessListUsesTheReplacedName() {
        Map<String, Object> claims = valid(Map.of(
                "sub",
                "bob",
                "acl",
                List.of(Map.of("permission", "allow", "action", "all", "topic", "${username}/#"))));

        assertThat(admit(Map.of(), "ada", claims).grant().rules().getFirst().filter())
                .isEqualTo("bob/#");
    }

    @Test
    void aTokenDoesNotRemainAsTheUserName() {
        Map<String, Object> settings = Map.of("from", "username");

        assertThat(admit(settings, "token", valid(Map.of("sub", "bob"))).username())
                .isEqualTo("bob");
        assertThat(admit(settings, "token", valid(Map.of())).username()).isEmpty();
    }
}
