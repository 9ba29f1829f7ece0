package org.rmqtt.config.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "validate_claims.exp, false, true",
        "validate_claims.nbf, false, true",
        "disconnect_if_expiry, false, true",
        "allow_any_audience, true, false",
        "hmac_secret, short, 0123456789abcdef0123456789abcdef"
    })
    void listsOnlyTheValueThatCanAdmitAStranger(String key, String risky, String safe) {
        assertThat(TokenSettings.risks(new Configured(Map.of(key, risky))))
                .singleElement()
                .asString()
                .startsWith(key);
        assertThat(TokenSettings.risks(new Configured(Map.of(key, safe)))).isEmpty();
    }
}
