package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.ConnectionPolicy.CertificateName;
import org.rmqtt.api.mqtt.QoS;

class ListenerSettingsParserTest {
    private static final String PID = "org.rmqtt.transport.listener~tcp.external";

    private static ListenerSettings parse(Map<String, ?> values) {
        return ListenerSettingsParser.parse(PID, values);
    }

    @Test
    void hasTheDefaults() {
        ListenerSettings settings = parse(Map.of());

        assertThat(settings.name()).isEqualTo("tcp.external");
        assertThat(settings.enabled()).isTrue();
        assertThat(settings.socket().kind()).isEqualTo(ListenerKind.TCP);
        assertThat(settings.socket().address().text()).isEqualTo("0.0.0.0:1883");
        assertThat(settings.limits())
                .isEqualTo(new ListenerSettings.Limits(1_024_000, 500, Duration.ofSeconds(30), 0, 0));
        assertThat(settings.proxyTimeout()).isNull();
        assertThat(settings.tls()).isNull();
        assertThat(settings.policy().access().limitSubscription()).isTrue();
        assertThat(settings.policy().access().allowAnonymous()).isFalse();
        assertThat(settings.policy().keepAlive()).isEqualTo(ConnectionPolicy.DEFAULT.keepAlive());
        assertThat(settings.policy().delivery()).isEqualTo(ConnectionPolicy.DEFAULT.delivery());
        assertThat(settings.policy().limits()).isEqualTo(ConnectionPolicy.DEFAULT.limits());
        assertThat(settings.policy().expiry()).isEqualTo(ConnectionPolicy.DEFAULT.expiry());
    }

    @Test
    void limitsNoQueueAndExpiresNothingByDefault() {
        ConnectionPolicy policy = parse(Map.of()).policy();

        assertThat(policy.delivery().maxQueueMessages()).isEqualTo(Integer.MAX_VALUE);
        assertThat(policy.expiry().session()).hasSeconds(0xFFFF_FFFFL);
        assertThat(policy.expiry().message()).isZero();
    }

    @Test
    void theNameSuppliesAMissingKind() {
        String pid = "org.rmqtt.transport.listener~ws.external";

        assertThat(ListenerSettingsParser.parse(pid, Map.of()).socket().kind()).isEqualTo(ListenerKind.WS);
        assertThat(ListenerSettingsParser.parse(pid, Map.of("kind", "tcp"))
                        .socket()
                        .kind())
                .isEqualTo(ListenerKind.TCP);
    }

