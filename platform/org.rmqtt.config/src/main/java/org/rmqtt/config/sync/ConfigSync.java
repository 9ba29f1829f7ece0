package org.rmqtt.config.sync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.InstalledBundle;
import org.rmqtt.config.key.ListenerChange;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.load.ClosedBroker;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Problem;
import org.rmqtt.support.toml.FileText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files and Config Admin the same, both ways. It alone watches the files. An edit that is wrong leaves the old
 * configuration in force; a wrong file at the start ends the process with code 1. All work is done on one thread.
 */
@Component(
        immediate = true,
        service = {
            ConfigurationListener.class,
            Runnable.class,
            AlarmSource.class,
            NodeProperties.class,
            NodeConfig.class
        },
        property = "rmqtt.reload=configuration")
public final class ConfigSync implements ConfigurationListener, Runnable, AlarmSource, NodeProperties, NodeConfig {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigSync.class);
    private static final long POLL_MILLIS = 250;
    private static final int POLLS_PER_RETRY = 8;
    private static final String OVERRIDE_PREFIX = "rmqtt.override.";
    private static final String[] OVERRIDES = {
        "node.id", "plugins.default_startups", "node_grpc_addrs", "raft_peer_addrs", "leader_id", "bootstrap_majority"
    };

    private final BundleContext context;
    private final ConfigFiles files;
    private final UsabilityCheck usability;
    private final PluginCatalog catalog;
    private final Installer installer;
    private final Path data;
    private final HttpKeystore keystore;
    private final HttpPortWatch httpPort;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean installs = new AtomicBoolean();
    private final AtomicBoolean isReloadDue = new AtomicBoolean();
    private final FrameworkListener starting = this::frameworkChanged;

    /** Null until the sources are read. */
    private volatile ConfigStore store;

    /** Why the files are not in force; empty if they are. */
    private volatile String rejection = "";

    private volatile String saidTrouble = "";

    // confined to the thread
    private String trouble = "";

    /** The polls since an edit was rejected because this node could not use it, or -1. A missing file may still arrive. */
    private long pollsSinceUnusable = -1;

    /** Loads the configuration and begins to watch. */
    @Activate
    public ConfigSync(BundleContext context, @Reference ConfigurationAdmin admin) {
        this.context = context;
        String file = context.getProperty("rmqtt.config.file");
        data = Host.dataDirectory(context).toAbsolutePath();
        files = new ConfigFiles(
                file == null ? null : Path.of(file).toAbsolutePath(),
                data,
                System.getenv(),
                commandLine(context),
                LOG::warn);
        catalog = InstalledBundle.catalog(context);
        usability = new UsabilityCheck(catalog, files, this::isRunning);
        installer = new Installer(admin, new Defaults(context));
        keystore = new HttpKeystore(data, new HttpsReloader(context));
        httpPort = new HttpPortWatch(context);
        thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread worker = new Thread(task, "rmqtt-config");
            worker.setDaemon(true);
            return worker;
        });
        thread.execute(this::load);
        context.addFrameworkListener(starting);
        if (context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.ACTIVE) {
            installOnce();
        }
    }

    /**
     * Nothing is configured while the framework still starts bundles, so that no component appears while its configuration
     * does.
     */
    private void frameworkChanged(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTED) {
            installOnce();
        }
    }

    private void installOnce() {
        if (installs.compareAndSet(false, true)) {
            thread.execute(this::install);
        }
    }

    private static Map<String, String> commandLine(BundleContext context) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String key : OVERRIDES) {
            String value = context.getProperty(OVERRIDE_PREFIX + key);
            if (value != null) {
                options.put(key, value);
            }
        }
        return options;
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        context.removeFrameworkListener(starting);
        thread.shutdown();
        if (!thread.awaitTermination(2, TimeUnit.SECONDS)) {
            LOG.warn("Timeout while waiting for the configuration thread to stop");
        }
    }

    private void load() {
        try {
            store = new ConfigStore(usability, data, any -> true);
            report(store.loaded(), List.of());
            ClosedBroker.notice(store.loaded(), catalog).ifPresent(LOG::info);
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("{}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("Failed to load the configuration", e);
        }
    }

    private void install() {
        if (store == null || !store.loaded().isUsable()) {
            giveUp();
            return;
        }
        try {
            installer.install(keystore.atStart(store.loaded().properties()), null);
            thread.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("{}", e.getMessage());
            giveUp();
        }
    }

    private void giveUp() {
        LOG.error("Startup aborted: the configuration is invalid");
        System.setProperty("rmqtt.exit.code", "1");
        try {
            context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
        } catch (BundleException e) {
            LOG.error("Failed to stop the OSGi framework", e);
        }
    }

    /** What is wrong is said at each edit, what is only odd once. */
    private static void report(Loaded fresh, List<Problem> said) {
        for (Problem problem : fresh.problems()) {
            if (problem.severity() != Problem.Severity.ERROR && said.contains(problem)) {
                continue;
            }
            switch (problem.severity()) {
                case ERROR, FLAW -> LOG.error("{}", problem.text());
                case WARNING -> LOG.warn("{}", problem.text());
                case INFO -> LOG.info("{}", problem.text());
            }
        }
    }

    /** On SIGHUP. The next poll reloads, since it can tell an edit from a file that is still being written. */
    @Override
    public void run() {
        isReloadDue.set(true);
    }

    private void poll() {
        try {
            EditWatch watch = store.watch();
            Optional<Map<Path, FileText>> edit = watch.look(files.texts());
            if (edit.isPresent()) {
                reload(edit.get(), "Configuration reloaded after a file change");
            } else if (isReloadDue.getAndSet(false)) {
                reload(watch.inForce(), "Configuration reloaded on request");
            } else if (catalog.refresh()) {
                reload(watch.inForce(), "Configuration reloaded after a change in the plug-in directory");
            } else if (pollsSinceUnusable >= 0
                    && ++pollsSinceUnusable % POLLS_PER_RETRY == 0
                    && usability
                            .refusal(store.loaded(), store.resolve(watch.inForce()))
                            .isEmpty()) {
                reload(watch.inForce(), "Configuration reloaded: the files that it names are now usable");
            } else {
                renewKeystore();
            }
            if (httpPort.isRetryDue(installer.snapshot().get(Catalog.HTTP_PID))) {
                LOG.info("The HTTP port has become free; starting the HTTP server");
                installer.touch(Catalog.HTTP_PID);
            }
            trouble = "";
            saidTrouble = "";
        } catch (IOException | RuntimeException e) {
            String found = e instanceof IOException ? e.getMessage() : e.toString();
            // an editor may put a file away and another one in its place
            if (found.equals(trouble) && !found.equals(saidTrouble)) {
                saidTrouble = found;
                LOG.error("Failed to reload the configuration; the previous configuration stays active: {}", found);
            }
            trouble = found;
        }
    }

    private void renewKeystore() throws IOException {
        if (keystore.isStale()) {
            try {
                installer.install(keystore.in(store.loaded().properties()), null);
                LOG.info("Reloaded the certificate of the HTTP server");
            } catch (IllegalArgumentException e) {
                LOG.error(
                        "Failed to reload the certificate of the HTTP server; the previous certificate stays active: {}",
                        e.getMessage());
            }
        }
    }

    private void reload(Map<Path, FileText> texts, String done) throws IOException {
        pollsSinceUnusable = -1;
        try {
            Loaded fresh = store.resolve(texts);
            report(fresh, store.loaded().problems());
            Optional<String> refusal = fresh.refusal(store.loaded()).or(() -> store.lostSecurityFile(texts, fresh));
            if (refusal.isEmpty()) {
                refusal = usability.refusal(store.loaded(), fresh);
                pollsSinceUnusable = refusal.isPresent() ? 0 : -1;
            }
            if (!fresh.isUsable()) {
                LOG.error("Configuration change rejected; the previous configuration stays active");
                rejection = refusal.orElseThrow();
            } else if (refusal.isPresent()) {
                reject(refusal.get());
            } else {
                store.accept(texts, fresh);
                rejection = "";
                reconcile(null);
                LOG.info(done);
            }
        } catch (IllegalArgumentException e) {
            reject(e.getMessage());
        }
    }

    private void reject(String why) {
        LOG.error("Configuration change rejected; the previous configuration stays active: {}", why);
        rejection = why;
    }

    @Override
    public List<Condition> conditions() {
        List<Condition> found = new ArrayList<>();
        String unread = saidTrouble.isEmpty() ? rejection : saidTrouble;
        if (!unread.isEmpty()) {
            found.add(new Condition(AlarmKind.CONFIGURATION, "rejected", "Configuration change rejected: " + unread));
        }
        List<Problem> oversights = store == null
                ? List.of()
                : store.loaded().problems().stream()
                        .filter(Problem::isOversight)
                        .filter(problem -> !isClaimed(problem))
                        .toList();
        if (!oversights.isEmpty()) {
            found.add(new Condition(
                    AlarmKind.CONFIGURATION,
                    "ignored",
                    oversights.get(0).text()
                            + (oversights.size() == 1
                                    ? ""
                                    : " (and " + (oversights.size() - 1) + " more; see rmqttd check)")));
        }
        return found;
    }

    /** Whether a problem is that of a file which a plug-in reads that has been deployed without being listed. */
    private boolean isClaimed(Problem problem) {
        return Arrays.stream(context.getBundles())
                .map(bundle -> bundle.getHeaders("").get(PluginRegistry.HEADER))
                .filter(Objects::nonNull)
                .flatMap(header -> Arrays.stream(header.split("\\s*,\\s*")))
                .anyMatch(problem::isUnclaimedFileOf);
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        if (catalog.pluginOf(event.getPid()).isPresent()) {
            try {
                thread.execute(() -> changed(event));
            } catch (RejectedExecutionException stopped) {
                // the next start reads the files
            }
        }
    }

    /** Persists what was changed in Config Admin. What is refused, or was dropped without being changed, is restored. */
    private void changed(ConfigurationEvent event) {
        String pid = event.getPid();
        if (installer.snapshot().isEmpty()) {
            return;
        }
        try {
            // read first: an edit that arrives between the two reads must not be restored as if it were damage
            boolean isIntact = installer.isIntact(pid);
            // a listener that was deleted at run time stays closed at the next start
            Map<String, Object> changes = event.getType() != ConfigurationEvent.CM_DELETED
                    ? installer.foreignChanges(pid)
                    : pid.contains("~") && !isIntact ? Map.of("enable", false) : Map.of();
            if (event.getFactoryPid() != null && !isNamedListener(pid)) {
                LOG.warn(
                        "The configuration {} is not persisted: define a listener in rmqtt.toml to make it permanent",
                        pid);
            } else if (!changes.isEmpty()) {
                persistOrRestore(pid, changes);
            } else if (!isIntact) {
                reconcile(pid);
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("Failed to process a change of {} in Config Admin: {}", pid, e.toString());
        }
    }

    private static boolean isNamedListener(String pid) {
        return pid.matches(".*~(" + String.join("|", Catalog.LISTENER_KINDS) + ")\\..+");
    }

    @Override
    public Set<String> checkUpdate(String pid, Map<String, Object> before, Map<String, Object> after)
            throws IOException {
        Map<String, Object> changes = installer.differences(pid, before, after);
        if (pid.startsWith(Catalog.LISTENER_PID) && !isNamedListener(pid)) {
            // it will not be persisted, so only its component reads it
            catalog.listener().component().read(after).usable();
        } else if (!changes.isEmpty() && catalog.pluginOf(pid).isPresent()) {
            for (String key : changes.keySet()) {
                if (Catalog.isDerived(pid, key)) {
                    throw new IllegalArgumentException(key + " is read-only");
                }
            }
            check(pid, changes);
            if (isNamedListener(pid)) {
                ListenerChange.check(pid.substring(pid.indexOf('~') + 1), before, changes, listenerDefaults());
            }
        }
        return changes.keySet();
    }

    private void persistOrRestore(String pid, Map<String, Object> changes) throws IOException {
        try {
            store.check(pid, changes);
            store.change(pid, changes);
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("Change of {} rejected; restoring its previous values: {}", pid, e.getMessage());
            if (!installer.snapshot().containsKey(pid)) {
                installer.delete(pid);
            }
        }
        reconcile(pid);
    }

    private void reconcile(String edited) throws IOException {
        Map<String, Map<String, Object>> wanted = store.loaded().properties();
        try {
            wanted = keystore.in(wanted);
        } catch (IllegalArgumentException e) {
            // a certificate file that is unusable at the moment must not block other changes
            wanted.put(Catalog.HTTP_PID, installer.snapshot().get(Catalog.HTTP_PID));
        }
        installer.install(wanted, edited);
    }

    @Override
    public List<Setting> settings() {
        return SettingsView.of(store.loaded(), catalog);
    }

    @Override
    public List<Setting> newSettings() {
        return rollbackSteps().stream().map(RollbackStep::setting).toList();
    }

    @Override
    public List<RollbackStep> rollbackSteps() {
        return NewKeys.in(store.loaded(), catalog).stream()
                .map(NewKeys.Found::step)
                .toList();
    }

    @Override
    public List<String> rollbackRisks() {
        return RollbackRisks.of(store.loaded(), catalog, files.main(), data);
    }

    @Override
    public void configure(String plugin, Map<String, ?> changes) throws IOException {
        change(KeyCatalog.pid(plugin), changes);
    }

    @Override
    public void configureListener(String listener, Map<String, ?> changes) throws IOException {
        String pid = Catalog.LISTENER_PID + "~" + listener;
        ListenerChange.check(listener, properties().getOrDefault(pid, Map.of()), changes, listenerDefaults());
        await(() -> {
            store.changeListener(pid, changes);
            reconcile(null);
            return null;
        });
    }

    @Override
    public Map<String, Object> listenerDefaults() {
        return Map.copyOf(store.loaded().listenerDefaults());
    }

    @Override
    public void deleteListener(String listener) throws IOException {
        await(() -> {
            store.deleteListener(listener);
            reconcile(null);
            return null;
        });
    }

    @Override
    public void requireStartable(String plugin) {
        usability.refusalToStart(store.loaded(), plugin).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
    }

    /** The registry is looked up each time, because it starts after the configuration is installed. */
    private boolean isRunning(String plugin) {
        return Stream.ofNullable(context.getServiceReference(PluginRegistry.class))
                .map(context::getService)
                .filter(Objects::nonNull)
                .flatMap(registry -> registry.plugins().stream())
                .filter(view -> view.name().equals(plugin))
                .anyMatch(view -> view.state() == PluginView.State.ACTIVE || view.state() == PluginView.State.FAILED);
    }

    @Override
    public Map<String, Map<String, Object>> properties() {
        return installer.snapshot();
    }

    @Override
    public PluginCatalog catalog() {
        return catalog;
    }

    @Override
    public void change(String pid, Map<String, ?> changes) throws IOException {
        await(() -> {
            store.change(pid, changes);
            reconcile(null);
            return null;
        });
    }

    @Override
    public String changeWithSecrets(String pid, Map<String, ?> changes) throws IOException {
        StringBuilder place = new StringBuilder();
        await(() -> {
            place.append(store.changeWithSecrets(pid, changes));
            reconcile(null);
            return null;
        });
        return place.toString();
    }

    @Override
    public void check(String pid, Map<String, ?> changes) throws IOException {
        await(() -> {
            store.check(pid, changes);
            return null;
        });
    }

    @Override
    public void flush() throws IOException {
        await(() -> null);
    }

    private void await(Callable<Void> task) throws IOException {
        try {
            thread.submit(task).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is shutting down", e);
        }
    }
}
