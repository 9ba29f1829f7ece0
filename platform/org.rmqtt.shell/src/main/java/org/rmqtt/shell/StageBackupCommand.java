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
import org.rmqtt.api.operation.Backup;
import org.rmqtt.support.backup.DataFiles;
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

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<Backup> stores = new CopyOnWriteArrayList<>();

    @Activate
    public StageBackupCommand(BundleContext context) {
        staging = Path.of(context.getProperty("rmqtt.data.dir"), DataFiles.STAGING);
    }

    @Descriptor("used by rmqttd backup: writes snapshots of the open stores to the data directory")
    public void stagebackup() throws IOException, InterruptedException, TimeoutException {
        if (!turn.tryLock()) {
            throw new IOException("another backup is in progress");
        }
        try {
            Snapshots.take(stores, staging);
        } finally {
            turn.unlock();
        }
    }
}
