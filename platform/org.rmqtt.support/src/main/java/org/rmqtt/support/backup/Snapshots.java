package org.rmqtt.support.backup;

import java.io.IOException;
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

    private Snapshots() {}

    /** Replaces the content of {@code staging}. Blocks. */
    public static void take(List<Backup> stores, Path staging)
            throws IOException, InterruptedException, TimeoutException {
        FileTrees.delete(staging);
        OwnerOnly.createDirectory(staging);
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
