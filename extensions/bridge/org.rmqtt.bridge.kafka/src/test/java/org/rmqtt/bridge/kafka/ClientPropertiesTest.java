package org.rmqtt.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.Test;

class ClientPropertiesTest {
    @Test
    void aSlowLinkExtendsTheRequestTimeoutUnlessThatIsSet() throws Exception {
        String key = "request.timeout.ms";
        ClientProperties derived = new ClientProperties(Map.of("message.max.bytes", "200000"), Path::of);
        ClientProperties explicit = new ClientProperties(Map.of(key, "5000"), Path::of);
        derived.allowForSlowLink(true, Duration::ofMillis);
        explicit.allowForSlowLink(true, Duration::ofMillis);
        assertThat(derived.only(Set.of(key))).containsEntry(key, "230000");
        assertThat(explicit.only(Set.of(key))).containsEntry(key, "5000");
    }

    @Test
    void theOauthPropertiesOfLibrdkafkaAreTranslated() throws GeneralSecurityException {
        Map<String, String> written = Map.of(
                "sasl.oauthbearer.method",
                "oidc",
                "sasl.oauthbearer.client.id",
                "id",
                "sasl.oauthbearer.client.secret",
                "s",
                "sasl.oauthbearer.extensions",
                "logicalCluster=a\"b",
                "sasl.oauthbearer.token.endpoint.url",
                "https://idp.example/token");
        Map<String, Object> java = new ClientProperties(written, Path::of).only(ProducerConfig.configNames());
        assertThat(java)
                .containsEntry("sasl.mechanism", "OAUTHBEARER")
                .containsEntry("sasl.oauthbearer.client.credentials.client.id", "id")
                .containsEntry("sasl.oauthbearer.client.credentials.client.secret", "s");
        assertThat(java.get("sasl.jaas.config")).asString().endsWith("required extension_logicalCluster=\"a\\\"b\";");
    }

    @Test
    void serversGetTheDefaultPort() {
        assertThat(ClientProperties.bootstrapServers("kafka_1, SSL://[::1]:1")).isEqualTo("kafka_1:9092,[::1]:1");
    }
}
