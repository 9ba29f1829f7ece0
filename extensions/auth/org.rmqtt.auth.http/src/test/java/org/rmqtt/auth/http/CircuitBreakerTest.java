package org.rmqtt.auth.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.overload.ClientSource;

class CircuitBreakerTest {
    private static final ClientSource OTHER = new ClientSource("nat", "other", "other");

    private final CircuitBreaker breaker = new CircuitBreaker(3, Duration.ofNanos(10));

    @ParameterizedTest
    @CsvSource({"nat, broken, false", "nat, *, false", "*, broken, false", "*, *, true"})
    void oneAddressOrUserOpensItOnlyForItself(String address, String user, boolean isOutage) {
        ClientSource failing = OTHER;
        for (int i = 0; i < 10; i++) {
            failing = new ClientSource(address.replace("*", "a" + i), user.replace("*", "u" + i), "id" + i);
            breaker.failed(failing, 0);
        }
        assertThat(breaker.admits(failing, 1)).isFalse();
        assertThat(breaker.admits(OTHER, 1)).isEqualTo(!isOutage);
        assertThat(breaker.isOutage()).isEqualTo(isOutage);
        assertThat(breaker.admits(failing, 10)).isTrue();
    }

    @Test
    void anUnreachableServiceOpensItForAllUntilAResponse() {
        for (int i = 0; i < 3; i++) {
            breaker.failedToConnect(new ClientSource("nat", "one", "one"), 0);
        }
        assertThat(breaker.admits(OTHER, 1)).isFalse();
        breaker.answered();
        assertThat(breaker.admits(OTHER, 1)).isTrue();
        assertThat(breaker.isOutage()).isFalse();
    }
}
