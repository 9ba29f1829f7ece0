package org.rmqtt.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.eclipse.paho.client.mqttv3.IMqttMessageListener;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttSecurityException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.test.support.Await;

/** Counters that need a broker of their own for exact values. */
class CountersIT {
    /** Paho acknowledges only messages that have a listener. */
    private static final IMqttMessageListener IGNORE = (topic, message) -> {};

    private static MqttClient connect(Rmqtt broker, String username) throws MqttException {
        MqttClient client = new MqttClient(broker.uri(), "c", new MemoryPersistence());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setUserName(username);
        client.connect(options);
        return client;
    }

    /** Waits, because a counter is written by its event loop without a barrier. */
    private static void assertCounter(Rmqtt broker, String name, long expected) {
        assertThat(Await.until(name, () -> broker.runtime().counters().get(name), value -> value >= expected))
                .as(name)
                .isEqualTo(expected);
    }

    @Test
    void onlyARefusalWithoutAUserNameIsAnAnonymousError() {
        try (Rmqtt broker = Rmqtt.builder()
                .listener("tcp", Map.of("allow_anonymous", false))
                .start()) {
            assertThatThrownBy(() -> connect(broker, "ada")).isInstanceOf(MqttSecurityException.class);
            assertThatThrownBy(() -> connect(broker, null)).isInstanceOf(MqttSecurityException.class);
            assertCounter(broker, "client.connack.auth.error", 2);
            assertCounter(broker, "client.auth.anonymous.error", 1);
        }
    }

    @Test
    void aSilentConnectionIsAHandshakeTimeout() throws Exception {
        try (Rmqtt broker = Rmqtt.builder()
                        .listener("tcp", Map.of("handshake_timeout", "10ms"))
                        .start();
                Socket silent = new Socket(InetAddress.getByName("127.0.0.1"), broker.port())) {
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertCounter(broker, "client.handshaking.timeout", 1);
        }
    }

    @Test
    void eachAuthorizationAndEachAcknowledgedRetainedMessageIsCountedOnce() throws Exception {
        Authorizer rule =
                (client, action, topic, qos, retain) -> topic.equals("denied") ? Verdict.DENY : Verdict.ABSTAIN;
        for (Rmqtt.Builder builder : List.of(Rmqtt.builder(), Rmqtt.builder().with(rule))) {
            try (Rmqtt broker = builder.start();
                    MqttClient client = connect(broker, null)) {
                client.publish("t", new byte[1], 1, true);
                client.publish("denied", new byte[1], 1, false);
                client.subscribe(
                        new String[] {"t", "u"}, new int[] {1, 1}, new IMqttMessageListener[] {IGNORE, IGNORE});
                client.publish("t", new byte[1], 1, false);
                assertCounter(broker, "messages.acked", 2);
                assertCounter(broker, "messages.acked.retain", 1);
                assertCounter(broker, "client.publish.check.acl", 3);
                assertCounter(broker, "client.subscribe.check.acl", 2);
                client.disconnect(0);
            }
        }
    }
}
