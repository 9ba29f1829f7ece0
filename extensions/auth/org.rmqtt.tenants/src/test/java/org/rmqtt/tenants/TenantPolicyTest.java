package org.rmqtt.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;

/** Which tenant a client gets. */
class TenantPolicyTest {
    private static final Map<String, Object> SETTINGS = Map.of(
            "attribute", "tenant",
            "certificate_field", "O",
            "username_separator", "@",
            "max_sessions", 1,
            "max_retained_messages", 2,
            "client_limits.max_inflight", "3",
            "tenants.0.name", "acme",
            "tenants.0.listeners", new String[] {"tcp.acme"},
            "tenants.0.max_sessions", 4,
            "tenants.0.client_limits.max_mqueue_len", "5");

    private static ClientInfo client(String listener, String user, String subject, Map<String, String> claims) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ClientCertificate certificate = subject == null ? null : new ClientCertificate(null, subject, Map.of());
        return new ClientInfo(
                        "c",
                        user,
                        MqttVersion.V5,
                        false,
                        new ConnectionInfo(listener, address, address, certificate, ConnectionPolicy.DEFAULT))
                .with(new AuthDecision.Allow("root".equals(user), new Grant(claims, Grant.NEVER, List.of())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # listener | user name | verified | subject | claim | tenant or refusal
            tcp.acme  |            | false |                 |            | acme
            tcp.other | a@b@acme   | true  |                 |            | acme
            tcp.other |            | false | CN=d,O=acme     |            | acme
            tcp.other |            | false | CN=d+o=Acme Inc |            | Acme Inc
            tcp.other | ada        | true  |                 | tenant=b   | b
            tcp.acme  | ada@acme   | false | O=acme          |            | acme
            tcp.acme  | root       | true  |                 |            | acme
            tcp.other | root       | true  |                 |            | none
            tcp.other | ada        | true  |                 |            | the client has no tenant
            tcp.other |            | false | CN=d\\,O=acme    |            | the client has no tenant
            tcp.other | ada@acme   | false |                 |            | the user name names a tenant, but is not authenticated
            tcp.other | ada@acme   | true  |                 | sub=42     | acme
            tcp.acme  | ada        | true  |                 | tenant=b   | the client has more than one tenant
            tcp.other |            | false | O=acme,O=b      |            | the client has more than one tenant
            tcp.other | ada        | true  |                 | tenant=a/b | the name of the client's tenant is invalid
            tcp.other | ada@       | true  |                 |            | the name of the client's tenant is invalid
            """)
    void allSourcesMustAgreeAndBeVerified(
            String listener, String user, boolean isVerified, String subject, String claim, String expected) {
        Map<String, String> claims = claim == null ? Map.of() : Map.of(claim.split("=")[0], claim.split("=")[1]);

        ClientInfo client = client(listener, user, subject, claims);

        TenantDecision decision = TenantPolicy.of(SETTINGS)
                .resolve(isVerified ? client : client.with(client.admission().withUnverifiedUsername()));

        assertThat(
                        decision instanceof TenantDecision.Member member
                                ? member.tenant().name()
                                : decision instanceof TenantDecision.Refuse refusal ? refusal.reasonString() : "none")
                .isEqualTo(expected);
    }

    @Test
    void aListedTenantInheritsWhatItDoesNotSet() {
        assertThat(TenantPolicy.of(SETTINGS).resolve(client("tcp.acme", null, null, Map.of())))
                .isEqualTo(new TenantDecision.Member(
                        new Tenant("acme"),
                        new TenantQuota(4, 2, 0),
                        ClientLimits.NONE.withMaxInflight(3).withMaxQueueMessages(5)));
    }

    @Test
    void byteQuotasAreSizesThatATenantMayOverride() {
        TenantPolicy policy = TenantPolicy.of(Map.of(
                "attribute", "tenant",
                "max_retained_bytes", "2KB",
                "max_queued_bytes", "1MB",
                "tenants.0.name", "acme",
                "tenants.0.max_queued_bytes", "5GB"));

        assertThat(policy.quotaOf(new Tenant("acme"))).isEqualTo(new TenantQuota(0, 0, 0, 2048, 5L << 30));
        assertThat(policy.quotaOf(new Tenant("other"))).isEqualTo(new TenantQuota(0, 0, 0, 2048, 1 << 20));
    }

    @ParameterizedTest
    @CsvSource({
        "tenants.1.name, acme, listed twice",
        "tenants.1.max_sessions, 1, tenants.1 requires name",
        "tenants.0.listeners, acme, such as tcp.external",
        "tenants.0.client_limits.max_inflight, 0, tenants.0.client_limits.max_inflight = 0",
        "client_limits.queue, 1, unknown limit"
    })
    void anInvalidKeyIsNamed(String key, String value, String message) {
        Map<String, Object> settings = new HashMap<>(SETTINGS);
        settings.put(key, value);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TenantPolicy.of(settings))
                .withMessageContaining(message);
    }
}
