package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.runtime.deploy.BundleHealth.Status;
import org.rmqtt.runtime.deploy.Trial.Baseline;
import org.rmqtt.runtime.deploy.Trial.Origin;
import org.rmqtt.runtime.deploy.Trial.Phase;
import org.rmqtt.support.jar.BundleFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates bundles, puts each new revision on {@link Trial}, and restores the last jar that has run if the trial fails. Confined to the
 * deployer's thread.
 */
final class Updater {
    private static final Logger LOG = LoggerFactory.getLogger(Updater.class);

    private static final String TIMEOUT_HEADER = "RMQTT-Start-Timeout";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final BundleContext context;
    private final FrameworkCalls framework;
    private final BundleHealth health;
    private final Installer installer;
    private final JarCache cache;
    private final Set<ManagedBundle> all = new LinkedHashSet<>();

    /** The security services that a bundle had before an update that was rolled back, until it has them again. */
    private final Map<ManagedBundle, Set<String>> restoring = new HashMap<>();

    private boolean hasUnusedJars;

    /**
     * A verified jar for a bundle.
     *
     * @param isForced whether to replace even an identical revision, which restarts the bundle
     */
    record Change(ManagedBundle target, BundleFile jar, boolean isForced, Trial.Listener listener) {}

    Updater(BundleContext context, Installer installer, JarCache cache) {
        this.context = context;
        this.framework = new FrameworkCalls(context);
        this.health = new BundleHealth(context);
        this.installer = installer;
        this.cache = cache;
    }

    private @Nullable ManagedBundle find(Bundle bundle) {
        return all.stream().filter(each -> bundle.equals(each.bundle)).findAny().orElse(null);
    }

    /** Begins to track a bundle. Its present revision counts as good. */
    ManagedBundle manage(Bundle bundle) {
        ManagedBundle managed = find(bundle);
        if (managed == null) {
            managed = new ManagedBundle(bundle.getLocation());
            managed.bundle = bundle;
            managed.modified = bundle.getLastModified();
            try {
                boolean isShipped = bundle.getLocation().startsWith(JarCache.REFERENCE);
                managed.current = isShipped ? JarCache.shipped(managed.location) : cache.snapshot(bundle);
                managed.good = managed.current;
            } catch (IOException e) {
                LOG.warn("Failed to copy bundle {} for a rollback: {}", bundle.getSymbolicName(), e.getMessage());
            }
            all.add(managed);
        }
        return managed;
    }

    /** Applies changes together, so that a library and its users can move to new versions at once. */
    void apply(List<Change> changes, List<ManagedBundle> removals, Origin origin) throws InterruptedException {
        Map<Change, Baseline> baselines = new LinkedHashMap<>();
        for (Change change : changes) {
            endTrial(change.target());
            baselines.put(change, baseline(change.target(), origin));
        }
        Set<Bundle> changed = new HashSet<>();
        for (ManagedBundle managed : removals) {
            remove(managed, changed);
        }
        Map<ManagedBundle, Boolean> toStart = new LinkedHashMap<>();
        for (Change change : changes) {
            ManagedBundle managed = change.target();
            Bundle old = managed.installed();
            boolean isMarked = old == null || FrameworkCalls.isMarkedAsStarted(old);
            if (isMarked || (old != null && old.getState() == Bundle.ACTIVE)) {
                toStart.put(managed, isMarked);
            }
            install(change, Objects.requireNonNull(baselines.get(change)), origin, changed);
        }
        if (origin == Origin.STARTUP) {
            changes.forEach(change -> addDependentsOfLastRun(change.target()));
        }
        restart(origin, changed, toStart);
        hasUnusedJars = true;
        checkTrials();
    }

    private void remove(ManagedBundle managed, Set<Bundle> changed) throws InterruptedException {
        endTrial(managed);
        Bundle bundle = managed.installed();
        try {
            installer.uninstall(managed);
            if (bundle != null && bundle.getState() == Bundle.UNINSTALLED) {
                LOG.info("Uninstalled bundle {} {}", bundle.getSymbolicName(), bundle.getVersion());
                changed.add(bundle);
            }
        } catch (BundleException | IllegalStateException e) {
            LOG.error("Failed to uninstall the bundle of {}: {}", managed.location, e.getMessage());
        }
        all.remove(managed);
    }

