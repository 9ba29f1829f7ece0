package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.io.IOException;
import java.util.Date;
import java.util.concurrent.TimeUnit;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.eclipse.tahu.message.SparkplugBPayloadDecoder;
import org.eclipse.tahu.message.SparkplugBPayloadEncoder;
import org.eclipse.tahu.message.model.MessageType;
import org.eclipse.tahu.message.model.Metric;
import org.eclipse.tahu.message.model.MetricDataType;
import org.eclipse.tahu.message.model.SparkplugBPayload;
import org.eclipse.tahu.message.model.Topic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.Await;

/** The plug-in rmqtt-sparkplug against Sparkplug 3.0 section 10.1.4. Eclipse Tahu makes the topics, and encodes and decodes the payloads. */
class SparkplugIT {
    private static final String NAME = "rmqtt-sparkplug";
    private static final String CERTIFICATES = "$sparkplug/certificates/";
    private static final Date CONNECT_TIME = new Date(1_000_000_000_000L);

    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerPool.broker().plugin(NAME, "").plugin("rmqtt-acl", """
                        disconnect_if_pub_rejected = false
                        rules = [["deny", "all", "publish", ["spBv1.0/+/NBIRTH/denied"]], ["allow", "all"]]
                        """).borrow();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String topic(String group, String node, MessageType type) {
        return new Topic("spBv1.0", group, node, type).toString();
    }

    private static byte[] payload(long bdSeq) throws Exception {
        return new SparkplugBPayloadEncoder()
                .getBytes(
                        new SparkplugBPayload.SparkplugBPayloadBuilder()
                                .setTimestamp(CONNECT_TIME)
                                .addMetric(new Metric.MetricBuilder("bdSeq", MetricDataType.Int64, bdSeq)
                                        .timestamp(CONNECT_TIME)
                                        .createMetric())
                                .createPayload(),
                        false);
    }

    private static SparkplugBPayload decode(Mqtt5Publish message) throws Exception {
        return new SparkplugBPayloadDecoder().buildFromByteArray(message.getPayloadAsBytes(), null);
    }

    /** An Edge Node on MQTT 3.1.1, with its NDEATH as the will. */
    private record EdgeNode(MqttClient client) implements AutoCloseable {
        static EdgeNode connect(String group, byte[] death) throws Exception {
            MqttClient client = new MqttClient("tcp://127.0.0.1:" + broker.port(), group, new MemoryPersistence());
            MqttConnectOptions options = new MqttConnectOptions();
            options.setWill(topic(group, "edge", MessageType.NDEATH), death, 1, false);
            client.connect(options);
            return new EdgeNode(client);
        }

        void publish(String topic, byte[] payload) throws MqttException {
            client.publish(topic, payload, 0, false);
        }

        /** Drops the connection without DISCONNECT. */
        @Override
        public void close() throws MqttException {
            client.disconnectForcibly(0, 1, false);
            client.close();
        }
    }

    /** A Host Application on MQTT 5.0. */
    private record Host(Mqtt5BlockingClient client, Mqtt5BlockingClient.Mqtt5Publishes received)
            implements AutoCloseable {
        static Host subscribe(String filter) {
            Mqtt5BlockingClient client = Mqtt5Client.builder()
                    .serverHost("127.0.0.1")
                    .serverPort(broker.port())
                    .buildBlocking();
            client.connect();
            Host host = new Host(client, client.publishes(MqttGlobalPublishFilter.ALL));
            client.subscribeWith().topicFilter(filter).send();
            return host;
        }

        Mqtt5Publish next() throws InterruptedException {
            return received.receive(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).orElseThrow();
        }

        @Override
        public void close() {
            received.close();
            client.disconnect();
        }
    }

    /** [tck-id-conformance-mqtt-aware-store], and the statements on the topic and RETAIN of NBIRTH and DBIRTH. */
    @Test
    void aLateHostReceivesTheLatestBirthsAsRetainedCertificates() throws Exception {
        String nodeBirth = topic("plant", "edge", MessageType.NBIRTH);
        String deviceBirth = new Topic("spBv1.0", "plant", "edge", "pump", MessageType.DBIRTH).toString();
        try (Host ordinary = Host.subscribe(nodeBirth);
                Host live = Host.subscribe(CERTIFICATES + deviceBirth);
                EdgeNode edge = EdgeNode.connect("plant", payload(2))) {
            edge.publish(nodeBirth, payload(1));
            edge.publish(nodeBirth, payload(2));
            edge.publish(deviceBirth, payload(3));
            assertThat(ordinary.next().getPayloadAsBytes()).isEqualTo(payload(1));
            assertThat(live.next().getPayloadAsBytes()).isEqualTo(payload(3));
        }
        try (Host node = Host.subscribe("$sparkplug/certificates/spBv1.0/plant/NBIRTH/edge");
                Host device = Host.subscribe("$sparkplug/certificates/spBv1.0/plant/DBIRTH/edge/pump")) {
            assertCertificate(node.next(), 2);
            assertCertificate(device.next(), 3);
        }
    }

    private static void assertCertificate(Mqtt5Publish certificate, long bdSeq) throws Exception {
        assertThat(certificate.isRetain()).isTrue();
        assertThat(certificate.getMessageExpiryInterval()).isEmpty();
        assertThat(decode(certificate).getMetrics())
                .extracting(Metric::getValue)
                .containsExactly(bdSeq);
    }

    @Test
    void onlyAnAuthorizedBirthBecomesACertificate() throws Exception {
        String birth = topic("strict", "edge", MessageType.NBIRTH);
        try (Host host = Host.subscribe(CERTIFICATES + "spBv1.0/strict/#");
                EdgeNode edge = EdgeNode.connect("strict", payload(0))) {
            edge.publish(topic("strict", "denied", MessageType.NBIRTH), payload(1));
            edge.publish(topic("strict", "edge", MessageType.NDATA), payload(2));
            edge.publish(birth + "/extra", payload(3));
            edge.publish(CERTIFICATES + birth, payload(4));
            edge.publish(birth, new byte[0]);
            edge.publish(birth, payload(5));
            assertThat(host.next().getPayloadAsBytes()).isEqualTo(payload(5));
        }
    }

    /** [tck-id-conformance-mqtt-aware-ndeath-timestamp] */
    @Test
    void anNdeathWillHasTheTimeOfItsPublicationUnlessThatIsDisabled() throws Exception {
        try (Host host = Host.subscribe(topic("dying", "edge", MessageType.NDEATH))) {
            EdgeNode edge = EdgeNode.connect("dying", payload(7));
            edge.publish(topic("dying", "edge", MessageType.NDEATH), payload(6));
            assertThat(host.next().getPayloadAsBytes()).isEqualTo(payload(6));
            Date lost = new Date();
            edge.close();
            Mqtt5Publish will = host.next();
            SparkplugBPayload death = decode(will);
            assertThat(will.getQos()).isEqualTo(MqttQos.AT_LEAST_ONCE);
            assertThat(death.getTimestamp()).isBetween(lost, new Date(), true, true);
            assertThat(death.getMetrics()).singleElement().satisfies(metric -> {
                assertThat(metric.getValue()).isEqualTo(7L);
                assertThat(metric.getTimestamp()).isEqualTo(CONNECT_TIME);
            });

            int mark = broker.mark();
            broker.plugin(NAME, "replace_death_timestamp = false\n");
            broker.awaitLine(mark, line -> line.contains(NAME + ": replace_death_timestamp = false"));
            EdgeNode.connect("dying", payload(8)).close();
            assertThat(host.next().getPayloadAsBytes()).isEqualTo(payload(8));
        }
    }
}
