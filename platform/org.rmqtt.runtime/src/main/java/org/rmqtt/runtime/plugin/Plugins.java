package org.rmqtt.runtime.plugin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.broker.PluginView.State;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.runtime.plugin.LifecycleCall.Kind;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plug-ins among the bundles of the framework. Any thread. */
final class Plugins implements PluginRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);

    /** The launcher installs such a plug-in, with all that it needs, before anything starts. */
    private static final String FIRST = "RMQTT-First";

    /** It is awaited even if its bundle is missing. Otherwise the node would acknowledge from memory. */
    static final String STORAGE = "rmqtt-session-storage";

    private static final String INSTALLS = "(rmqtt.installs=rest)";

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final ConfigurationAdmin configurations;
    private final CoreParts parts;
    private final PluginSwitches switches;
    private final RequiredPlugins required;

    /** Gets the symbolic name of a bundle that has been stopped on purpose. */
    private final Consumer<String> onStopped;

    private final Deployments deployments;
    private final Lifecycle lifecycle;

    private final Set<String> asked = new TreeSet<>();

    /** Those that were to start and could not, with what was said of them. */
    private final Map<String, String> unstarted = new ConcurrentHashMap<>();

    /** Those that were stopped on purpose, and not started since. */
    private final Set<String> unloaded = ConcurrentHashMap.newKeySet();

    Plugins(
            BundleContext context,
            Lifecycle lifecycle,
            ServiceComponentRuntime components,
            ConfigurationAdmin configurations,
            RequiredPlugins required,
            Consumer<String> onStopped) {
        this.required = required;
        this.onStopped = onStopped;
        this.context = context;
        this.components = components;
        this.configurations = configurations;
        this.parts = new CoreParts(components);
        this.switches = lifecycle.switches();
        this.deployments = new Deployments(context);
        this.lifecycle = lifecycle;
    }

    /** Those parts of the core that can be switched off. */
    CoreParts parts() {
        return parts;
    }

    /** Whether the node is not to serve clients before a plug-in says that it is ready. */
    boolean isAwaited(String name) {
        return name.equals(STORAGE)
                || isUninstalled(name)
                || look(name).filter(PluginHeaders::isAwaited).isPresent();
    }

    /** Whether a container has yet to install a listed plug-in, which may turn out to restrict access. */
    private boolean isUninstalled(String name) {
        return container().isPresent() && look(name).isEmpty() && !DefaultPlugins.LATER.contains(name);
    }

    /** Empty under {@code rmqttd}. */
    Optional<ConfiguredPlugins> container() {
        return Services.with(context, ConfiguredPlugins.class, Optional.empty(), Optional::of);
    }

    /** Whether a plug-in has to be there before clients can connect, however long it takes. */
    boolean isFirst(String name) {
        return name.equals(STORAGE)
                || look(name)
                        .filter(bundle -> bundle.getHeaders("").get(FIRST) != null)
                        .isPresent();
    }

    PluginKind kind(String name) {
        if (name.equals(STORAGE)) {
            return PluginKind.STORAGE;
        }
        return DefaultPlugins.SECURITY.contains(name) || isUninstalled(name)
                ? PluginKind.SECURITY
                : look(name).map(PluginKind::of).orElse(PluginKind.OTHER);
    }

    boolean declaresNoKind(String name) {
        return look(name)
                .filter(bundle -> PluginKind.declaredBy(bundle).isEmpty())
                .isPresent();
    }

    boolean declaresSecurity(String name) {
        return look(name)
                .filter(bundle -> PluginKind.declaredBy(bundle).contains(PluginKind.SECURITY))
                .isPresent();
    }

    boolean isUnloaded(String name) {
        return unloaded.contains(name);
    }

    /** False again when its bundle is started, whoever starts it. */
    boolean isStorageUnloaded() {
        return isUnloaded(STORAGE) && !switches.isOn(STORAGE);
    }

    /** Whether a plug-in is part of the build, so that nothing but this class starts it. */
    boolean isShipped(String name) {
        return has(name) && look(name).filter(deployments::has).isEmpty();
    }

    Lifecycle.Observation observe(String name) {
        return look(name).map(bundle -> lifecycle.observe(name, bundle)).orElseGet(() -> lifecycle.observeAbsent(name));
    }

    /** The deployed plug-ins whose bundles are meant to run. One without a name in its manifest has that of its bundle. */
    List<String> deployedNames() {
        return deployments.bundles().stream()
                .filter(PluginHeaders::hasCode)
                .filter(bundle ->
                        Bundles.isMarkedAsStarted(bundle) || lifecycle.calls().wasStarted(bundle))
                .flatMap(bundle -> names(bundle).isEmpty() ? Stream.of(mainName(bundle)) : names(bundle).stream())
                .toList();
    }

    /** Whether the jar of a plug-in that is not listed has been deleted. A stuck bundle is absent for a moment while it is replaced. */
    boolean isUndeployed(String name) {
        return look(name).isEmpty() && !deployments.isUpdating() && look(name).isEmpty() && !asked().contains(name);
    }

    /** Completes when the start of a deployed plug-in's bundle has returned; empty if none is in progress. */
    Optional<CompletionStage<?>> deployedStart(String name) {
        return look(name)
                .filter(deployments::has)
                .map(lifecycle.calls()::running)
                .map(call -> call.result);
    }

    /** Starts a plug-in again whose components have not been given the configuration that is there for them. */
    void lookAfter(String name) {
        if (Arrays.stream(context.getBundles())
                .noneMatch(bundle -> names(bundle).contains(name))) {
            // part of the core, or unknown, which has been said
            return;
        }
        try {
            Bundle bundle = find(name);
            // one that is being stopped has no configured components either, and is to stay stopped
            if (lifecycle.calls().running(bundle) == null
                    && lacksConfiguration(bundle)
                    && bundle.getState() == Bundle.ACTIVE) {
                LOG.warn("Restarting plug-in {}: it did not receive its configuration", name);
                lifecycle
                        .calls()
                        .run(bundle, Kind.DEACTIVATION, () -> bundle.stop(Bundle.STOP_TRANSIENT))
                        .or(() -> start(name, bundle))
                        .ifPresent(reason -> LOG.error("Plug-in {} failed to start: {}", name, reason));
            }
        } catch (PluginException | IOException | InvalidSyntaxException e) {
            LOG.error("Plug-in {} failed to start: {}", name, e.getMessage());
        }
    }

    private boolean lacksConfiguration(Bundle bundle) throws IOException, InvalidSyntaxException {
        for (ComponentDescriptionDTO description : components.getComponentDescriptionDTOs(bundle)) {
            boolean configured = components.getComponentConfigurationDTOs(description).stream()
                    .anyMatch(each -> each.state != ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION);
            if ("require".equals(description.configurationPolicy) && !configured) {
                for (String pid : description.configurationPid) {
                    if (configurations.listConfigurations("(service.pid=" + pid + ")") != null) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Remembers names that the configuration wants, so that an unknown one is shown. */
    synchronized void ask(Collection<String> names) {
        asked.addAll(names);
    }

    private synchronized List<String> asked() {
        return List.copyOf(asked);
    }

    @Override
    public List<PluginView> plugins() {
        return plugins(name -> true);
    }

    @Override
    public Optional<PluginView> plugin(String name) {
        return plugins(name::equals).stream().findFirst();
    }

    private List<PluginView> plugins(Predicate<String> isSelected) {
        List<PluginView> views = deployed(isSelected);
        for (Bundle bundle : context.getBundles()) {
            if (!deployments.has(bundle)) {
                names(bundle).stream().filter(isSelected).forEach(name -> views.add(view(name, bundle)));
            }
        }

        views.addAll(parts.views());
        Set<String> known = views.stream().map(PluginView::name).collect(Collectors.toCollection(HashSet::new));
        for (String name : required.missing()) {
            // shown so that it can be unloaded; a listed one is among those asked for
            if (!required.isListed(name) && known.add(name)) {
                views.add(new PluginView(name, "", State.FAILED, "this security plug-in is missing or stopped"));
            }
        }
        for (String name : asked()) {
            if (!known.contains(name)) {
                views.add(new PluginView(name, "", State.UNKNOWN, "no bundle provides this plug-in"));
            }
        }
        views.removeIf(view -> !isSelected.test(view.name()));
        views.sort(Comparator.comparing(PluginView::name));
        return views;
    }

    /** The plug-ins that are not shipped. A deployed library is among them only while it fails, under its symbolic name. */
    List<PluginView> deployed() {
        return deployed(name -> true);
    }

    private List<PluginView> deployed(Predicate<String> isSelected) {
        List<PluginView> views = new ArrayList<>(deployments.ignoredJars());
        for (Bundle bundle : deployments.bundles()) {
            try {
                names(bundle).stream().filter(isSelected).forEach(name -> views.add(view(name, bundle)));
                if (names(bundle).isEmpty() && isSelected.test(bundle.getSymbolicName())) {
                    Optional.of(view(bundle.getSymbolicName(), bundle))
                            .filter(view -> view.state() == State.FAILED)
                            .ifPresent(views::add);
                }
            } catch (IllegalStateException | IllegalArgumentException e) {
                LOG.debug("Bundle {} changed while it was inspected", bundle.getSymbolicName(), e);
            }
        }
        return views;
    }

    /** The name under which a bundle's security services are tracked. */
    static String mainName(Bundle bundle) {
        return names(bundle).stream().findFirst().orElse(String.valueOf(bundle.getSymbolicName()));
    }

    static List<String> names(Bundle bundle) {
        return PluginHeaders.names(bundle);
    }

    private PluginView view(String name, Bundle bundle) {
        String version = bundle.getVersion().toString();
        PluginStatus status = lifecycle.observe(name, bundle).status();
        int state = bundle.getState();
        boolean isIdle = names(bundle).size() > 1
                ? !status.isOverdue() && !switches.isOn(name)
                : (status.cause() == Cause.NOT_REQUESTED
                                || (status.state() == PluginStatus.State.WAITING && !switches.isOn(name)))
                        && lifecycle.isUnconfigured(name);
        if (state == Bundle.ACTIVE && isIdle) {
            return new PluginView(name, version, State.STOPPED, "");
        }
        boolean hasFailed = switch (status.state()) {
            case STOPPED, READY, STOPPING -> false;
            case STARTING, WAITING -> status.isOverdue() || status.cause() == Cause.COMPONENT;
            case FAILED -> isWanted(name, bundle) && !lifecycle.hasOwnAlarm(bundle, status);
        };
        if (hasFailed) {
            return new PluginView(name, version, State.FAILED, status.reason());
        }
        return state == Bundle.ACTIVE
                ? new PluginView(name, version, State.ACTIVE, "")
                : new PluginView(name, version, State.STOPPED, stateName(state));
    }

    private boolean isWanted(String name, Bundle bundle) {
        return unstarted.containsKey(name)
                || bundle.getState() == Bundle.ACTIVE
                || Bundles.isMarkedAsStarted(bundle)
                || Bundles.isFragment(bundle);
    }

    /** A bundle has started, whoever started it. */
    void started(Bundle bundle, Set<String> listed) {
        // the core tells a stopped bundle from an unloaded plug-in by its condition
        names(bundle).stream()
                .filter(name -> listed.contains(name) && isAwaited(name))
                .forEach(switches::turnOn);
    }

    private static String stateName(int state) {
        return switch (state) {
            case Bundle.INSTALLED -> "installed";
            case Bundle.RESOLVED -> "resolved";
            case Bundle.STARTING -> "starting";
            case Bundle.STOPPING -> "stopping";
            default -> "state " + state;
        };
    }

    @Override
    public void start(String name) throws PluginException {
        if (parts.turn(name, true)) {
            return;
        }
        unloaded.remove(name);
        Bundle bundle;
        try {
            bundle = find(name);
        } catch (PluginException e) {
            unstarted.put(name, "");
            if (name.equals(STORAGE)) {
                switches.turnOn(name);
                throw new PluginException(
                        "plug-in " + name
                                + " is not installed, so clients are refused. Install the bundle org.rmqtt.session.storage,"
                                + " or list the plug-in in plugins.disabled_default_startups to run in memory only",
                        e);
            }
            throw e;
        }
        Optional<String> failure = start(name, bundle);
        if (failure.isPresent()) {
            String trouble = "plug-in " + name + " failed to start: " + failure.get();
            if (lifecycle.calls().running(bundle) == null) {
                unstarted.put(name, trouble);
            }
            throw new PluginException(trouble, null);
        }
        unstarted.remove(name);
        PluginStatus status = lifecycle.observe(name, bundle).status();
        if (status.cause() == Cause.COMPONENT) {
            throw new PluginException("plug-in " + name + " is not operational: " + status.reason(), null);
        }
    }

    /**
     * Starts those that could not start before, since bundles have come that they may need.
     *
     * @return those that have started
     */
    List<String> startAgain() {
        List<String> started = new ArrayList<>();
        if (unstarted.isEmpty()) {
            return started;
        }
        installRest();
        for (Map.Entry<String, String> each : Map.copyOf(unstarted).entrySet()) {
            String name = each.getKey();
            Optional<Bundle> bundle = look(name);
            if (bundle.isEmpty()) {
                continue;
            }
            Optional<String> failure = start(name, bundle.get());
            if (failure.isEmpty()) {
                if (unstarted.remove(name) == null) {
                    // somebody has stopped it meanwhile
                    stop(name, bundle.get())
                            .ifPresent(reason -> LOG.error("Plug-in {} failed to stop: {}", name, reason));
                } else {
                    LOG.info("Plug-in {} started now that its dependencies are installed", name);
                    started.add(name);
                }
            } else {
                String trouble = "plug-in " + name + " failed to start: " + failure.get();
                // DeploymentWatch logs the others
                if (unstarted.replace(name, trouble) != null
                        && !trouble.equals(each.getValue())
                        && !deployments.has(bundle.get())) {
                    LOG.error("{}", trouble);
                }
            }
        }
        return started;
    }

    /** Returns why it has failed. */
    private Optional<String> start(String name, Bundle bundle) {
        return lifecycle
                .calls()
                .run(bundle, Kind.ACTIVATION, () -> activate(name, bundle))
                .map(reason -> {
                    String missing = new MissingRequirements(context).of(bundle);
                    return missing.isEmpty() ? reason : missing;
                });
    }

    private void activate(String name, Bundle bundle) throws BundleException {
        try {
            // a container may still be installing what the bundle needs, and starts it afterwards
            if (bundle.getState() != Bundle.INSTALLED || container().isEmpty()) {
                Bundles.start(context, bundle, true);
            }
        } finally {
            // the core must know that a plug-in is wanted even if it has failed
            if (isAwaited(name)) {
                switches.turnOn(name);
            }
        }
        if (names(bundle).size() > 1) {
            switches.turnOn(name);
        }
    }

    /** Returns why it has failed. */
    private Optional<String> stop(String name, Bundle bundle) {
        return lifecycle.calls().run(bundle, Kind.DEACTIVATION, () -> {
            try {
                switches.turnOff(name);
                if (names(bundle).stream().noneMatch(switches::isOn)) {
                    bundle.stop();
                }
            } finally {
                // also if the caller has given up by now, unless another bundle has replaced this one
                if (look(name).filter(other -> !other.equals(bundle)).isEmpty()) {
                    release(bundle);
                }
            }
        });
    }

    /** For a plug-in that has lost its configuration or its bundle. */
    void switchOff(String name) {
        unstarted.remove(name);
        switches.turnOff(name);
        synchronized (this) {
            asked.remove(name);
        }
    }

    private void release(Bundle bundle) {
        required.release(mainName(bundle));
        onStopped.accept(bundle.getSymbolicName());
    }

    @Override
    public void stop(String name) throws PluginException {

        if (parts.turn(name, false)) {
            return;
        }
        if (look(name).isPresent() || asked().contains(name)) {
            unloaded.add(name);
        }
        unstarted.remove(name);
        try {
            if (look(name).isEmpty()
                    && (required.release(name)
                            || name.equals(STORAGE)
                            || container().isPresent())) {
                switches.turnOff(name);
                return;
            }
            Bundle bundle = find(name);
            Optional<String> failure = stop(name, bundle);
            if (failure.isPresent()) {
                release(bundle);
                throw new PluginException("plug-in " + name + " failed to stop: " + failure.get(), null);
            }
        } finally {
            required.persist();
        }
    }

    /** Whether there is a bundle for a plug-in, once everything is installed. */
    boolean has(String name) {
        installRest();
        return look(name).isPresent();
    }

    private Bundle find(String name) throws PluginException {
        Optional<Bundle> first =
                look(name).filter(bundle -> bundle.getHeaders("").get(FIRST) != null);
        if (first.isPresent() && first.get().getState() != Bundle.INSTALLED) {
            return first.get();
        }
        // also if the bundle is there: the launcher may be about to install the libraries that it needs
        installRest();
        return look(name)
                .orElseThrow(() -> new PluginException(
                        "unknown plug-in " + name
                                + (name.endsWith("gress-pulsar")
                                        ? " (copy the jar of org.rmqtt.bridge.pulsar to the --plugins-dir directory)"
                                        : "")
                                + "; available plug-ins: "
                                + plugins().stream()
                                        .filter(view -> view.state() != State.UNKNOWN
                                                && !view.name().equals(name))
                                        .map(PluginView::name)
                                        .collect(Collectors.joining(", "))
                                        .toLowerCase(Locale.ROOT),
                        null));
    }

    private Optional<Bundle> look(String name) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> names(bundle).contains(name)
                        || names(bundle).isEmpty() && deployments.has(bundle) && name.equals(bundle.getSymbolicName()))
                .findFirst();
    }

    /**
     * Has the launcher install what it has left for later, so that clients can connect the sooner; returns when all of it is
     * there, whoever has begun.
     */
    private void installRest() {
        try {
            for (ServiceReference<Runnable> each : context.getServiceReferences(Runnable.class, INSTALLS)) {
                context.getService(each).run();
                context.ungetService(each);
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
