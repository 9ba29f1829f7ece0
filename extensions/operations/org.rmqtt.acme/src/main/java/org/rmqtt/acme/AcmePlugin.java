package org.rmqtt.acme;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.broker.BootGate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.time.BrokerTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plug-in {@code rmqtt-acme}: keeps a certificate from an ACME CA in a file, which listeners reload. */
@Component(name = AcmeSettings.PID, service = AlarmSource.class, immediate = true)
@Designate(ocd = AcmeConfig.class)
public final class AcmePlugin implements AlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(AcmePlugin.class);
    private static final String SUBJECT = "rmqtt-acme";
    private static final long INTERVAL_SECONDS = 2;

    private final Function<String, Path> files;
    private final StateStore store;
    private final PeerExchange peers;
    private final Renewer renewer;
    private final ChallengeServer server;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread worker = new Thread(task, "rmqtt-acme");
        worker.setDaemon(true);
        return worker;
    });
    private volatile AcmeSettings settings;

    /** The problems of this node, by the subject of their alarm. */
    private volatile Map<String, String> problems = Map.of();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable PluginRegistry plugins;

    /** Null until the plug-ins have been started; only then is it known whether the node belongs to a cluster. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            target = "(osgi.condition.id=" + BootGate.CONDITION_ID + ")")
    private volatile org.osgi.service.condition.@Nullable Condition booted;

    /** Starts the plug-in's thread. */
    @Activate
    public AcmePlugin(BundleContext context, @Reference BrokerRuntime runtime, Map<String, Object> properties) {
        settings = AcmeSettings.of(properties);
        String main = context.getProperty("rmqtt.config.file");
        files = name -> ConfigFile.beside(main, name);
        store = new StateStore(Host.dataDirectory(context));
        peers = new PeerExchange(runtime.nodeId(), store);
        renewer = new Renewer(
                runtime.nodeId(),
                store,
                peers,
                new AcmeClient(files),
                this::isClustered,
                () -> Instant.ofEpochMilli(BrokerTime.millis()));
        server = new ChallengeServer(store);
        var unused = thread.scheduleWithFixedDelay(this::tick, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            settings = AcmeSettings.of(properties);
        } catch (IllegalArgumentException e) {
            LOG.error("Configuration rejected, the previous settings remain in effect: {}", e.getMessage());
        }
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        thread.shutdownNow();
        try {
            // the next instance writes the same files
            thread.awaitTermination(INTERVAL_SECONDS, TimeUnit.SECONDS);
        } finally {
            server.close();
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setNetwork(PeerNetwork network) {
        peers.join(network);
    }

    void unsetNetwork(PeerNetwork network) {
        peers.leave(network);
    }

    private boolean isClustered() {
        PluginRegistry registry = plugins;
        return registry == null
                || registry.plugins().stream()
                        .anyMatch(each ->
                                each.name().startsWith("rmqtt-cluster-") && each.state() != PluginView.State.STOPPED);
    }

    private void tick() {
        AcmeSettings current = settings;
        Map<String, String> found = new TreeMap<>();
        try {
            if (current.hosts().isEmpty()) {
                peers.announce(current, PeerExchange.Role.UNAVAILABLE);
                server.unbind();
            } else {
                listen(current, found);
                renew(current, found);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!thread.isShutdown()) {
            found.values().stream()
                    .filter(text -> !problems.containsValue(text))
                    .forEach(text -> LOG.error("{}", text));
            problems = found;
        }
    }

    private void listen(AcmeSettings current, Map<String, String> found) throws InterruptedException {
        try {
            server.listen(current.challengeAddress());
        } catch (IOException | RuntimeException e) {
            found.put(
                    SUBJECT + " port",
                    "Failed to listen for ACME challenges on " + current.challengeAddress() + ": " + e.getMessage()
                            + "; free the port, grant CAP_NET_BIND_SERVICE, or change challenge_addr");
        }
    }

    private void renew(AcmeSettings current, Map<String, String> found) throws InterruptedException {
        String subject = SUBJECT + " files";
        try {
            Path target = files.apply(current.file());
            if (store.load()) {
                store.recover(target, current);
            }
            renewer.run(current, booted != null && found.isEmpty() && !problems.containsKey(subject));
            store.persist();
            store.install(target, Instant.now());
        } catch (IOException | RuntimeException e) {
            found.put(subject, "Failed to store the ACME certificate: " + e);
        }
    }

    @Override
    public List<Condition> conditions() {
        List<Condition> all = new ArrayList<>();
        problems.forEach((subject, text) -> all.add(new Condition(AlarmKind.CERTIFICATE, subject, text)));
        Renewer.failure(settings, renewer.clamped(store.get()))
                .ifPresent(text -> all.add(new Condition(AlarmKind.CERTIFICATE, SUBJECT, text)));
        return all;
    }
}
