package org.rmqtt.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.FieldOption;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.backup.Snapshots;

/** The node's part of {@code rmqttd backup}, which archives the snapshots and then deletes them. */
@Component(
        name = "org.rmqtt.shell.backup",
        service = StageBackupCommand.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=stagebackup"})
public final class StageBackupCommand {
    private final Path staging;

    /** The node continues with the snapshots of a command that was interrupted. */
    private final Lock turn = new ReentrantLock();

    /** The directory of the latest snapshots. Guarded by {@link #turn}. */
    private Path latest;

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<Backup> stores = new CopyOnWriteArrayList<>();

    @Activate
    public StageBackupCommand(BundleContext context) {
        staging = Host.dataDirectory(context).resolve(DataFiles.STAGING);
        latest = staging;
    }

    @Descriptor(
            "used by rmqttd backup: writes snapshots of the open stores to the data directory, or to a temporary one if that is full")
    public String stagebackup() throws IOException, InterruptedException, TimeoutException {
        if (!turn.tryLock()) {
            throw new IOException("another backup is in progress");
        }
        try {
            // an interrupted command has not deleted them
            FileTrees.delete(latest);
            latest = Snapshots.take(stores, staging);
            return latest.toAbsolutePath().toString();
        } finally {
            turn.unlock();
        }
    }
}
