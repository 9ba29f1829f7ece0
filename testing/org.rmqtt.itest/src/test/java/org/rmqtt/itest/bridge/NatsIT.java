package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.entry;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamSubscription;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.process.ChildProcess;

@SuppressWarnings("try") // a connection of NATS may be interrupted while it closes
@Tag("long")
class NatsIT extends Outages {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    NatsIT() throws IOException {
        super("nats", true);
    }

    @Override
    ChildProcess server() throws IOException {
        return ChildProcess.in(folder, "nats-server", "-a", "127.0.0.1", "-p", "" + port, "-js", "-sd", "nats")
                .readyOnOutput("Server is ready");
    }

    private Connection connect() throws Exception {
        return Nats.connect("nats://127.0.0.1:" + port);
    }

    private void stream(String name) throws Exception {
        try (Connection nats = connect()) {
            nats.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .subjects(name + ".>")
                            .maximumMessageSize(2000)
                            .duplicateWindow(Duration.ofHours(1))
                            .build());
        }
    }

    @Override
    String address() {
        return "servers = 'nats://127.0.0.1:" + port + "'";
    }

    @Override
    String outEntry() throws Exception {
        stream("out");
        stream("in");
        return "remote.topic = '${local.topic}'";
    }

    @Override
    String inEntry() {
        return "remote.topic = 'in.>'; remote.durable = 'broker'";
    }

    @Override
    boolean knowsIds() {
        return true;
    }

    @Override
    List<String> stored() throws Exception {
        try (Connection nats = connect()) {
            JetStreamSubscription all = nats.jetStream()
                    .subscribe(
                            "out.>",
                            PushSubscribeOptions.builder().ordered(true).build());
            return Numbers.read(
                    ALL,
                    () -> Stream.ofNullable(all.nextMessage(1000))
                            .map(message -> new String(message.getData(), UTF_8))
                            .toList());
        }
    }

    @Override
    void produce(List<String> texts) throws Exception {
        try (Connection nats = connect()) {
            JetStream stream = nats.jetStream();
            texts.stream()
                    .map(text -> stream.publishAsync("in.all", text.getBytes(UTF_8)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void subjectsAndHeadersWithoutAStream() throws Exception {
        broker.set(
                egress,
                bridge("core")
                        + entry(
                                "local.topic_filter = 'a/#'; remote.topic = 'core.${local.topic}'; remote.forward_all_publish = true"));
        broker.set(
                ingress,
                bridge("core")
                        + entry(
                                "remote.topic = 'core.>'; remote.group = 'g'; local.topic = 'back/${remote.path}/${remote.topic}'"));
        broker.await(ingress + "/core", "state", "connected");
        try (Connection nats = connect();
                Probe probe = new Probe("anna", broker.port(), "back/#")) {
            Subscription subscription = nats.subscribe("core.>");
            nats.flush(PATIENCE);
            probe.publishRich("a/v1.2//x y");
            probe.nextRich("back/core/a/v1.2/_/x_y/core.a.v1/2._.x_y");
            Headers headers = subscription.nextMessage(PATIENCE).getHeaders();
            assertThat(headers.getFirst("topic")).isEqualTo("a/v1.2//x y");
            assertThat(headers.getFirst("colour")).isEqualTo("gr%C3%BCn, \"a=b\"");
            assertThat(headers.keySet()).doesNotContain("from_clientid", "Nats-Rollup");

            nats.publish("core.late", new Headers().add("delay_interval", "1"), new byte[0]);
            nats.publish("core.odd", new Headers().add("qos", "seven").add("retain", "perhaps"), new byte[0]);
            assertThat(List.of(probe.nextText(), probe.nextText()))
                    .containsExactly("back/core/odd/core.odd=", "back/core/late/core.late=");
        }
        assertThat(broker.process.output()).contains("no JetStream stream matches the subject");
    }

    @Test
    void aStreamIsWaitedForAndWhatItNeverTakesStopsNothing() throws Exception {
        broker.set(
                egress,
                bridge("late")
                        + entry(
                                "local.topic_filter = 'l/#'; remote.topic = '${local.topic}'; remote.skip_levels = 1; remote.jetstream = true"));
        try (Probe probe = new Probe("p", broker.port(), "dead")) {
            probe.publish("l/late/a", "1");
            broker.awaitError(egress + "/late", "no JetStream stream matches the subject late.a");
            stream("late");
            broker.await(egress + "/late", "sent", 1);
            probe.publish("l/$JS/API/STREAM/DELETE/late", "")
                    .publish("l/late/a", "x".repeat(2 << 20))
                    .publish("l/late/a", "x".repeat(3000))
                    .publish("l/late/a", "2");
            for (String why : List.of("reserved by the server", "the server's max_payload", "exceeds maximum")) {
                assertThat(Probe.users(probe.next()).get("reason")).contains(why);
            }
            broker.await(egress + "/late", "sent", 2);
        }
    }

    @Test
    void tlsChecksTheNameAndKeysAndPasswordsLogIn() throws Exception {
        NKey key = NKey.createUser(null);
        Certificates.AUTHORITY.files(folder);
        int secure = BrokerProcess.freePort();
        Files.writeString(folder.resolve("nats.conf"), """
port: %d
tls { cert_file: "node.pem", key_file: "node.key" }
authorization { users = [{nkey: %s}, {user: anna, password: hers-alone}] }
""".formatted(secure, new String(key.getPublicKey())));
        String at =
                "root_certificates = '" + folder.resolve("authority.pem") + "'; servers = 'tls://%s:" + secure + "'";
        try (ChildProcess named = secure("127.0.0.1");
                ChildProcess other = secure("127.0.0.2")) {
            broker.set(
                    egress,
                    Bridged.bridge(
                                    "key",
                                    at.formatted("localhost") + "; auth.nkey = '" + new String(key.getSeed()) + "'")
                            + Bridged.bridge("url", at.formatted("anna:hers-alone@localhost"))
                            + Bridged.bridge(
                                    "wrong",
                                    at.formatted("localhost") + "; auth.username = 'anna'; auth.password = 'x'")
                            + Bridged.bridge("other", at.formatted("anna:hers-alone@127.0.0.2")));
            broker.await(egress + "/key", "state", "connected");
            broker.await(egress + "/url", "state", "connected");
            broker.awaitError(egress + "/wrong", "Authorization Violation");
            broker.awaitError(egress + "/other", "No subject alternative");
        }
        assertThat(broker.process.output()
                        + broker.api.get("/bridges")
                        + broker.api.get("/plugins/1/rmqtt-bridge-egress-nats/config"))
                .doesNotContain("hers-alone", new String(key.getSeed()));
    }

    private ChildProcess secure(String host) throws Exception {
        return ChildProcess.in(folder, "nats-server", "-c", "nats.conf", "-a", host)
                .readyOnOutput("Server is ready")
                .start();
    }

    @Test
    void twoBridgesIntoOneStreamDoNotEraseEachOther() throws Exception {
        stream("two");
        broker.set(
                egress,
                bridge("first")
                        + entry("local.topic_filter = 'two'; remote.topic = 'two.first'")
                        + bridge("second")
                        + entry("local.topic_filter = 'two'; remote.topic = 'two.second'"));
        try (Probe probe = new Probe("p", broker.port());
                Connection nats = connect()) {
            probe.publish("two", "both");
            broker.await(egress + "/first", "sent", 1);
            broker.await(egress + "/second", "sent", 1);
            assertThat(nats.jetStreamManagement()
                            .getStreamInfo("two")
                            .getStreamState()
                            .getMsgCount())
                    .isEqualTo(2);
        }
    }

    @Test
    void aSubjectWithoutAStreamBecomesADeadLetterWhileOthersHaveOne() throws Exception {
        stream("known");
        broker.set(
                egress,
                bridge("made-up", "timeout = '1s'")
                        + entry("local.topic_filter = 'm/#'; remote.topic = '${level.2}.x'; remote.jetstream = true"));
        try (Probe probe = new Probe("p", broker.port(), "dead")) {
            probe.publish("m/known", "1");
            broker.await(egress + "/made-up", "sent", 1);
            probe.publish("m/unknown", "2").publish("m/known", "3");
            assertThat(Probe.users(probe.next()))
                    .containsEntry("reason", "no JetStream stream matches the subject unknown.x");
            broker.await(egress + "/made-up", "sent", 2);
        }
    }

    @Test
    void aConsumerWithLimitsDeliversMessagesWithAnyHeader() throws Exception {
        stream("cities");
        try (Connection nats = connect();
                Socket raw = new Socket("127.0.0.1", port);
                Probe probe = new Probe("p", broker.port(), "city")) {
            nats.jetStreamManagement()
                    .addOrUpdateConsumer(
                            "cities",
                            ConsumerConfiguration.builder()
                                    .durable("small")
                                    .maxBatch(10)
                                    .maxExpires(Duration.ofSeconds(2))
                                    .build());
            // the Java client refuses to send such a header
            String message = "HPUB cities.a 27 28\r\nNATS/1.0\r\ncity: Z\u00fcrich\r\n\r\nx\r\n";
            raw.getOutputStream()
                    .write(("CONNECT {\"headers\":true,\"verbose\":false}\r\n" + message.repeat(25)).getBytes(UTF_8));
            broker.set(
                    ingress,
                    bridge("small")
                            + entry("remote.topic = 'cities.>'; remote.durable = 'small'; local.topic = 'city'"));
            for (int i = 0; i < 25; i++) {
                assertThat(Probe.users(probe.next())).containsEntry("city", "Z\u00fcrich");
            }
        }
    }

    @Test
    @Tag("soak")
    void anMqttBridgeWorksBothWaysWithItsServerWhichHasNoQos2() throws Exception {
        int mqtt = BrokerProcess.freePort();
        Files.writeString(
                folder.resolve("mqtt.conf"),
                "server_name: m\nlisten: 127.0.0.1:-1\njetstream { store_dir: mqtt }\nmqtt { listen: 127.0.0.1:" + mqtt
                        + " }");
        try (ChildProcess nats = ChildProcess.in(folder, "nats-server", "-c", "mqtt.conf")
                        .readyOnOutput("Server is ready")
                        .start();
                Bridged near = new Bridged(folder.resolve("near"), "egress-mqtt").start()) {
            near.set(
                    "egress-mqtt",
                    Bridged.bridge(
                            "m",
                            "server = '127.0.0.1:" + mqtt
                                    + "'; client_id = 'near'; topics = ['up/# out 2', 'down/# in 2']"));
            near.await("egress-mqtt/m", "state", "connected");
            try (Peer there = Peer.of(4, "there").connect(mqtt);
                    Client here = Client.clean("here", near.port())) {
                there.subscribe("up/#", 1);
                here.subscribe("down/#", 1);
                here.publish("up/a", "exactly once", 2).publish("up/a", "behind it", 1);
                assertThat(List.of(there.take().text(), there.take().text()))
                        .containsExactly("exactly once", "behind it");
                there.publish("down/a", 1, "back");
                assertThat(here.next()).isEqualTo("down/a=back");
            }
        }
    }
}
