package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.bridge.settings.QueueLimits;

/** No key that is unset loses a message. */
class DefaultsTest {
    private static Table bridge(Map<String, Object> keys) {
        Map<String, Object> properties = new HashMap<>(Map.of("bridges.0.server", "tcp://127.0.0.1:1883"));
        keys.forEach((key, value) -> properties.put("bridges.0." + key, value));
        return KeySchema.of(MqttKeys.Ingress.class)
                .read(properties)
                .usable()
                .tables("bridges")
                .getFirst();
    }

    @Test
    void onlyALimitThatIsSetApplies() {
        Table bridge = bridge(Map.of("queue.max_size", "1KB"));
        assertThat(QueueLimits.of(bridge, "queue"))
                .isEqualTo(new QueueLimits(Integer.MAX_VALUE, 1024, FeedSettings.FOREVER));
        assertThat(QueueLimits.of(bridge, "dead_letters"))
                .isEqualTo(new QueueLimits(Integer.MAX_VALUE, Long.MAX_VALUE, FeedSettings.FOREVER));
    }

    @Test
    void incomingMessagesKeepTheirQosAndLifetime() {
        Table bridge = bridge(Map.of("entries.0.remote.topic", "a", "topics", new String[] {"b in"}));
        assertThat(InRule.of(bridge, true)).extracting(InRule::qos).containsExactly(2, 2);
        assertThat(bridge.duration("expiry_interval")).isEqualTo(Duration.ZERO);
    }

    @Test
    void theRemoteSessionIsPersistentAndNeverExpiresWhateverElseIsSet() {
        Table bridge = bridge(Map.of("v4.last_will.topic", "gone", "v5.receive_maximum", 7));
        assertThat(Packets.isClean(bridge, false)).isFalse();
        assertThat(Packets.isClean(bridge, true)).isFalse();
        assertThat(Packets.sessionExpirySeconds(bridge, true)).isEqualTo(0xFFFF_FFFFL);
        assertThat(Packets.sessionExpirySeconds(bridge(Map.of("v5.clean_start", true)), true))
                .isZero();
        assertThat(Packets.sessionExpirySeconds(bridge(Map.of("v5.session_expiry_interval", "1m")), true))
                .isEqualTo(60);
    }
}
