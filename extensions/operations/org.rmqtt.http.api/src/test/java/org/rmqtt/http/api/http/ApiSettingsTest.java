package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.config.KeySchema;

class ApiSettingsTest {
    private static final KeySchema SCHEMA = KeySchema.of(ApiConfig.class);

    static Stream<Arguments> weakTokens() {
        return Stream.of(
                arguments(true, "must be a string"),
                arguments(List.of(1), "must be a string"),
                arguments(12345678901234567L, "must be a string"),
                arguments("fifteen-letters", "at least 16 characters"),
                arguments("change-me-api-token", "placeholder"),
                arguments("PLEASE_REPLACE_ME_NOW", "placeholder"),
                arguments("${ENV:THE_API_TOKEN}", "is not expanded"),
                arguments("ends-with-a-line-feed\n", "whitespace"));
    }

    @ParameterizedTest
    @MethodSource("weakTokens")
    void aWeakTokenIsRejectedButDoesNotStopTheApiIfItIsStored(Object token, String cause) {
        assertThat(SCHEMA.check(Tokens.MAIN, token).orElseThrow().text()).contains("= ...: ", cause);

        assertThat(MainTokenCheck.problem(
                        ApiSettings.of(Map.of(Tokens.MAIN, token)).token()))
                .isPresent();
    }

    @Test
    void sixteenCharactersOrNoneAreAccepted() {
        assertThat(SCHEMA.check(Tokens.MAIN, "sixteen-${chars}")).isEmpty();
        assertThat(SCHEMA.check(Tokens.MAIN, "")).isEmpty();
    }
}
