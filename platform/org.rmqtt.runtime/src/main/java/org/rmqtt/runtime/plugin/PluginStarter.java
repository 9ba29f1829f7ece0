package org.rmqtt.runtime.plugin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.BootGate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.runtime.banner.Banner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the plug-ins that the configuration names, then opens the listeners and says what runs. */
@Component(
        name = "org.rmqtt.plugins",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = PluginStarter.Config.class)
public final class PluginStarter {
    private static final Logger LOG = LoggerFactory.getLogger(PluginStarter.class);

    /** The {@code osgi.condition.id} of what is registered a moment after the listeners have opened. */
    public static final String STARTED_ID = "rmqtt.started";

    /** RMQTT's section {@code plugins}. */
    @ObjectClassDefinition(name = "RMQTT plug-ins", description = "Which plug-ins run.")
    @interface Config {
        /** Where their files are. */
        @AttributeDefinition(
                name = "Plug-in configuration directory",
                description =
                        "The directory of the plug-ins' configuration files. A relative path is resolved against the directory of `rmqtt.toml`.")
        String dir() default "plugins/";

        /** Which are started. */
        @AttributeDefinition(
                name = "Started plug-ins",
                description =
                        "The plug-ins to start, by their RMQTT names. Adding a name starts the plug-in, and removing it stops the plug-in. The shipped file lists `rmqtt-retainer`, `rmqtt-shared-subscription` and `rmqtt-http-api`.")
        String[] default__startups() default {};

        /** Which are not. */
        @AttributeDefinition(
                name = "Disabled plug-ins",
                description =
                        "The plug-ins not to start. This overrides `plugins.default_startups`, and also disables plug-ins that start without being listed there: `rmqtt-session-storage`, `rmqtt-acl`, `rmqtt-ban` and `rmqtt-http-api`.")
        String[] disabled__default__startups() default {};

        /** Which keys of the cluster configuration are node-local. */
        @AttributeDefinition(
                name = "Node-local keys",
                description =
                        "Keys of the cluster configuration that may differ between nodes. `*` is a wildcard, as in `settings/rmqtt-web-hook/*`.")
        String[] node__local__keys() default {};

        /** How long listeners wait. */
        @AttributeDefinition(
                name = "Boot timeout",
                description =
                        "The maximum time that listeners wait at startup for every started plug-in to become ready or fail. After the timeout the listeners open. They do not wait for the other nodes of a new cluster. While the cluster is unavailable, also because its configuration file is invalid, CONNECT is refused with 0x88 (3 in MQTT 3).")
        @Takes(value = Takes.Form.DURATION, from = "0", to = "1h", change = "start")
        String boot__timeout() default "60s";

        /** Read by the HTTP API. */
        @AttributeDefinition(
                name = "Allow uploads",
                description =
                        "Whether administrators may upload, roll back and remove the jars of the `--plugins-dir` directory through the HTTP API and the dashboard. An uploaded jar runs with all privileges of the broker. Set it on every node: the HTTP API cannot change it, and nodes do not share it.")
        boolean allow__upload() default false;

        /** Read by the HTTP API. */
        @AttributeDefinition(name = "Maximum upload size", description = "The maximum size of an uploaded jar.")
        @Takes(value = Takes.Form.SIZE, from = "1KB", to = "256MB")
        String max__upload__size() default "64MB";
    }

    /** What the first clients need is loaded when they connect, and that comes before what else there is to do. */
    private static final long FIRST_CLIENTS_MILLIS = 250;

    /** A listed HTTP API starts after this time even if the listeners are still closed, so that it can report why. */
    private static final long MAX_DEFERRAL_MILLIS = 1500;

    private static final long LOOK_AFTER_SECONDS = 3;

    /** Components also start and fail without a bundle event, when their configuration comes. */
    private static final long SECURITY_MILLIS = 1000;

    private static final long DEPLOYMENTS_MILLIS = 1000;
    private static final long HOOKS_MILLIS = 250;

