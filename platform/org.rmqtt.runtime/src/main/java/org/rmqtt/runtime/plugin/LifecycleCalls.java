package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;
import org.osgi.framework.hooks.bundle.EventHook;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.runtime.plugin.LifecycleCall.Kind;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops bundles, one call per bundle at a time, and enforces the deadline. Each call has a thread of its own. The calls of
 * others are noticed by their events, which a hook gets before SCR does. Thread-safe.
 */
public final class LifecycleCalls implements EventHook, BundleListener, AlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(LifecycleCalls.class);

    /** The system property from which the launcher reads the exit code. */
    public static final String EXIT_CODE = "rmqtt.exit.code";

    /** The system property that is set while the framework stops only to start again. */
    public static final String RESTART = "rmqtt.restart";

    private static final Duration REPORTED_FOR = Duration.ofMinutes(10);

    private final BundleContext context;
    private final Deployments deployments;
    private final LongSupplier nanoTime;

    /** The last call of each bundle's current revision. Changed under this object's lock. */
    private final Map<Bundle, LifecycleCall> last = new ConcurrentHashMap<>();

    private final Set<Bundle> updated = ConcurrentHashMap.newKeySet();
    private final Map<Bundle, Set<PluginKind>> kinds = new ConcurrentHashMap<>();

    /** By symbolic name. */
    private final Map<String, Hang> hangs = new ConcurrentHashMap<>();

    private final Set<LifecycleCall> reported = ConcurrentHashMap.newKeySet();
    private volatile boolean isShuttingDown;

    private record Hang(LifecycleCall call, String text) {
        boolean isOver() {
            return !call.isRunning()
                    && (call.kind == Kind.ACTIVATION || call.age().compareTo(call.timeout.plus(REPORTED_FOR)) > 0);
        }
    }

    LifecycleCalls(BundleContext context, LongSupplier nanoTime) {
        this.context = context;
        this.deployments = new Deployments(context);
        this.nanoTime = nanoTime;
    }

    synchronized @Nullable LifecycleCall last(Bundle bundle) {
        if (bundle.getState() <= Bundle.RESOLVED) {
            // Felix fires no event after an activator's stop has thrown
            finishExternal(bundle, Kind.DEACTIVATION);
        }
        LifecycleCall call = last.get(bundle);
        if ((call == null || !call.isRunning())
                && bundle.getState() == Bundle.STARTING
                && bundle.getHeaders("").get(Constants.BUNDLE_ACTIVATIONPOLICY) == null) {
            // Felix constructs the activator before it fires an event
            call = new LifecycleCall(bundle, Kind.ACTIVATION, true, nanoTime);
            last.put(bundle, call);
        }
        return call;
    }

    /** The call that is in progress, or null. */
    public @Nullable LifecycleCall running(Bundle bundle) {
        LifecycleCall call = last(bundle);
        return call != null && call.isRunning() ? call : null;
    }

    /** Whether a bundle was last asked to start, whatever came of it. */
    public boolean wasStarted(Bundle bundle) {
        LifecycleCall call = last(bundle);
        return call == null ? bundle.getState() == Bundle.ACTIVE : call.kind == Kind.ACTIVATION;
    }

    /** Whether a bundle may have other code than this release has shipped. */
    boolean isCustom(Bundle bundle) {
        return updated.contains(bundle) || deployments.has(bundle);
    }

    /** Whether an interrupt, or a second instance beside it, could damage data. */
    boolean holdsData(Bundle bundle) {
        if (Plugins.names(bundle).isEmpty() && !deployments.has(bundle)) {
            return true;
        }
        // not computeIfAbsent, because reading a bundle may fire events
        Set<PluginKind> used = Objects.requireNonNullElseGet(kinds.get(bundle), () -> PluginKind.declaredBy(bundle));
        kinds.put(bundle, used);
        return used.contains(PluginKind.STORAGE) || used.contains(PluginKind.CLUSTER);
    }

    /** Begins to start a bundle, and waits briefly. Returns false if another call is in progress. */
    public boolean start(Bundle bundle, boolean isPersistent) {
        LifecycleCall call = begin(bundle, Kind.ACTIVATION, () -> Bundles.start(context, bundle, isPersistent));
        if (call != null) {
            call.awaitBriefly();
        }
        return call != null;
    }

    /** Begins or continues to stop a bundle, and waits briefly. Returns whether it has stopped. */
    public boolean stop(Bundle bundle, boolean isPersistent) {
        LifecycleCall call = running(bundle);
        if (call != null) {
            cancelActivation(call);
        }
        if ((call == null || call.awaitBriefly()) && bundle.getState() > Bundle.RESOLVED) {
            call = begin(bundle, Kind.DEACTIVATION, () -> bundle.stop(isPersistent ? 0 : Bundle.STOP_TRANSIENT));
            if (call != null) {
                call.awaitBriefly();
            }
        }
        return running(bundle) == null && bundle.getState() <= Bundle.RESOLVED;
    }

    /** The bundle is to stop. Shipped code is left until its deadline, because it is not written for interrupts. */
    private void cancelActivation(LifecycleCall call) {
        if (call.kind == Kind.ACTIVATION
                && (call.isOverdue()
                        || (deployments.has(call.bundle) && !call.isExternal && !holdsData(call.bundle)))) {
            call.cancel();
        }
    }

    /** Makes a call after the one in progress, and waits for each until its deadline. Returns why it has failed. */
    Optional<String> run(Bundle bundle, Kind kind, Bundles.Operation<RuntimeException> operation) {
        if (last.values().stream().anyMatch(LifecycleCall::isOnCurrentThread)) {
            // One plug-in starts another. The outer call has a deadline, and may hold the framework's global lock.
            return attempt(bundle, kind, operation).map(PluginStatus::reason);
        }
        while (true) {
            LifecycleCall call = begin(bundle, kind, operation);
            if (call != null) {
                return call.await() ? call.result.join().map(PluginStatus::reason) : Optional.of(call.timeoutReason());
            }
            LifecycleCall earlier = running(bundle);
            if (earlier != null && !awaitTurn(earlier, kind)) {
                return Optional.of(earlier.timeoutReason());
            }
        }
    }

    private boolean awaitTurn(LifecycleCall earlier, Kind next) {
        if (next == Kind.ACTIVATION) {
            return earlier.await();
        }
        cancelActivation(earlier);
        if (!earlier.await()) {
            cancelActivation(earlier);
        }
        return earlier.awaitBriefly();
    }

    /** Returns null if another call is in progress. */
    private synchronized @Nullable LifecycleCall begin(
            Bundle bundle, Kind kind, Bundles.Operation<RuntimeException> operation) {
        if (running(bundle) != null) {
            return null;
        }
        LifecycleCall call = new LifecycleCall(bundle, kind, false, nanoTime);
        Thread thread = new Thread(
                () -> call.finish(attempt(bundle, kind, operation)),
                (kind == Kind.ACTIVATION ? "rmqtt-activate-" : "rmqtt-deactivate-") + bundle.getSymbolicName());
        thread.setDaemon(true);
        call.runsOn(thread);
        thread.start();
        last.put(bundle, call);
        return call;
    }

    private static Optional<PluginStatus> attempt(
            Bundle bundle, Kind kind, Bundles.Operation<RuntimeException> operation) {
        try {
            operation.run();
            return Optional.empty();
        } catch (BundleException | RuntimeException | Error e) {
            boolean hasRun = bundle.getState() > Bundle.INSTALLED;
            String reason = hasRun && e.getCause() != null
                    ? "the activator failed: "
                            + ComponentProblems.cause(e.getCause().toString())
                    : String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            if (kind == Kind.DEACTIVATION && bundle.getState() <= Bundle.RESOLVED) {
                LOG.warn("Bundle {} stopped with an error: {}", bundle.getSymbolicName(), reason);
                return Optional.empty();
            }
            return Optional.of(new PluginStatus(State.FAILED, hasRun ? Cause.ACTIVATOR : Cause.UNRESOLVED, reason));
        }
    }

    /** An activation is left alone until its bundle is to stop, because it may only be waiting for its server. */
    void enforceDeadlines() {
        for (Bundle bundle : last.keySet()) {
            LifecycleCall call = running(bundle);
            if (call == null) {
                continue;
            }
            if (call.kind == Kind.DEACTIVATION && call.isOverdue()) {
                report(call);
                if (isShuttingDown && !Boolean.getBoolean(RESTART)) {
                    // the plug-in may lose data, and an alarm would not outlast the process
                    System.getProperties().putIfAbsent(EXIT_CODE, "1");
                }
                if (!holdsData(call.bundle)) {
                    call.cancel();
                }
            } else if (call.isStuck()) {
                report(call);
            } else if (isShuttingDown) {
                cancelActivation(call);
            }
        }
        reported.removeIf(call -> !call.isRunning());
        hangs.values().removeIf(Hang::isOver);
    }

    private void report(LifecycleCall call) {
        if (reported.add(call)) {
            String text = "Plug-in " + Plugins.mainName(call.bundle) + " " + call.bundle.getVersion()
                    + " did not stop in time: " + call.timeoutReason();
            LOG.warn("{}", text);
            hangs.put(String.valueOf(call.bundle.getSymbolicName()), new Hang(call, text));
        }
    }

    /** The list of plug-ins cannot show these, because the bundle may be gone or replaced. */
    @Override
    public List<Condition> conditions() {
        return hangs.entrySet().stream()
                .map(each -> new Condition(
                        AlarmKind.PLUGIN,
                        each.getKey() + "-stop",
                        each.getValue().text()))
                .toList();
    }

    @Override
    public synchronized void event(BundleEvent event, Collection<BundleContext> listeners) {
        Bundle bundle = event.getBundle();
        if (bundle.getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
            isShuttingDown |= event.getType() == BundleEvent.STOPPING;
            return;
        }
        switch (event.getType()) {
            case BundleEvent.STARTING -> beginExternal(bundle, Kind.ACTIVATION);
            case BundleEvent.STOPPING -> beginExternal(bundle, Kind.DEACTIVATION);
            case BundleEvent.STOPPED -> finishExternal(bundle, Kind.DEACTIVATION);
            case BundleEvent.UPDATED -> {
                forget(bundle);
                updated.add(bundle);
            }
            case BundleEvent.UNINSTALLED -> forget(bundle);
            default -> {}
        }
    }

    /** An asynchronous listener learns of a start after SCR has activated the components. */
    @Override
    public synchronized void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTED) {
            finishExternal(event.getBundle(), Kind.ACTIVATION);
        }
    }

    private void beginExternal(Bundle bundle, Kind kind) {
        LifecycleCall earlier = last.get(bundle);
        if (earlier == null || earlier.isExternal || !earlier.isRunning()) {
            if (isShuttingDown) {
                // one thread stops all bundles, and an interrupt that was meant for the previous one would close the
                // journal
                boolean unused = Thread.interrupted();
            }
            LifecycleCall call = new LifecycleCall(bundle, kind, true, nanoTime);
            call.runsOn(Thread.currentThread());
            last.put(bundle, call);
            if (earlier != null) {
                earlier.finish(Optional.empty());
            }
        }
    }

    private void finishExternal(Bundle bundle, Kind kind) {
        LifecycleCall call = last.get(bundle);
        if (call != null && call.isExternal && call.kind == kind) {
            call.finish(Optional.empty());
        }
    }

    private void forget(Bundle bundle) {
        finishExternal(bundle, Kind.DEACTIVATION);
        last.remove(bundle);
        kinds.remove(bundle);
        updated.remove(bundle);
    }
}
