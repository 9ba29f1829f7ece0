package org.rmqtt.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Settings;

class JwtConfigTest {
    private static String jwks(String value) {
        return new Settings("pid").as(JwtConfig.class, Map.of("jwks", value)).jwks();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://key_cloak:8080/certs", "HTTPS://[::1]/certs", "keys/jwks.json"})
    void jwksIsAUrlWithAnyHostOrAFile(String value) {
        assertThat(jwks(value)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a b/", "https://:443/", "ftp://a/"})
    void aUrlThatCouldNotBeFetchedIsRejected(String value) {
        assertThatThrownBy(() -> jwks(value)).hasMessageContaining("jwks");
    }
}
