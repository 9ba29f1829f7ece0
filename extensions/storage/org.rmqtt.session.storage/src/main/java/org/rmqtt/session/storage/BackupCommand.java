package org.rmqtt.session.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.support.backup.DataFiles;

/** The command {@code backup} of the shell. */
public final class BackupCommand {
    /** Follows the result of a backup or an export. */
    public static final String NOTICE = "it contains user names and message payloads: store it securely";

    private static final long MOST_MINUTES = 60;

    private final DiskJournal journal;
    private final String nodeId;

    BackupCommand(DiskJournal journal, String nodeId) {
        this.journal = journal;
        this.nodeId = nodeId;
    }

    /** The cluster state names replicas by node id, so a node with a generated id takes it from a restored backup. */
    CompletionStage<Long> into(Path target) {
        return journal.backUp(() -> new DiskFolder(target, 0)).thenApply(bytes -> {
            try {
                Files.writeString(
                        target.resolve("node-id"),
                        nodeId + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.SYNC);
                Files.write(target.resolve(DataFiles.RESTORED), new byte[0]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes;
        });
    }

    /** Copies what is kept at this moment into a folder that is empty or not there; gives what is shown. */
    public String backup(String folder) throws InterruptedException, TimeoutException {
        Path target = Path.of(folder).toAbsolutePath().normalize();
        try {
            long bytes = into(target).toCompletableFuture().get(MOST_MINUTES, TimeUnit.MINUTES);
            return target + ": " + bytes + " bytes; " + NOTICE;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        }
    }
}
