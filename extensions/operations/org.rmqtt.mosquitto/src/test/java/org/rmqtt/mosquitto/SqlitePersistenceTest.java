package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.mosquitto.Persistence.Delivery;
import org.rmqtt.mosquitto.Persistence.State;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.PropertiesProto;

/** SQLite has written the database from {@code mosquitto.sql}. */
class SqlitePersistenceTest {
    private static final long LARGE = 1L << 60;
    private static final String NAME = "mosquitto.sqlite3";

    @TempDir
    Path directory;

    private Persistence open(byte[] content) throws IOException {
        return Persistence.open(Files.write(directory.resolve(NAME), content));
    }

    @Test
    void aSessionHasItsSubscriptionsAndItsQueueInOrder() throws IOException {
        try (Persistence read = open(Resources.read(NAME))) {
            Persistence.Client client = read.clients.get("c");
            assertThat(client.expirySeconds()).isEqualTo(0xFFFF_FFFFL);
            assertThat(client.subscriptions())
                    .containsExactly(FilterProto.newBuilder()
                            .setText("a/#")
                            .setOptions(5)
                            .setSubscriptionId(300)
                            .build());
            assertThat(client.deliveries())
                    .startsWith(
                            new Delivery(101, 9, 2, false, State.INCOMING, 0),
                            new Delivery(102, 10, 2, false, State.RELEASED, 0),
                            new Delivery(LARGE, 11, 2, true, State.SENT, 0),
                            new Delivery(1, 12, 1, false, State.QUEUED, 300));
            assertThat(client.deliveries().stream().skip(3).map(Delivery::messageId))
                    .isEqualTo(LongStream.rangeClosed(1, 40).boxed().toList());
        }
    }

    @Test
    void aMessageIsReadFromOverflowPagesWithItsProperties() throws IOException {
        try (Persistence read = open(Resources.read(NAME))) {
            StoredMessage message = read.message(LARGE);
            assertThat(message.expiresAt()).isEqualTo(4_102_444_800L);
            assertThat(message.content().getPayload().toStringUtf8()).isEqualTo("0123456789".repeat(150));
            assertThat(message.content().getOrigin().getUsername()).isEqualTo("ada");
            PropertiesProto properties = message.content().getProperties();
            assertThat(properties.getPayloadIsUtf8()).isTrue();
            assertThat(properties.getContentType()).isEqualTo("text/plain");
            assertThat(properties.getResponseTopic()).isEqualTo("re");
            assertThat(properties.getCorrelationData().toByteArray()).containsExactly(0, -1);
            assertThat(properties.getUser(0).getName() + properties.getUser(0).getValue())
                    .isEqualTo("kv");
        }
    }

    @Test
    void aStringThatSqliteStoresAsANumberIsAStringAgain() throws IOException {
        try (Persistence read = open(Resources.read(NAME))) {
            assertThat(read.message(101).content().getTopic()).isEqualTo("42");
            assertThat(read.message(101).content().getOrigin().getClientId()).isEqualTo("1234");
            assertThat(read.message(102).content().getTopic()).isEqualTo("1.5");
        }
    }

    @Test
    void aWriteAheadLogIsNeverIgnored() throws IOException {
        Files.writeString(directory.resolve(NAME + "-wal"), "changes");
        assertThatThrownBy(() -> open(Resources.read(NAME)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("wal_checkpoint");
    }

    @Test
    void damageIsReportedAndNeverACrash() throws IOException {
        byte[] whole = Resources.read(NAME);
        assertThatThrownBy(() -> open(Arrays.copyOf(whole, whole.length - 1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is damaged");
        for (int i = 0; i < whole.length; i += i % 512 < 14 ? 1 : 83) {
            byte[] flipped = whole.clone();
            flipped[i] = (byte) ~flipped[i];
            try (Persistence read = open(flipped)) {
                assertThat(read.clients).hasSizeLessThanOrEqualTo(2);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining(NAME);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"persistence_location /mosquitto/saved", "plugin_opt_db_file saved/" + NAME})
    void theImportFindsTheDatabaseOfThePlugin(String option) throws IOException {
        assertThat(runImport(option))
                .contains("1 sessions, 1 subscriptions, 41 queued and 2 retained", "1 will messages");
    }

    /** The publisher of 42 is stored as the number 1234, and that of a/large as a string. */
    @Test
    void aRetainedMessageIsWithheldOnlyIfItsPublisherIsKnownExactly() throws IOException {
        Path acl = Files.writeString(directory.resolve("acl"), "pattern write %c\n");

        assertThat(runImport("plugin_opt_db_file saved/" + NAME + "\nacl_file " + acl))
                .contains(
                        "and 1 retained",
                        "1 retained messages were not copied",
                        "1 retained messages were copied without check_retain_source");
    }

    private String runImport(String option) throws IOException {
        Files.write(Files.createDirectory(directory.resolve("saved")).resolve(NAME), Resources.read(NAME));
        // the import does not probe a WebSocket listener
        Path config = Files.writeString(
                directory.resolve("mosquitto.conf"),
                "listener 1\nprotocol websockets\nplugin mosquitto_persist_sqlite.so\n" + option);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        String[] arguments = {
            config.toString(), "--out=" + directory.resolve("out"), "--data-dir=" + directory.resolve("data")
        };
        assertThat(ImportTool.run(arguments, out, out)).isEqualTo(1);
        return printed.toString(UTF_8);
    }
}
