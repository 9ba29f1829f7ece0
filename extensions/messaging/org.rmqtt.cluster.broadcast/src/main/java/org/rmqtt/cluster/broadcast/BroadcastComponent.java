package org.rmqtt.cluster.broadcast;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.api.config.ConfigValues.parseDuration;
import static org.rmqtt.api.config.ConfigValues.parseSize;

import java.io.IOException;
import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.plugin.Readiness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plug-in {@code rmqtt-cluster-broadcast}. It stands back, and frees its port, while {@code rmqtt-cluster-raft} runs. A node whose
 * port cannot be opened serves its clients alone and tries again. The work is done on one thread.
 */
@Component(
        name = "org.rmqtt.cluster.broadcast",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = BroadcastConfig.class)
public final class BroadcastComponent implements Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(BroadcastComponent.class);
    private static final Settings CHECK = new Settings("org.rmqtt.cluster.broadcast");
    private static final String RAFT = "rmqtt-cluster-raft";

    /** The maximum age is also the Session Expiry Interval of the queue, where this value means never [MQTT5-3.1.2-23]. */
    private static final Duration NEVER = Duration.ofSeconds(0xFFFF_FFFFL);

    private final BundleContext context;
    private final long nodeId;
    private final Broadcast broadcast;
    private final PeerNetworkFactory networks;
    private final CompletableFuture<Void> tried = new CompletableFuture<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "rmqtt-broadcast-port");
        made.setDaemon(true);
        return made;
    });
    private ServiceRegistration<Readiness> readiness;
    private volatile Wanted wanted;
    private volatile boolean standsBack;
    private volatile String trouble = "";

    // confined to the thread
    private Wanted running;
    private PeerNetworkFactory.Handle handle;
    private ServiceRegistration<PeerNetwork> offered;

    private record Wanted(PeerNetworkFactory.Settings network, Broadcast.Terms terms) {}

    /** Nothing begins before it is known whether the other plug-in runs. */
    @Activate
    public BroadcastComponent(
            BundleContext context,
            @Reference BrokerRuntime runtime,
            @Reference Broadcast broadcast,
            @Reference PeerNetworkFactory networks) {
        this.context = context;
        this.nodeId = runtime.nodeId();
        this.broadcast = broadcast;
        this.networks = networks;
    }

    @Activate
    void activate(Map<String, Object> properties) {
        modified(properties);
        thread.execute(() -> tried.complete(null));
        thread.scheduleWithFixedDelay(this::apply, 1, 1, TimeUnit.SECONDS);
        readiness = context.registerService(Readiness.class, this, null);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            wanted = read(CHECK.as(BroadcastConfig.class, properties));
            thread.execute(this::apply);
        } catch (IllegalArgumentException e) {
            trouble = wanted == null ? e.getMessage() : trouble;
            LOG.error("Invalid cluster configuration was not applied: {}", e.getMessage());
        }
    }

    private Wanted read(BroadcastConfig config) {
        String[] listed = config.node__grpc__addrs();
        Map<Long, String> nodes = CHECK.read("node_grpc_addrs", List.of(listed), () -> Peers.parse(listed))
                .addresses();
        if (!nodes.containsKey(nodeId)) {
            throw CHECK.bad("node_grpc_addrs", List.of(listed), "it must list this node, " + nodeId);
        }
        return new Wanted(
                new PeerNetworkFactory.Settings(
                        nodeId,
                        nodes.get(nodeId),
                        nodes,
                        config.message__type(),
                        Broadcast.STATE,
                        parseDuration(config.node__grpc__client__timeout()),
                        config.node__grpc__client__concurrency__limit(),
                        PeerNetworkFactory.Security.read(
                                CHECK,
                                config.tls_certificate(),
                                config.tls_key(),
                                config.tls_trusted(),
                                config.secret(),
                                config.insecure())),
                new Broadcast.Terms(
                        UUID.nameUUIDFromBytes(nodes.toString().getBytes(UTF_8)).toString(),
                        parseDuration(config.node__down__timeout()),
                        config.on__absent__session().equals("refuse"),
                        config.node__grpc__batch__size(),
                        config.queue_max__messages(),
                        config.queue_max__size().isEmpty() ? Long.MAX_VALUE : parseSize(config.queue_max__size()),
                        config.queue_max__age().isEmpty() ? NEVER : parseDuration(config.queue_max__age()),
                        parseSize(config.bulk__transfer__rate())));
    }

    private void apply() {
        Wanted next = standsBack ? null : wanted;
        if (Objects.equals(next, running)) {
            return;
        }
        if (next == null
                || running != null
                        && !(next.network.bind().equals(running.network.bind())
                                && next.network.security().equals(running.network.security()))) {
            close();
        }
        try {
            if (next != null) {
                open(next);
            }
        } catch (IOException | RuntimeException e) {
            close();
            if (!trouble.equals(String.valueOf(e.getMessage()))) {
                trouble = String.valueOf(e.getMessage());
                LOG.error("Cluster is down on this node; serving clients standalone: {}", trouble);
            }
        }
    }

    private void open(Wanted next) throws IOException {
        if (handle == null) {
            handle = networks.open(next.network);
        } else {
            handle.update(next.network);
        }
        broadcast.join(handle.network(), next.terms);
        if (offered == null) {
            offered = context.registerService(
                    PeerNetwork.class, handle.network(), new Hashtable<>(Map.of(Broadcast.NETWORK, true)));
        }
        running = next;
        trouble = "";
        LOG.info("Applied the settings of {}", Broadcast.PLUGIN);
    }

    private void close() {
        if (offered != null) {
            offered.unregister();
            offered = null;
        }
        if (handle != null) {
            broadcast.leave();
            handle.close();
            handle = null;
        }
        running = null;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addReadiness(Readiness plugin) {
        if (plugin.plugin().equals(RAFT) && !thread.isShutdown()) {
            LOG.info("Plug-in {} is suspended while {} is running", Broadcast.PLUGIN, RAFT);
            standsBack = true;
            try {
                thread.execute(this::apply);
            } catch (RejectedExecutionException stopped) {
                // it has given up its port already
            }
        }
    }

    void removeReadiness(Readiness plugin) {
        if (plugin.plugin().equals(RAFT)) {
            standsBack = false;
        }
    }

    @Deactivate
    void deactivate() {
        readiness.unregister();
        wanted = null;
        CompletableFuture.runAsync(this::close, thread).join();
        thread.shutdown();
    }

    @Override
    public String plugin() {
        return Broadcast.PLUGIN;
    }

    @Override
    public CompletionStage<Void> ready() {
        return tried;
    }

    @Override
    public String trouble() {
        return standsBack ? "" : trouble;
    }
}
