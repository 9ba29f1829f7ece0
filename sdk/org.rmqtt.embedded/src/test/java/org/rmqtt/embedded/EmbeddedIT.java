package org.rmqtt.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.embedded.junit.RmqttExtension;

/** The jar as its users have it, with Eclipse Paho as the client. */
@ExtendWith(RmqttExtension.class)
class EmbeddedIT {
    @TempDir
    Path directory;

    private static final class Paho implements AutoCloseable {
        final MqttClient client;
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        Paho(String uri, String id, Consumer<MqttConnectOptions> setup) throws MqttException {
            client = new MqttClient(uri, id, new MemoryPersistence());
            client.setCallback(new MqttCallback() {
                @Override
                public void messageArrived(String topic, MqttMessage message) {
                    received.add(message.toString());
                }

                @Override
                public void connectionLost(Throwable cause) {}

                @Override
                public void deliveryComplete(IMqttDeliveryToken token) {}
            });
            MqttConnectOptions options = new MqttConnectOptions();
            setup.accept(options);
            client.connect(options);
        }

        Paho(Rmqtt broker, String id) throws MqttException {
            this(broker.uri(), id, options -> {});
        }

        void retain(String text) throws MqttException {
            client.publish("t", text.getBytes(UTF_8), 1, true);
        }

        String first() throws MqttException, InterruptedException {
            client.subscribe("t", (topic, message) -> received.add(message.toString()));
            return received.poll(1, TimeUnit.MINUTES);
        }

        @Override
        public void close() throws MqttException {
            client.disconnect(0);
            client.close();
        }
    }

