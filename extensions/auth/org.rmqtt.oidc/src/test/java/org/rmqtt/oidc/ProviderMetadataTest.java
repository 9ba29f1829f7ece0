package org.rmqtt.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProviderMetadataTest {
    private static final String USED = """
            "issuer": "https://sso.example", "authorization_endpoint": "https://sso.example/authorize",
            "token_endpoint": "https://sso.example/token", "jwks_uri": "https://sso.example/keys"
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"subject_types_supported\": []",
                "\"subject_types_supported\": [\"ephemeral\"]",
                "\"end_session_endpoint\": \"https://sso.example/{tenant}/logout\"",
                "\"ui_locales_supported\": [\"en_US\"]",
                "\"claims_parameter_supported\": \"false\"",
                "\"userinfo_endpoint\": \"not a URL\""
            })
    void aFlawInAnotherFieldIsIgnored(String field) throws Exception {
        assertThat(ProviderMetadata.parse("{" + USED + ", " + field + "}").tokenEndpoint())
                .hasToString("https://sso.example/token");
    }

    @Test
    void aFlawInAUsedFieldIsNamed() {
        assertThatThrownBy(() -> ProviderMetadata.parse("{" + USED.replace("jwks_uri", "keys") + "}"))
                .hasMessage("it has no jwks_uri");
        assertThatThrownBy(() -> ProviderMetadata.parse(
                        "{" + USED.replace("https://sso.example/keys", "http://sso.example/keys") + "}"))
                .hasMessageStartingWith("the key set uses plain HTTP");
    }
}