    private final RequiredPlugins required;
    private final Lifecycle lifecycle;
    private final Plugins plugins;
    private final LatePlugins late;
    private final SecurityWatch security;
    private final DeploymentWatch deployments;
    private final HookWatch hooks;
    private final ServiceRegistration<AlarmSource> alarms;
    private final ServiceRegistration<AlarmSource> storageAlarm;
    private final ServiceRegistration<PluginRegistry> registration;
    private final ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "rmqtt-plugins");
        made.setDaemon(true);
        return made;
    });
    private final BundleContext context;
    private final BundleListener arrivals = this::bundleChanged;
    private final AtomicBoolean startsAgain = new AtomicBoolean();
    private final AtomicBoolean isApplyDue = new AtomicBoolean();

    /** Done a moment after the listeners have opened. */
    private final CompletableFuture<Void> listening = new CompletableFuture<>();

    /** What is started after that, one after the other. */
    private CompletableFuture<Void> unlisted = listening;

    private final Optional<ConfiguredPlugins> container;
    private final Thread boot;
    private volatile Config config;
    private volatile Set<String> configured = Set.of();
    private volatile Set<String> wanted = Set.of();

    /** Starts what is wanted and opens the gate. */
    @Activate
    public PluginStarter(
            BundleContext context,
            Config config,
            @Reference ServiceComponentRuntime components,
            @Reference BootGate gate,
            @Reference AccessControl access,
            @Reference ConfigurationAdmin configurations) {
        this.context = context;
        BrokerRuntime runtime = gate.runtime();
        required = new RequiredPlugins(Host.dataDirectory(context).resolve("security-plugins"), System::nanoTime);
        // the activator of this bundle has registered it
        lifecycle = context.getService(context.getServiceReference(Lifecycle.class));
        lifecycle.setMonitor(runtime.pluginMonitor());
        plugins = new Plugins(context, lifecycle, components, configurations, required, access::dismiss);
        container = plugins.container();
        this.config = config;
        registration = context.registerService(PluginRegistry.class, plugins, new Hashtable<>());
        deployments = new DeploymentWatch(plugins);
        hooks = new HookWatch(context, lifecycle, runtime.pluginMonitor().missingHooks(), System::nanoTime);
        later.scheduleWithFixedDelay(hooks::check, HOOKS_MILLIS, HOOKS_MILLIS, TimeUnit.MILLISECONDS);
        late = new LatePlugins(plugins);
        security = new SecurityWatch(context, components, access, required, late);
        alarms = context.registerService(AlarmSource.class, security, null);
        storageAlarm = context.registerService(AlarmSource.class, new StorageWatch(plugins, () -> wanted), null);
        context.addBundleListener(arrivals);

        List<String> resumed = resumed(config);
        List<String> afterRecovery = new ArrayList<>(resumed);
        List<String> first = new ArrayList<>();
        apply(config, name -> (DefaultPlugins.FIRST.contains(name) ? first : afterRecovery).add(name));
        // a bridge publishes as soon as it has started, and must not bypass the rewrite rules
        afterRecovery.sort(Comparator.comparing(name -> !name.equals("rmqtt-topic-rewrite")));
        Set<String> awaited = new LinkedHashSet<>(wanted);
        awaited.addAll(resumed);
        BootWait wait = new BootWait(context, plugins, awaited, ConfigValues.parseDuration(config.boot__timeout()));
        Set<String> disabled = disabled(config);
        afterRecovery.stream().filter(DefaultPlugins.LATER::contains).forEach(this::limitDeferral);

        CompletableFuture<Void> settled = unlisted;
        Banner banner = new Banner(context, runtime, access, plugins, configurations, container.isEmpty());
        boot = new Thread(
                () -> {
                    try {
                        first.forEach(this::startAtBoot);
                        wait.startDeployed(disabled);
                        hooks.expectDeployed(disabled);
                        openGate(wait, afterRecovery, gate, runtime);
                        banner.printWhenListening(this::onListening, settled);
                    } catch (InterruptedException | IllegalStateException | RejectedExecutionException e) {
                        LOG.debug("Broker stopped before its plug-ins were ready", e);
                    }
                },
                "rmqtt-boot");
        boot.setDaemon(true);
        boot.start();
        container.ifPresent(each -> each.onChange(this::applyLater));
    }

    /** The security plug-ins that an operator has started by hand. Without them, the node would have to refuse all clients. */
    private List<String> resumed(Config config) {
        List<String> names = required.unlisted().stream()
                .filter(name -> !listed(config).contains(name) && !required.isDisabled(name, disabled(config)))
                .filter(plugins::isShipped)
                .toList();
        names.forEach(name ->
                LOG.info("Starting security plug-in {}: it ran before the restart, and was not unloaded", name));
        return names;
    }

    /** Bridges and queues find their sessions only after the recovery, so they start after it. */
    private void openGate(BootWait wait, List<String> afterRecovery, BootGate gate, BrokerRuntime runtime)
            throws InterruptedException {
        wait.awaitRecovery();
        if (afterRecovery.stream().noneMatch(DefaultPlugins::providesLog)) {
            StaleLinkStatus.clear(runtime);
        }
        gate.recovered();
        afterRecovery.forEach(this::startAtBoot);
        if (afterRecovery.stream().anyMatch(DefaultPlugins::providesLog)) {
            // the node may wait long for a quorum, and operators must be able to revoke access meanwhile
            DefaultPlugins.LATER.forEach(this::limitDeferral);
        }
        Set<String> cluster = wait.await(late, gate::listen);
        wait.awaitClusterConfig();
        wait.awaitDeployed(required);
        while (!checkSecurity()) {
            // the gate must not open without the refusals
            TimeUnit.MILLISECONDS.sleep(SECURITY_MILLIS);
        }
        if (later.isShutdown()) {
            throw new IllegalStateException("the component was deactivated");
        }
        hooks.check();
        gate.open(cluster);
        later.scheduleWithFixedDelay(this::checkSecurity, SECURITY_MILLIS, SECURITY_MILLIS, TimeUnit.MILLISECONDS);
        later.scheduleWithFixedDelay(
                this::checkDeployments, DEPLOYMENTS_MILLIS, DEPLOYMENTS_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void startAtBoot(String name) {
        if (!plugins.isUnloaded(name) && !later.isShutdown()) {
            plugins.deployedStart(name)
                    .ifPresentOrElse(call -> call.thenRunAsync(() -> startAtBoot(name), later), () -> start(name));
        }
    }

    private void onListening() {
        later.schedule(
                () -> {
                    registerCondition(context);
                    listening.complete(null);
                },
                FIRST_CLIENTS_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** For those who are to begin when the first clients have connected: the launcher starts the console then. */
    private static void registerCondition(BundleContext context) {
        Hashtable<String, Object> properties = new Hashtable<>();
        properties.put(Condition.CONDITION_ID, STARTED_ID);
        context.registerService(Condition.class, Condition.INSTANCE, properties);
    }

    /** Starts what has been added to the list and stops what has been taken away. */
    @Modified
    void modified(Config changed) {
        config = changed;
        if (container.isPresent()) {
            applyLater();
        } else {
            apply(changed, this::start);
        }
    }

    /** In a container the plug-ins also change with bundles and other configurations, so one thread applies all changes. */
    private void applyLater() {
        if (isApplyDue.compareAndSet(false, true)) {
            try {
                later.execute(() -> {
                    isApplyDue.set(false);
                    apply(config, this::start);
                });
            } catch (RejectedExecutionException stopped) {
                // no plug-in is started any more
            }
        }
    }

    private static Set<String> disabled(Config config) {
        return Set.copyOf(PluginNames.of(config.disabled__default__startups()));
    }

    private Set<String> listed(Config config) {
        return listed(config, container.map(ConfiguredPlugins::names).orElse(Set.of()));
    }

    private Set<String> listed(Config config, Set<String> implied) {
        Set<String> listed = new LinkedHashSet<>(DefaultPlugins.FIRST);
        listed.addAll(PluginNames.of(config.default__startups()));
        listed.addAll(implied);
        listed.removeAll(disabled(config));
        listed.removeIf(plugins.parts()::has);
        listed.remove(DefaultPlugins.DELAYED);
        return listed;
    }

    private void apply(Config config, Consumer<String> starter) {
        Set<String> disabled = disabled(config);
        Set<String> configuredBefore = configured;
        configured = container.map(ConfiguredPlugins::names).orElse(Set.of());
        Set<String> listed = listed(config, configured);
        plugins.parts().leaveOut(disabled);
        Set<String> now = new LinkedHashSet<>(listed);
        DefaultPlugins.LATER.stream().filter(name -> !disabled.contains(name)).forEach(now::add);
        Set<String> before = wanted;
        wanted = now;
        plugins.ask(listed);
        for (String name : now) {
            if (before.contains(name)) {
                continue;
            }
            if (listed.contains(name) && isDeferred(name, listed)) {
                afterwards(() -> startIfWanted(name));
                limitDeferral(name);
            } else if (listed.contains(name)) {
                starter.accept(name);
            } else {
                // clients need none of them
                afterwards(() -> startIfWanted(name));
            }
        }
        for (String name : before) {
            if (!now.contains(name) && configuredBefore.contains(name) && !configured.contains(name)) {
                // its components are being deactivated on another thread, and need their bundle for that
                plugins.switchOff(name);
            } else if (!now.contains(name) && (!DefaultPlugins.LATER.contains(name) || plugins.has(name))) {
                attempt(() -> plugins.stop(name));
            }
        }
        for (String name : required.unlisted()) {
            if (required.isDisabled(name, disabled) && plugins.isShipped(name)) {
                attempt(() -> plugins.stop(name));
            }
        }
        required.configure(listed(config, Set.of()), disabled);
        if (container.isPresent()) {
            listed.stream()
                    .filter(name -> DefaultPlugins.SECURITY.contains(name) && !before.contains(name))
                    .forEach(required::expect);
        }
    }

    /** Whether a listed plug-in is the only reason to install all bundles before the listeners open, and clients do not need it. */
    private boolean isDeferred(String name, Set<String> listed) {
        return !listening.isDone()
                && DefaultPlugins.LATER.contains(name)
                && listed.stream().allMatch(each -> each.equals(name) || DefaultPlugins.FIRST.contains(each));
    }

    private void limitDeferral(String name) {
        later.schedule(() -> startUnlessListening(name), MAX_DEFERRAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void startUnlessListening(String name) {
        if (context.getServiceReference(BrokerRuntime.class) == null) {
            // outside rmqttd, that service is registered after the recovery
            limitDeferral(name);
        } else if (!listening.isDone()) {
            startIfWanted(name);
        }
    }

    /** Returns whether the check was complete. */
    private boolean checkSecurity() {
        try {
            security.check();
            return true;
        } catch (IllegalStateException | IllegalArgumentException e) {
            LOG.debug("A bundle changed while its components were inspected", e);
            return false;
        }
    }

    private void checkDeployments() {
        try {
            deployments.check();
        } catch (RuntimeException e) {
            // it would cancel all later checks
            LOG.debug("A deployed bundle changed while it was inspected", e);
        }
    }

    private void start(String name) {
        try {
            plugins.start(name);
        } catch (PluginException e) {
            LOG.error("{}", e.getMessage());
            deployments.reported(name);
        }
        lookAfter(name);
    }

    private void afterwards(Runnable task) {
        unlisted = unlisted.handleAsync(
                (done, failure) -> {
                    task.run();
                    return null;
                },
                later);
    }

    private void startIfWanted(String name) {
        if (wanted.contains(name) && plugins.has(name)) {
            attempt(() -> plugins.start(name));
            lookAfter(name);
        }
    }

    private void lookAfter(String name) {
        later.schedule(() -> plugins.lookAfter(name), LOOK_AFTER_SECONDS, TimeUnit.SECONDS);
    }

    /** What a plug-in lacked that could not start may have come. */
    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTED) {
            plugins.started(event.getBundle(), wanted);
        }
        if (event.getType() == BundleEvent.STARTED && listening.isDone()) {
            checkSecurity();
        }
        boolean came = (event.getType() & (BundleEvent.INSTALLED | BundleEvent.UPDATED)) != 0;
        if (came && startsAgain.compareAndSet(false, true)) {
            try {
                later.execute(() -> {
                    startsAgain.set(false);
                    plugins.startAgain().forEach(this::lookAfter);
                });
            } catch (RejectedExecutionException stopped) {
                // no plug-in is started any more
            }
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws PluginException;
    }

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (PluginException e) {
            LOG.error("{}", e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
        context.removeBundleListener(arrivals);
        later.shutdownNow();
        // a container outlives the broker, and the boot may be waiting for a plug-in without a limit
        container.ifPresent(each -> boot.interrupt());
        lifecycle.setMonitor(null);
        security.close();
        alarms.unregister();
        storageAlarm.unregister();
        registration.unregister();
    }
}
