package org.rmqtt.session.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.session.storage.disk.JournalFiller;
import org.rmqtt.session.storage.tool.StoreTool;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.MessageProto;

class ExportFormatTest {
    @TempDir
    Path directory;

    @FormatSample(file = "store-export/export.txt", writers = StoreTool.class)
    void export(Sample sample) throws IOException {
        ByteString message = MessageProto.newBuilder()
                .setTopic("a/b")
                .setPayload(ByteString.copyFromUtf8("payload"))
                .setRetain(true)
                .setNumber(Long.MAX_VALUE)
                .build()
                .toByteString();
        KeptProto entry = KeptProto.newBuilder()
                .setEntry(KeptEntryProto.newBuilder().setContent(message).addSubscriptionIds(3))
                .build();
        try (JournalFiller journal = new JournalFiller(directory.resolve("journal"))) {
            journal.add(1, KeptProto.newBuilder().setRetained(message).build().toByteArray());
            journal.add(2, KeptProto.newBuilder().setMessage(message).build().toByteArray());
            journal.add(
                    3,
                    KeptProto.newBuilder()
                            .setDelayed(KeptDelayedProto.newBuilder().setMessage(message))
                            .build()
                            .toByteArray());
            journal.add(
                    5,
                    KeptProto.newBuilder()
                            .setCopy(KeptCopyProto.newBuilder().setSet(-3).setRecord(entry.toByteString()))
                            .build()
                            .toByteArray());
            journal.add(6, "not protobuf".getBytes(UTF_8));
            journal.finish(9);
        }
        run("export", "journal", "export");
        sample.add("export", Files.readAllBytes(directory.resolve("export")));

        run("import", "imported", "export");
        run("export", "imported", "again");
        assertThat(directory.resolve("again")).hasSameBinaryContentAs(directory.resolve("export"));
    }

    private void run(String command, String journal, String file) throws IOException {
        String[] arguments = {
            command,
            directory.resolve(journal).toString(),
            directory.resolve(file).toString()
        };
        PrintStream ignored = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
        assertThat(StoreTool.run(arguments, ignored, ignored)).isZero();
    }

    /** The segments of a backup have the format of the journal. */
    @FormatSample(file = "store-export/backup.txt", writers = BackupCommand.class)
    void backup(Sample sample) throws Exception {
        Path backup = directory.resolve("backup");
        try (DiskJournal journal = new DiskJournal(() -> new DiskFolder(directory.resolve("journal"), 0), 1 << 20, 0)) {
            journal.recover((number, record) -> {});
            journal.append(() -> new byte[1]);
            CompletableFuture<Void> synced = new CompletableFuture<>();
            journal.whenKept(() -> synced.complete(null));
            synced.join();
            new BackupCommand(journal, "7").backup(backup.toString());
        }
        sample.addFileNames(backup);
        sample.add("node-id", Files.readString(backup.resolve("node-id")));
    }
}
