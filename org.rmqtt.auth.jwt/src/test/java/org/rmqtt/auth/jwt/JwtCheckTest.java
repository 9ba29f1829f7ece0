package org.rmqtt.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class JwtCheckTest {
    private final KeySchema schema = KeySchema.of(JwtConfig.class);

    private List<Finding> findings(String key, String value) {
        Map<String, Object> settings = new HashMap<>(Map.of("hmac_base64", "true"));
        settings.put(key, value);
        return schema.read(settings).findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"hmac_secret | b3RoZXI=", "jwks | keys.json", "from | username"})
    void acceptsWhatThePlugInCanUse(String key, String value) {
        assertThat(findings(key, value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hmac_secret | hidden! | not valid Base64",
                "hmac_secret | '' | no verification key",
                "public_key | key.pem | no verification key",
                "encrypt | public-key | requires public_key"
            })
    void rejectsWhatWouldRefuseAllClients(String key, String value, String reason) {
        assertThat(findings(key, value)).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.INVALID);
            assertThat(finding.text()).contains(reason).doesNotContain("hidden");
        });
    }
}
