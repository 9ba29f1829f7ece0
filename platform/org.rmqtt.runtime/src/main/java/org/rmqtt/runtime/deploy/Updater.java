package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.runtime.deploy.Installer.Swap;
import org.rmqtt.runtime.deploy.ManagedBundle.Predecessor;
import org.rmqtt.runtime.deploy.Update.Baseline;
import org.rmqtt.runtime.deploy.Update.Origin;
import org.rmqtt.runtime.plugin.Bundles;
import org.rmqtt.runtime.plugin.Lifecycle;
import org.rmqtt.runtime.plugin.PluginHeaders;
import org.rmqtt.runtime.plugin.PluginStatus;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.rmqtt.support.jar.BundleFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new jar if its {@link Lifecycle} makes it ready, and otherwise restores the last jar that was. Confined to the
 * deployer's thread.
 */
final class Updater {
    private static final Logger LOG = LoggerFactory.getLogger(Updater.class);

    /** Configurations arrive asynchronously, so a component can fail just after its bundle has started. */
    private static final Duration PROBATION = Duration.ofSeconds(1);

    /** At startup, a component can also fail because its configuration has not arrived yet. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(5);

    /** A revision is unreadable for a moment, while the framework completes an update. */
    private static final int SNAPSHOT_ATTEMPTS = 4;

    private final BundleContext context;
    private final FrameworkCalls framework;
    private final Lifecycle lifecycle;
    private final StandIns standIns;
    private final Installer installer;
    private final JarCache cache;
    private final Set<ManagedBundle> all = new LinkedHashSet<>();

    private boolean hasUnusedJars;

    /**
     * A verified jar for a bundle.
     *
     * @param isForced whether to replace even an identical revision, which restarts the bundle
     */
    record Change(ManagedBundle target, BundleFile jar, boolean isForced, Update.Listener listener) {}

