package org.rmqtt.session.storage.tool;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.api.config.WholeFile;
import org.rmqtt.session.storage.BackupCommand;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.JournalFiller;
import org.rmqtt.session.storage.disk.OfflineJournal;
import org.rmqtt.support.file.OwnerOnly;
import org.rmqtt.wire.KeptProto;

/**
 * {@code rmqttd store}: looks at the folder of a journal, tidies it up, writes it as text and reads that back. The launcher runs it
 * without a framework.
 */
public final class StoreTool {
    /** The standard input or output instead of a file. */
    private static final String STANDARD = "-";

    private final PrintStream out;
    private final PrintStream err;
    private int damages;

    private StoreTool(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /**
     * Runs one command.
     *
     * @param arguments the command, the folder and, for {@code export} and {@code import}, the file
     * @return the exit code: 1 if something is damaged
     * @throws IOException if it cannot be done; the message says why
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) throws IOException {
        StoreTool tool = new StoreTool(out, err);
        try {
            tool.run(arguments, Path.of(arguments[1]));
        } catch (FileSystemException e) {
            // alone it says no more than the path
            throw e.getReason() == null ? new IOException(DiskFolder.reason(e), e) : e;
        }
        return tool.damages == 0 ? 0 : 1;
    }

    private void run(String[] arguments, Path folder) throws IOException {
        switch (arguments[0]) {
            case "check" -> check(folder);
            case "compact" -> compact(folder);
            case "export" -> write(folder, arguments[2]);
            case "import" -> read(folder, arguments[2]);
            default -> throw new IllegalArgumentException("unknown command: store " + arguments[0]);
        }
    }

    private void damage(String what) {
        damages++;
        err.println("rmqttd: " + what);
    }

    private void check(Path folder) throws IOException {
        try (OfflineJournal journal = OfflineJournal.look(folder, this::damage)) {
            Map<String, Integer> kinds = new TreeMap<>();
            journal.visit((number, record) -> kinds.merge(kind(record), 1, Integer::sum));
            out.println(size(folder, journal));
            kinds.forEach((kind, count) -> out.println("  " + kind + ": " + count));
        }
    }

    private static String size(Path folder, OfflineJournal journal) {
        return folder + ": " + journal.records() + " records, " + journal.files() + " files, " + journal.bytes()
                + " bytes";
    }

    private static String kind(byte[] record) {
        try {
            return KeptProto.parseFrom(record).getKindCase().name().toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            return "unreadable";
        }
    }

    private void compact(Path folder) throws IOException {
        try (OfflineJournal journal = OfflineJournal.open(folder, this::damage)) {
            out.println(size(folder, journal));
            journal.compact();
            out.println(size(folder, journal));
        }
    }

    private void write(Path folder, String file) throws IOException {
        try (OfflineJournal journal = OfflineJournal.look(folder, this::damage)) {
            if (file.equals(STANDARD)) {
                Transfer.write(journal, out);
                return;
            }
            Path fresh = Path.of(file + ".new");
            // the new file inherits the mode of the one that it replaces
            OwnerOnly.restrictFile(Path.of(file));
            long count;
            try (OutputStream target = Files.newOutputStream(OwnerOnly.createFile(fresh))) {
                count = Transfer.write(journal, target);
            } catch (IOException e) {
                Files.deleteIfExists(fresh);
                throw e;
            }
            WholeFile.exchange(fresh, Path.of(file));
            out.println(file + ": " + count + " records; " + BackupCommand.NOTICE);
        }
    }

    private void read(Path folder, String file) throws IOException {
        try (InputStream source = file.equals(STANDARD) ? System.in : Files.newInputStream(Path.of(file));
                JournalFiller target = new JournalFiller(folder)) {
            long count = Transfer.read(source, file, target);
            out.println(folder + ": " + count + " records");
        }
    }
}
