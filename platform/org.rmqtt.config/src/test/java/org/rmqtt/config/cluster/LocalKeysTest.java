package org.rmqtt.config.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.test.support.format.Stub;

class LocalKeysTest {
    private static final LocalKeys LOCAL = new LocalKeys(List.of());

    private static DriftWatch node(String key, String value) {
        ConfigScope scope = Stub.of(ConfigScope.class, Map.of("name", "settings", "values", Map.of(key, value)));
        return new DriftWatch(() -> List.of(scope), () -> LOCAL, Runnable::run);
    }

    @ParameterizedTest
    @CsvSource({
        "rmqtt-acme/challenge_addr, true",
        "rmqtt-acme/ca_certificate, true",
        "rmqtt-acme/file, true",
        "rmqtt-opentelemetry/ca_certificate, true",
        "rmqtt-auth-jwt/public_key, true",
        "rmqtt-bridge-egress-nats/bridges.0.root_certificates, true",
        "rmqtt-acme/hosts, false",
        "rmqtt-acme/directory, false",
        "acme-exporter/server_addr, false",
        "acme-exporter/public_key, false"
    })
    void onlyASharedKeyRaisesTheDriftAlarm(String key, boolean isLocal) {
        assertThat(differs(key)).isNotEqualTo(isLocal);
        assertThat(LOCAL.contains("settings/" + key)).isEqualTo(isLocal);
    }

    /** The scope of the tokens compares the one that is in effect. */
    @Test
    void theConfiguredTokenOfTheApiRaisesNoDriftAlarm() {
        assertThat(differs("rmqtt-http-api/http_bearer_token")).isFalse();
        assertThat(differs("rmqtt-http-api/max_row_limit")).isTrue();
    }

    private static boolean differs(String key) {
        DriftWatch watch = node(key, "'a'");
        byte[] answer = node(key, "'b'").answer(emptyQuestion());
        PeerNetwork network = Stub.of(
                PeerNetwork.class, Map.of("peers", List.of(2L), "ask", CompletableFuture.completedFuture(answer)));

        watch.compare(network);
        watch.compare(network);
        return !watch.conditions().isEmpty();
    }

    /** Otherwise a node of the previous release would report a difference during a rolling update. */
    @ParameterizedTest
    @ValueSource(strings = {"rmqtt-acme/challenge_addr", "rmqtt-auth-jwt/public_key"})
    void aKeyThatThePreviousReleaseComparesStaysInTheFingerprint(String key) {
        assertThat(node(key, "'a'").answer(emptyQuestion())).isNotEmpty();
    }

    /** A question whose sums are all 0 makes a node list its keys. */
    private static byte[] emptyQuestion() {
        return ByteBuffer.allocate(10 + Fingerprint.BUCKETS * Long.BYTES)
                .putShort((short) 8)
                .put("settings".getBytes(UTF_8))
                .array();
    }
}
