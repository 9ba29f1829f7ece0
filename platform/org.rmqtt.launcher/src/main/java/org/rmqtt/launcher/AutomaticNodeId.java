package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import org.rmqtt.support.toml.FileText;

/**
 * The id of a node with {@code node.id = "auto"}: nine random digits, persisted in the file {@code node-id} of the data directory.
 * A restored session store brings the id of the node that was backed up.
 */
final class AutomaticNodeId {
    static final String AUTO = "auto";

    private AutomaticNodeId() {}

    static String of(Path dataDir) throws IOException {
        Path file = dataDir.resolve("node-id");
        if (!Files.exists(file)) {
            Path restored = dataDir.resolve("sessions/node-id");
            String id = Files.exists(restored)
                    ? read(restored)
                    : Integer.toString(new SecureRandom().nextInt(100_000_000, 1_000_000_000));
            // the Raft plug-in syncs the directory before the id is announced
            Path written = Files.writeString(
                    dataDir.resolve("node-id.tmp"),
                    id + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return read(file);
    }

    private static String read(Path file) throws IOException {
        String id = FileText.of(Files.readAllBytes(file)).text().strip();
        if (!id.matches("[1-9][0-9]{0,8}")) {
            throw new IOException(file + ":1: expected a node id from 1 to 999999999");
        }
        return id;
    }
}
