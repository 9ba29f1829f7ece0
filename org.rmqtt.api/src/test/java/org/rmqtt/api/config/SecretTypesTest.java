package org.rmqtt.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTypesTest {
    private static DeclaredKey key(String name) {
        return new DeclaredKey(name, new ValueType.Text(), "", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"password", "secret", "hmac_secret", "http_bearer_token", "bridges.0.password"})
    void aBooleanOrAListIsNoSecret(String name) {
        for (Object value : List.of(true, List.of(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> key(name).convert(value))
                    .withMessageContaining("must be a string");
        }
        assertThat(key(name).convert("true")).isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "secondary_secret", "hmac_secret", "http_bearer_token"})
    void aNumberIsNoSecretOfTheBroker(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> key(name).convert(1234567890123456L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"password", "secret", "hmac_secret", "http_bearer_token"})
    void aVariableThatIsNotExpandedAdmitsNobody(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> key(name).convert("${ENV:THE_SECRET}"))
                .withMessageContaining("is not expanded");
        assertThat(key("bridges.0." + name).convert("${ENV:THE_SECRET}")).isEqualTo("${ENV:THE_SECRET}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bind_password", "tls.key_password", "bridges.0.auth.token", "username"})
    void aNumberMayBeACredentialThatSomebodyElseHasChosen(String name) {
        assertThat(key(name).convert(123456)).isEqualTo("123456");
    }
}
