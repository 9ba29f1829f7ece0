package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.test.support.load.HeavyLoad;
import org.rmqtt.test.support.process.ChildProcess;

@Tag("soak")
@HeavyLoad
class PulsarIT extends Outages {

    private final int securePort = BrokerProcess.freePort();

    private final int webPort = BrokerProcess.freePort();

    PulsarIT() throws IOException {
        super("pulsar", true);
    }

    @Override
    ChildProcess server() throws Exception {
        Certificates.AUTHORITY.files(folder);
        Files.writeString(
                folder.resolve("pulsar.conf"),
                Files.readString(BrokerProcess.root().resolve("testing/org.rmqtt.itest/src/test/servers/pulsar.conf"))
                        + "brokerServicePortTls=" + securePort + "\nbrokerServicePort=" + port + "\nwebServicePort="
                        + webPort + "\n");
        return ChildProcess.in(folder, Jvm.server("pulsar", """
-Dio.netty.tryReflectionSetAccessible=true -Dpulsar.allocator.pooled=false
--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util.zip=ALL-UNNAMED
--add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED
--add-opens=java.base/sun.net=ALL-UNNAMED --add-opens=java.management/sun.management=ALL-UNNAMED
--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED
org.apache.pulsar.PulsarStandaloneStarter -c pulsar.conf --no-functions-worker --no-stream-storage
-a 127.0.0.1 --bookkeeper-port=%d
""".formatted(BrokerProcess.freePort())))
                .readyOnOutput("messaging service is ready");
    }

    @Override
    void prepare(BrokerProcess.Builder builder) throws Exception {
        Path plugins = Files.createDirectories(folder.resolve("plugins"));
        Files.copy(BrokerProcess.bundle("org.rmqtt.bridge.pulsar"), plugins.resolve("pulsar.jar"));
        builder.arguments("--plugins-dir", plugins.toString());
    }

    private PulsarClient connect() throws IOException {
        return PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:" + port).build();
    }

    @Override
    String address() {
        return "servers = 'pulsar://127.0.0.1:" + port + "'";
    }

    @Override
    String outEntry() {
        return "remote.topic = 'out'";
    }

    @Override
    String inEntry() {
        return "remote.topic = 'in'";
    }

    @Override
    List<String> stored() throws Exception {
        try (PulsarClient client = connect()) {
            var reader = client.newReader()
                    .topic("out")
                    .startMessageId(MessageId.earliest)
                    .create();
            return Numbers.read(
                    ALL,
                    () -> Stream.ofNullable(reader.readNext(1, TimeUnit.SECONDS))
                            .map(message -> new String(message.getData(), UTF_8))
                            .toList());
        }
    }

    @Override
    void produce(List<String> texts) throws IOException {
        send("in", texts);
    }

