package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.runtime.deploy.Update.Origin;
import org.rmqtt.runtime.deploy.Updater.Change;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.DeploymentStore;
import org.rmqtt.support.jar.DeploymentStore.Skipped;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the installed bundles match the {@code --plugins-dir} directory, which it never writes. Each bundle runs its best usable file,
 * or else the stored jar that ran last, as long as any of its files is there. Confined to the deployer's thread, except {@link #views}.
 */
final class PluginDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PluginDirectory.class);

    private final BundleContext context;
    private final Path directory;
    private final DeploymentStore store;
    private final Updater updater;
    private final JarCache cache;
    private final Slots slots = new Slots();
    private final Map<String, DeployedFile> files = new TreeMap<>();

    private @Nullable Map<String, DeployedFile.State> lastListing;
    private boolean isStoreLoaded;

    /** Whether an update has ended since the last reconciliation. */
    private boolean isDirty;

    private volatile List<PluginView> views = List.of();

    PluginDirectory(BundleContext context, Path directory, DeploymentStore store, Updater updater, JarCache cache) {
        this.context = context;
        this.directory = directory;
        this.store = store;
        this.updater = updater;
        this.cache = cache;
    }

    /** The rejected files. Any thread. */
    List<PluginView> views() {
        return views;
    }

    /** The file from which a bundle is installed now, which differs from its location after a rename. */
    Optional<Path> fileOf(Bundle bundle) {
        return slots.all.stream()
                .filter(slot -> slot.managed != null && bundle.equals(slot.managed.bundle))
                .map(slot -> directory.resolve(slot.fileName))
                .findAny();
    }

    /** Applies changes once two polls have seen the same directory, so that a copy or a set of jars is complete. */
    void poll(Origin origin, boolean acceptsChanges) throws InterruptedException {
        Map<String, DeployedFile.State> listing = list();
        boolean isStable = listing != null && (origin == Origin.STARTUP || listing.equals(lastListing));
        lastListing = listing;
        if (listing != null && isStable && acceptsChanges) {
            loadStore();
            isDirty |= read(listing);
        }
        while (isDirty) {
            isDirty = false;
            reconcile(origin);
            publish();
        }
    }

    /** Null if the directory is unreadable, which is no reason to uninstall anything. */
    private @Nullable Map<String, DeployedFile.State> list() {
        Map<String, DeployedFile.State> listing = new TreeMap<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path file : entries.filter(each -> each.toString().endsWith(".jar") && Files.isRegularFile(each))
                    .toList()) {
                BasicFileAttributes status = Files.readAttributes(file, BasicFileAttributes.class);
                listing.put(
                        file.getFileName().toString(),
                        new DeployedFile.State(
                                DeploymentStore.stamp(file), status.lastModifiedTime(), status.fileKey()));
            }
            return listing;
        } catch (IOException | UncheckedIOException e) {
            if (lastListing != null && !Files.isReadable(directory)) {
                LOG.warn("Failed to read the plug-in directory; its bundles stay installed: {}", e.toString());
            }
            return null;
        }
    }

    private void loadStore() {
        if (isStoreLoaded) {
            return;
        }
        isStoreLoaded = true;
        isDirty = true;
        try {
            for (Path file : store.jars()) {
                try {
                    BundleFile jar = BundleFile.read(file);
                    Slot slot = new Slot(jar);
                    slot.stored = jar;
                    slots.all.add(slot);
                } catch (IOException e) {
                    LOG.warn("Discarding the stored jar {}: {}", file, e.getMessage());
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to read the stored jars; a failed update cannot be rolled back: {}", e.toString());
        }
    }

    /** Returns whether a file has changed. */
    private boolean read(Map<String, DeployedFile.State> listing) {
        Map<String, Slot> previous = new HashMap<>();
        boolean hasLostFiles = files.values().removeIf(file -> {
            boolean isGone = !file.state.equals(listing.get(file.name()));
            if (isGone && file.slot != null) {
                file.slot.files.remove(file);
                previous.put(file.name(), file.slot);
            }
            return isGone;
        });
        List<DeployedFile> fresh = listing.entrySet().stream()
                .filter(each -> !files.containsKey(each.getKey()))
                .map(each -> new DeployedFile(directory.resolve(each.getKey()), each.getValue()))
                .sorted(Comparator.comparing(file -> file.jar == null))
                .toList();
        files.values().stream().filter(file -> mayResolveWith(file, fresh)).forEach(file -> file.rejection = null);
        for (DeployedFile file : fresh) {
            files.put(file.name(), file);
            slots.assign(file, previous.get(file.name()), listing.keySet());
            // without a stored jar there is nothing better to run
            if (!previous.containsKey(file.name()) && file.slot != null && hasFallback(file.slot, file)) {
                store.skipped(file.path)
                        .filter(Skipped::hasRun)
                        .ifPresent(skipped -> file.rejection = new Failure(skipped.reason(), true));
            }
        }
        return hasLostFiles || !fresh.isEmpty();
    }

    private boolean hasFallback(Slot slot, DeployedFile file) {
        return slot.stored != null || counterpart(slot, file) != null;
    }

    private static boolean mayResolveWith(DeployedFile file, List<DeployedFile> fresh) {
        return file.jar != null
                && file.rejection != null
                && !file.rejection.hasRun()
                && fresh.stream()
                        .anyMatch(other -> other.jar != null && (other.exportsPackages() || file.exportsPackages()));
    }

    private void reconcile(Origin origin) throws InterruptedException {
        List<Change> changes = new ArrayList<>();
        List<ManagedBundle> removals = new ArrayList<>();
        for (Slot slot : List.copyOf(slots.all)) {
            DeployedFile best = slot.best();
            DeployedFile before = slot.installed;
            slot.installed = best;
            if (slot.files.isEmpty()) {
                slots.all.remove(slot);
                withdraw(slot, changes, removals);
            } else if (best != null && best.jar != null && !best.equals(before)) {
                ManagedBundle managed = attach(slot, best);
                // Overwriting a plug-in restarts it, even with the same content. A library would restart its users.
                boolean isForced = before != null
                        && before.name().equals(best.name())
                        && DeployedFile.isExclusive(best.jar)
                        && !isShipped(managed);
                changes.add(new Change(managed, best.jar, isForced, listener(slot, best)));
            } else if (best == null && slot.stored != null && (slot.managed == null || slot.managed.bundle == null)) {
                BundleFile stored = slot.stored;
                ManagedBundle managed = attach(slot, slot.files.get(0));
                changes.add(new Change(managed, stored, false, fallbackListener(slot, stored)));
            }
        }
        if (!changes.isEmpty() || !removals.isEmpty()) {
            // the configuration must know the keys of a new version before that starts
            publish();
            updater.apply(changes, removals, origin);
        }
    }

    private static boolean isShipped(ManagedBundle managed) {
        return managed.location.startsWith(JarCache.REFERENCE);
    }

    /** Uninstalls the bundle of a slot, or gives a shipped one its own jar back. */
    private void withdraw(Slot slot, List<Change> changes, List<ManagedBundle> removals) {
        ManagedBundle managed = slot.managed;
        if (managed != null && isShipped(managed)) {
            try {
                BundleFile shipped = JarCache.shipped(managed.location);
                changes.add(new Change(managed, shipped, false, fallbackListener(slot, shipped)));
            } catch (IOException e) {
                LOG.error("Failed to restore the shipped bundle {}: {}", slot.symbolicName, e.getMessage());
            }
        } else if (managed != null) {
            removals.add(managed);
        }
    }

    private ManagedBundle attach(Slot slot, DeployedFile file) {
        ManagedBundle managed = slot.managed;
        if (managed != null && (managed.installed() != null || updater.hasPendingSwap(managed))) {
            return managed;
        }
        Bundle existing = counterpart(slot, file);
        managed = existing == null
                ? new ManagedBundle(file.path.toFile().toURI().normalize().toString())
                : updater.manage(existing);
        slot.managed = managed;
        try {
            if (slot.stored != null) {
                // the file has been verified, and the stored jar has not
                managed.good = cache.copy(file.jar != null && file.jar.isSameAs(slot.stored) ? file.jar : slot.stored);
            }
        } catch (IOException e) {
            LOG.warn("Failed to read the stored jar of {}: {}", slot.symbolicName, e.getMessage());
        }
        return managed;
    }

    /** The bundle that a slot replaces: a shipped one, or one that was installed before this bundle restarted. */
    private @Nullable Bundle counterpart(Slot slot, DeployedFile file) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> slot.symbolicName.equals(bundle.getSymbolicName()))
                .filter(bundle -> slots.all.stream()
                        .noneMatch(other -> other.managed != null && bundle.equals(other.managed.bundle)))
                .filter(bundle -> DeployedFile.isExclusive(file.jar)
                        || DeployedFile.isExclusive(slot.stored)
                        || bundle.getVersion().equals(Version.parseVersion(slot.version)))
                .findFirst()
                .orElse(null);
    }

    private Update.Listener listener(Slot slot, DeployedFile file) {
        return new Update.Listener() {
            @Override
            public void succeeded(BundleFile jar) {
                isDirty = true;
                slot.fileName = file.name();
                slot.symbolicName = jar.symbolicName();
                slot.version = jar.version();
                persist(slot, jar);
            }

            @Override
            public void rejected(Failure failure) {
                isDirty = true;
                file.rejection = failure;
            }

            @Override
            public void revoked(BundleFile previous) {
                slot.version = previous.version();
                if (cache.contains(previous)) {
                    persist(slot, previous);
                } else {
                    // a stored copy of the shipped jar would outlast an upgrade of the broker
                    slot.stored = null;
                }
            }
        };
    }

    private Update.Listener fallbackListener(Slot slot, BundleFile jar) {
        return new Update.Listener() {
            @Override
            public void succeeded(BundleFile running) {}

            @Override
            public void rejected(Failure failure) {
                LOG.error("Failed to restore bundle {} {}: {}", jar.symbolicName(), jar.version(), failure.reason());
                slot.stored = null;
            }
        };
    }

    private void persist(Slot slot, BundleFile jar) {
        try {
            if (!jar.isSameAs(slot.stored) || !slot.storedName().equals(slot.fileName)) {
                store.save(slot.fileName, jar.file());
                slot.stored = BundleFile.read(store.jar(slot.fileName));
            }
        } catch (IOException e) {
            LOG.warn("Failed to store {} for a rollback after a restart: {}", slot.fileName, e.toString());
        }
    }

    /** Tells operators, and the other bundles that read the directory, which files are not installed. */
    private void publish() {
        List<PluginView> failed = new ArrayList<>();
        Map<Path, Skipped> skipped = new HashMap<>();
        for (DeployedFile file : files.values()) {
            Slot slot = file.slot;
            DeployedFile installed = slot == null ? null : slot.installed;
            Failure rejection = file.rejection;
            if (!file.equals(installed)) {
                skipped.put(
                        file.path,
                        new Skipped(
                                file.state.stamp(),
                                rejection == null ? "" : rejection.reason(),
                                rejection != null && rejection.hasRun(),
                                slot == null || installed != null ? "" : slot.storedName()));
            }
            if (rejection != null && (installed == null || !file.isSupersededBy(installed))) {
                Bundle running = slot == null || slot.managed == null ? null : slot.managed.installed();
                failed.add(view(file, rejection.reason() + consequence(running, rejection)));
            }
        }
        try {
            for (Map.Entry<Path, Skipped> each : skipped.entrySet()) {
                store.skip(each.getKey(), each.getValue());
            }
            store.retain(
                    slots.all.stream().map(Slot::storedName).collect(Collectors.toSet()),
                    skipped.keySet().stream()
                            .map(path -> path.getFileName().toString())
                            .collect(Collectors.toSet()));
        } catch (IOException e) {
            LOG.warn("Failed to persist the state of the plug-in directory: {}", e.toString());
        }
        views = List.copyOf(failed);
    }

    private static String consequence(@Nullable Bundle running, Failure rejection) {
        return running == null
                ? ""
                : "; version " + running.getVersion() + " stays in use"
                        + (rejection.hasRun() ? ". Copy the jar again to retry" : "");
    }

    private static PluginView view(DeployedFile file, String detail) {
        return new PluginView(
                file.name(), file.jar == null ? "" : file.version.toString(), PluginView.State.FAILED, detail);
    }
}
