package org.rmqtt.message.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.cluster.Drainable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.session.storage.redis.RedisJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RMQTT's plug-in {@code rmqtt-message-storage}: offers the broker a store for messages that somebody may want later. */
@Component(name = "org.rmqtt.message.storage", service = PluginFigures.class, immediate = true)
@Designate(ocd = StoreConfig.class)
public final class MessageStorage implements PluginFigures {
    private static final Logger LOG = LoggerFactory.getLogger(MessageStorage.class);
    private static final Settings SETTINGS = new Settings("org.rmqtt.message.storage");

    /** In the data folder. */
    private static final String FOLDER = "messages";

    /** Of the largest heap; the rest of the broker has a budget of its own. */
    private static final int MEMORY_PART = 4;

    /** Of the memory for messages, for what is on its way to the disk or to Redis. */
    private static final int WAITING_PART = 8;

    private final BundleContext context;
    private final Store store;
    private final ClusterStore cluster;
    private PeerNetwork network;
    private ServiceRegistration<?> registration;
    private ServiceRegistration<TimedStore> timing;

    /** Null unless the messages are on disk. */
    private DiskJournal journal;

    private ServiceRegistration<Backup> backup;
    private boolean isOver;

    /** Begins; the store is offered when it has what an earlier process has kept. */
    @Activate
    public MessageStorage(
            BundleContext context, Map<String, Object> properties, @Reference ConfigurationAdmin configurations)
            throws IOException {
        this.context = context;
        Dictionary<String, Object> ofNode =
                configurations.getConfiguration("org.rmqtt.node", "?").getProperties();
        String node =
                ofNode == null ? "1" : Objects.toString(ofNode.get("id"), "1").strip();
        Bounds bounds = bounds(properties);
        store = new Store(bounds, archive(properties, node, bounds.memoryBytes() / WAITING_PART), this::offer);
        cluster = new ClusterStore(store, ClusterStore.newThread());
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void setNetwork(PeerNetwork next) {
        network = next;
        if (registration != null && !isOver) {
            cluster.use(next);
        }
    }

    void unsetNetwork(PeerNetwork gone) {
        cluster.finishDrain();
        synchronized (this) {
            if (network == gone) {
                setNetwork(null);
            }
        }
    }

    /** The reference is optional, so that an update of the topic tree bundle does not discard the stored messages. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setIndexes(TopicIndexes indexes) {
        store.use(indexes);
    }

    void unsetIndexes(TopicIndexes indexes) {
        // its index stays in use until there is a successor
    }

    private Archive archive(Map<String, Object> properties, String node, long mostWaiting) throws IOException {
        StoreConfig config = SETTINGS.as(StoreConfig.class, properties);
        Path data = Host.dataDirectory(context);
        return switch (config.storage_type()) {
            case "disk", "sled" -> new Archive(disk(data.resolve(FOLDER), mostWaiting));
            case "redis" ->
                new Archive(redis(
                        config,
                        "storage.redis.",
                        List.of(config.storage_redis_url()),
                        config.storage_redis_prefix(),
                        node,
                        mostWaiting));
            case "redis-cluster" ->
                new Archive(redis(
                        config,
                        "storage.redis-cluster.",
                        List.of(config.storage_redis$_$cluster_urls()),
                        config.storage_redis$_$cluster_prefix(),
                        node,
                        mostWaiting));
            default -> Archive.none();
        };
    }

    private DiskJournal disk(Path directory, long mostWaiting) {
        journal = new DiskJournal(() -> new DiskFolder(directory), mostWaiting, 0);
        timing = context.registerService(TimedStore.class, journal, new Hashtable<>());
        return journal;
    }

    private RedisJournal redis(
            StoreConfig config, String key, List<String> urls, String prefix, String node, long mostWaiting)
            throws IOException {
        long timeout = ConfigValues.parseDuration(config.backend__timeout()).toMillis();
        Path data = Host.dataDirectory(context);
        return RedisJournal.of(SETTINGS, key, urls, prefix, timeout, node, data, mostWaiting);
    }

    private synchronized void offer() {
        if (!isOver) {
            cluster.use(network);
            registration = context.registerService(
                    new String[] {MessageStore.class.getName(), Drainable.class.getName()}, cluster, new Hashtable<>());
            if (journal != null) {
                backup = context.registerService(
                        Backup.class,
                        (Backup) staging -> journal.backUp(() -> new DiskFolder(staging.resolve(FOLDER), 0)),
                        null);
            }
        }
    }

    private static Bounds bounds(Map<String, Object> properties) {
        StoreConfig config = SETTINGS.as(StoreConfig.class, properties);
        long capacity = ConfigValues.parseSize(config.storage_ram_cache__capacity());
        return new Bounds(
                capacity,
                config.storage_ram_cache__max__count(),
                config.storage_ram_queue__max(),
                ConfigValues.parseDuration(config.message__expiry__interval()).toMillis(),
                Math.min(capacity, Runtime.getRuntime().maxMemory() / MEMORY_PART));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            store.setBounds(bounds(properties));
        } catch (IllegalArgumentException e) {
            LOG.error("{}; the previous settings remain in effect", e.getMessage());
        }
    }

    /** The broker asks no more once the service is gone. */
    @Deactivate
    void deactivate() {
        synchronized (this) {
            isOver = true;
            if (registration != null) {
                registration.unregister();
            }
            if (backup != null) {
                backup.unregister();
            }
        }
        if (timing != null) {
            timing.unregister();
        }
        cluster.close();
    }

    @Override
    public String plugin() {
        return "rmqtt-message-storage";
    }

    @Override
    public Map<String, Long> counters() {
        return cluster.counters();
    }

    @Override
    public Map<String, Long> gauges() {
        return store.gauges();
    }
}
