package org.rmqtt.embedded.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.MqttSecurityException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.embedded.Rmqtt;
import org.rmqtt.test.support.Await;

/** The two shaded jars as an application has them, with Eclipse Paho as the client. */
class ShippedPluginsIT {
    /** The password {@code secret} in Mosquitto's format. */
    private static final String HASH =
            "$7$101$MDEyMzQ1Njc4OWFi$EO/lLlkeUgIiBaS8G8UK0ZMP1u508TA7Tl+AdJ1cEsmlbGyEPAERErpfq84j1kepISs0UzmcdL4ucgZ2uodxfQ==";

    @TempDir
    Path directory;

    /** A client with a persistent session. */
    private static final class Paho implements MqttCallback, AutoCloseable {
        private final MqttClient client;
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        Paho(Rmqtt broker, String id) throws MqttException {
            this(broker, id, null);
        }

        Paho(Rmqtt broker, String id, String password) throws MqttException {
            client = new MqttClient(broker.uri(), id, new MemoryPersistence());
            client.setCallback(this);
            MqttConnectOptions options = new MqttConnectOptions();
            options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
            options.setCleanSession(false);
            if (password != null) {
                options.setUserName(id);
                options.setPassword(password.toCharArray());
            }
            client.connect(options);
        }

        void subscribe(String filter) throws MqttException {
            client.subscribe(filter, 1);
        }

        void publish(String topic, String payload) throws MqttException {
            client.publish(topic, payload.getBytes(UTF_8), 1, false);
        }

        String next() throws InterruptedException {
            return received.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            received.add(topic + "=" + message);
        }

        @Override
        public void connectionLost(Throwable cause) {
            received.add("disconnected");
        }

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}

