package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;
import org.rmqtt.test.support.process.ChildProcess;

@Tag("long")
@HeavyLoad
class KafkaIT extends Outages {

    private final int securePort = BrokerProcess.freePort();

    /** The server listens on the first port, and advertises the second. */
    private final int proxiedPort = BrokerProcess.freePort();

    private final int proxyPort = BrokerProcess.freePort();

    private final TokenIssuer issuer = new TokenIssuer();

    KafkaIT() throws IOException, GeneralSecurityException {
        super("kafka", true);
    }

    @Override
    ChildProcess server() throws Exception {
        Certificates.AUTHORITY.files(folder);
        String jwks = Files.writeString(folder.resolve("jwks.json"), issuer.jwks())
                .toUri()
                .toString();
        Files.writeString(
                folder.resolve("both.pem"),
                Files.readString(folder.resolve("node.key")) + Files.readString(folder.resolve("node.pem")));
        Files.writeString(folder.resolve("kafka.properties"), """
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=127.0.0.1:%2$d
listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d,SASL_SSL://127.0.0.1:%3$d,PROXIED://127.0.0.1:%5$d
advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d,SASL_SSL://127.0.0.1:%3$d,PROXIED://127.0.0.1:%6$d
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,PROXIED:PLAINTEXT
sasl.enabled.mechanisms=PLAIN,OAUTHBEARER
listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="kafka";
listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler
sasl.oauthbearer.jwks.endpoint.url=%4$s
sasl.oauthbearer.expected.audience=kafka
sasl.oauthbearer.expected.issuer=idp
listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_anna='a";b';
ssl.keystore.type=PEM
ssl.keystore.location=both.pem
log.dirs=kafka
num.partitions=3
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
""".formatted(
                        port, BrokerProcess.freePort(), securePort, jwks, proxiedPort, proxyPort));
        Tools.run(
                folder,
                Jvm.server(
                                "kafka",
                                "kafka.tools.StorageTool format --standalone -t AAAAAAAAAAAAAAAAAAAAAQ -c kafka.properties")
                        .toArray(String[]::new));
        return ChildProcess.in(
                        folder,
                        Jvm.server(
                                "kafka",
                                "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + jwks
                                        + " kafka.Kafka kafka.properties"))
                .readyOnOutput("Kafka Server started");
    }

    @Override
    String address() {
        return "servers = '127.0.0.1:" + port + "'";
    }

    @Override
    String outEntry() {
        return "remote.topic = 'out'";
    }

    @Override
    String inEntry() {
        return "remote.topic = 'in'; remote.group_id = 'g'; remote.offset = 'beginning'";
    }

