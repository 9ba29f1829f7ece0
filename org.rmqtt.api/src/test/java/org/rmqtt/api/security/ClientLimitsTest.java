package org.rmqtt.api.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.support.Grants;

/** Limits from code and from JSON. */
class ClientLimitsTest {
    private static final ConnectionPolicy LISTENER = ConnectionPolicy.DEFAULT;

    @Test
    void eachLimitReplacesItsKeyOfTheListener() {
        ConnectionPolicy expected = new ConnectionPolicy(
                LISTENER.access(),
                LISTENER.keepAlive(),
                new ConnectionPolicy.Delivery(
                        1, 2, 3, Duration.ofMinutes(1), LISTENER.delivery().retryInterval()),
                new ConnectionPolicy.Limits(65_535, QoS.EXACTLY_ONCE, 0, 4, 32, 2 << 20, 5, 1 << 30),
                new ConnectionPolicy.Expiry(Duration.ofHours(6), Duration.ofHours(7), Duration.ZERO));
        ClientLimits typed = ClientLimits.NONE
                .withMaxInflight(1)
                .withMaxQueueMessages(2)
                .withDeliveryRate(3, Duration.ofMinutes(1))
                .withMaxSubscriptions(4)
                .withMaxPublishesPerSecond(5)
                .withMaxBytesPerSecond(1 << 30)
                .withSessionExpiry(Duration.ofHours(6))
                .withMaxSessionExpiry(Duration.ofHours(7))
                .withMessageExpiry(Duration.ZERO);
        Map<String, Object> json = Map.of(
                "max_inflight",
                1.0,
                "max_mqueue_len",
                2L,
                "mqueue_rate_limit",
                "3,1m",
                "max_subscriptions",
                "4",
                "max_publishes_per_second",
                5,
                "max_bytes_per_second",
                (double) (1 << 30),
                "session_expiry_interval",
                "6h",
                "max_session_expiry_interval",
                "7h",
                "message_expiry_interval",
                0.0);

        assertThat(typed.applyTo(LISTENER)).isEqualTo(expected);
        assertThat(Grants.limits(Map.of("mqtt_limits", json)).applyTo(LISTENER)).isEqualTo(expected);
        assertThat(Grants.limits(Map.of()).applyTo(LISTENER)).isSameAs(LISTENER);
    }

    @ParameterizedTest
    @CsvSource({
        "max_inflight, 0, invalid max_inflight",
        "max_mqueue_len, -1, invalid max_mqueue_len",
        "message_expiry_interval, 60, invalid message_expiry_interval",
        "max_inflihgt, 1, unknown limit"
    })
    void anInvalidLimitIsRejected(String key, String value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Grants.limits(Map.of("mqtt_limits", Map.of(key, value))))
                .withMessageContaining(message);
    }
}
