package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** What a node keeps goes from process to process and from folder to folder. */
@Tag("long")
class StoreIT {
    private static final long NEVER = 4_294_967_295L;

    @TempDir
    Path directory;

    private static BrokerProcess.Builder in(Path place) {
        return BrokerProcess.in(place)
                .key("listener.tcp.external.delayed_publish", "true")
                // what waits goes after five minutes otherwise, and the files of the test are older
                .key("listener.tcp.external.message_expiry_interval", "\"0\"");
    }

    /** Leaves something of each kind behind; one client stays connected, and has a will. */
    private static void fill(int port) throws Exception {
        try (Client client = Client.connect("stays", port, false, NEVER)) {
            client.subscribe("all/#", 2);
            client.disconnect();
        }
        Client.withWill("dies", port, "all/will", "will");
        try (Client publisher = Client.clean("publisher", port)) {
            publisher.publish("all/one", "1", 1);
            publisher.publish("all/two", "2", 2);
            // it may come due during a back-up, which has it twice then with QoS 1
            publisher.publish("$delayed/1/all/late", "3", 2);
            publisher.retain("kept", "4");
        }
    }

    private static void find(int port) throws Exception {
        try (Client client = Client.connect("stays", port, false, NEVER)) {
            assertThat(client.sessionPresent()).isTrue();
            assertThat(client.next(4))
                    .containsExactlyInAnyOrder("all/one=1", "all/two=2", "all/late=3", "all/will=will")
                    .containsSubsequence("all/one=1", "all/two=2");
            client.subscribe("kept", 1);
            assertThat(client.rest()).containsExactly("kept=4");
        }
    }

    private String store(String... arguments) throws Exception {
        List<String> command = Jvm.rmqttd("store");
        command.addAll(List.of(arguments));
        return Tools.run(directory, command.toArray(String[]::new));
    }

    @Test
    void aNodeThatIsStartedAtOnceWaitsForTheOneBefore() throws Exception {
        try (BrokerProcess first = in(directory).start()) {
            fill(first.port());
            ProcessHandle.of(first.pid()).orElseThrow().destroy();
            try (BrokerProcess second = in(directory)
                    .key("listener.tcp.external.addr", "\"127.0.0.1:" + first.port() + "\"")
                    .key("http.laddr", "\"127.0.0.1:" + first.httpPort() + "\"")
                    .start()) {
                find(second.port());
            }
        }
    }

    @Test
    void aBackUpOfARunningNodeGoesOnElsewhere() throws Exception {
        Path copy = directory.resolve("copy");
        Path lines = directory.resolve("lines");
        try (BrokerProcess broker = in(directory.resolve("old")).start()) {
            fill(broker.port());
            Path data = broker.directory().resolve("data");
            assertThat(store("backup", "--data-dir", data.toString(), "copy")).startsWith(copy + ": ");
            // what comes afterwards is not in it
            try (Client publisher = Client.clean("publisher", broker.port())) {
                publisher.publish("all/after", "5", 1);
            }
        }
        assertThat(store("check", copy.toString())).contains("client: 2").contains("retained: 1");
        store("export", copy.toString(), lines.toString());
        Path next = directory.resolve("new");
        store("import", next.resolve("data/sessions").toString(), lines.toString());
        try (BrokerProcess broker = in(next).start()) {
            find(broker.port());
        }
    }

    @Test
    void aFullStorageTakesNothingUntilSomebodyMakesRoom() throws Exception {
        try (BrokerProcess broker = in(directory)
                        .plugin("rmqtt-session-storage", "storage.disk.max_size = \"16MB\"\n")
                        .plugin("rmqtt-http-api", "")
                        .start();
                Client publisher = Client.clean("publisher", broker.port())) {
            try (Client client = Client.durable("stays", broker.port())) {
                client.subscribe("all", 1);
                client.disconnect();
            }
            for (String small : List.of("first", "second")) {
                try (Client client = Client.durable(small, broker.port())) {
                    client.subscribe(small, 1);
                    client.disconnect();
                }
            }
            List<String> taken = publishUntilRefused(publisher, "all");
            broker.awaitLine(line -> line.contains("client stays has more than a tenth"));
            assertThat(publishUntilRefused(publisher, "first").size())
                    .as("messages in the last tenth")
                    .isPositive();
            publishUntilRefused(publisher, "second");
            broker.awaitLine(line -> line.contains("The session storage is full"));
            Api api = new Api(broker);
            assertThat(api.get("/health/check/1").status()).isEqualTo(503);
            assertThat(api.get("/health/ready").status())
                    .as("a balancer must not take its consumers away")
                    .isEqualTo(200);
            assertThat(api.get("/health/replicated").status()).isEqualTo(200);
            try (Client client = Client.durable("stays", broker.port())) {
                // not by the whole text, which is long
                assertThat(client.next(taken.size()).equals(taken)).isTrue();
                broker.awaitLine(line -> line.contains("The session storage has free space again"));
                publisher.publish("all", "after", 1);
                assertThat(client.next()).isEqualTo("all=after");
            }
        }
    }

    private static List<String> publishUntilRefused(Client publisher, String topic) throws Exception {
        List<String> accepted = new ArrayList<>();
        while (true) {
            String message = accepted.size() + "x".repeat(50_000);
            try {
                publisher.publish(topic, message, 1);
                accepted.add(topic + "=" + message);
            } catch (ExecutionException e) {
                assertThat(e.getCause())
                        .isInstanceOfSatisfying(
                                Mqtt5PubAckException.class,
                                refusal -> assertThat(refusal.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5PubAckReasonCode.QUOTA_EXCEEDED));
                return accepted;
            }
        }
    }

    /** Files of the first release with this format, which every later one has to open. */
    @Test
    void whatTheFirstReleaseHasKeptIsThere() throws Exception {
        Path sessions = Files.createDirectories(directory.resolve("data/sessions"));
        copy(BrokerProcess.root().resolve("testing/org.rmqtt.itest/src/test/resources/store/1"), sessions);
        try (BrokerProcess broker = in(directory).start()) {
            find(broker.port());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
