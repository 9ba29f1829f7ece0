package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PersistenceFileTest {
    private static final long YEAR_2100 = 4_102_444_800L;

    private final ByteBuffer file = ByteBuffer.allocate(1000);
    private final List<Integer> boundaries = new ArrayList<>();

    @TempDir
    Path directory;

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private void chunk(int type, UnaryOperator<ByteBuffer> content) {
        ByteBuffer body = content.apply(ByteBuffer.allocate(200)).flip();
        boundaries.add(file.putInt(type).putInt(body.remaining()).put(body).position());
    }

    private void message(long id, long expiresAt, String topic) {
        chunk(
                2,
                out -> out.putLong(id)
                        .putLong(expiresAt)
                        .putInt(1)
                        .putInt(1)
                        .putInt(topic.length())
                        .putInt(0x0101)
                        .put(bytes("p" + topic + "x")));
        chunk(4, out -> out.putLong(id));
    }

    /** {@code tail} is what follows the 16 bytes that both formats have: port, length of the user name, and padding. */
    private void client(String id, long expiresAt, int tail) {
        chunk(
                6,
                out -> out.putLong(expiresAt)
                        .putInt(-1)
                        .putInt(id.length())
                        .put(new byte[tail])
                        .put(bytes(id)));
    }

    private byte[] database(int version, int tail, long expiresAt) {
        file.put(bytes("\0\u00B5\0mosquitto db")).putInt(0).putInt(version);
        chunk(1, out -> out.putLong(9).put((byte) 1).put(new byte[7]));
        message(1, expiresAt, "a/1");
        message(2, 1, "a/expired");
        message(3, 0, "denied");
        client("c", expiresAt, tail);
        client("expired", 1, tail);
        client("local.container.up", 0, tail);
        chunk(3, out -> out.putLong(1).putInt(0x00070001).putInt(0x010B0001).put(bytes("c")));
        chunk(5, out -> out.putInt(0).putInt(0x00010003).putInt(0x01000000).put(bytes("ca/#")));
        return Arrays.copyOf(file.array(), file.position());
    }

    private PersistenceFile open(byte[] content) throws IOException {
        return new PersistenceFile(Files.write(directory.resolve("mosquitto.db"), content));
    }

    @ParameterizedTest
    @CsvSource({"5, 0, true", "6, 4, true", "6, 8, true", "6, 8, false"})
    void eachFormatAndByteOrderIsRead(int version, int tail, boolean isLittleEndian) throws IOException {
        try (PersistenceFile read =
                open(database(version, tail, isLittleEndian ? Long.reverseBytes(YEAR_2100) : YEAR_2100))) {
            Persistence.Client client = read.clients.get("c");
            assertThat(client.expiresAt()).isEqualTo(YEAR_2100);
            assertThat(client.subscriptions().get(0).getText()).isEqualTo("a/#");
            assertThat(client.deliveries())
                    .containsExactly(new Persistence.Delivery(1, 7, 1, false, Persistence.State.QUEUED, 0));
            assertThat(read.message(1).content().getTopic()).isEqualTo("a/1");
        }
    }

    @Test
    void damageIsReportedAndNeverACrash() throws IOException {
        byte[] whole = database(6, 8, 0);
        for (int i = 0; i < whole.length; i++) {
            byte[] truncated = Arrays.copyOf(whole, i);
            if (!boundaries.contains(i)) {
                assertThatThrownBy(() -> open(truncated))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("mosquitto.db is ");
            }
            byte[] flipped = whole.clone();
            flipped[i] = (byte) ~flipped[i];
            try (PersistenceFile read = open(flipped)) {
                assertThat(read.clients).hasSize(3);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("mosquitto.db ");
            }
        }
    }

    @Test
    void onlyWhatMosquittoWouldDeliverIsCopied() throws IOException {
        Path database = Files.write(directory.resolve("saved"), database(6, 8, YEAR_2100));
        Files.writeString(directory.resolve("acl"), "topic a/#");
        Path config = Files.writeString(
                directory.resolve("mosquitto.conf"), "acl_file acl\nconnection up\naddress hub\ntopic # out");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, ISO_8859_1);
        String[] arguments = {
            config.toString(),
            "--db=" + database,
            "--out=" + directory.resolve("out"),
            "--data-dir=" + directory.resolve("data")
        };
        assertThat(ImportTool.run(arguments, out, out)).isZero();
        assertThat(printed.toString(ISO_8859_1))
                .contains(
                        "1 sessions, 1 subscriptions, 1 queued and 1 retained",
                        "1 retained messages were not copied",
                        "as container.up");
    }

    @Test
    void recordsWithoutASessionAreSkippedAndReported() throws IOException {
        database(6, 8, 0);
        chunk(5, out -> out.putInt(0).putInt(0x00010003).putInt(0x01000000).put(bytes("bb/#")));
        chunk(3, out -> out.putLong(1).putInt(0x00070001).putInt(0x010B0001).put(bytes("b")));
        try (PersistenceFile read = open(Arrays.copyOf(file.array(), file.position()))) {
            Output output = new Output(directory);
            read.report(output);
            assertThat(read.clients).hasSize(3);
            assertThat(output.notes).singleElement().asString().contains("1 subscriptions without a session");
            assertThat(output.omissions).singleElement().asString().contains("1 queued messages without a session");
        }
    }
}
