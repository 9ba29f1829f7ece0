package org.rmqtt.http.api.endpoints;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.support.backup.ArchiveWriter;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.backup.Inventory;
import org.rmqtt.support.backup.Locks;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.backup.Snapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the archive of {@code rmqttd backup}, one at a time. */
public final class BackupArchive {
    private static final Logger LOG = LoggerFactory.getLogger(BackupArchive.class);

    private final long node;
    private final Path staging;
    private final Supplier<List<Backup>> stores;
    private final Semaphore turn = new Semaphore(1);

    /** {@code staging} lies directly in the data directory, so that completed segments are linked and not copied. */
    public BackupArchive(long node, Path staging, Supplier<List<Backup>> stores) {
        this.node = node;
        this.staging = staging;
        this.stores = stores;
    }

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "POST",
                "/backup",
                "download_backup",
                "Downloads a backup of this node's data, configuration and plug-in jars; it contains payloads, private keys and secrets",
                List.of(),
                request -> CompletableFuture.completedFuture(
                        new Reply(200, "application/zip", "rmqtt-backup-node-" + node + ".zip", this::write))));
    }

    private void write(OutputStream out) throws IOException {
        if (!turn.tryAcquire()) {
            throw new ApiException(409, "another backup is in progress");
        }
        Path snapshots = staging;
        try (Locks locks = new Locks()) {
            snapshots = takeSnapshots();
            Inventory inventory = collect(snapshots, locks);
            inventory.notes().forEach(note -> LOG.warn("Backup is incomplete. {}", note));
            ArchiveWriter.write(inventory, release(), Instant.now(), out, LOG::debug);
        } finally {
            try {
                FileTrees.delete(snapshots);
            } finally {
                turn.release();
            }
        }
        out.close();
    }

    private Inventory collect(Path snapshots, Locks locks) {
        Path dataDir = staging.toAbsolutePath().getParent();
        try {
            NodeLayout layout = NodeLayout.ofLastStart(dataDir)
                    .orElseGet(() -> NodeLayout.current(
                            dataDir,
                            property("rmqtt.config.file").map(Path::of).orElse(null),
                            context().flatMap(Host::pluginDirectory).orElse(null),
                            Long.toString(node)));
            return Inventory.ofRunningNode(layout, snapshots, Inventory.ExternalFiles.OMIT, locks);
        } catch (IOException e) {
            throw new ApiException(500, "backup failed: " + e.getMessage());
        }
    }

    private Path takeSnapshots() {
        try {
            return Snapshots.take(stores.get(), staging);
        } catch (IOException e) {
            throw new ApiException(500, "backup failed: " + e.getMessage());
        } catch (TimeoutException e) {
            throw new ApiException(504, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(503, "the node is shutting down");
        }
    }

    private static String release() {
        return context().map(Host::version).orElse("");
    }

    private static Optional<String> property(String name) {
        return context().map(context -> context.getProperty(name));
    }

    private static Optional<BundleContext> context() {
        return Optional.ofNullable(FrameworkUtil.getBundle(BackupArchive.class)).map(Bundle::getBundleContext);
    }
}
