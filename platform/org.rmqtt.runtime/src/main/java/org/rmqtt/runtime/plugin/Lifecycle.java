package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.hooks.bundle.EventHook;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.runtime.plugin.LifecycleCall.Kind;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.rmqtt.runtime.plugin.ReadinessProbe.Report;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of all plug-ins, shipped or deployed. The boot, the updates and the list of plug-ins all read their states here.
 * A state follows from the last {@link LifecycleCall} and from the framework, because the web console and SCR change bundles without
 * asking. Thread-safe.
 */
public final class Lifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private static final long TICK_MILLIS = 250;

    private final BundleContext context;
    private final Deployments deployments;
    private final LongSupplier nanoTime;
    private final LifecycleCalls calls;
    private final ConfigurationDeadline reconfiguration;
    private final ReadinessProbe readiness;
    private final PluginSwitches switches;
    private final Map<Key, Entered> states = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "rmqtt-lifecycle");
        made.setDaemon(true);
        return made;
    });

    private volatile @Nullable PluginMonitor monitor;

    private record Key(Bundle bundle, String name) {}

    /** When a state was first seen after a call. */
    private record Entered(State state, @Nullable LifecycleCall call, long modified, long nanos) {
        Entered then(Entered next) {
            return state == next.state && Objects.equals(call, next.call) && modified == next.modified ? this : next;
        }
    }

    /** A status, with the answers of the plug-in's {@code Readiness} services. */
    record Observation(PluginStatus status, List<Report> reports) {
        /** The first stage that has not completed. */
        Optional<CompletableFuture<Void>> pending() {
            return reports.stream().filter(Report::isPending).map(Report::ready).findFirst();
        }

        /** What the plug-in itself reports as wrong; empty if nothing. */
        String trouble() {
            return reports.stream()
                    .map(Report::trouble)
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse("");
        }
    }

    /** Begins to watch the bundles. Its services go with the context. */
    public Lifecycle(BundleContext context, LongSupplier nanoTime) {
        this.context = context;
        this.nanoTime = nanoTime;
        deployments = new Deployments(context);
        calls = new LifecycleCalls(context, nanoTime);
        readiness = new ReadinessProbe(context, calls);
        switches = new PluginSwitches(context);
        reconfiguration = new ConfigurationDeadline(context, calls, nanoTime);
        context.registerService(
                new String[] {ConfigurationListener.class.getName(), AlarmSource.class.getName()},
                reconfiguration,
                null);
        context.addBundleListener(calls);
        context.registerService(new String[] {EventHook.class.getName(), AlarmSource.class.getName()}, calls, null);
        var unused = timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            calls.enforceDeadlines();
            reconfiguration.check();
            readiness.forgetUnregistered();
            states.keySet().removeIf(key -> key.bundle().getState() == Bundle.UNINSTALLED);
        } catch (RuntimeException e) {
            // it would cancel all later ticks
            LOG.debug("A bundle changed while its deadline was checked", e);
        }
    }

    /** Makes the transitions that run plug-in code. */
    public LifecycleCalls calls() {
        return calls;
    }

    PluginSwitches switches() {
        return switches;
    }

    /** Null while the core is down. */
    void setMonitor(@Nullable PluginMonitor ofCore) {
        monitor = ofCore;
    }

    /** The status of a whole bundle, which need not have a plug-in. */
    public PluginStatus status(Bundle bundle) {
        List<String> names = new ArrayList<>(Plugins.names(bundle));
        if (names.size() != 1) {
            names.add(String.valueOf(bundle.getSymbolicName()));
        }
        return names.stream()
                .map(name -> observe(name, bundle).status())
                .max(Comparator.comparing(PluginStatus::state))
                .orElseThrow();
    }

    /** Of a plug-in without a bundle. */
    Observation observeAbsent(String name) {
        return new Observation(
                new PluginStatus(State.FAILED, Cause.UNRESOLVED, "no bundle provides it"),
                readiness.reports(name, null));
    }

    Observation observe(String name, Bundle bundle) {
        LifecycleCall call = calls.last(bundle);
        if (call != null && call.isRunning()) {
            State state = call.kind == Kind.ACTIVATION ? State.STARTING : State.STOPPING;
            boolean isOverdue = call.isOverdue();
            return new Observation(
                    new PluginStatus(state, Cause.NONE, isOverdue ? call.timeoutReason() : "", call.age(), isOverdue),
                    readiness.reports(name, null));
        }
        Observation seen = bundle.getState() == Bundle.ACTIVE
                ? ofStarted(name, bundle)
                : new Observation(ofInactive(bundle, call), readiness.reports(name, null));
        if (!Objects.equals(call, calls.last(bundle))) {
            // a bundle that is starting or stopping looks broken
            return observe(name, bundle);
        }
        return new Observation(timed(new Key(bundle, name), call, seen.status()), seen.reports());
    }

    private PluginStatus timed(Key key, @Nullable LifecycleCall call, PluginStatus seen) {
        long now = nanoTime.getAsLong();
        Entered entered =
                states.merge(key, new Entered(seen.state(), call, key.bundle().getLastModified(), now), Entered::then);
        Duration age = Duration.ofNanos(now - entered.nanos());
        Duration timeout = PluginHeaders.timeout(key.bundle());
        boolean isOverdue = (seen.state() == State.WAITING || seen.state() == State.STARTING)
                && age.compareTo(timeout) >= 0
                && !hasOwnAlarm(key.bundle(), seen);
        String reason = isOverdue && seen.cause() != Cause.COMPONENT
                ? "timed out after " + timeout.toMillis() + " ms: " + seen.reason()
                : seen.reason();
        return new PluginStatus(seen.state(), seen.cause(), reason, age, isOverdue);
    }

    /** A recovery or an election takes as long as it takes, and the core reports on both. */
    boolean hasOwnAlarm(Bundle bundle, PluginStatus status) {
        return status.cause() == Cause.READINESS && calls.holdsData(bundle);
    }

    private PluginStatus ofInactive(Bundle bundle, @Nullable LifecycleCall call) {
        String missing = new MissingRequirements(context).of(bundle);
        if (!missing.isEmpty()) {
            return new PluginStatus(State.FAILED, Cause.UNRESOLVED, missing);
        } else if (Bundles.isFragment(bundle) && bundle.getState() == Bundle.RESOLVED) {
            return new PluginStatus(State.READY);
        }
        return Optional.ofNullable(call).flatMap(each -> each.result.join()).orElse(new PluginStatus(State.STOPPED));
    }

    /** The definition of "ready". */
    private Observation ofStarted(String name, Bundle bundle) {
        PluginStatus components = ofComponents(name, bundle);
        boolean isAsked =
                isPlugin(name, bundle) && components.state() != State.FAILED && components.state() != State.STARTING;
        Observation seen = new Observation(components, readiness.reports(name, isAsked ? bundle : null));
        Optional<PluginStatus> failure = linkageFailure(bundle)
                .or(() -> seen.reports().stream()
                        .flatMap(report -> report.failure().stream())
                        .findFirst()
                        .map(reason -> new PluginStatus(State.FAILED, Cause.READINESS, reason)));
        PluginStatus status = components;
        if (isAsked && !isRequested(name, bundle, seen.reports())) {
            status = new PluginStatus(State.STOPPED, Cause.NOT_REQUESTED, "");
        } else if (isAsked && failure.isPresent()) {
            status = failure.get();
        } else if (components.state() == State.READY && seen.pending().isPresent()) {
            String trouble = seen.trouble().isEmpty() ? "its Readiness has not completed" : seen.trouble();
            status = new PluginStatus(State.WAITING, Cause.READINESS, trouble);
        } else if (components.state() == State.READY
                && isAsked
                && seen.reports().isEmpty()
                && PluginHeaders.isAwaited(bundle)) {
            status = new PluginStatus(
                    State.WAITING,
                    Cause.READINESS,
                    isUnconfigured(name)
                            ? "it has no configuration " + KeyCatalog.pid(name)
                            : "it has registered no Readiness service");
        }
        return new Observation(status, seen.reports());
    }

    /** Otherwise the name stands for a whole bundle, which may have idle components by design. */
    private boolean isPlugin(String name, Bundle bundle) {
        List<String> names = Plugins.names(bundle);
        return names.isEmpty() ? deployments.has(bundle) : names.contains(name);
    }

    private boolean isRequested(String name, Bundle bundle, List<Report> reports) {
        return switches.isOn(name)
                || !reports.isEmpty()
                || (Plugins.names(bundle).size() <= 1
                        && !(PluginHeaders.isAwaited(bundle)
                                && (isUnconfigured(name)
                                        || inspect(false, problems -> problems.awaitsSwitch(name, bundle)))));
    }

    /** Whether a container has started the bundle of a plug-in that is not to run. */
    boolean isUnconfigured(String name) {
        return Services.with(context, ConfiguredPlugins.class, false, container -> !container.isConfigured(name));
    }

    /** The failure of a bundle whose hook has thrown a {@link LinkageError} in one of its first calls. */
    public Optional<PluginStatus> linkageFailure(Bundle bundle) {
        PluginMonitor ofCore = monitor;
        LifecycleCall call = calls.last(bundle);
        return ofCore == null || call == null || call.kind != Kind.ACTIVATION
                ? Optional.empty()
                : ofCore.linkageError(String.valueOf(bundle.getSymbolicName()), call.beganMillis)
                        .map(error -> new PluginStatus(State.FAILED, Cause.LINKAGE, ComponentProblems.cause(error)));
    }

    private PluginStatus ofComponents(String name, Bundle bundle) {
        if (bundle.getHeaders("").get("Service-Component") == null) {
            return new PluginStatus(State.READY);
        }
        boolean isPlugin = isPlugin(name, bundle);
        String prefix = isPlugin && Plugins.names(bundle).size() > 1 ? KeyCatalog.pid(name) : "";
        return inspect(new PluginStatus(State.STARTING, Cause.NONE, "its components cannot be inspected"), problems -> {
            String failure = problems.failure(bundle, prefix, calls.isCustom(bundle));
            String all = isPlugin ? problems.of(name, bundle, prefix, deployments.has(bundle)) : "";
            if (!failure.isEmpty()) {
                return new PluginStatus(State.FAILED, Cause.COMPONENT, all.contains(failure) ? all : failure);
            }
            return problems.activating(bundle, prefix)
                    .map(component -> new PluginStatus(State.STARTING, Cause.NONE, component + " is still activating"))
                    .orElse(
                            all.isEmpty()
                                    ? new PluginStatus(State.READY)
                                    : new PluginStatus(State.WAITING, Cause.COMPONENT, all));
        });
    }

    /** Gets the services for each call, because any of them may be the one that is updated. */
    private <R> R inspect(R unknown, Function<ComponentProblems, R> question) {
        try {
            return Services.with(
                    context,
                    ServiceComponentRuntime.class,
                    unknown,
                    components -> Services.with(
                            context,
                            ConfigurationAdmin.class,
                            unknown,
                            configurations ->
                                    question.apply(new ComponentProblems(context, components, configurations))));
        } catch (IllegalStateException | IllegalArgumentException e) {
            LOG.debug("A bundle changed while its components were inspected", e);
            return unknown;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