        @Override
        public void close() throws MqttException {
            if (client.isConnected()) {
                client.disconnect(0);
            }
            client.close();
        }
    }

    @AfterAll
    static void noThreadIsLeft() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("rmqtt-")) {
                thread.join(Await.TIMEOUT.toMillis());
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void thePasswordFileDecidesWhoConnectsAlsoAfterAnEdit() throws Exception {
        Path file = Files.writeString(directory.resolve("passwd"), "ada:" + HASH + "\n");
        Authorizer own = (client, action, topic, qos, retain) -> Verdict.ABSTAIN;
        try (Rmqtt broker = Rmqtt.builder()
                        .with(own)
                        .plugin("rmqtt-auth-file", "password_file = '" + file + "'")
                        .start();
                Paho ada = new Paho(broker, "ada", "secret")) {
            assertThatThrownBy(() -> new Paho(broker, "ada", "wrong")).isInstanceOf(MqttSecurityException.class);
            assertThatThrownBy(() -> new Paho(broker, "anonymous")).isInstanceOf(MqttSecurityException.class);

            Files.writeString(file, "bob:" + HASH + "\n");
            assertThat(ada.next()).isEqualTo("disconnected");
            new Paho(broker, "bob", "secret").close();
        }
    }

    @Test
    void rulesApplyAfterTheApplicationsAuthorizer() throws Exception {
        Authorizer own =
                (client, action, topic, qos, retain) -> topic.equals("open/vetoed") ? Verdict.DENY : Verdict.ABSTAIN;
        String rules = """
                disconnect_if_pub_rejected = false
                rules = [["deny", { clientid = "c" }, "publish", ["closed/#"]], ["allow", "all"]]
                """;
        try (Rmqtt broker = Rmqtt.builder().plugin("rmqtt-acl", rules).with(own).start();
                Paho paho = new Paho(broker, "c")) {
            paho.subscribe("#");
            paho.publish("closed/a", "1");
            paho.publish("open/vetoed", "2");
            paho.publish("open/a", "3");
            assertThat(paho.next()).isEqualTo("open/a=3");
        }
    }

    @Test
    void sessionsAndMessagesForLateSubscribersSurviveARestart() throws Exception {
        Rmqtt.Builder builder = Rmqtt.builder()
                .dataDirectory(directory)
                .plugin("rmqtt-session-storage", "")
                .plugin("rmqtt-message-storage", "storage.type = 'disk'");
        try (Rmqtt broker = builder.start();
                Paho publisher = new Paho(broker, "publisher")) {
            try (Paho early = new Paho(broker, "early")) {
                early.subscribe("queued");
            }
            publisher.publish("queued", "1");
            publisher.publish("stored", "2");
            assertThatThrownBy(builder::start).hasMessageContainingAll("failed to start", "is in use");
        }
        assertThat(directory.resolve("level")).content().startsWith("level=8\n");
        assertThat(directory.resolve("clock")).exists();
        try (Rmqtt broker = builder.start();
                Paho early = new Paho(broker, "early");
                Paho late = new Paho(broker, "late")) {
            assertThat(early.next()).isEqualTo("queued=1");
            late.subscribe("stored");
            assertThat(late.next()).isEqualTo("stored=2");
        }
    }

    @Test
    void theStoragePluginFindsTheSessionsOfADataDirectory() throws Exception {
        Rmqtt.Builder builder = Rmqtt.builder().dataDirectory(directory).plugin("rmqtt-ban", "");
        try (Rmqtt broker = builder.start();
                Paho publisher = new Paho(broker, "publisher")) {
            try (Paho device = new Paho(broker, "device")) {
                device.subscribe("queued");
            }
            publisher.publish("queued", "1");
        }
        try (Rmqtt broker = builder.plugin("rmqtt-session-storage", "").start();
                Paho device = new Paho(broker, "device")) {
            assertThat(device.next()).isEqualTo("queued=1");
        }
    }

    private static Rmqtt bridgedTo(Rmqtt remote, String name) {
        return Rmqtt.builder()
                .plugin("rmqtt-bridge-egress-mqtt", """
                        [[bridges]]
                        enable = true
                        name = "%1$s"
                        server = "%2$s"
                        [[bridges.entries]]
                        local.topic_filter = "sensors/#"
                        remote.topic = "%1$s/${local.topic}"
                        """.formatted(name, remote.uri()))
                .start();
    }

    @Test
    void aBridgeForwardsAndOutlivesThatOfAnotherBroker() throws Exception {
        try (Rmqtt remote = Rmqtt.start();
                Paho subscriber = new Paho(remote, "subscriber");
                Rmqtt local = bridgedTo(remote, "north");
                Paho publisher = new Paho(local, "publisher")) {
            bridgedTo(remote, "south").close();
            subscriber.subscribe("#");
            publisher.publish("sensors/1", "21");
            assertThat(subscriber.next()).isEqualTo("north/sensors/1=21");
        }
    }

    @Test
    void aBridgeSubscribesWithoutADataDirectory() throws Exception {
        try (Rmqtt remote = Rmqtt.start();
                Paho publisher = new Paho(remote, "publisher");
                Rmqtt local = Rmqtt.builder()
                        .plugin("rmqtt-bridge-ingress-mqtt", """
                                [[bridges]]
                                enable = true
                                name = "in"
                                server = "%s"
                                [[bridges.entries]]
                                remote.topic = "commands/#"
                                local.topic = "${remote.topic}"
                                """.formatted(remote.uri()))
                        .start();
                Paho subscriber = new Paho(local, "subscriber")) {
            subscriber.subscribe("#");
            Await.until(
                    "the bridge has subscribed",
                    () -> !remote.runtime()
                            .routes(route -> true, 1)
                            .toCompletableFuture()
                            .get()
                            .isEmpty());
            publisher.publish("commands/1", "on");
            assertThat(subscriber.next()).isEqualTo("commands/1=on");
        }
    }

    @Test
    void everyPluginStartsAndStops() throws Exception {
        try (Rmqtt unused = Rmqtt.start()) {
            Map<ShippedPlugin, String> required = Map.of(
                    ShippedPlugin.AUTH_JWT,
                    "hmac_secret = '" + "s".repeat(64) + "'",
                    ShippedPlugin.AUTH_HTTP,
                    "http_auth_req.url = 'http://127.0.0.1:" + unused.port() + "/auth'",
                    ShippedPlugin.AUTH_FILE,
                    "password_file = '" + Files.createFile(directory.resolve("passwd")) + "'");
            Rmqtt.Builder builder = Rmqtt.builder().dataDirectory(directory);
            for (ShippedPlugin plugin : ShippedPlugin.values()) {
                builder.plugin(plugin.pluginName(), required.getOrDefault(plugin, ""));
            }
            builder.start().close();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "rmqtt-cluster-raft | \"\" | no plug-in rmqtt-cluster-raft; available: rmqtt-session-storage",
                "rmqtt-acl | rules = [ | rmqtt-acl:1",
                "rmqtt-acl | rule = [['deny', 'all']] | rmqtt-acl:1: unknown key rule",
                "rmqtt-acl | rules = [{ deny = 'all' }] | unknown key rules.0.deny",
                "rmqtt-acl | rules = [['forbid', 'all']] | rule 1: the permission must be",
                "rmqtt-sys-topic | publish_qos = 3 | it must be an integer from 0 to 2",
                "rmqtt-bridge-egress-mqtt | bridges = [{ enable = true, name = 'b' }] | server",
                "rmqtt-session-storage | \"\" | requires dataDirectory"
            })
    void invalidSettingsFailTheStart(String plugin, String toml, String message) {
        assertThatThrownBy(Rmqtt.builder().plugin(plugin, toml)::start).hasMessageContaining(message);
    }

    @Test
    void allLibrariesAreRelocatedAndNoClassIsInBothJars() throws Exception {
        assertThat(classesBeside(ShippedPlugin.class))
                .allMatch(name -> name.startsWith("org/rmqtt/"))
                .noneMatch(Set.copyOf(classesBeside(Rmqtt.class))::contains);
    }

    private static List<String> classesBeside(Class<?> type) throws Exception {
        Path jar =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (ZipFile entries = new ZipFile(jar.toFile())) {
            return entries.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .toList();
        }
    }
}
