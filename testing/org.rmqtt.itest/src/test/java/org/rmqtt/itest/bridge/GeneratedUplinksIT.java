package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.test.support.UplinkCase;
import org.rmqtt.test.support.process.ChildProcess;

/** Measures MQTT bridges with default settings on generated links to Mosquitto, all at the same time. The links limit the speed, and not the CPU. */
@Tag("soak")
class GeneratedUplinksIT {
    private static final String PLUGIN = "egress-mqtt";
    private static final List<String> SCHEMES = List.of("tcp", "tls", "ws");

    @TempDir
    Path directory;

    private final Map<String, Integer> ports = new HashMap<>();

    @Test
    void aBacklogIsSentOnceAndFillsTheLink() throws Exception {
        List<Run> runs = new ArrayList<>();
        try (ChildProcess mosquitto = mosquitto();
                Bridged broker = broker();
                Client publisher = Client.clean("publisher", broker.port())) {
            mosquitto.start();
            Mqtt5AsyncClient reader = Mqtt5Client.builder()
                    .serverHost("127.0.0.1")
                    .serverPort(ports.get("tcp"))
                    .buildAsync();
            reader.connect().join();
            // the links of the results in the manual; the simulation draws new ones
            for (long seed = 1; seed <= Integer.getInteger("rmqtt.uplinks", 48); seed++) {
                runs.add(new Run(UplinkCase.of(seed), Integer.toString(runs.size())));
            }
            String bridges = runs.stream().map(Run::settings).collect(Collectors.joining());
            broker.set(PLUGIN, bridges);
            for (Run run : runs) {
                reader.subscribeWith()
                        .topicFilter(run.name + "/#")
                        .qos(MqttQos.AT_MOST_ONCE)
                        .callback(message -> run.arrived(message.getTopic().toString()))
                        .send()
                        .join();
                run.publish(publisher);
            }
            broker.set(PLUGIN, bridges.replace("paused = true", "paused = false"));
            CompletableFuture.allOf(runs.stream().map(run -> run.done).toArray(CompletableFuture[]::new))
                    .completeOnTimeout(null, 8, TimeUnit.MINUTES)
                    .join();
            reader.disconnect().join();
            assertAll(runs.stream().map(run -> () -> run.check(broker)));
        } finally {
            runs.forEach(run -> run.proxy.close());
        }
    }

    private Bridged broker() throws Exception {
        Bridged broker = new Bridged(directory.resolve("broker"), PLUGIN);
        broker.builder().jvm("-Xmx1g");
        return broker.start();
    }

    /** It rejects the bad message for its topic in MQTT 5.0, and for its RETAIN flag in MQTT 3, with a disconnect. */
    private ChildProcess mosquitto() throws Exception {
        for (String scheme : SCHEMES) {
            ports.put(scheme, BrokerProcess.freePort());
        }
        Certificates.AUTHORITY.files(directory);
        Files.writeString(directory.resolve("acl"), "topic deny +/bad\ntopic readwrite #\n");
        Files.writeString(directory.resolve("mosquitto.conf"), """
                user %s
                allow_anonymous true
                acl_file acl
                retain_available false
                max_queued_messages 1000000
                set_tcp_nodelay true
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile node.pem
                keyfile node.key
                listener %d 127.0.0.1
                protocol websockets
                socket_domain ipv4
                """.formatted(
                        System.getProperty("user.name"), ports.get("tcp"), ports.get("tls"), ports.get("ws")));
        return ChildProcess.in(directory, "mosquitto", "-c", "mosquitto.conf").readyOnOutput(" running");
    }

    private final class Run {
        final String name;
        final LinkProxy proxy;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        private final UplinkCase link;
        private final String scheme;
        private final Set<String> topics = new HashSet<>();
        private long firstNanos;
        private long lastNanos;

        Run(UplinkCase link, String name) {
            this.link = link;
            this.name = name;
            scheme = SCHEMES.get(Math.floorMod(link.seed(), SCHEMES.size()));
            proxy = new LinkProxy(Duration.ofMillis(link.roundTripMillis()), link.kbit() * 125L);
        }

        String settings() {
            return """
                    [[bridges]]
                    enable = true
                    paused = true
                    name = '%s'
                    server = '%s://localhost:%d'
                    root_cert = '%s'
                    mqtt_ver = '%s'
                    """.formatted(
                                    name,
                                    scheme,
                                    proxy.open(ports.get(scheme)),
                                    directory.resolve("authority.pem"),
                                    link.isV5() ? "v5" : "v4")
                    + Bridged.entry("local.topic_filter = '" + name + "/+'; remote.qos = " + link.qos())
                    + Bridged.entry("local.topic_filter = '" + name + "'");
        }

        /** An empty message starts the clock. It has its own entry, because QoS 2 would delay it. */
        void publish(Client publisher) throws Exception {
            String payload = "x".repeat(link.payloadBytes());
            CompletableFuture<?> last = publisher.send(name, "", 1, false);
            for (int i = 0; i < link.messages(); i++) {
                if (link.hasRejection() && i == link.messages() / 2) {
                    publisher.retain(name + "/bad", "x".repeat(Math.min(2000, link.payloadBytes())));
                }
                last = publisher.send(name + "/" + i, payload, 1, false);
            }
            last.get(2, TimeUnit.MINUTES);
        }

        synchronized void arrived(String topic) {
            if (topics.add(topic)) {
                lastNanos = System.nanoTime();
                firstNanos = topics.size() == 1 ? lastNanos : firstNanos;
            }
            if (topics.size() > link.messages()) {
                done.complete(null);
            }
        }

        synchronized void check(Bridged broker) throws Exception {
            double seconds = (lastNanos - firstNanos) / 1e9;
            double traffic = link.traffic(proxy.uploadedBytes());
            var state = broker.await(PLUGIN + "/" + name, "name", name);
            String result = String.format(
                    Locale.ROOT,
                    "traffic %.2f, utilization %.2f, %s reconnects, %s, %s %s",
                    traffic,
                    link.utilization(seconds),
                    state.get("failures"),
                    scheme,
                    link,
                    state.get("last_error"));
            System.out.println(result);
            assertThat(done).as(result).isDone();
            assertThat(traffic).as(result).isLessThan(UplinkCase.MAX_TRAFFIC);
            assertThat(link.utilization(seconds - link.reconnectSeconds()))
                    .as(result)
                    .isGreaterThan(UplinkCase.MIN_UTILIZATION);
        }
    }
}
