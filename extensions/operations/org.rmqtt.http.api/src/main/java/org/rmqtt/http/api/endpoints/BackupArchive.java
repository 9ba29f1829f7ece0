package org.rmqtt.http.api.endpoints;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Reply;

/** What the plug-ins of this node keep, as one zip file; one at a time. */
public final class BackupArchive {
    private static final long MOST_MINUTES = 10;

    private final long node;
    private final Path folder;
    private final Supplier<List<Backup>> parts;
    private final Semaphore turn = new Semaphore(1);

    /** The folder is this class's alone. Beside the data, files that are not written any more need no copy. */
    public BackupArchive(long node, Path folder, Supplier<List<Backup>> parts) {
        this.node = node;
        this.folder = folder;
        this.parts = parts;
    }

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "POST",
                "/backup",
                "download_backup",
                "Downloads a backup of this node's persisted sessions and Raft state; it contains payloads and secrets",
                List.of(),
                request -> {
                    if (parts.get().isEmpty()) {
                        throw new ApiException(
                                409, "nothing to back up: this node persists neither sessions nor a Raft log on disk");
                    }
                    return CompletableFuture.completedFuture(
                            new Reply(200, "application/zip", "rmqtt-backup-node-" + node + ".zip", this::write));
                }));
    }

    private void write(OutputStream out) throws IOException {
        if (!turn.tryAcquire()) {
            throw new ApiException(409, "another backup is in progress");
        }
        // closed only when it is whole, so that half a back-up is no zip file
        ZipOutputStream zip = new ZipOutputStream(out);
        zip.setComment("This backup contains message payloads and, from a cluster, secrets: store it securely.");
        zip.setLevel(Deflater.BEST_SPEED);
        try {
            clear();
            Files.createDirectories(folder);
            parts.get().forEach(this::collect);
            for (Path file : tree()) {
                if (Files.isRegularFile(file)) {
                    zip.putNextEntry(
                            new ZipEntry(folder.relativize(file).toString().replace(File.separatorChar, '/')));
                    Files.copy(file, zip);
                }
            }
        } finally {
            try {
                clear();
            } finally {
                turn.release();
            }
        }
        zip.close();
    }

    private void collect(Backup part) {
        try {
            part.into(folder).toCompletableFuture().get(MOST_MINUTES, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            throw new ApiException(500, "backup failed: " + Failures.reason(e));
        } catch (TimeoutException e) {
            throw new ApiException(504, "backup timed out after " + MOST_MINUTES + " minutes");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(503, "the node is shutting down");
        }
    }

    private List<Path> tree() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private void clear() throws IOException {
        if (Files.exists(folder)) {
            for (Path each : tree()) {
                Files.delete(each);
            }
        }
    }
}