    private void install(Change change, Baseline baseline, Origin origin, Set<Bundle> changed)
            throws InterruptedException {
        ManagedBundle managed = change.target();
        BundleFile jar = change.jar();
        Bundle old = managed.installed();
        all.add(managed);
        try {
            Duration timeout = startTimeout(jar.headers().getValue(TIMEOUT_HEADER));
            if (change.isForced() || old == null || !jar.isSameAs(managed.current)) {
                if (origin != Origin.OPERATOR
                        && old != null
                        && framework.closure(old).contains(context.getBundle())) {
                    throw new BundleException("bundle " + old.getSymbolicName()
                            + " cannot be replaced from the plug-in directory; upgrade the broker instead");
                }
                BundleFile good = managed.good;
                changed.add(installer.put(managed, good != null && good.isSameAs(jar) ? good : cache.copy(jar)));
                LOG.info("{} bundle {} {}", old == null ? "Installed" : "Updated", jar.symbolicName(), jar.version());
            }
            managed.trial = new Trial(origin, baseline, change.listener(), timeout);
        } catch (BundleException | IOException | IllegalArgumentException | IllegalStateException e) {
            change.listener().rejected(new Failure(describe(e), false));
        }
    }

    private static Duration startTimeout(@Nullable String header) {
        try {
            return header == null ? DEFAULT_TIMEOUT : ConfigValues.parseDuration(header.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid header " + TIMEOUT_HEADER + ": " + e.getMessage());
        }
    }

    private static String describe(Exception e) {
        return e.getCause() == null ? String.valueOf(e.getMessage()) : e.getMessage() + " " + e.getCause();
    }

    /** Starts these bundles, persistently or not, and those that can resolve now. */
    private void restart(Origin origin, Set<Bundle> changed, Map<ManagedBundle, Boolean> toStart)
            throws InterruptedException {
        if (origin != Origin.OPERATOR) {
            framework.refresh(changed);
            for (ManagedBundle managed : all) {
                Bundle bundle = managed.installed();
                if (bundle != null
                        && bundle.getState() == Bundle.INSTALLED
                        && FrameworkCalls.isMarkedAsStarted(bundle)) {
                    toStart.putIfAbsent(managed, true);
                }
            }
        }
        // before any starts: a bundle that one thread resolves and another one starts may lose its components
        framework.resolve(toStart.keySet().stream()
                .map(ManagedBundle::installed)
                .filter(Objects::nonNull)
                .toList());
        for (Map.Entry<ManagedBundle, Boolean> each : toStart.entrySet()) {
            installer.start(each.getKey(), each.getValue());
        }
    }

    private Baseline baseline(ManagedBundle managed, Origin origin) {
        Bundle bundle = managed.installed();
        if (bundle == null) {
            return Baseline.UNKNOWN;
        }
        Set<Bundle> dependents = origin == Origin.OPERATOR
                ? Set.of()
                : framework.closure(bundle).stream()
                        .filter(other -> !other.equals(bundle) && isRunning(other))
                        .collect(Collectors.toSet());
        Phase phase = health.of(managed, bundle).phase();
        return new Baseline(
                dependents,
                origin != Origin.STARTUP && (phase == Phase.UNSATISFIED || phase == Phase.COMPONENT_FAILED),
                BundleHealth.securityServices(bundle));
    }

    /** At startup nothing runs yet, so the dependents are the bundles that have run with the previous version. */
    private void addDependentsOfLastRun(ManagedBundle library) {
        Trial trial = library.trial;
        BundleFile previous = library.good;
        if (trial == null || previous == null || !library.canRollBack()) {
            return;
        }
        Set<Bundle> dependents = new HashSet<>(trial.baseline.dependents());
        for (ManagedBundle other : all) {
            if (!other.equals(library)
                    && other.bundle != null
                    && other.good != null
                    && Imports.uses(other.good, previous)) {
                dependents.add(other.bundle);
            }
        }
        trial.baseline = new Baseline(dependents, false, trial.baseline.securityServices());
    }

    private boolean isRunning(Bundle bundle) {
        return health.of(bundle, null).phase() == Phase.RUNNING;
    }

    /** Another change has arrived. A version that runs by now is the one to return to. */
    private void endTrial(ManagedBundle managed) {
        Trial trial = managed.trial;
        Bundle bundle = managed.installed();
        restoring.remove(managed);
        if (trial != null
                && bundle != null
                && managed.modified == bundle.getLastModified()
                && status(managed, bundle, trial).phase() == Phase.RUNNING) {
            commit(managed, trial);
        } else if (trial != null) {
            managed.trial = null;
            trial.listener.undecided(new Failure("the bundle was changed again before it had started", false));
        }
    }

    boolean knowsRevision(Bundle bundle) {
        ManagedBundle known = find(bundle);
        return known != null && known.modified == bundle.getLastModified();
    }

    /** Someone else has installed or updated a bundle, for example in the web console. It is too late to verify the jar first. */
    void adoptRevision(Bundle bundle, boolean isNew, Trial.Listener listener) {
        ManagedBundle managed = manage(bundle);
        if (managed.trial != null) {
            managed.trial.listener.undecided(new Failure("the bundle was changed again before it had started", false));
        }
        managed.good = isNew ? null : managed.good;
        managed.modified = bundle.getLastModified();
        managed.activation = null;
        managed.awaitsStartEvent = true;
        managed.current = null;
        hasUnusedJars = true;
        Duration timeout = DEFAULT_TIMEOUT;
        try {
            timeout = startTimeout(bundle.getHeaders("").get(TIMEOUT_HEADER));
        } catch (IllegalArgumentException e) {
            LOG.warn("Bundle {} has an {}", bundle.getSymbolicName(), e.getMessage());
        }
        managed.trial = new Trial(Origin.OPERATOR, Baseline.UNKNOWN, listener, timeout);
    }

    /** Rebuilds the jar of someone else's update, unless it is known; returns why that has failed. */
    private @Nullable Failure snapshot(ManagedBundle managed, Bundle bundle) {
        try {
            if (managed.current == null) {
                managed.current = cache.snapshot(bundle);
            }
            return null;
        } catch (IOException e) {
            hasUnusedJars = true;
            return new Failure(describe(e), false);
        }
    }

    /** The framework reports this after the components of a bundle have been activated. */
    void started(Bundle bundle) {
        ManagedBundle managed = find(bundle);
        if (managed != null) {
            managed.awaitsStartEvent = false;
        }
    }

    /** Restarts a bundle whose stuck predecessor is gone, which may have registered and removed services in the meantime. */
    void restartSuccessor(ManagedBundle managed) throws BundleException, InterruptedException {
        Bundle bundle = managed.installed();
        if (bundle != null && bundle.getState() == Bundle.ACTIVE && !managed.isActivating()) {
            restoring.put(managed, BundleHealth.securityServices(bundle));
            Installer.stop(bundle);
            installer.start(managed, false);
        }
    }

    /** Commits or rolls back the trials that are due. */
    void checkTrials() throws InterruptedException {
        for (ManagedBundle managed : new ArrayList<>(all)) {
            Bundle bundle = managed.installed();
            Trial trial = managed.trial;
            if (bundle == null) {
                endTrial(managed);
                all.remove(managed);
            } else if (trial != null && managed.modified == bundle.getLastModified()) {
                check(managed, bundle, trial);
            }
        }
        restoring.entrySet().removeIf(each -> isRestored(each.getKey(), each.getValue()));
        if (hasUnusedJars) {
            deleteUnusedJars();
        }
    }

    private void check(ManagedBundle managed, Bundle bundle, Trial trial) throws InterruptedException {
        Status status = status(managed, bundle, trial);
        boolean isDue = trial.observe(status.phase(), System.nanoTime());
        switch (status.phase()) {
            case RUNNING -> {
                if (isDue || !managed.canRollBack()) {
                    commit(managed, trial);
                }
            }
            case STOPPED -> {
                if (managed.good != null && !managed.canRollBack()) {
                    commit(managed, trial);
                } else {
                    trial.listener.undecided(null);
                }
            }
            case IDLE -> {
                // only the caller of start learns why it fails
                if (isDue && managed.canRollBack()) {
                    installer.start(managed, false);
                } else if (isDue) {
                    trial.listener.undecided(null);
                }
            }
            case BLOCKED -> {}
            case ACTIVATING -> {
                if (isDue) {
                    Activation activation = managed.activation;
                    String reason = "the activation timed out after " + trial.startTimeout.toMillis() + " ms"
                            + (activation == null ? "" : activation.location());
                    fail(managed, trial, new Failure(reason, true));
                }
            }
            case UNSATISFIED, COMPONENT_FAILED -> {
                if (trial.baseline.hadProblems() || !managed.canRollBack()) {
                    // the previous version would do no better
                    trial.listener.undecided(status.phase() == Phase.UNSATISFIED ? null : status.failure());
                } else if (isDue) {
                    fail(managed, trial, status.failure());
                }
            }
            case UNREADABLE -> {
                if (isDue) {
                    managed.trial = null;
                    fail(managed, trial, status.failure());
                }
            }
            case BUNDLE_FAILED -> fail(managed, trial, status.failure());
        }
    }

    /** The bundle's own status, or else that of a dependent that it has broken. */
    private Status status(ManagedBundle managed, Bundle bundle, Trial trial) {
        Failure unreadable = snapshot(managed, bundle);
        if (unreadable != null) {
            return new Status(Phase.UNREADABLE, unreadable);
        }
        Status own = health.of(managed, bundle);
        for (Bundle dependent : own.phase() == Phase.RUNNING ? trial.baseline.dependents() : Set.<Bundle>of()) {
            if (!FrameworkCalls.isMarkedAsStarted(dependent)) {
                continue;
            }
            ManagedBundle other = find(dependent);
            Status status = other == null ? health.of(dependent, null) : health.of(other, dependent);
            if (status.phase() == Phase.RUNNING || status.phase() == Phase.IDLE) {
                continue;
            } else if (status.phase() == Phase.ACTIVATING
                    || (other != null && other.trial != null && other.canRollBack())) {
                return new Status(Phase.BLOCKED);
            }
            Failure failure = status.failure();
            String reason = "it breaks bundle " + dependent.getSymbolicName() + ": " + failure.reason();
            return new Status(status.phase(), new Failure(reason, failure.hasRun()));
        }
        return own;
    }

    private void commit(ManagedBundle managed, Trial trial) {
        managed.trial = null;
        BundleFile jar = Objects.requireNonNull(managed.current);
        managed.good = jar;
        trial.listener.succeeded(jar);
        hasUnusedJars = true;
    }

    private void fail(ManagedBundle managed, Trial trial, Failure failure) throws InterruptedException {
        Bundle failed = managed.installed();
        BundleFile good = managed.good;
        if (failed == null || good == null || !managed.canRollBack()) {
            trial.listener.undecided(failure);
            return;
        }
        LOG.warn(
                "Rolling back bundle {} from version {} to {}: {}",
                good.symbolicName(),
                failed.getVersion(),
                good.version(),
                failure.reason());
        managed.trial = null;
        hasUnusedJars = true;
        boolean isMarked = FrameworkCalls.isMarkedAsStarted(failed);
        Map<ManagedBundle, Boolean> toStart = new LinkedHashMap<>();
        if (isMarked || managed.activation != null || failed.getState() > Bundle.RESOLVED) {
            toStart.put(managed, isMarked);
        }
        trial.baseline.dependents().stream()
                .filter(FrameworkCalls::isMarkedAsStarted)
                .forEach(dependent -> toStart.put(manage(dependent), true));
        try {
            restart(trial.origin, Set.of(installer.put(managed, good)), toStart);
            restoring.put(managed, trial.baseline.securityServices());
            trial.listener.rejected(failure);
        } catch (BundleException | IOException | IllegalStateException e) {
            LOG.error("Failed to roll back bundle {}: {}", good.symbolicName(), describe(e));
            trial.listener.rejected(
                    new Failure(failure.reason() + "; the rollback failed: " + describe(e), failure.hasRun()));
        }
    }

    /**
     * The core refuses requests in the place of each security service that has gone. That must end for a service that only the
     * rejected version had, but not before the restored version enforces everything that it did before.
     */
    private boolean isRestored(ManagedBundle managed, Set<String> services) {
        Bundle bundle = managed.installed();
        if (bundle == null || services.isEmpty()) {
            return true;
        }
        boolean isRestored = health.of(managed, bundle).phase() == Phase.RUNNING
                && BundleHealth.securityServices(bundle).containsAll(services);
        if (isRestored) {
            health.dismissStandIns(bundle);
        }
        return isRestored;
    }

    /** Leaves at most two copies for each bundle. */
    void deleteUnusedJars() {
        hasUnusedJars = false;
        try {
            cache.retain(all.stream()
                    .flatMap(managed -> Stream.of(managed.current, managed.good))
                    .filter(Objects::nonNull)
                    .map(BundleFile::file)
                    .collect(Collectors.toSet()));
        } catch (IOException e) {
            LOG.warn("Failed to delete unused copies of bundles: {}", e.toString());
        }
    }
}