    Updater(BundleContext context, Lifecycle lifecycle, Installer installer, JarCache cache) {
        this.context = context;
        this.framework = new FrameworkCalls(context);
        this.lifecycle = lifecycle;
        this.standIns = new StandIns(context);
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

    boolean hasPendingSwap(ManagedBundle managed) {
        return installer.hasPendingSwap(managed);
    }

    /** Applies changes together, so that a library and its users can move to new versions at once. */
    void apply(List<Change> changes, List<ManagedBundle> removals, Origin origin) throws InterruptedException {
        hasUnusedJars = true;
        for (ManagedBundle managed : removals) {
            endUpdate(managed);
            installer.submit(new Swap(
                    managed,
                    null,
                    true,
                    result -> result.filter(failure -> !failure.equals(Failure.SUPERSEDED))
                            .ifPresent(failure -> LOG.error(
                                    "Failed to uninstall the bundle of {}: {}", managed.location, failure.reason()))));
        }
        changes.forEach(change -> submit(change, origin));
        installer.advance();
        if (origin == Origin.STARTUP) {
            changes.forEach(change -> addDependentsOfLastRun(change.target()));
        }
        check();
    }

    private void submit(Change change, Origin origin) {
        ManagedBundle managed = change.target();
        BundleFile jar = change.jar();
        Bundle old = managed.installed();
        Update unfinished = managed.update;
        endUpdate(managed);
        all.add(managed);
        // a rollback returns to what ran before the unfinished update
        Baseline baseline =
                unfinished != null && managed.canRollBack() ? unfinished.baseline() : baseline(managed, origin);
        Update update = new Update(origin, baseline, change.listener());
        if (!change.isForced() && old != null && jar.isSameAs(managed.current) && !hasPendingSwap(managed)) {
            managed.update = update;
            return;
        }
        try {
            PluginHeaders.parseTimeout(jar.headers().getValue(PluginHeaders.TIMEOUT));
            if (origin != Origin.OPERATOR
                    && old != null
                    && framework.closure(old).contains(context.getBundle())) {
                throw new BundleException("bundle " + old.getSymbolicName()
                        + " cannot be replaced from the plug-in directory; upgrade the broker instead");
            }
            BundleFile good = managed.good;
            BundleFile copy = good != null && good.isSameAs(jar) ? good : cache.copy(jar);
            installer.submit(
                    new Swap(managed, copy, origin != Origin.OPERATOR, failure -> swapped(managed, update, failure)));
        } catch (BundleException | IOException | IllegalArgumentException | IllegalStateException e) {
            change.listener().rejected(Failure.of(e));
        }
    }

    private void swapped(ManagedBundle managed, Update update, Optional<Failure> failure) {
        hasUnusedJars = true;
        if (failure.isEmpty()) {
            managed.update = update;
        } else if (failure.get().equals(Failure.SUPERSEDED)) {
            update.listener().undecided(failure.get());
        } else {
            update.listener().rejected(failure.get());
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
                        .filter(other -> !other.equals(bundle) && isReady(other))
                        .collect(Collectors.toSet());
        return new Baseline(
                dependents,
                origin != Origin.STARTUP && mayBeEnvironmental(lifecycle.status(bundle)),
                StandIns.securityServices(bundle));
    }

    /** Whether the configuration or a server, rather than the jar, may be at fault. */
    private static boolean mayBeEnvironmental(PluginStatus status) {
        return status.cause() == Cause.COMPONENT || status.cause() == Cause.READINESS;
    }

    /** At startup nothing runs yet, so the dependents are the bundles that have run with the previous version. */
    private void addDependentsOfLastRun(ManagedBundle library) {
        Update update = library.update;
        BundleFile previous = library.good;
        if (update == null || previous == null || !library.canRollBack()) {
            return;
        }
        Set<Bundle> dependents = new HashSet<>(update.baseline().dependents());
        for (ManagedBundle other : all) {
            if (!other.equals(library)
                    && other.bundle != null
                    && other.good != null
                    && Imports.uses(other.good, previous)) {
                dependents.add(other.bundle);
            }
        }
        library.update = new Update(
                update.origin(),
                new Baseline(dependents, false, update.baseline().securityServices()),
                update.listener());
    }

    private boolean isReady(Bundle bundle) {
        return !installer.isChanging(bundle) && lifecycle.status(bundle).state() == State.READY;
    }

    /** Another change has arrived. A version that is ready by now is the one to return to. */
    private void endUpdate(ManagedBundle managed) {
        Update update = managed.update;
        Bundle bundle = managed.installed();
        standIns.forget(managed);
        if (update != null
                && bundle != null
                && managed.modified == bundle.getLastModified()
                && snapshot(managed, bundle) == null
                && status(bundle, update).state() == State.READY) {
            commit(managed, update);
        } else if (update != null) {
            managed.update = null;
            update.listener().undecided(Failure.SUPERSEDED);
        }
    }

    boolean knowsRevision(Bundle bundle) {
        ManagedBundle known = find(bundle);
        return known != null && known.modified == bundle.getLastModified();
    }

    /** Someone else has installed or updated a bundle, for example in the web console. It is too late to verify the jar first. */
    void adoptRevision(Bundle bundle, boolean isNew, Update.Listener listener) {
        ManagedBundle managed = manage(bundle);
        if (managed.update != null) {
            managed.update.listener().undecided(Failure.SUPERSEDED);
        }
        managed.good = isNew ? null : managed.good;
        managed.modified = bundle.getLastModified();
        managed.current = null;
        managed.failedSnapshots = 0;
        hasUnusedJars = true;
        try {
            PluginHeaders.parseTimeout(bundle.getHeaders("").get(PluginHeaders.TIMEOUT));
        } catch (IllegalArgumentException e) {
            LOG.warn("Bundle {} has an {}", bundle.getSymbolicName(), e.getMessage());
        }
        managed.update = new Update(Origin.OPERATOR, Baseline.UNKNOWN, listener);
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
            return Failure.of(e);
        }
    }

    /** A stuck predecessor is gone. The core may stand in for a kind of security service that only the predecessor had. */
    void predecessorGone(ManagedBundle managed) {
        Bundle bundle = managed.installed();
        if (bundle != null
                && bundle.getState() == Bundle.ACTIVE
                && lifecycle.calls().running(bundle) == null) {
            standIns.expect(managed, StandIns.securityServices(bundle));
            standIns.dismissRestored(this::isReady);
        }
    }

    /** Commits or rolls back the updates that are due. */
    void check() throws InterruptedException {
        for (ManagedBundle managed : List.copyOf(all)) {
            Bundle bundle = managed.installed();
            if (bundle == null && !hasPendingSwap(managed)) {
                endUpdate(managed);
                all.remove(managed);
                hasUnusedJars = true;
            } else if (bundle != null
                    && managed.modified == bundle.getLastModified()
                    && !installer.isChanging(bundle)) {
                check(managed, bundle);
            }
        }
        standIns.dismissRestored(this::isReady);
        if (hasUnusedJars) {
            deleteUnusedJars();
        }
    }

    private void check(ManagedBundle managed, Bundle bundle) throws InterruptedException {
        Predecessor predecessor = managed.predecessor;
        if (predecessor != null
                && !managed.canRollBack()
                && lifecycle.linkageFailure(bundle).isPresent()) {
            managed.predecessor = null;
            managed.good = predecessor.jar();
            managed.update = Objects.requireNonNullElse(managed.update, predecessor.replacedBy());
            predecessor.replacedBy().listener().revoked(predecessor.jar());
        }
        Update update = managed.update;
        if (update == null) {
            return;
        }
        Failure unreadable = snapshot(managed, bundle);
        if (unreadable == null) {
            decide(managed, bundle, update);
        } else if (++managed.failedSnapshots >= SNAPSHOT_ATTEMPTS) {
            managed.update = null;
            fail(managed, update, unreadable);
        }
    }

    private void decide(ManagedBundle managed, Bundle bundle, Update update) throws InterruptedException {
        PluginStatus status = status(bundle, update);
        boolean hasSettled = status.age().compareTo(PROBATION) >= 0;
        if (mayBeEnvironmental(status) && (update.baseline().hadProblems() || !managed.canRollBack())) {
            // the previous version would do no better
            update.listener().undecided(status.state() == State.FAILED ? Failure.of(status) : null);
            return;
        }
        switch (status.state()) {
            case READY -> {
                if (hasSettled || !managed.canRollBack()) {
                    commit(managed, update);
                }
            }
            case STOPPED -> {
                if (Bundles.isMarkedAsStarted(bundle) && status.cause() != Cause.NOT_REQUESTED) {
                    if (hasSettled) {
                        // someone else's start has failed, and only its caller has learned why
                        installer.resume(bundle);
                    }
                } else if (managed.good != null && !managed.canRollBack()) {
                    commit(managed, update);
                } else {
                    update.listener().undecided(null);
                }
            }
            case STARTING, WAITING, STOPPING -> {
                if (status.isOverdue()) {
                    fail(managed, update, Failure.of(status));
                }
            }
            case FAILED -> {
                if (update.origin() != Origin.STARTUP
                        || status.cause() != Cause.COMPONENT
                        || status.age().compareTo(STARTUP_GRACE) >= 0) {
                    fail(managed, update, Failure.of(status));
                }
            }
        }
    }

    /** The bundle's own status, or else that of a dependent that is not ready again. */
    private PluginStatus status(Bundle bundle, Update update) {
        PluginStatus own = lifecycle.status(bundle);
        for (Bundle dependent : own.state() == State.READY ? update.baseline().dependents() : Set.<Bundle>of()) {
            PluginStatus status = Bundles.isMarkedAsStarted(dependent) ? lifecycle.status(dependent) : own;
            if (status.state() == State.READY || status.state() == State.STOPPED || status.state() == State.STOPPING) {
                continue;
            }
            ManagedBundle other = find(dependent);
            boolean isJudgedFirst =
                    other != null && (hasPendingSwap(other) || (other.update != null && other.canRollBack()));
            return isJudgedFirst
                    ? new PluginStatus(State.WAITING, Cause.NONE, "")
                    : status.because("it breaks bundle " + dependent.getSymbolicName() + ": " + status.reason());
        }
        return own;
    }

    private void commit(ManagedBundle managed, Update update) {
        BundleFile jar = Objects.requireNonNull(managed.current);
        if (managed.good != null && managed.canRollBack()) {
            managed.predecessor = new Predecessor(managed.good, update);
        } else if (managed.predecessor != null && update.origin() != Origin.OPERATOR) {
            // the same jar has been copied again
            managed.predecessor = new Predecessor(managed.predecessor.jar(), update);
        }
        managed.update = null;
        managed.good = jar;
        update.listener().succeeded(jar);
        hasUnusedJars = true;
    }

    private void fail(ManagedBundle managed, Update update, Failure failure) throws InterruptedException {
        Bundle failed = managed.installed();
        BundleFile good = managed.good;
        if (failed == null || good == null || !managed.canRollBack()) {
            update.listener().undecided(failure);
            return;
        }
        LOG.warn(
                "Rolling back bundle {} from version {} to {}: {}",
                good.symbolicName(),
                failed.getVersion(),
                good.version(),
                failure.reason());
        managed.update = null;
        installer.submit(new Swap(managed, good, update.origin() != Origin.OPERATOR, result -> {
            hasUnusedJars = true;
            String reason = failure.reason();
            if (result.isEmpty()) {
                standIns.expect(managed, update.baseline().securityServices());
            } else if (!result.get().equals(Failure.SUPERSEDED)) {
                LOG.error(
                        "Failed to roll back bundle {}: {}",
                        good.symbolicName(),
                        result.get().reason());
                reason += "; the rollback failed: " + result.get().reason();
            }
            update.listener().rejected(new Failure(reason, failure.hasRun()));
        }));
        installer.advance();
    }

    /** Leaves at most two copies for each bundle, and those of an update in progress. */
    void deleteUnusedJars() {
        hasUnusedJars = false;
        try {
            Stream<BundleFile> installed = all.stream()
                    .flatMap(managed -> Stream.of(
                            managed.current,
                            managed.good,
                            managed.predecessor == null ? null : managed.predecessor.jar()));
            cache.retain(Stream.concat(installed, installer.pendingJars())
                    .filter(Objects::nonNull)
                    .map(BundleFile::file)
                    .collect(Collectors.toSet()));
        } catch (IOException e) {
            LOG.warn("Failed to delete unused copies of bundles: {}", e.toString());
        }
    }
}
