package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Tools;

/** What a single node had for its clients is there again after a kill and after an orderly end. */
@Tag("long")
class RestartIT {
    private static final long PATIENCE_SECONDS = 30;

    @TempDir
    Path directory;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    /** A broker that has not started; each one goes on with what the one before has kept. */
    BrokerProcess.Builder broker() throws Exception {
        return BrokerProcess.in(directory).key("listener.tcp.external.delayed_publish", "true");
    }

    @Test
    void sessionsWillsRetainedAndDelayedMessagesAreThereAgain() throws Exception {
        BrokerProcess broker = broker().start();
        try {
            subscribe(broker.port());
            for (String end : List.of("kill", "orderly end")) {
                leave(broker.port(), end);
                if (end.equals("kill")) {
                    broker.close();
                } else {
                    assertThat(broker.terminate()).isZero();
                }
                broker = broker().start();
                find(broker.port(), end);
            }
        } finally {
            broker.close();
        }
    }

    /** A session with a subscription that has every option, and a shared one. */
    private void subscribe(int port) throws Exception {
        Mqtt5AsyncClient client = connect(port, false);
        client.subscribeWith()
                .topicFilter("all/#")
                .qos(MqttQos.AT_LEAST_ONCE)
                .noLocal(true)
                .retainAsPublished(true)
                .retainHandling(Mqtt5RetainHandling.DO_NOT_SEND)
                .send()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        client.subscribeWith()
                .topicFilter("$share/group/shared")
                .qos(MqttQos.AT_LEAST_ONCE)
                .send()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        client.disconnect().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        mosquitto("mosquitto_sub", port, "-i", "mosquitto", "-c", "-q", "2", "-E");
    }

    private Mqtt5AsyncClient connect(int port, boolean present) throws Exception {
        Mqtt5AsyncClient client = Mqtt5Client.builder()
                .identifier("stays")
                .serverHost("127.0.0.1")
                .serverPort(port)
                .buildAsync();
        client.publishes(MqttGlobalPublishFilter.ALL, message -> received.add(text(message)));
        boolean isPresent = client.connectWith()
                .cleanStart(false)
                .sessionExpiryInterval(3600)
                .send()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .isSessionPresent();
        assertThat(isPresent).isEqualTo(present);
        return client;
    }

    private static String text(Mqtt5Publish message) {
        return message.getTopic() + "=" + new String(message.getPayloadAsBytes(), StandardCharsets.UTF_8)
                + (message.isRetain() ? " retained" : "");
    }

    private String mosquitto(String program, int port, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(program, "-h", "127.0.0.1", "-p", "" + port, "-t", "mosquitto"));
        command.addAll(List.of(more));
        return Tools.run(directory, command.toArray(String[]::new)).strip();
    }

    /** What is owed when the process ends; a client with a will is connected then. */
    private void leave(int port, String end) throws Exception {
        Mqtt5Client.builder()
                .identifier("dies")
                .serverHost("127.0.0.1")
                .serverPort(port)
                .buildAsync()
                .connectWith()
                .sessionExpiryInterval(3600)
                .willPublish()
                .topic("all/will")
                .payload(end.getBytes(StandardCharsets.UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .delayInterval(1)
                .applyWillPublish()
                .send()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        try (Client publisher = Client.clean("publisher", port)) {
            publisher.retain("kept/a", "old");
            publisher.retain("kept/a", end);
            publisher.retain("kept/b", end);
            publisher.retain("kept/b", "");
            publisher.publish("all/waiting", end, 2);
            // it may come due as the process is killed, and comes twice then with QoS 1
            publisher.publish("$delayed/1/all/late", end, 2);
            publisher.publish("$delayed/3600/all/much/later", end, 1);
        }
        mosquitto("mosquitto_pub", port, "-q", "2", "-m", end);
    }

    private void find(int port, String end) throws Exception {
        Mqtt5AsyncClient client = connect(port, true);
        client.publishWith().topic("all/own").qos(MqttQos.AT_LEAST_ONCE).send().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        try (Client other = Client.clean("other", port)) {
            other.retain("all/new", end);
            other.publish("shared", end, 1);
            other.subscribe("kept/#", 1);
            assertThat(other.rest()).containsExactly("kept/a=" + end);
        }
        List<String> messages = new ArrayList<>();
        while (messages.size() < 5) {
            String next = received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            assertThat(next).as("after " + messages).isNotNull();
            messages.add(next);
        }
        assertThat(messages)
                .containsExactlyInAnyOrder(
                        "all/waiting=" + end,
                        "all/will=" + end,
                        "all/late=" + end,
                        "all/new=" + end + " retained",
                        "shared=" + end);
        client.disconnect().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(mosquitto("mosquitto_sub", port, "-i", "mosquitto", "-c", "-q", "2", "-C", "1"))
                .isEqualTo(end);
    }
}
