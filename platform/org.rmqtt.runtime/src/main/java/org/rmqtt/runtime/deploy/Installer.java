package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.runtime.plugin.Bundles;
import org.rmqtt.runtime.plugin.LifecycleCall;
import org.rmqtt.runtime.plugin.LifecycleCalls;
import org.rmqtt.support.jar.BundleFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces jars in four steps: stop, swap, refresh, start. A plug-in that is slow to stop does not block this thread: the swaps that
 * depend on it wait for a later {@link #advance}. Confined to the deployer's thread.
 */
final class Installer {
    private static final Logger LOG = LoggerFactory.getLogger(Installer.class);

    private final BundleContext context;
    private final LifecycleCalls calls;
    private final FrameworkCalls framework;
    private final StuckBundles stuck;

    /** Called on any thread when a stuck predecessor is gone. */
    private final Consumer<ManagedBundle> onPredecessorGone;

    private final Map<ManagedBundle, Swap> toSwap = new LinkedHashMap<>();
    private final Set<Bundle> toRefresh = new HashSet<>();
    private final Map<Bundle, Start> toStart = new TreeMap<>();

    /** The libraries whose old revision a stuck bundle still uses. */
    private final Set<Bundle> toRefreshAgain = new HashSet<>();

    private Predicate<Bundle> isDeferred = bundle -> false;
    private boolean awaitsStop;

    /**
     * A change of a bundle's jar.
     *
     * @param jar null to uninstall the bundle
     * @param refreshes whether its importers are rewired
     * @param onDone gets the failure, after which the bundle has its old revision
     */
    record Swap(
            ManagedBundle target, @Nullable BundleFile jar, boolean refreshes, Consumer<Optional<Failure>> onDone) {}

    private enum Start {
        /** Marks the bundle as started. */
        PERSISTENT,
        /** Unless an operator has stopped it in the meantime. */
        IF_MARKED,
        TRANSIENT
    }

    Installer(
            BundleContext context,
            LifecycleCalls calls,
            StuckBundles stuck,
            Consumer<ManagedBundle> onPredecessorGone) {
        this.context = context;
        this.calls = calls;
        this.framework = new FrameworkCalls(context);
        this.stuck = stuck;
        this.onPredecessorGone = onPredecessorGone;
    }

    /** Replaces a pending swap of the same bundle. */
    void submit(Swap swap) {
        Swap earlier = toSwap.put(swap.target(), swap);
        Bundle bundle = swap.target().installed();
        if (earlier != null) {
            earlier.onDone().accept(Optional.of(Failure.SUPERSEDED));
            if (earlier.jar() == null && bundle != null) {
                toStart.put(bundle, Start.PERSISTENT);
            }
        }
    }

    /** Starts a bundle at the next opportunity, if it is meant to run. */
    void resume(Bundle bundle) {
        if (Bundles.isMarkedAsStarted(bundle)) {
            toStart.putIfAbsent(bundle, Start.IF_MARKED);
        } else if (calls.wasStarted(bundle)) {
            toStart.putIfAbsent(bundle, Start.TRANSIENT);
        }
    }

    void deferStarts(Predicate<Bundle> which) {
        isDeferred = which;
    }

    /** Whether the last {@link #advance} has left a bundle that still has time to stop. */
    boolean awaitsStop() {
        return awaitsStop;
    }

    boolean hasPendingStarts() {
        return !toStart.isEmpty();
    }

    boolean hasPendingSwap(ManagedBundle managed) {
        return toSwap.containsKey(managed);
    }

    Stream<BundleFile> pendingJars() {
        return toSwap.values().stream().map(Swap::jar).filter(Objects::nonNull);
    }

    /** Whether a bundle waits for a swap or a refresh, so that its state says nothing about its jar. */
    boolean isChanging(Bundle bundle) {
        return toSwap.keySet().stream().anyMatch(managed -> bundle.equals(managed.bundle))
                || toRefresh.stream().anyMatch(stale -> framework.closure(stale).contains(bundle));
    }

    /** Does all that is possible now. */
    void advance() throws InterruptedException {
        Map<Swap, Optional<Failure>> done = new LinkedHashMap<>();
        Set<Bundle> changed = new HashSet<>();
        awaitsStop = false;
        try {
            for (Swap swap : stopTargets()) {
                toSwap.remove(swap.target());
                done.put(swap, swap(swap, changed));
            }
            if (!changed.isEmpty()) {
                toRefresh.addAll(framework.staleAfter(changed));
                // they may resolve now
                Arrays.stream(context.getBundles())
                        .filter(bundle -> bundle.getState() == Bundle.INSTALLED)
                        .forEach(this::resume);
            }
            start(refresh());
        } finally {
            done.forEach((swap, failure) -> swap.onDone().accept(failure));
        }
    }

    /** Returns the swaps that can be made now. A new jar waits for the new library that it imports from. */
    private List<Swap> stopTargets() {
        List<Swap> due = new ArrayList<>();
        Deque<Swap> held = new ArrayDeque<>();
        for (Swap swap : toSwap.values()) {
            Bundle bundle = swap.target().installed();
            (bundle == null || stop(bundle, swap.jar() == null) ? due : held).add(swap);
        }
        while (!held.isEmpty()) {
            BundleFile library = held.remove().jar();
            List<Swap> users = due.stream()
                    .filter(swap -> library != null && swap.jar() != null && Imports.uses(swap.jar(), library))
                    .toList();
            due.removeAll(users);
            held.addAll(users);
        }
        return due;
    }

    /** Returns whether the wait is over, because the bundle has stopped or is stuck. */
    private boolean stop(Bundle bundle, boolean isForGood) {
        if (stuck.contains(bundle)) {
            return true;
        }
        resume(bundle);
        if (calls.stop(bundle, isForGood) || isStuck(bundle)) {
            return true;
        }
        LifecycleCall call = calls.running(bundle);
        awaitsStop |= call != null && !call.isGivenUp();
        return false;
    }

    private boolean isStuck(Bundle bundle) {
        LifecycleCall call = calls.running(bundle);
        return stuck.contains(bundle) || (call != null && call.isStuck());
    }

    private Optional<Failure> swap(Swap swap, Set<Bundle> changed) {
        ManagedBundle managed = swap.target();
        Bundle old = managed.installed();
        boolean isToRun = old == null || toStart.containsKey(old);
        if (old != null && isStuck(old)) {
            stuck.abandon(old, () -> onPredecessorGone.accept(managed));
            toStart.remove(old);
            managed.bundle = null;
            old = null;
        }
        try {
            BundleFile jar = swap.jar();
            if (jar != null) {
                Bundle bundle = put(managed, old, jar);
                if (old == null && isToRun) {
                    toStart.put(bundle, Start.PERSISTENT);
                }
                LOG.info("{} bundle {} {}", old == null ? "Installed" : "Updated", jar.symbolicName(), jar.version());
            } else if (old != null) {
                Bundles.retrying(old::uninstall);
                LOG.info("Uninstalled bundle {} {}", old.getSymbolicName(), old.getVersion());
            }
            if (swap.refreshes() && managed.bundle != null) {
                changed.add(managed.bundle);
            }
            return Optional.empty();
        } catch (BundleException | IOException | IllegalArgumentException | IllegalStateException e) {
            return Optional.of(Failure.of(e));
        }
    }

    private Bundle put(ManagedBundle managed, @Nullable Bundle old, BundleFile jar)
            throws BundleException, IOException {
        Bundles.retrying(() -> {
            try (InputStream in = Files.newInputStream(jar.file())) {
                if (old == null) {
                    managed.bundle = context.installBundle(unusedLocation(managed.location), in);
                } else {
                    old.update(in);
                }
            }
        });
        Bundle bundle = Objects.requireNonNull(managed.bundle);
        managed.modified = bundle.getLastModified();
        managed.current = jar;
        return bundle;
    }

    /** The framework returns the existing bundle for a location that is in use. It ignores the fragment of a URL. */
    private String unusedLocation(String wanted) {
        String base = wanted.replaceFirst("^" + JarCache.REFERENCE, "");
        String location = base;
        for (int n = 2; context.getBundle(location) != null; n++) {
            location = base + "#" + n;
        }
        return location;
    }

    /** Returns the stuck bundles that have held back a refresh. One that stops just now must not start before the next refresh. */
    private Set<Bundle> refresh() throws InterruptedException {
        Set<Bundle> stale = new HashSet<>();
        for (Bundle library : List.copyOf(toRefreshAgain)) {
            List<Bundle> stuckUsers = stuckAmong(framework.closure(library));
            stale.addAll(stuckUsers);
            if (stuckUsers.isEmpty()) {
                toRefreshAgain.remove(library);
                toRefresh.add(library);
            }
        }
        Set<Bundle> due = new HashSet<>();
        for (Bundle library : List.copyOf(toRefresh)) {
            // in the order of a shutdown
            List<Bundle> closure = framework.closure(library).stream()
                    .sorted(Comparator.reverseOrder())
                    .toList();
            if (closure.stream().allMatch(bundle -> stop(bundle, false))) {
                toRefresh.remove(library);
                // the framework would wait for a stuck bundle
                List<Bundle> stuckUsers = stuckAmong(closure);
                stale.addAll(stuckUsers);
                if (!stuckUsers.isEmpty()) {
                    toRefreshAgain.add(library);
                }
                closure.stream()
                        .filter(bundle ->
                                stuckUsers.isEmpty() || Collections.disjoint(framework.closure(bundle), stuckUsers))
                        .forEach(due::add);
            }
        }
        framework.refresh(due);
        return stale;
    }

    private List<Bundle> stuckAmong(Collection<Bundle> bundles) {
        return bundles.stream().filter(this::isStuck).toList();
    }

    private void start(Set<Bundle> except) {
        toStart.keySet().removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        List<Bundle> due = toStart.keySet().stream()
                .filter(bundle -> !except.contains(bundle) && !isChanging(bundle))
                .toList();
        // before any starts: a bundle that one thread resolves and another one starts may lose its components
        framework.resolve(due.stream()
                .filter(bundle -> bundle.getState() == Bundle.INSTALLED)
                .toList());
        for (Bundle bundle : due) {
            Start start = toStart.get(bundle);
            boolean isNeedless =
                    Bundles.isFragment(bundle) || (start == Start.IF_MARKED && !Bundles.isMarkedAsStarted(bundle));
            if (isNeedless || (!isDeferred.test(bundle) && calls.start(bundle, start == Start.PERSISTENT))) {
                toStart.remove(bundle);
            }
        }
    }
}
