package org.rmqtt.support.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.support.file.OwnerOnly;

/** Has the plug-ins of a running node write consistent copies of the stores that they have open. */
public final class Snapshots {
    private static final long TIMEOUT_MINUTES = 10;

    private static final String TEMPORARY_PREFIX = "rmqtt-snapshots-";

    private Snapshots() {}

    /**
     * Writes them to {@code staging} in the data directory, or to a new temporary directory if that disk is full. Blocks.
     *
     * @return the directory, which the caller deletes
     */
    public static Path take(List<Backup> stores, Path staging)
            throws IOException, InterruptedException, TimeoutException {
        try {
            write(stores, staging);
            return staging;
        } catch (IOException e) {
            FileTrees.delete(staging);
            String failure = "failed to write the snapshots to " + staging + ": " + e.getMessage();
            if (e.getCause() instanceof TimeoutException || e.getCause() instanceof IllegalStateException) {
                throw new IOException(failure, e);
            }
            try {
                return writeToTemporaryDirectory(
                        stores, staging.toAbsolutePath().resolveSibling("."));
            } catch (IOException second) {
                throw new IOException(
                        failure + "; and to " + System.getProperty("java.io.tmpdir") + ": " + second.getMessage(),
                        second);
            }
        }
    }

    /** Segments cannot be linked across disks, so this needs as much space as the stores have. */
    private static Path writeToTemporaryDirectory(List<Backup> stores, Path dataDir)
            throws IOException, InterruptedException, TimeoutException {
        long needed = FileTrees.walk(dataDir, (name, path) -> DataFiles.isDisposable(name)).values().stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
        Path directory = Files.createTempDirectory(TEMPORARY_PREFIX);
        try {
            if (directory.toFile().getUsableSpace() < needed) {
                throw new IOException("less than " + Progress.size(needed) + " are free");
            }
            writeInto(stores, directory);
            return directory;
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException e) {
            FileTrees.delete(directory);
            throw e;
        }
    }

    /** Whether a path that a node has reported is a temporary directory of {@link #take}. The caller may be root, and will delete it. */
    public static boolean isTemporary(Path directory, Path nodeFile) throws IOException {
        return String.valueOf(directory.getFileName()).startsWith(TEMPORARY_PREFIX)
                && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(directory).equals(Files.getOwner(nodeFile, LinkOption.NOFOLLOW_LINKS));
    }

    private static void write(List<Backup> stores, Path staging)
            throws IOException, InterruptedException, TimeoutException {
        FileTrees.delete(staging);
        OwnerOnly.createDirectory(staging);
        writeInto(stores, staging);
    }

    private static void writeInto(List<Backup> stores, Path staging)
            throws IOException, InterruptedException, TimeoutException {
        for (Backup store : stores) {
            try {
                store.into(staging).toCompletableFuture().get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                throw new IOException(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), cause);
            } catch (TimeoutException e) {
                throw new TimeoutException("backup timed out after " + TIMEOUT_MINUTES + " minutes");
            }
        }
    }
}
