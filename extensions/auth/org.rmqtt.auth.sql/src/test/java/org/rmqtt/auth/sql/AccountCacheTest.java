package org.rmqtt.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.time.BrokerTime;

class AccountCacheTest {
    @Test
    void aLoginFromTheCacheEndsInBrokerTime() {
        AccountCache cache = new AccountCache(Duration.ofMinutes(1), () -> {});
        ClientInfo client = new ClientInfo("pump-7", "pump", MqttVersion.V5, false, null);
        long before = BrokerTime.millis();

        Grant grant = new Account(Map.of(), List.of(), true)
                .allow(client, false, cache.deadlineMillis())
                .grant();

        assertThat(grant.endMillis()).isEqualTo(Grant.NEVER);
        assertThat(grant.deadlineMillis()).isBetween(before + 60_000, BrokerTime.millis() + 60_000);
    }
}