    private void send(String topic, List<String> texts) throws IOException {
        try (PulsarClient client = connect()) {
            Producer<byte[]> producer = client.newProducer().topic(topic).create();
            texts.stream()
                    .map(text -> producer.newMessage()
                            .property("to", "p")
                            .value(text.getBytes(UTF_8))
                            .sendAsync())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private Message<byte[]> first(String topic) throws IOException {
        try (PulsarClient client = connect()) {
            return client.newReader()
                    .topic(topic)
                    .startMessageId(MessageId.earliest)
                    .create()
                    .readNext(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void aTopicOfATemplateHasKeysAndPropertiesAndIsFoundByAPattern() throws Exception {
        broker.set(
                egress,
                bridge("rich")
                        + entry(
                                "local.topic_filter = 'a/#'; remote.topic = 'to-${local.topic}'; remote.forward_all_from = true; remote.forward_all_publish = true; remote.ordering_key = {type = 'random', len = 7}; remote.options.compression = 'zstd'; remote.options.metadata = {site = 'north'}")
                        + entry("local.topic_filter = 'large'; remote.topic = 'large'"));
        broker.set(
                ingress,
                bridge("rich")
                        + entry(
                                "remote.topic_regex = 'to-a'; remote.topic_refresh_interval = '1s'; remote.options.initial_position = 'earliest'; local.topic = 'back/${remote.topic}'"));
        try (Probe probe = new Probe("anna", broker.port(), "back/#", "dead")) {
            probe.publish("large", "x".repeat(6 << 20)).publish("large", "small");
            broker.await(egress + "/rich", "refused", 1);
            assertThat(Probe.users(probe.next())).containsEntry("topic", "large");
            probe.publishRich("a/b");
            probe.nextRich("back/persistent://public/default/to-a-b");
        }
        Message<byte[]> message = first("to-a-b");
        assertThat(message.getKey()).isEqualTo("anna");
        assertThat(message.getOrderingKey()).hasSize(7);
        assertThat(message.getProperties())
                .containsAllEntriesOf(Map.of("topic", "a/b", "from_clientid", "anna", "site", "north"));
    }

    @Test
    void jsonNamesTopicsAndPayloadAndWhatIsNoneGoesBack() throws Exception {
        broker.set(
                ingress,
                bridge("json")
                        + entry(
                                "remote.topics = ['json']; remote.subscription_type = 'shared'; remote.dead_letter_policy = {max_redeliver_count = 1, dead_letter_topic = 'rejects'}; remote.payload_format = 'json'; remote.payload_path = 'msg/0'; local.topics = ['j/${remote.payload.for/all}', 'j/${remote.properties.to}', 'j/${remote.properties.none}']"));
        broker.await(ingress + "/json", "state", "connected");
        try (Probe probe = new Probe("p", broker.port(), "j/#")) {
            send("json", List.of("{no", "{\"for\":{\"all\":[\"x\",\"y\"]},\"qos\":1,\"msg\":[{\"n\":1}]}"));
            for (String topic : List.of("j/x", "j/y", "j/p")) {
                Mqtt5Publish message = probe.next();
                assertThat(Probe.text(message)).isEqualTo(topic + "={\"n\":1}");
                assertThat(message.getQos().getCode()).isOne();
                assertThat(Probe.users(message)).doesNotContainKey("to");
            }
        }
        assertThat(first("rejects").getData()).asString().isEqualTo("{no");
    }

    @Test
    void theBundleHasWhatTlsAndLogInsNeed() throws Exception {
        String at = "servers = 'pulsar+ssl://localhost:" + securePort + "'; cert_chain_file = '"
                + folder.resolve("authority.pem") + "'; ";
        broker.set(
                egress,
                Bridged.bridge("tls", at + "auth.name = 'token'; auth.data = 'of-the-test'")
                        + entry("local.topic_filter = 'tls'; remote.topic = 'tls'")
                        + Bridged.bridge(
                                "oauth",
                                at + "auth.name = 'oauth2'; auth.data = '{\"issuer_url\":\"http://127.0.0.1:"
                                        + BrokerProcess.freePort()
                                        + "\",\"credentials_url\":\"data:application/json,{}\"}'"));
        try (Probe probe = new Probe("p", broker.port())) {
            probe.publish("tls", "secure");
        }
        broker.await(egress + "/tls", "sent", 1);
        broker.awaitError(egress + "/oauth", "OAuth 2.0 server metadata");
    }

    @Test
    void aBurstOnANonPersistentTopicArrivesWhole() throws Exception {
        String topic = "non-persistent://public/default/burst";
        broker.set(ingress, bridge("burst") + entry("remote.topic = '" + topic + "'; local.topic = 'burst'"));
        broker.await(ingress + "/burst", "state", "connected");
        try (PulsarClient client = connect()) {
            Producer<byte[]> producer =
                    client.newProducer().topic(topic).enableBatching(false).create();
            // small enough for the server's socket buffer, beyond which it drops messages for any consumer
            for (int burst = 1; burst <= 5; burst++) {
                Stream.generate(() -> producer.sendAsync(new byte[1]))
                        .limit(100)
                        .toList()
                        .forEach(CompletableFuture::join);
                broker.await(ingress + "/burst", "received", 100 * burst);
            }
        }
    }

    @Test
    void aTerminatedTopicHoldsUpNoOther() throws Exception {
        broker.set(egress, bridge("ended") + entry("local.topic_filter = 'e/#'; remote.topic = 'e-${level.2}'"));
        try (Probe probe = new Probe("p", broker.port(), "dead")) {
            probe.publish("e/old", "1");
            broker.await(egress + "/ended", "sent", 1);
            HttpRequest terminate = HttpRequest.newBuilder(URI.create(
                            "http://127.0.0.1:" + webPort + "/admin/v2/persistent/public/default/e-old/terminate"))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(terminate, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
            for (String text : List.of("2", "3")) {
                assertThat(probe.publish("e/old", text).publish("e/new", text).nextText())
                        .isEqualTo("dead=" + text);
            }
            broker.await(egress + "/ended", "sent", 3);
            broker.await(egress + "/ended", "state", "connected");
        }
    }

    @Test
    void aTlsPortIsNamedAsSuch() throws Exception {
        broker.set(
                egress, Bridged.bridge("plain", "timeout = '1s'; servers = 'pulsar://127.0.0.1:" + securePort + "'"));
        broker.awaitError(egress + "/plain", "the server seems to expect TLS");
    }
}
