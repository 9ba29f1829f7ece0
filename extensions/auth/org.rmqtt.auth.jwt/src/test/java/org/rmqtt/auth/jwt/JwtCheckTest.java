package org.rmqtt.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class JwtCheckTest {
    /** A row without a reason is accepted. The file {@code pom.xml} exists, and has no key or certificate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hmac_secret | b3RoZXI= |
            jwks | https://idp/keys |
            hmac_secret | cm1xdHRzZWNyZXQ= | a published example
            hmac_secret | Y2hhbmdlLW1l | a published example
            hmac_secret | hidden! | not valid Base64
            hmac_secret | '' | no verification key
            public_key | key.pem | no verification key
            encrypt | public-key | requires public_key
            from | username | no verification key
            jwks | absent | file not found
            jwks | pom.xml | not a valid JSON Web Key Set
            """)
    void rejectsOnlyWhatWouldRefuseClients(String key, String value, String reason) {
        Map<String, Object> settings = new HashMap<>(Map.of("hmac_base64", "true", "validate_claims.aud", "mqtt"));
        settings.put(key, value);
        KeySchema.Reading reading = KeySchema.of(JwtConfig.class).read(settings);

        List<Finding> findings = reading.findings().isEmpty()
                ? new JwtCheck().checkUsable(reading.settings(), Path::of)
                : reading.findings();

        assertThat(findings)
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.kind() + " " + finding.text())
                        .matches("INVALID .*")
                        .contains(reason)
                        .doesNotContain("hidden"));
    }

    @Test
    void aKeySetRequiresAnAudienceOrTheStatementThatThereIsNone() {
        KeySchema schema = KeySchema.of(JwtConfig.class);

        assertThat(schema.read(Map.of("jwks", "https://idp/keys")).findings())
                .containsExactly(Finding.invalid("jwks", ClaimRules.NO_AUDIENCE));
        assertThat(schema.read(Map.of("jwks", "https://idp/keys", "allow_any_audience", "true"))
                        .findings())
                .isEmpty();
    }

    @Test
    void theNameOfAVariableIsNoSecret() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyFormats.usableSecret("${JWT_SECRET}", false))
                .withMessageContaining("a variable's name");
    }

    @Test
    void aRollbackIsARiskUntilTheChecksAreExplicit() {
        assertThat(rollbackRisks(Map.of("hmac_secret", "k")))
                .satisfiesExactly(
                        risk -> assertThat(risk).contains("validate_claims.exp", "nbf", "disconnect_if_expiry"),
                        risk -> assertThat(risk).contains("validate_claims.sub = \"${username}\""));
        assertThat(rollbackRisks(Map.of(
                        "hmac_secret", "k",
                        "validate_claims.exp", "true",
                        "validate_claims.nbf", "false",
                        "disconnect_if_expiry", "true",
                        "validate_claims.sub", "${username}")))
                .isEmpty();
    }

    private static List<String> rollbackRisks(Map<String, Object> settings) {
        return new JwtRollbackCheck()
                .checkRollback(KeySchema.of(JwtConfig.class).read(settings).settings(), Path.of("data"));
    }
}