    private KafkaConsumer<String, String> consumer(String topic) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", "127.0.0.1:" + port, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(IntStream.range(0, 3)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList());
        return consumer;
    }

    private ConsumerRecord<String, String> first(String topic) {
        try (var consumer = consumer(topic)) {
            return consumer.poll(Duration.ofMinutes(1)).iterator().next();
        }
    }

    @Override
    List<String> stored() throws Exception {
        return stored("out", ALL, "");
    }

    /** The numbers in a topic, without the padding that follows each. */
    private List<String> stored(String topic, int count, String padding) throws Exception {
        try (var consumer = consumer(topic)) {
            return Numbers.read(count, () -> {
                List<String> some = new ArrayList<>();
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> some.add(record.value().replace(padding, "")));
                return some;
            });
        }
    }

    @Override
    void produce(List<String> texts) throws Exception {
        send(texts.stream()
                .map(text -> new ProducerRecord<>("in", Numbers.client(text), text))
                .toList());
    }

    private void send(List<ProducerRecord<String, String>> records) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", "127.0.0.1:" + port, "max.in.flight.requests.per.connection", 1),
                new StringSerializer(),
                new StringSerializer())) {
            for (Future<?> each : records.stream().map(producer::send).toList()) {
                each.get();
            }
        }
    }

    @Test
    void aRecordHasKeyAndHeadersAndComesBackWithItsProperties() throws Exception {
        broker.set(
                egress,
                bridge("rich")
                        + entry(
                                "local.topic_filter = 'a/#'; remote.topic = 'to-${local.topic}'; remote.skip_levels = 1; remote.properties.site = 'at ${level.2}'")
                        + entry(
                                "local.topic_filter = 'a/#'; remote.topic = 'json'; remote.schema = 'json'; remote.key = 'none'; remote.partition = 2"));
        broker.set(
                ingress,
                bridge("rich")
                        + entry(
                                "remote.topic = 'to-b-c'; remote.group_id = 'rich'; remote.offset = 'beginning'; local.topic = 'back/${kafka.key}'"));
        try (Probe probe = new Probe("anna", broker.port(), "back/#")) {
            probe.publishRich("a/b/c");
            assertThat(Probe.users(probe.nextRich("back/anna"))).containsEntry("_message_key", "anna");
        }
        Map<String, String> headers = Stream.of(first("to-b-c").headers().toArray())
                .collect(Collectors.toMap(header -> header.key(), header -> new String(header.value(), UTF_8)));
        assertThat(headers)
                .containsAllEntriesOf(Map.of(
                        "from_type",
                        "custom",
                        "from_node",
                        "1",
                        "from_clientid",
                        "anna",
                        "from_username",
                        "undefined",
                        "qos",
                        "2",
                        "retain",
                        "false",
                        "dup",
                        "false",
                        "topic",
                        "b/c",
                        "site",
                        "at b"))
                .containsKeys("ts", "time", "from_ipaddress", "rmqtt-id");
        ConsumerRecord<String, String> json = first("json");
        assertThat(json.key()).isNull();
        assertThat(json.partition()).isEqualTo(2);
        assertThat(json.value()).contains("\"topic\":\"a/b/c\"", "\"payload\":\"rich\",\"encoding\":\"plain\"");
    }

    /** Kafka accepts any sequence number from a producer that is new to a partition, and then rejects all earlier ones. */
    @Test
    void aFirstBatchThatIsRetriedIsNotOvertaken() throws Exception {
        List<String> texts = Numbers.texts(0, 20);
        String padding = " ".repeat(100_000);
        String settings = Bridged.bridge("retried", "servers = '127.0.0.1:" + proxyPort + "'; paused = true")
                + entry("local.topic_filter = 'retried'; remote.topic = 'retried'; remote.partition = 0");
        try (KafkaProxy proxy = new KafkaProxy(proxyPort, proxiedPort);
                Probe probe = new Probe("p", broker.port())) {
            broker.set(egress, settings);
            for (String text : texts) {
                probe.publish("retried", text + padding);
            }
            broker.set(egress, settings.replace("paused = true", "paused = false"));

            broker.await(egress + "/retried", "sent", texts.size());
            assertThat(stored("retried", texts.size(), padding)).isEqualTo(texts);
            assertThat(proxy.hasCorrupted()).isTrue();
        }
    }

    @Test
    void whatKafkaNeverTakesStopsNothing() throws Exception {
        broker.set(egress, bridge("bad") + entry("local.topic_filter = 'bad/#'; remote.topic = '${local.topic}'"));
        try (Probe probe = new Probe("p", broker.port(), "dead")) {
            probe.publish("bad/a b", "1").publish("bad/ok", "x".repeat(2 << 20)).publish("bad/ok", "3");
            assertThat(Probe.users(probe.next()))
                    .containsEntry("topic", "bad/a b")
                    .containsEntry("reason", "invalid Kafka topic name bad-a b");
            assertThat(Probe.users(probe.next()).get("reason")).contains("max.request.size");
        }
        assertThat(first("bad-ok").value()).isEqualTo("3");
        broker.await(egress + "/bad", "refused", 2);
    }

    @Test
    void anOffsetCountsOnceAndAKeyThatIsNoTopicIsADeadLetter() throws Exception {
        send(Stream.of("a", "#", "c")
                .map(key -> new ProducerRecord<>("fixed", 1, key, key))
                .toList());
        String entry = entry(
                "remote.topic = 'fixed'; remote.group_id = 'fixed'; remote.start_partition = 1; remote.offset = '-2'; local.topic = 'f/${kafka.key}'");
        try (Probe probe = new Probe("p", broker.port(), "f/#", "dead")) {
            broker.set(ingress, bridge("fixed") + entry);
            assertThat(List.of(probe.nextText(), probe.nextText())).containsExactly("dead=#", "f/c=c");
            broker.set(ingress, bridge("fixed", "timeout = '20s'") + entry);
            send(List.of(new ProducerRecord<>("fixed", 1, "d", "d")));
            assertThat(probe.nextText()).isEqualTo("f/d=d");
        }
    }

    @Test
    void theNamesOfLibrdkafkaLogInAndCompress() throws Exception {
        String secure = "servers = '127.0.0.1:" + securePort
                + "'; [bridges.properties]; 'security.protocol' = 'sasl_ssl'; 'sasl.mechanisms' = 'PLAIN'; 'sasl.username' = 'anna'; 'message.timeout.ms' = '5000'; 'no.such' = 1; 'ssl.ca.location' = '"
                + folder.resolve("authority.pem") + "'; ";
        List<String> codecs = List.of("zstd", "lz4", "snappy", "gzip");
        broker.set(
                egress,
                codecs.stream()
                                .map(codec -> Bridged.bridge(
                                                codec,
                                                secure + "'sasl.password' = 'a\";b'; 'compression.codec' = '" + codec
                                                        + "'")
                                        + entry("local.topic_filter = 'z'; remote.topic = '" + codec + "'"))
                                .collect(Collectors.joining())
                        + Bridged.bridge("wrong", secure + "'sasl.password' = 'not-hers'"));
        try (Probe probe = new Probe("p", broker.port())) {
            probe.publish("z", "packed");
        }
        for (String codec : codecs) {
            broker.await(egress + "/" + codec, "sent", 1);
            assertThat(first(codec).value()).isEqualTo("packed");
        }
        broker.awaitError(egress + "/wrong", "Invalid username or password");
        assertThat(broker.process.output())
                .contains("ignores the Kafka property no.such")
                .doesNotContain("not-hers");
        assertThat(broker.api.get("/plugins/1/rmqtt-bridge-egress-kafka/config").text())
                .contains("anna")
                .doesNotContain("not-hers");
    }

    @Test
    void logsInWithOauthClientCredentials() throws Exception {
        HttpServer idp = issuer.serve("bridge:its-secret");
        try (Probe probe = new Probe("p", broker.port())) {
            broker.set(
                    egress,
                    Bridged.bridge(
                                    "oauth",
                                    "servers = '127.0.0.1:" + securePort
                                            + "'; [bridges.properties]; 'security.protocol' = 'sasl_ssl'; 'ssl.ca.location' = '"
                                            + folder.resolve("authority.pem")
                                            + "'; 'sasl.oauthbearer.method' = 'oidc'; 'sasl.oauthbearer.client.id' = 'bridge'; 'sasl.oauthbearer.client.secret' = 'its-secret'; "
                                            + "'sasl.oauthbearer.token.endpoint.url' = 'http://127.0.0.1:"
                                            + idp.getAddress().getPort() + "/token'")
                            + entry("local.topic_filter = 'oauth'; remote.topic = 'oauth'"));
            probe.publish("oauth", "in");
            broker.await(egress + "/oauth", "sent", 1);
        } finally {
            idp.stop(0);
        }
        assertThat(broker.process.output()).doesNotContain("its-secret");
    }

    @Test
    void aTlsPortIsNamedAsSuch() throws Exception {
        broker.set(egress, Bridged.bridge("plain", "servers = '127.0.0.1:" + securePort + "'"));
        broker.awaitError(egress + "/plain", "the server seems to expect TLS");
    }

    @Test
    void aTopicThatCannotBeCreatedHoldsUpNoOther() throws Exception {
        broker.set(
                egress,
                bridge("names", "timeout = '1h'") + entry("local.topic_filter = 'n/#'; remote.topic = '${level.2}'"));
        try (Probe probe = new Probe("p", broker.port(), "dead")) {
            probe.publish("n/x_y", "1");
            broker.await(egress + "/names", "sent", 1);
            probe.publish("n/x.y", "2").publish("n/z", "3");
            assertThat(Probe.users(probe.next()).get("reason")).contains("collides");
            broker.await(egress + "/names", "sent", 2);
        }
    }

    @Test
    void theOffsetOfAQuietPartitionIsCommittedAgain() throws Exception {
        send(List.of(new ProducerRecord<>("quiet", 0, "k", "v")));
        broker.set(
                ingress,
                bridge("quiet", "properties.'auto.commit.interval.ms' = 100")
                        + entry(
                                "remote.topic = 'quiet'; remote.group_id = 'quiet'; remote.start_partition = 0; remote.offset = 'beginning'"));
        TopicPartition partition = new TopicPartition("quiet", 0);
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + port))) {
            broker.await(ingress + "/quiet", "received", 1);
            for (int expiry = 0; expiry < 3; expiry++) {
                Await.await("the offset")
                        .until(
                                () -> admin.listConsumerGroupOffsets("quiet")
                                        .partitionsToOffsetAndMetadata()
                                        .get()
                                        .get(partition),
                                offset -> offset != null && offset.offset() == 1);
                admin.deleteConsumerGroupOffsets("quiet", Set.of(partition))
                        .all()
                        .get();
            }
        }
    }

    @Test
    void compressedRecordsCannotExhaustTheHeap() throws Exception {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "compression.type",
                "zstd",
                "max.request.size",
                1 << 30,
                "buffer.memory",
                1 << 30);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            String megabytes = "x".repeat(4 << 20);
            for (int i = 0; i < 80; i++) {
                producer.send(new ProducerRecord<>("packed", 0, "k", megabytes)).get();
            }
            producer.send(new ProducerRecord<>("packed", 0, "k", megabytes.repeat(9)))
                    .get();
        }
        broker.set(
                ingress,
                bridge("packed")
                        + entry(
                                "remote.topic = 'packed'; remote.group_id = 'packed'; remote.start_partition = 0; remote.offset = 'beginning'"));
        JsonObject bridge = broker.await(ingress + "/packed", "state", "down");
        broker.set(ingress, "");
        assertThat(bridge.get("last_error").getAsString()).contains("exceed");
        assertThat(bridge.get("received").getAsInt()).isEqualTo(80);
    }
}
