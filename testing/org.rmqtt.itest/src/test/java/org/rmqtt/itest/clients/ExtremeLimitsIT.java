package org.rmqtt.itest.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Scripts;
import org.rmqtt.itest.fixture.Tools;

/** Five MQTT 5.0 libraries accept the lowest and the highest value of each key that CONNACK or PUBLISH can carry. */
@Tag("long")
class ExtremeLimitsIT {
    private static final String LISTENER = "listener.tcp.external.";
    private static final String PAYLOAD = "hello";

    @ParameterizedTest
    @CsvSource({
        "0, 1, 64, 0, 0, 1s, 0",
        "1, 1, 0, 1, 0, 0, 0",
        "2, 65535, 4GB, 65535, 65535, 49640d, 49640d",
    })
    void librariesExchangeMessages(
            int qos,
            String inflight,
            String packetSize,
            String aliases,
            String keepAlive,
            String sessionExpiry,
            String messageExpiry)
            throws Exception {
        exchange(
                qos,
                BrokerPool.broker()
                        .key(LISTENER + "max_qos_allowed", Integer.toString(qos))
                        .key(LISTENER + "max_inflight", inflight)
                        .key(LISTENER + "max_packet_size", "'" + packetSize + "'")
                        .key(LISTENER + "max_topic_aliases", aliases)
                        .key(LISTENER + "min_keepalive", keepAlive)
                        .key(LISTENER + "max_keepalive", keepAlive)
                        .key(LISTENER + "max_session_expiry_interval", "'" + sessionExpiry + "'")
                        .key(LISTENER + "message_expiry_interval", "'" + messageExpiry + "'"));
    }

    /** Not in the gate, because the libraries themselves then disconnect if the machine pauses. */
    @Test
    @Tag("soak")
    void librariesAcceptAKeepAliveOfOneSecond() throws Exception {
        exchange(
                1,
                BrokerPool.broker().key(LISTENER + "max_keepalive", "1").key(LISTENER + "keepalive_backoff", "10.0"));
    }

    private static void exchange(int qos, BrokerPool.Request settings) throws Exception {
        try (BrokerProcess broker = settings.borrow()) {
            String port = Integer.toString(broker.port());
            String level = Integer.toString(qos);
            String python = BrokerProcess.root()
                    .resolve("testing/org.rmqtt.itest/src/test/python/limits.py")
                    .toString();
            assertThat(Tools.run(broker.directory(), Tools.ownPython(), python, port, level))
                    .contains(PAYLOAD);
            assertThat(Tools.run(Scripts.installed(), "node", "limits.mjs", port, level))
                    .contains(PAYLOAD);
            String mosquitto = "mosquitto_rr -h 127.0.0.1 -p %s -q %s -t c -e c -m %s".formatted(port, level, PAYLOAD);
            assertThat(Tools.run(broker.directory(), mosquitto.split(" ", -1))).contains(PAYLOAD);
            exchangeWithPaho(broker.port(), qos);
            exchangeWithHiveMq(broker.port(), qos);
        }
    }

    private static void exchangeWithPaho(int port, int qos) throws Exception {
        try (LibraryClient client = new Paho5(port, "java", null)) {
            client.connect(false);
            client.subscribe("java", 2);
            client.publish("java", PAYLOAD, qos, false);
            assertThat(client.receive().text()).isEqualTo(PAYLOAD);
        }
    }

    private static void exchangeWithHiveMq(int port, int qos) throws InterruptedException {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildBlocking();
        client.connectWith().noSessionExpiry().send();
        try (Mqtt5BlockingClient.Mqtt5Publishes received = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("hive").send();
            client.publishWith()
                    .topic("hive")
                    .qos(MqttQos.fromCode(qos))
                    .payload(PAYLOAD.getBytes(UTF_8))
                    .send();
            assertThat(received.receive(LibraryClient.PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isPresent();
        } finally {
            client.disconnect();
        }
    }
}
