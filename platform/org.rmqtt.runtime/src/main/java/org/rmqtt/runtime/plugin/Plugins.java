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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.broker.PluginView.State;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plug-ins among the bundles of the framework. Any thread. */
final class Plugins implements PluginRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);
    private static final String AWAITED = "RMQTT-Awaited";

    /** The launcher installs such a plug-in, with all that it needs, before anything starts. */
    private static final String FIRST = "RMQTT-First";

    /** It is awaited even if its bundle is missing. Otherwise the node would acknowledge from memory. */
    static final String STORAGE = "rmqtt-session-storage";

    private static final String INSTALLS = "(rmqtt.installs=rest)";
    private static final int LOCK_TRIES = 100;
    private static final long LOCK_PAUSE_NANOS = 100_000_000;

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final ConfigurationAdmin configurations;
    private final CoreParts parts;
    private final PluginSwitches switches;
    private final RequiredPlugins required;

    /** Gets the symbolic name of a bundle that has been stopped on purpose. */
    private final Consumer<String> onStopped;

    private final Deployments deployments;
    private final MissingRequirements requirements;
    private final ComponentProblems problems;
    private final Map<Bundle, StartFailure> startFailures = new ConcurrentHashMap<>();

    /** Applies until the bundle is modified again. */
    private record StartFailure(long modified, String reason) {}

    private final Set<String> asked = new TreeSet<>();

    /** Those that were to start and could not, with what was said of them. */
    private final Map<String, String> unstarted = new ConcurrentHashMap<>();

    /** Those that were stopped on purpose, and not started since. */
    private final Set<String> unloaded = ConcurrentHashMap.newKeySet();

    Plugins(
            BundleContext context,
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
        this.switches = new PluginSwitches(context);
        this.deployments = new Deployments(context);
        this.requirements = new MissingRequirements(context);
        this.problems = new ComponentProblems(context, components, configurations);
    }

    /** Those parts of the core that can be switched off. */
    CoreParts parts() {
        return parts;
    }

    /** Whether the node is not to serve clients before a plug-in says that it is ready. */
    boolean isAwaited(String name) {
        return name.equals(STORAGE)
                || look(name)
                        .filter(bundle -> "true".equals(bundle.getHeaders("").get(AWAITED)))
                        .isPresent();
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
        return DefaultPlugins.SECURITY.contains(name)
                ? PluginKind.SECURITY
                : look(name).map(PluginKind::of).orElse(PluginKind.OTHER);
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

    /** Why a plug-in has failed to start; empty if it runs, or only waits for a service or its configuration. */
    String failure(String name) {
        try {
            Bundle bundle = look(name).orElse(null);
            if (bundle == null) {
                return unstarted.containsKey(name) ? "no bundle provides it" : "";
            } else if (bundle.getState() != Bundle.ACTIVE) {
                return unstarted.containsKey(name) ? whyInactive(bundle) : "";
            }
            String prefix = names(bundle).size() > 1 ? KeyCatalog.pid(name) : "";
            boolean hasFailed = components.getComponentDescriptionDTOs(bundle).stream()
                    .filter(description -> description.name.startsWith(prefix))
                    .flatMap(description -> components.getComponentConfigurationDTOs(description).stream())
                    .anyMatch(component -> component.state == ComponentConfigurationDTO.FAILED_ACTIVATION);
            return hasFailed ? trouble(name, bundle) : "";
        } catch (IllegalStateException | IllegalArgumentException e) {
            LOG.debug("Plug-in {} changed while it was inspected", name, e);
            return "";
        }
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
            if (lacksConfiguration(bundle) && bundle.getState() == Bundle.ACTIVE) {
                LOG.warn("Restarting plug-in {}: it did not receive its configuration", name);
                bundle.stop(Bundle.STOP_TRANSIENT);
                start(bundle);
            }
        } catch (PluginException | BundleException | IOException | InvalidSyntaxException e) {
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
        List<PluginView> views = deployed();
        for (Bundle bundle : context.getBundles()) {
            if (!deployments.has(bundle)) {
                names(bundle).forEach(name -> views.add(view(name, bundle)));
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
        views.sort(Comparator.comparing(PluginView::name));
        return views;
    }

    /** The plug-ins that are not shipped. A deployed library is among them only while it fails, under its symbolic name. */
    List<PluginView> deployed() {
        List<PluginView> views = new ArrayList<>(deployments.ignoredJars());
        for (Bundle bundle : deployments.bundles()) {
            try {
                names(bundle).forEach(name -> views.add(view(name, bundle)));
                if (names(bundle).isEmpty()) {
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
        String header = bundle.getHeaders("").get(HEADER);
        return header == null ? List.of() : List.of(header.split("\\s*,\\s*"));
    }

    private PluginView view(String name, Bundle bundle) {
        String version = bundle.getVersion().toString();
        if (bundle.getState() != Bundle.ACTIVE) {
            boolean isWanted = unstarted.containsKey(name)
                    || bundle.getState() != Bundle.UNINSTALLED
                            && bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
            String reason = isWanted ? whyInactive(bundle) : "";
            return reason.isEmpty()
                    ? new PluginView(name, version, State.STOPPED, stateName(bundle.getState()))
                    : new PluginView(name, version, State.FAILED, reason);
        }
        if (names(bundle).size() > 1 && !switches.isOn(name)) {
            return new PluginView(name, version, State.STOPPED, "");
        }
        String trouble = trouble(name, bundle);
        return new PluginView(name, version, trouble.isEmpty() ? State.ACTIVE : State.FAILED, trouble);
    }

    /** What the components of a bundle lack, or why they failed. */
    private String trouble(String name, Bundle bundle) {
        return problems.of(name, bundle, names(bundle).size() > 1 ? KeyCatalog.pid(name) : "", deployments.has(bundle));
    }

    /** Why a bundle does not resolve, or why its last start failed; empty if neither is known. */
    String whyInactive(Bundle bundle) {
        String missing = requirements.of(bundle);
        StartFailure failure = startFailures.get(bundle);
        return missing.isEmpty() && failure != null && failure.modified() == bundle.getLastModified()
                ? failure.reason()
                : missing;
    }

    /** Starts a bundle that is marked as started; a failure shows in its view. */
    void tryToStart(Bundle bundle) {
        try {
            bundle.start(Bundle.START_TRANSIENT);
        } catch (BundleException e) {
            explain(bundle, e);
        }
    }

    private String explain(Bundle bundle, BundleException e) {
        boolean isActivator =
                e.getType() == BundleException.ACTIVATOR_ERROR || e.getCause() instanceof ClassNotFoundException;
        String reason = isActivator && e.getCause() != null
                ? "the activator failed: "
                        + ComponentProblems.cause(e.getCause().toString())
                : String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
        startFailures.keySet().removeIf(each -> each.getState() == Bundle.UNINSTALLED);
        startFailures.put(bundle, new StartFailure(bundle.getLastModified(), reason));
        return whyInactive(bundle);
    }

    /** A bundle has started, whoever started it. */
    void started(Bundle bundle, Set<String> listed) {
        // the core tells a stopped bundle from an unloaded plug-in by its condition
        names(bundle).stream()
                .filter(name -> listed.contains(name) && isAwaited(name))
                .forEach(switches::turnOn);
        startFailures.remove(bundle);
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
        try {
            start(name, bundle);
        } catch (BundleException e) {
            String trouble = "plug-in " + name + " failed to start: " + explain(bundle, e);
            unstarted.put(name, trouble);
            throw new PluginException(trouble, e);
        }
        unstarted.remove(name);
        String trouble = trouble(name, bundle);
        if (!trouble.isEmpty()) {
            throw new PluginException("plug-in " + name + " is not operational: " + trouble, null);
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
            try {
                start(name, bundle.get());
                if (unstarted.remove(name) == null) {
                    // somebody has stopped it meanwhile
                    stop(name, bundle.get());
                } else {
                    LOG.info("Plug-in {} started now that its dependencies are installed", name);
                    started.add(name);
                }
            } catch (BundleException e) {
                String trouble = "plug-in " + name + " failed to start: " + explain(bundle.get(), e);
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

    private void start(String name, Bundle bundle) throws BundleException {
        try {
            start(bundle);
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

    private void stop(String name, Bundle bundle) throws BundleException {
        switches.turnOff(name);
        if (names(bundle).stream().noneMatch(switches::isOn)) {
            bundle.stop();
        }
    }

    /** A bundle that cannot be resolved because another one is being resolved is tried again for some seconds. */
    private static void start(Bundle bundle) throws BundleException {
        for (int tries = 1; ; tries++) {
            try {
                // at once, also while the start level changes; then the mark, by which the core tells an update from a
                // stop
                bundle.start(Bundle.START_TRANSIENT);
                bundle.start();
                return;
            } catch (BundleException e) {
                if (tries == LOCK_TRIES || !String.valueOf(e.getMessage()).contains("global lock")) {
                    throw e;
                }
                LockSupport.parkNanos(LOCK_PAUSE_NANOS);
            }
        }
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
            if (look(name).isEmpty() && (required.release(name) || name.equals(STORAGE))) {
                switches.turnOff(name);
                return;
            }
            Bundle bundle = find(name);
            stop(name, bundle);
            required.release(mainName(bundle));
            onStopped.accept(bundle.getSymbolicName());
        } catch (BundleException e) {
            throw new PluginException("plug-in " + name + " failed to stop: " + e.getMessage(), e);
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
                                        .filter(view -> view.state() != State.UNKNOWN)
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
