package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.LinkDriver;

/** Messages that the server has queued for an entry that the bridge no longer has. */
class RemovedEntryTest {
    private static InRuleRouter routerFor(String filter) {
        Table bridge = KeySchema.of(MqttKeys.Ingress.class)
                .read(Map.of(
                        "bridges.0.enable",
                        true,
                        "bridges.0.server",
                        "127.0.0.1",
                        "bridges.0.entries.0.remote.topic",
                        filter,
                        "bridges.0.entries.0.local.topic",
                        "local/${remote.topic}"))
                .usable()
                .tables("bridges")
                .get(0);
        return new InRuleRouter(bridge, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v4", "v5"})
    void theyAreDeadLettersUntilAnEntryMatchesAgain(String version) {
        SimulatedUplink uplink = new SimulatedUplink(1000, 20, "mqtt_ver=" + version, "topics=down/# in 2");
        LinkDriver driver = uplink.driver;
        String topic = "removed/" + "x".repeat(2000);
        uplink.run(1);
        uplink.server.publishOnce(topic);
        uplink.server.publish("removed/qos0", 1);
        uplink.run(1);
        assertThat(driver.deadLetters).extracting(Message::topic).containsExactly(topic);

        driver.retryDeadLetters(routerFor("other/#"));
        assertThat(driver.deadLetters).hasSize(1);
        assertThat(driver.received).isEmpty();

        driver.retryDeadLetters(routerFor("removed/#"));
        assertThat(driver.deadLetters).isEmpty();
        assertThat(driver.received)
                .extracting(Message::topic, Message::qos)
                .containsExactly(tuple("local/" + topic, QoS.EXACTLY_ONCE));
    }
}
