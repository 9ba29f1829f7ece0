package org.rmqtt.session.storage.tool;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.KeptClientProto;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.KeptSubscriptionProto;
import org.rmqtt.wire.KeptWillProto;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;
import org.rmqtt.wire.PropertiesProto;
import org.rmqtt.wire.WillProto;

/** The commands on a folder, and what becomes of an export that editors and scripts have had. */
class StoreToolTest {
    private static final byte[] PAYLOAD = {0, -1, 10, 13, 34, 0};

    @TempDir
    Path directory;

    private Path store;
    private Path file;
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private static List<byte[]> records() {
        MessageProto message = MessageProto.newBuilder()
                .setTopic("a/\"b\"/\u00e4\u2028\ud83d\ude00\u0001")
                .setPayload(ByteString.copyFrom(PAYLOAD))
                .setQos(1)
                .setNumber(-5)
                .setCreatedMillis(1_800_000_000_000L)
                .setOrigin(OriginProto.newBuilder().setNodeId(1).setUsername(""))
                .setProperties(PropertiesProto.newBuilder().setContentType("").setExpiryPlusOne(1))
                .build();
        KeptProto.Builder later =
                KeptProto.newBuilder().setClient(KeptClientProto.newBuilder().setClientId("later"));
        later.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(900, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
                .build());
        return Stream.of(
                        KeptProto.newBuilder()
                                .setClient(KeptClientProto.newBuilder()
                                        .setClientId("c")
                                        .setOnline(true)
                                        .setExpirySeconds(4_294_967_295L)
                                        .setWill(WillProto.newBuilder().setTopic("w"))),
                        KeptProto.newBuilder()
                                .setSubscription(KeptSubscriptionProto.newBuilder()
                                        .setSession(1)
                                        .setFilter(FilterProto.newBuilder()
                                                .setText("a/#")
                                                .setOptions(1))),
                        KeptProto.newBuilder()
                                .setWill(KeptWillProto.newBuilder()
                                        .setClientId("c")
                                        .setPending(true)),
                        KeptProto.newBuilder().setAliveMillis(0),
                        KeptProto.newBuilder().setRetained(message.toByteString()),
                        KeptProto.newBuilder()
                                .setDelayed(KeptDelayedProto.newBuilder().setMessage(message.toByteString())),
                        KeptProto.newBuilder().setMessage(message.toByteString()),
                        KeptProto.newBuilder()
                                .setEntry(KeptEntryProto.newBuilder()
                                        .setSession(1)
                                        .setContent(message.toByteString())
                                        .addSubscriptionIds(3)
                                        .addSubscriptionIds(268_435_455)),
                        KeptProto.newBuilder()
                                .setReceived(KeptReceivedProto.newBuilder().setPacketId(65_535)),
                        KeptProto.newBuilder().setLeftBy(Long.MIN_VALUE),
                        later)
                .map(record -> record.build().toByteArray())
                .toList();
    }

    @BeforeEach
    void write() throws IOException {
        store = directory.resolve("store");
        file = directory.resolve("export");
        try (DiskJournal journal = open(store)) {
            journal.recover((number, record) -> {});
            records().forEach(record -> journal.append(() -> record));
            journal.append(() -> "no protobuf".getBytes(UTF_8));
            journal.drop(2);
        }
    }

    private static DiskJournal open(Path folder) {
        return new DiskJournal(() -> new DiskFolder(folder, 0), 1 << 20, 0);
    }

    private static Map<Long, String> read(Path folder) throws IOException {
        Map<Long, String> found = new LinkedHashMap<>();
        try (DiskJournal journal = open(folder)) {
            journal.recover((number, record) -> found.put(number, new String(record, UTF_16LE)));
            assertThat(journal.append(() -> new byte[0])).isEqualTo(13);
            journal.drop(13);
        }
        return found;
    }

    private int run(String... arguments) throws IOException {
        return StoreTool.run(arguments, new PrintStream(output, true, UTF_8), new PrintStream(errors, true, UTF_8));
    }

    private void export() throws IOException {
        assertThat(run("export", store.toString(), file.toString())).isZero();
    }