    @Test
    void aCertificateWithoutAKindOpensNoPlainListener() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        ListenerSettingsParser.parse("org.rmqtt.transport.listener.7f19", Map.of("cert", "a.pem")))
                .withMessageContaining("kind is not");
    }

    @Test
    void takesWhatTheFormOfTheConsoleSends() {
        Map<String, Object> shown = new HashMap<>();
        DeclaredKey.of(ListenerConfig.class).forEach(key -> shown.put(key.name(), key.absent()));

        assertThat(parse(shown)).isEqualTo(parse(Map.of()));
    }

    @Test
    void readsWhatRmqttReads() {
        ConnectionPolicy policy = parse(Map.of(
                        "allow_anonymous", "yes",
                        "session_expiry_interval", "2H",
                        "message_expiry_interval", "5min",
                        "max_mqueue_len", 1e6,
                        "max_subscriptions", 4_294_967_295L,
                        "mqueue_rate_limit", "4294967295,1s",
                        "max_packet_size", "1M512K"))
                .policy();

        assertThat(policy.access().allowAnonymous()).isTrue();
        assertThat(policy.expiry().session()).isEqualTo(Duration.ofHours(2));
        assertThat(policy.expiry().message()).isEqualTo(Duration.ofMinutes(5));
        assertThat(policy.delivery().maxQueueMessages()).isEqualTo(1_000_000);
        assertThat(policy.delivery().rateBurst()).isZero();
        assertThat(policy.limits().maxSubscriptions()).isEqualTo(Integer.MAX_VALUE);
        assertThat(policy.limits().maxPacketSize()).isEqualTo(1536 * 1024);
    }

    @Test
    void readsEveryKeyAsText() {
        ListenerSettings settings = parse(Map.ofEntries(
                Map.entry("kind", "wss"),
                Map.entry("name", "other"),
                Map.entry("enable", "false"),
                Map.entry("addr", "[::1]:8443"),
                Map.entry("cert", "c.pem"),
                Map.entry("key", "k.pem"),
                Map.entry("client_ca_certs", "ca.pem"),
                Map.entry("cross_certificate", "true"),
                Map.entry("key_password", "secret"),
                Map.entry("cert_cn_as_username", "true"),
                Map.entry("cert_subject_dn_as_username", "true"),
                Map.entry("mqueue_rate_limit", "500,2s"),
                Map.entry("max_packet_size", "10KB"),
                Map.entry("max_qos_allowed", "1"),
                Map.entry("proxy_protocol", "true"),
                Map.entry("proxy_protocol_timeout", "100ms"),
                Map.entry("keepalive_backoff", "1.5")));

        assertThat(settings.name()).isEqualTo("other");
        assertThat(settings.enabled()).isFalse();
        assertThat(settings.socket().kind()).isEqualTo(ListenerKind.WSS);
        assertThat(((BindAddress.Ip) settings.socket().address())
                        .address()
                        .getAddress()
                        .isLoopbackAddress())
                .isTrue();
        assertThat(settings.tls().requireClient()).isTrue();
        assertThat(settings.tls().keyPassword()).isEqualTo("secret");
        assertThat(settings.tls().toString()).doesNotContain("secret");
        assertThat(settings.tls().clientAuthorities()).hasToString("ca.pem");
        assertThat(settings.policy().access().certificateName()).isEqualTo(CertificateName.SUBJECT_DN);
        assertThat(settings.policy().delivery().rateBurst()).isEqualTo(500);
        assertThat(settings.policy().delivery().ratePeriod()).isEqualTo(Duration.ofSeconds(2));
        assertThat(settings.policy().limits().maxPacketSize()).isEqualTo(10_240);
        assertThat(settings.policy().limits().maxQos()).isEqualTo(QoS.AT_LEAST_ONCE);
        assertThat(settings.proxyTimeout()).isEqualTo(Duration.ofMillis(100));
        assertThat(settings.policy().keepAlive().backoff()).isEqualTo(1.5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0M", "256MB", "1GB"})
    void takesAPacketSizeOfZeroOrBeyondTheProtocolForTheLargestThatThereIs(String size) {
        ListenerSettings settings = parse(Map.of("max_packet_size", size));

        assertThat(settings.policy().limits().maxPacketSize()).isEqualTo(268_435_455);
    }

    @Test
    void readsTypedValues() {
        ListenerSettings settings = parse(Map.of("max_inflight", 7, "nodelay", false, "max_mqueue_len", 5L));

        assertThat(settings.policy().delivery().maxInflight()).isEqualTo(7);
        assertThat(settings.policy().delivery().maxQueueMessages()).isEqualTo(5);
        assertThat(settings.socket().nodelay()).isFalse();
    }

    @ParameterizedTest(name = "{0} = {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "kind | udp | one of tcp, tls, ws, wss",
                "addr | 1883 | such as 0.0.0.0:1883",
                "addr | 0.0.0.0:99999 | such as 0.0.0.0:1883",
                "addr | no.such.host.invalid:1 | an address of this host",
                "enable | maybe | true or false",
                "allow_anonymous | lan | one of false, local, true",
                "backlog | 0 | of at least 1",
                "max_connections | -1 | of at least 1",
                "max_handshaking_limit | 0 | of at least 1",
                "handshake_timeout | 30 | a duration from 1ms to 1d, with a unit, such as 30s",
                "handshake_timeout | 0s | from 1ms",
                "workers | -1 | from 0 to 4096",
                "proxy_protocol_timeout | soon | a duration",
                "max_inflight | 0 | from 1 to 65535",
                "max_inflight | 65536 | from 1 to 65535",
                "max_inflight | ten | an integer",
                "max_qos_allowed | 3 | from 0 to 2",
                "mqueue_rate_limit | 5 | such as 1000,1s",
                "mqueue_rate_limit | x,1s | such as 1000,1s",
                "max_packet_size | 1TB | a size from 64 to",
                "max_packet_size | 10 | from 64 to 4GB, or 0 for no limit",
                "session_expiry_interval | 2 | a duration from 0",
                "max_topic_aliases | 70000 | from 0 to 65535",
                "keepalive_backoff | 0 | from 0.5 to 10.0",
                "max_keepalive | -1 | from 0 to 65535"
            })
    void tellsPidKeyValueAndWhatIsAllowed(String key, String value, String allowed) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(Map.of(key, value)))
                .withMessageStartingWith(PID + ": " + key + " = " + value + ": it must be ")
                .withMessageContaining(allowed);
    }

    @Test
    void rejectsAnUnknownKeyButNotThePropertiesOfAContainer() {
        assertThat(parse(Map.of(
                        "service.pid", PID, ":org.apache.felix.configadmin.revision:", 1, "retain_available", true)))
                .isEqualTo(parse(Map.of()));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(Map.of("verify_peer", true)))
                .withMessage(PID + ": unknown key verify_peer");
    }

    @Test
    void crlIsAnotherNameOfClientCrl() {
        Map<String, Object> keys = new HashMap<>(Map.of("kind", "tls", "cert", "c", "key", "k", "crl", "a.crl"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(keys))
                .withMessageStartingWith("crl requires cross_certificate");

        keys.put("cross_certificate", true);
        assertThat(parse(keys).tls().revocations()).asString().contains("a.crl");

        keys.put("client_crl", "b.crl");
        assertThatIllegalArgumentException().isThrownBy(() -> parse(keys)).withMessageContaining("set only one");
    }

    @Test
    void wantsFilesForTls() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(Map.of("kind", "tls")))
                .withMessageContaining("cert = ")
                .withMessageContaining("tls, wss or quic");
    }

    @Test
    void wantsTheGreatestKeepAliveAboveTheLeast() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(Map.of("min_keepalive", 60, "max_keepalive", 30)))
                .withMessageContaining("max_keepalive = 30: it must be from 60 to 65535");
    }
}
