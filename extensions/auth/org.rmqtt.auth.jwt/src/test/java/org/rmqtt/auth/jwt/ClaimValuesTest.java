package org.rmqtt.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.security.support.Grants;

class ClaimValuesTest {
    private static Map<String, Object> claims(String json) {
        return Token.of(encode("{'alg': 'HS256'}") + "." + encode(json) + ".AAAA")
                .orElseThrow()
                .claims();
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(json.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void numbersKeepTheirText() {
        assertThat(Grants.attributes(claims("{'site': 42, 'id': 18446744073709551617, 'firmware': 1.10}")))
                .isEqualTo(Map.of("site", "42", "id", "18446744073709551617", "firmware", "1.10"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{'sub': 'ada', 'sub': 'root'}", "{'sub': 'ada'} x"})
    void theClaimsAreOneObjectWithoutDuplicates(String json) {
        assertThatIllegalArgumentException().isThrownBy(() -> claims(json));
    }

    @Test
    void anUnknownPlaceholderRejectsTheSettings() {
        assertThat(KeySchema.of(JwtConfig.class)
                        .read(Map.of("validate_claims.sub", "${user}"))
                        .findings())
                .extracting(Finding::path, Finding::kind)
                .containsExactly(tuple("validate_claims.sub", Finding.Kind.INVALID));
    }
}