    @Test
    void anExportIsPrivateEvenIfItReplacesAPublicFile() throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, "old"), PosixFilePermissions.fromString("rw-r--r--"));
        export();
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(output.toString(UTF_8)).contains("store it securely");
    }

    private void edit(UnaryOperator<String> change) throws IOException {
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    private Path load() throws IOException {
        Path copy = directory.resolve("copy");
        assertThat(run("import", copy.toString(), file.toString())).isZero();
        return copy;
    }

    @Test
    void whatIsExportedComesBackWhole() throws IOException {
        export();
        assertThat(Files.readString(file))
                .startsWith(
                        "{\"format\":\"rmqtt-store\",\"version\":1}\n{\"number\":1,\"client\":{\"client_id\":\"c\",")
                .contains("\"payload\":\"AP8KDSIA\"")
                .endsWith("\n{\"end\":true,\"last\":12}\n");
        assertThat(read(load())).hasSize(11).isEqualTo(read(store));
    }

    private static KeptProto inEnvelope(KeptEntryProto.Builder entry) {
        return KeptProto.newBuilder()
                .setCopy(KeptCopyProto.newBuilder()
                        .setNumber(1)
                        .setSet(-3)
                        .setRecord(
                                KeptProto.newBuilder().setEntry(entry).build().toByteString()))
                .build();
    }

    private static Map<Long, KeptProto> parse(Path folder) throws IOException {
        Map<Long, byte[]> found = new LinkedHashMap<>();
        try (DiskJournal journal = open(folder)) {
            journal.recover(found::put);
        }
        Map<Long, KeptProto> records = new LinkedHashMap<>();
        for (Map.Entry<Long, byte[]> each : found.entrySet()) {
            records.put(each.getKey(), KeptProto.parseFrom(each.getValue()));
        }
        return records;
    }

    /** An entry names its payload, and a mark its session, by a record number. */
    @Test
    void inboxRecordsAreReadableAndKeepTheirNumbersAcrossGaps() throws IOException {
        ByteString message = MessageProto.newBuilder().setTopic("t").build().toByteString();
        Map<Long, KeptProto> records = Map.of(
                3L,
                        KeptProto.newBuilder()
                                .setCopy(KeptCopyProto.newBuilder().setSet(-3).setOwnerSession(2))
                                .build(),
                5L, KeptProto.newBuilder().setMessage(message).build(),
                6L, inEnvelope(KeptEntryProto.newBuilder().setMessage(5)),
                8L, inEnvelope(KeptEntryProto.newBuilder().setContent(message)),
                9L,
                        KeptProto.newBuilder()
                                .setCopy(KeptCopyProto.newBuilder().setSet(5).setOwnerInbox(-7))
                                .build(),
                11L,
                        KeptProto.newBuilder()
                                .setWill(KeptWillProto.newBuilder().setNumber(Long.MAX_VALUE))
                                .build());
        store = directory.resolve("inboxes");
        try (DiskJournal journal = open(store)) {
            journal.recover((number, record) -> {});
            for (long number = 1; number <= 12; number++) {
                journal.append(records.getOrDefault(number, KeptProto.getDefaultInstance())::toByteArray);
                if (!records.containsKey(number)) {
                    journal.drop(number);
                }
            }
        }

        export();

        assertThat(Files.readString(file))
                .contains("\"owner_session\":2", "\"owner_inbox\":-7", "\"number\":\"9223372036854775807\"")
                .contains("\"record\":{\"entry\":{\"message\":5}}", "{\"content\":{\"topic\":\"t\"}}");
        assertThat(parse(load())).isEqualTo(records);
    }

    @Test
    void anInboxRecordInBase64IsImported() throws IOException {
        Files.writeString(file, """
                {"format":"rmqtt-store","version":1}
                {"number":4,"copy":{"number":1,"set":-3,"record":"QgIgBw=="}}
                {"end":true,"last":4}
                """);

        assertThat(parse(load()))
                .isEqualTo(Map.of(4L, inEnvelope(KeptEntryProto.newBuilder().setPacketId(7))));
    }

    @Test
    void editorsMaySaveItInTheirWay() throws IOException {
        export();
        Map<Long, String> all = read(store);
        String text = Files.readString(file);
        String windows = text.replace("\n", "\r\n");
        List<byte[]> saved = List.of(
                ("\ufeff" + windows).getBytes(UTF_8),
                ("\ufeff" + windows).getBytes(UTF_16LE),
                text.replace('\n', '\r').getBytes(UTF_8),
                text.replace(":", " : ").replace("\n", " \n\n").strip().getBytes(UTF_8));
        for (int i = 0; i < saved.size(); i++) {
            Files.write(file, saved.get(i));
            Path copy = directory.resolve("copy" + i);
            assertThat(run("import", copy.toString(), file.toString())).isZero();
            assertThat(read(copy)).as("%d", i).isEqualTo(all);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"version\":1 | \"version\":2 | line 1: the export has version 2, but this release reads 1",
                "rmqtt-store | other | line 1: not an export of rmqttd store: the format header is missing",
                "\"online\" | \"colour\" | line 2: unknown field client.colour",
                "\"online\":true | \"online\":1 | line 2: client.online must be true or false",
                "4294967295 | \"many\" | line 2: client.expiry_seconds is not an integer: \"many\"",
                "4294967295 | 1.5 | line 2: client.expiry_seconds is not an integer: 1.5",
                "65535 | 4294967296 | line 9: received.packet_id is outside the range -2147483648 to 2147483647: 4294967296",
                "AP8KDSIA | AP8K* | line 5: retained.payload is not valid base64",
                "\"number\":4, | `` | line 4: missing field number",
                "\"number\":4, | \"number\":3, | line 4: record 3 comes after 3",
                "{\"number\":4, | {number:4, | line 4: invalid JSON",
                "{\"end\":true,\"last\":12} | `` | the file is truncated: the end marker is missing",
                "\"last\":12} | \"last\":12}{} | invalid JSON",
            })
    void whatIsNotKnownIsRefusedWithItsPlace(String old, String changed, String message) throws IOException {
        export();
        edit(text -> {
            assertThat(text).contains(old);
            return text.replace(old, changed);
        });
        Path copy = directory.resolve("copy");
        assertThatThrownBy(() -> run("import", copy.toString(), file.toString()))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(file + ", line ")
                .hasMessageEndingWith(message);
        // nothing is left, so the next attempt is free to use the folder
        Files.deleteIfExists(file);
        export();
        assertThat(read(load())).isEqualTo(read(store));
    }

    @Test
    void aFolderWithAJournalIsNotFilled() throws IOException {
        export();
        assertThatThrownBy(() -> run("import", store.toString(), file.toString()))
                .hasMessageContaining(store.toString())
                .hasMessageContaining("already contains a journal");
        assertThat(read(store)).hasSize(11);
    }

    @Test
    void aFolderThatABrokerHasOpenIsLeftAlone() throws IOException {
        export();
        try (DiskJournal journal = open(store)) {
            journal.recover((number, record) -> {});
            for (String command : List.of("check", "compact", "export", "import")) {
                assertThatThrownBy(() -> run(command, store.toString(), file.toString()))
                        .as(command)
                        .hasMessage("the directory " + store + " is in use by this process");
            }
        }
        Files.delete(file);
        assertThatThrownBy(() -> run("import", directory.resolve("new").toString(), file.toString()))
                .hasMessage("NoSuchFile, " + file);
        assertThatThrownBy(() -> run("check", directory.resolve("none").toString()))
                .hasMessageContaining("no such directory");
        assertThat(directory.resolve("none")).doesNotExist();
    }

    @Test
    void checkSaysWhatIsDamagedAndChangesNothing() throws IOException {
        assertThat(run("check", store.toString())).isZero();
        assertThat(output.toString(UTF_8)).contains("11 records, 1 files").contains("  client: 2\n");
        Path segment = store.resolve("0000000000000001.segment");
        byte[] damaged = Files.readAllBytes(segment);
        damaged[4160 + 20] ^= 1;
        Files.write(segment, damaged);
        assertThat(run("check", store.toString())).isEqualTo(1);
        assertThat(errors.toString(UTF_8)).contains(segment + " is damaged from byte 4160 to ");
        assertThat(Files.readAllBytes(segment)).isEqualTo(damaged);
    }

    @Test
    void compactGivesRoomBack() throws IOException {
        try (DiskJournal journal = open(store)) {
            journal.recover((number, record) -> {});
            assertThat(journal.append(() -> new byte[5_000_000])).isEqualTo(13);
        }
        try (DiskJournal journal = open(store)) {
            journal.recover((number, record) -> {});
            journal.drop(13);
        }
        assertThat(run("compact", store.toString())).isZero();
        try (Stream<Path> files = Files.list(store)) {
            assertThat(files.mapToLong(path -> path.toFile().length()).sum()).isLessThan(20_000);
        }
        export();
        assertThat(Files.readAllLines(file)).hasSize(13);
    }
}
