package org.rmqtt.session.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RMQTT's plug-in {@code rmqtt-session-storage}: offers the broker a place for what is to outlive its process.
 */
@Component(
        name = "org.rmqtt.session.storage",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = PluginFigures.class)
@Designate(ocd = StorageConfig.class)
public final class SessionStorage implements PluginFigures {
    private static final Logger LOG = LoggerFactory.getLogger(SessionStorage.class);
    private static final Settings SETTINGS = new Settings("org.rmqtt.session.storage");

    private static final String NAME = "rmqtt-session-storage";

    /** Of the largest heap; what is not written yet is mostly in the memory for messages anyway. */
    private static final int WAITING_PART = 16;

    private final Path data;
    private final String node;
    private final Place place;
    private final DiskJournal journal;
    private final RedisPlugin redis;
    private final BundleContext context;

    /** The last one goes first. */
    private final Deque<ServiceRegistration<?>> offered = new ConcurrentLinkedDeque<>();

    /** The core reads the whole journal while it is being registered, which takes too long for an activation. */
    private final Thread recovery = new Thread(this::offerJournal, "rmqtt-journal-recovery");

    /** Begins to offer the journal. */
    @Activate
    public SessionStorage(
            BundleContext context, Map<String, Object> properties, @Reference ConfigurationAdmin configurations)
            throws IOException {
        this.context = context;
        data = Host.dataDirectory(context);
        // not from the broker: what it has left to say when it goes is said to this component
        Dictionary<String, Object> ofNode =
                configurations.getConfiguration("org.rmqtt.node", "?").getProperties();
        node = ofNode == null ? "1" : Objects.toString(ofNode.get("id"), "1").strip();
        place = Place.of(config(properties), node, data);
        // unless the core learns that the type is ram, it waits for a journal
        offer(
                Condition.class,
                Condition.INSTANCE,
                Map.of(
                        Condition.CONDITION_ID,
                        Journal.TYPE_CONDITION,
                        "ram",
                        place.folder() == null && !place.isRedis(),
                        "redis",
                        place.isRedis()));
        redis = place.isRedis() ? new RedisPlugin(context) : null;
        if (place.folder() == null) {
            journal = null;
            if (redis == null) {
                LOG.info("Sessions are not persisted (storage.type = ram)");

            } else {
                LOG.info("Sessions are persisted in Redis (storage.type = redis)");
            }
            return;
        }
        journal = new DiskJournal(
                this::open, Runtime.getRuntime().maxMemory() / WAITING_PART, mostBytes(config(properties)));
        recovery.setDaemon(true);
        recovery.start();
    }

    private void offerJournal() {
        offer(Journal.class, journal, Map.of());
        BackupCommand backup = new BackupCommand(journal, node);
        offer(Backup.class, folder -> backup.into(folder.resolve("sessions")), Map.of());
        offer(BackupCommand.class, backup, Map.of("osgi.command.scope", "rmqtt", "osgi.command.function", "backup"));
    }

    private <T> void offer(Class<T> type, T service, Map<String, Object> properties) {
        offered.push(context.registerService(type, service, new Hashtable<>(properties)));
    }

    private static StorageConfig config(Map<String, Object> properties) {
        return SETTINGS.as(StorageConfig.class, properties);
    }

    private static long mostBytes(StorageConfig config) {
        return ConfigValues.parseSize(config.storage_disk_max__size());
    }

    private DiskFolder open() throws IOException {
        try {
            return new DiskFolder(place.folder());
        } catch (IOException e) {
            throw new IOException(e.getMessage() + " (" + place.key() + ")", e);
        }
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            StorageConfig config = config(properties);
            if (!Place.of(config, node, data).equals(place)) {
                LOG.warn("A new storage.type or directory takes effect after rmqtt-session-storage is restarted");
            }
            if (journal != null) {
                journal.setMostBytes(mostBytes(config));
            }
        } catch (IllegalArgumentException e) {
            LOG.error("{}; the previous settings remain in effect", e.getMessage());
        }
    }

    /** The broker writes what it has left to say while the service goes, and only then the journal ends. */
    @Deactivate
    void deactivate() {
        awaitRecovery();
        if (redis != null) {
            redis.stop();
        }
        offered.forEach(ServiceRegistration::unregister);
        try {
            if (journal != null) {
                journal.close();
            }
        } catch (IOException e) {
            LOG.error("Failed to close the journal gracefully: {}", e.getMessage());
        }
    }

    /** An interrupt must not close the journal under the core. */
    private void awaitRecovery() {
        boolean isInterrupted = false;
        while (recovery.isAlive()) {
            try {
                recovery.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return journal == null ? Map.of() : journal.counters();
    }

    @Override
    public Map<String, Long> gauges() {
        return journal == null ? Map.of() : journal.gauges();
    }
}
