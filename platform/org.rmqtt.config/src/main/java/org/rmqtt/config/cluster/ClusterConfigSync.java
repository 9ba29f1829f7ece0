package org.rmqtt.config.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.FieldOption;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NoQuorumException;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.support.toml.Canonical;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the cluster's configuration to this node, and this node's changes to the cluster. On a single node it only revokes tables. */
@Component(
        immediate = true,
        service = {ClusterConfig.class, ClusterSettings.class, AlarmSource.class})
public final class ClusterConfigSync implements ClusterSettings, AlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConfigSync.class);
    private static final long POLL_MILLIS = 100;
    private static final long COMPARE_MILLIS = 2000;
    private static final long AWAIT_POLL_MILLIS = 10;
    private static final int AWAIT_POLLS = 300;
    private static final int MAX_CREATE_ATTEMPTS = 100;
    private static final AuthDecision.Deny BEHIND =
            new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, "the node is applying the cluster configuration");

    private final BundleContext context;
    private final SettingsLog log;
    private final NodeProperties node;
    private final EventBarrier barrier;
    private final List<ConfigScope> builtIn;
    private final Applier applier;
    private final DriftWatch drift;
    private final WithdrawalWatch edits;
    private final Revisions revisions;
    private final PendingRevocations revocations;
    private final SuspendedTables suspended;
    private final AtomicBoolean hasLocalTimer = new AtomicBoolean();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(daemon("rmqtt-cluster-config"));

    /** Begins revocations, because {@link #thread} may be waiting for a disk. */
    private final ExecutorService revoker = Executors.newSingleThreadExecutor(daemon("rmqtt-revocations"));

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    final List<ConfigScope> offered = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    volatile PluginRegistry registry;

    // guarded by this
    private PeerNetwork network;
    private final List<Future<?>> timers = new ArrayList<>();
    private List<String> localPatterns;
    private LocalKeys localKeys;

    /** Refuses clients between joining a cluster and applying its configuration; null afterwards. */
    private ServiceRegistration<Gatekeeper> gate;

    /** Does nothing until there is a network. */
    @Activate
    public ClusterConfigSync(
            BundleContext context,
            @Reference SettingsLog log,
            @Reference NodeProperties node,
            @Reference KeyCatalog keys,
            @Reference ConfigurationAdmin admin) {
        this.context = context;
        this.log = log;
        this.node = node;
        barrier = new EventBarrier(context, admin);
        suspended = new SuspendedTables(context);
        builtIn = List.of(
                new SettingsScope(node, keys, this::localKeys, suspended::suspend),
                new PluginsScope(node, () -> registry, barrier));
        applier = new Applier(Host.dataDirectory(context));
        drift = new DriftWatch(this::scopes, this::localKeys, thread);
        edits = new WithdrawalWatch(log, this::scopes, applier, thread);
        revisions = new Revisions(
                log,
                () -> Stream.concat(scopes().stream(), Stream.of(new AgreedEdits()))
                        .toList(),
                this::localKeys);
        revocations =
                new PendingRevocations(Host.dataDirectory(context), log, this::scopes, applier::appliedVersion, thread);
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread worker = new Thread(task, name);
            worker.setDaemon(true);
            return worker;
        };
    }

    @Deactivate
    void deactivate() {
        thread.shutdownNow();
        revoker.shutdownNow();
        suspended.close();
        openGate();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void setNetwork(PeerNetwork next) {
        unsetNetwork(network);
        network = next;
        gate = context.registerService(
                Gatekeeper.class,
                client -> log.isAvailable() && log.version() > 0 ? Optional.of(BEHIND) : Optional.empty(),
                null);
        next.answerLater(
                DriftWatch.SUBJECT,
                question -> CompletableFuture.supplyAsync(() -> drift.answer(question.bytes()), thread));
        next.answerLater(
                PendingRevocations.SUBJECT, question -> on(revoker, () -> revocations.answer(question.bytes())));
        next.answerLater(
                WithdrawalWatch.SUBJECT,
                question -> CompletableFuture.supplyAsync(() -> edits.answer(question.bytes()), thread));
        every(POLL_MILLIS, () -> catchUp(false));
        every(COMPARE_MILLIS, () -> {
            catchUp(!applier.failures().isEmpty());
            revocations.tick();
            drift.compare(next);
            edits.compare(next);
        });
    }

    synchronized void unsetNetwork(PeerNetwork gone) {
        if (gone != null && gone == network) {
            network = null;
            gone.answerLater(DriftWatch.SUBJECT, null);
            gone.answerLater(PendingRevocations.SUBJECT, null);
            gone.answerLater(WithdrawalWatch.SUBJECT, null);
            timers.forEach(timer -> timer.cancel(false));
            timers.clear();
            openGate();
            if (!thread.isShutdown()) {
                thread.execute(drift::clear);
            }
        }
    }

    private void every(long millis, Runnable task) {
        timers.add(thread.scheduleWithFixedDelay(guarded(task), millis, millis, TimeUnit.MILLISECONDS));
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.debug("A plug-in stopped while its configuration was inspected", e);
            }
        };
    }

    private synchronized void openGate() {
        if (gate != null) {
            gate.unregister();
            gate = null;
        }
    }

    private List<ConfigScope> scopes() {
        return Stream.concat(builtIn.stream(), offered.stream()).toList();
    }

    private synchronized LocalKeys localKeys() {
        List<String> patterns = PluginsScope.list(node, "node_local_keys");
        if (!patterns.equals(localPatterns)) {
            localPatterns = patterns;
            localKeys = new LocalKeys(patterns);
        }
        return localKeys;
    }

    // ---- from the cluster

    /** Settings come first, so that a plug-in starts with them; its own scope is there only when it runs. */
    private void catchUp(boolean retries) {
        boolean hasReleasedKeys = revocations.reconcile();
        if (!log.isAvailable()) {
            return;
        }
        long version = log.version();
        if (retries || hasReleasedKeys || !scopes().stream().allMatch(scope -> applier.isCurrent(scope, version))) {
            Map<String, Entry> all = log.entries();
            applier.retain(all.keySet());
            Map<String, Entry> entries = revocations.withoutRevoked(AgreedEdits.resolve(all));
            try {
                builtIn.forEach(scope -> apply(scope, version, entries));
            } finally {
                // these do not use Config Admin, which fails on a full disk, and they may revoke access
                offered.forEach(scope -> applier.applyAll(scope, version, entries, localKeys()));
            }
        }
        resumeTables();
        openGate();
    }

    /** Ends a suspension only after the plug-in has received the settings that replace it. */
    private void resumeTables() {
        List<String> keys = revocations.resumable(
                applier.failures().keySet().stream().anyMatch(key -> key.startsWith(SETTINGS + "/")));
        if (keys.isEmpty()) {
            return;
        }
        try {
            barrier.await();
            keys.forEach(suspended::resume);
            keys.forEach(revocations::resumed);
        } catch (IOException e) {
            LOG.debug("Failed to end the suspension of {}; retrying", keys, e);
        }
    }

    private void apply(ConfigScope scope, long version, Map<String, Entry> entries) {
        if (applier.applyAll(scope, version, entries, localKeys())) {
            flush();
        }
    }

    private void flush() {
        try {
            barrier.await();
            node.flush();
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    public CompletionStage<Void> whenApplied(long version) {
        return version == 0 && !log.isAvailable()
                ? CompletableFuture.completedFuture(null)
                : whenReceived(version, AWAIT_POLLS, thread)
                        .thenRunAsync(
                                () -> {
                                    catchUp(false);
                                    requireApplied(version);
                                },
                                thread);
    }

    @Override
    public CompletionStage<Void> whenDelivered() {
        return CompletableFuture.runAsync(this::flush, thread);
    }

    private CompletionStage<Void> whenReceived(long version, int polls, Executor executor) {
        return on(executor, () -> {
            if (log.isAvailable() && log.version() >= version) {
                return CompletableFuture.completedFuture(null);
            } else if (polls == 0) {
                throw new IllegalStateException("the node has not received version " + version + " yet");
            }
            return whenReceived(
                    version, polls - 1, task -> thread.schedule(task, AWAIT_POLL_MILLIS, TimeUnit.MILLISECONDS));
        });
    }

    private void requireApplied(long version) {
        log.history().stream()
                .filter(revision -> revision.version() == version)
                .flatMap(revision -> revision.changes().stream())
                .forEach(change -> {
                    String failure = applier.failures().get(change.key());
                    if (failure != null) {
                        throw new IllegalStateException(failure);
                    } else if (scopes().stream().noneMatch(scope -> change.key().startsWith(scope.name() + "/"))) {
                        throw new IllegalStateException("the plug-in that owns " + change.key() + " is not running");
                    }
                });
    }

    @Override
    public List<Condition> conditions() {
        List<Condition> all = new ArrayList<>(drift.conditions());
        all.addAll(revocations.conditions());
        applier.failures().entrySet().stream()
                .findFirst()
                .ifPresent(first -> all.add(new Condition(
                        AlarmKind.CONFIGURATION,
                        "unapplied",
                        "Failed to apply the cluster's value of " + first.getKey() + ": " + first.getValue())));
        return all;
    }

    // ---- to the cluster

    private static <T> CompletionStage<T> on(Executor executor, Supplier<CompletionStage<T>> task) {
        return CompletableFuture.supplyAsync(task, executor).thenCompose(Function.identity());
    }

    /** The old values of a change are this node's, so it has to be up to date. */
    private CompletionStage<Long> submit(Supplier<CompletionStage<Long>> change) {
        return on(thread, () -> {
            catchUp(false);
            return change.get();
        });
    }

    @Override
    public boolean isShared(String scope, String key) {
        return log.isAvailable() && !localKeys().contains(scope + "/" + key);
    }

    @Override
    public CompletionStage<Long> change(String author, String scope, Map<String, String> values) {
        Map<String, String> paths = paths(scope, values);
        return prepare(paths).thenCompose(ready -> submit(() -> revisions.commit(author, paths)));
    }

    @Override
    public CompletionStage<Long> create(String author, String scope, Map<String, String> values) {
        Map<String, String> paths = paths(scope, values);
        return prepare(paths).thenCompose(ready -> create(author, scope, paths, MAX_CREATE_ATTEMPTS));
    }

    private CompletionStage<Long> create(String author, String scope, Map<String, String> paths, int attempts) {
        if (attempts == 0) {
            throw new IllegalStateException("too many other changes are being committed");
        }
        return submit(() ->
                        revisions.create(author, scope, paths, version -> whenReceived(version, AWAIT_POLLS, thread)))
                .thenCompose(version -> version == Revisions.CONFLICT
                        ? create(author, scope, paths, attempts - 1)
                        : CompletableFuture.completedFuture(version));
    }

    private static Map<String, String> paths(String scope, Map<String, String> values) {
        Map<String, String> paths = new HashMap<>();
        values.forEach((key, value) -> paths.put(scope + "/" + key, value));
        return paths;
    }

    /** Commits the pending removals of keys that are about to be set. */
    private CompletionStage<Void> prepare(Map<String, String> paths) {
        return on(thread, () -> {
            if (isJoining()) {
                throw new NoQuorumException(PendingRevocations.NOT_JOINED);
            }
            return revocations.commitAll(paths.keySet());
        });
    }

    @Override
    public boolean requiresLog(String scope, String key) {
        return (log.isAvailable() || isJoining()) && !localKeys().contains(scope + "/" + key);
    }

    /** Whether the Raft plug-in runs or is listed, but the node is not a member. Its values may be outdated then. */
    private boolean isJoining() {
        PluginRegistry plugins = registry;
        if (log.isAvailable()) {
            return false;
        }
        return PluginsScope.listed(node).anyMatch(DefaultPlugins::providesLog)
                || (plugins != null
                        && plugins.plugins().stream()
                                .anyMatch(view -> DefaultPlugins.providesLog(view.name())
                                        && (view.state() == PluginView.State.ACTIVE
                                                || view.state() == PluginView.State.FAILED)));
    }

    @Override
    public CompletionStage<Revoked> revoke(String author, String scope, String key) {
        return on(revoker, () -> revocations.revoke(author, scope + "/" + key, network()));
    }

    @Override
    public CompletionStage<Revoked> revokeTable(String author, String plugin, String name, Map<String, ?> properties) {
        String path = SETTINGS + "/" + plugin + "/" + name;
        Map<String, String> values = settings(plugin, properties);
        return on(
                revoker,
                () -> values.keySet().stream().allMatch(key -> requiresLog(SETTINGS, key))
                        ? revocations.revokeTable(author, path, values, network())
                        : revokeTableHere(author, path, values));
    }

    /** A single node has no network, and so none of the other timers. */
    @SuppressWarnings("FutureReturnValueIgnored") // the timer ends with the thread
    private CompletionStage<Revoked> revokeTableHere(String author, String path, Map<String, String> values) {
        CompletionStage<Revoked> revoked = revocations.revokeTableHere(author, path, values);
        thread.execute(this::settleWithoutLog);
        if (!hasLocalTimer.getAndSet(true)) {
            thread.scheduleWithFixedDelay(
                    guarded(this::settleWithoutLog), COMPARE_MILLIS, COMPARE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return revoked;
    }

    private void settleWithoutLog() {
        if (!log.isAvailable()) {
            revocations.retryTables();
            resumeTables();
        }
    }

    private synchronized PeerNetwork network() {
        return network;
    }

    @Override
    public CompletionStage<Void> changeHere(String name, Map<String, String> values) {
        Map<String, String> shared = new HashMap<>(values);
        shared.keySet().removeIf(key -> localKeys().contains(name + "/" + key));
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        revisions.running(name + "/").apply(shared);
                    } catch (IOException e) {
                        throw new IllegalStateException(e.getMessage(), e);
                    }
                    flush();
                },
                thread);
    }

    @Override
    public CompletionStage<Long> configure(String author, String plugin, Map<String, ?> properties) {
        return change(author, SETTINGS, settings(plugin, properties));
    }

    private static Map<String, String> settings(String plugin, Map<String, ?> properties) {
        Map<String, String> values = new HashMap<>();
        properties.forEach((key, value) -> values.put(plugin + "/" + key, value == null ? null : Canonical.of(value)));
        return values;
    }

    @Override
    public CompletionStage<Long> update(String author, String plugin, Supplier<Map<String, Object>> changes) {
        return submit(() -> {
            if (isJoining()) {
                throw new NoQuorumException(PendingRevocations.NOT_JOINED);
            }
            return revisions.commit(author, paths(SETTINGS, settings(plugin, changes.get())));
        });
    }

    @Override
    public CompletionStage<Long> rollBack(String author, long version) {
        return submit(() -> revisions.rollBack(author, version));
    }

    @Override
    public List<SettingsLog.Revision> history() {
        return revisions.history();
    }

    @Override
    public Edit edit(String author) {
        if (!log.isAvailable()) {
            return () -> CompletableFuture.completedFuture(0L);
        }
        Map<ConfigScope, Map<String, String>> before = new LinkedHashMap<>();
        builtIn.forEach(scope -> before.put(scope, scope.values()));
        return () -> on(thread, () -> {
            flush();
            return revisions.share(author, before);
        });
    }
}