    /** Also those of the extension, and of starts that have failed. */
    @AfterAll
    static void noThreadIsLeft() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("rmqtt-")) {
                thread.join(TimeUnit.SECONDS.toMillis(30));
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @RepeatedTest(2)
    void eachTestHasABrokerOfItsOwn(Rmqtt broker) throws Exception {
        assertThat(broker.runtime().retained("#", 0, 1)).isEmpty();
        try (Paho paho = new Paho(broker, "c")) {
            paho.retain("m");
        }
        assertThat(broker.runtime().retained("#", 0, 1)).hasSize(1);
    }

    @Test
    void aPageOfAnotherSiteIsNoLocalClient() throws Exception {
        try (Rmqtt broker = Rmqtt.builder().listener("ws", Map.of()).start()) {
            String uri = "ws://127.0.0.1:" + broker.port("ws");
            Properties headers = new Properties();
            headers.setProperty("Origin", "https://other.example");

            new Paho(uri, "local", options -> {}).close();
            assertThatThrownBy(() -> new Paho(uri, "page", options -> options.setCustomWebSocketHeaders(headers)))
                    .isInstanceOf(MqttException.class);
        }
    }

    @Test
    void manyRunSideBySideAndFreeTheirPorts() throws Exception {
        List<Rmqtt> all = Stream.generate(Rmqtt::start).limit(50).toList();
        try (Paho first = new Paho(all.get(0), "c");
                Paho last = new Paho(all.get(49), "c")) {
            first.retain("first");
            last.retain("last");
            assertThat(first.first() + last.first()).isEqualTo("firstlast");
            assertThatThrownBy(() -> Rmqtt.start(all.get(0).port())).hasMessageContaining("failed to bind");
        } finally {
            all.forEach(Rmqtt::close);
        }
        Rmqtt.start(all.get(0).port()).close();
    }

    @Test
    void pluginsHaveTheirSay() throws Exception {
        CompletableFuture<String> published = new CompletableFuture<>();
        PublishInterceptor signing = (client, message) ->
                Interception.replace(message.withPayload(client.clientId().getBytes(UTF_8)));
        BrokerListener listener = event -> {
            if (event instanceof BrokerEvent.MessagePublished) {
                published.complete(event.topic());
            }
        };
        Authorizer rule = (client, action, topic, qos, retain) -> topic.equals("t") ? Verdict.ABSTAIN : Verdict.DENY;
        try (Rmqtt broker =
                        Rmqtt.builder().with(signing).with(listener).with(rule).start();
                Paho paho = new Paho(broker, "signer")) {
            paho.client.publish("denied", new byte[1], 1, false);
            paho.retain("m");
            assertThat(paho.first()).isEqualTo("signer");
            assertThat(published.get(1, TimeUnit.MINUTES)).isEqualTo("t");
        }
        assertThatThrownBy(Rmqtt.builder().with("text")::start)
                .hasMessageContaining("does not implement any plug-in interface");
        assertThatThrownBy(Rmqtt.builder().listener("tcp", Map.of("adr", "x"))::start)
                .hasMessageContaining("unknown listener key: adr");
    }

    @Test
    void aShippedPluginNamesTheArtifactThatItRequires() {
        assertThatThrownBy(Rmqtt.builder().plugin("rmqtt-acl", "")::start)
                .hasMessageContaining("rmqtt-embedded-plugins");
    }

    @Test
    void whatIsStoredIsThereForTheNextOneAndOverWebSocketOnTls() throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=localhost")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path pem = Files.writeString(directory.resolve("own.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {own.toTrustManager()}, null);
        Rmqtt.Builder wanted =
                Rmqtt.builder().storage(directory.resolve("sessions")).listener("wss", Map.of("cert", pem, "key", pem));
        try (Rmqtt broker = wanted.start();
                Paho paho = new Paho(broker, "c")) {
            paho.retain("kept");
            assertThatThrownBy(wanted::start).hasMessageContaining("is in use");
            assertThat(broker.runtime().update().toCompletableFuture().get().isFinalized())
                    .isTrue();
        }
        // a release of level 7 does not update a checkpoint
        Files.writeString(directory.resolve("sessions/level"), "level=7\nsince=1\n");
        Files.writeString(directory.resolve("sessions/clock"), "system=1\noffset=3600000\n");
        try (Rmqtt broker = wanted.start();
                Paho paho = new Paho(
                        "wss://127.0.0.1:" + broker.port("wss"),
                        "c",
                        options -> options.setSocketFactory(tls.getSocketFactory()))) {
            assertThat(paho.first()).isEqualTo("kept");
            assertThat(BrokerTime.clock().offsetMillis()).isZero();
            assertThat(directory.resolve("sessions/level")).content().startsWith("level=8\n");
        }
    }

    @Test
    void aDataDirectoryPersistsSessionsAndMessages() throws Exception {
        Rmqtt.Builder builder = Rmqtt.builder().dataDirectory(directory.resolve("new"));
        try (Rmqtt broker = builder.start();
                Paho publisher = new Paho(broker, "publisher")) {
            try (Paho device = new Paho(broker.uri(), "device", options -> options.setCleanSession(false))) {
                device.client.subscribe("commands", 1);
            }
            publisher.client.publish("commands", "queued".getBytes(UTF_8), 1, false);
            publisher.retain("retained");
        }
        try (Rmqtt broker = builder.start();
                Paho reader = new Paho(broker, "reader");
                Paho device = new Paho(broker.uri(), "device", options -> options.setCleanSession(false))) {
            assertThat(reader.first()).isEqualTo("retained");
            assertThat(device.received.poll(1, TimeUnit.MINUTES)).isEqualTo("queued");
        }
    }

    @Test
    void theProgramOfTheManualNeedsTheJarAloneAndTheBrokerSaysNothing() throws Exception {
        Path jar = Path.of(
                Rmqtt.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String manual = Files.readString(Path.of(System.getProperty("rmqtt.root"), "docs/getting-started/embedded.md"));
        Path source = Files.writeString(
                directory.resolve("Hello.java"), manual.split("```java")[1].split("```")[0]);
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-cp",
                jar.toString(),
                source.toString());
        java.environment().remove("JAVA_TOOL_OPTIONS");
        Process process =
                java.directory(directory.toFile()).redirectErrorStream(true).start();
        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).matches("tcp://127.0.0.1:\\d+\\R");
        assertThat(process.waitFor()).isZero();
        try (ZipFile entries = new ZipFile(jar.toFile())) {
            assertThat(entries.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.startsWith("org/rmqtt/")))
                    .isEmpty();
        }
    }
}
