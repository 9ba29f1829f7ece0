package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.host.Host;
import org.rmqtt.runtime.deploy.Update.Origin;
import org.rmqtt.runtime.plugin.Bundles;
import org.rmqtt.runtime.plugin.Deployments;
import org.rmqtt.runtime.plugin.Lifecycle;
import org.rmqtt.runtime.plugin.UpdateStatus;
import org.rmqtt.runtime.plugin.WiringIsolation;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.BundleUpdater;
import org.rmqtt.support.jar.DeploymentStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs all updates on one thread: those of the plug-in directory, the shell and the web console. Thread-safe. */
public final class Deployer implements BundleUpdater, UpdateStatus, BundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(Deployer.class);

    private static final long STOP_SECONDS = 5;

    /** The framework property with the --plugins-dir directory. Plug-ins may know it by this name. */
    private static final String DIRECTORY = "felix.fileinstall.dir";

    private final BundleContext context;
    private final JarCache cache;
    private final StuckBundles stuck;
    private final Installer installer;
    private final Updater updater;
    private final ManualUpdates manual;
    private final @Nullable PluginDirectory directory;

    /** Its queue has one task per bundle event and shell session. */
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "rmqtt-deploy");
        made.setDaemon(true);
        return made;
    });

    /** Completes when the bundles of the directory no longer wait for the boot. */
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private volatile boolean isStartRequested;
    private volatile boolean isBusy;

    private interface Task {
        void run() throws InterruptedException;
    }

    /** Does nothing before {@link #start}. */
    public Deployer(BundleContext context, Lifecycle lifecycle) {
        this.context = context;
        cache = new JarCache(context.getDataFile("jars").toPath());
        stuck = new StuckBundles(context);
        installer = new Installer(context, lifecycle.calls(), stuck, this::predecessorGone);
        updater = new Updater(context, lifecycle, installer, cache);
        manual = new ManualUpdates(updater);
        String path = context.getProperty(DIRECTORY);
        directory = path == null
                ? null
                : new PluginDirectory(
                        context, Path.of(path), new DeploymentStore(Host.dataDirectory(context)), updater, cache);
    }

    /** Installs the jars of the directory on the calling thread, and then watches for changes. */
    public void start(Duration pollInterval) {
        context.registerService(ResolverHookFactory.class, new WiringIsolation(new Deployments(context)), null);
        installer.deferStarts(this::isDeferred);
        run(() -> poll(Origin.STARTUP));
        if (installer.hasPendingStarts()) {
            context.addFrameworkListener(event -> {
                if (event.getType() == FrameworkEvent.STARTED) {
                    submit(this::check);
                }
            });
        } else {
            started.complete(null);
        }
        context.addBundleListener(this);
        context.registerService(new String[] {BundleUpdater.class.getName(), UpdateStatus.class.getName()}, this, null);
        long millis = pollInterval.toMillis();
        var unused = thread.scheduleWithFixedDelay(
                () -> run(() -> poll(Origin.DIRECTORY)), millis, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * The framework's own start locks each bundle in turn, so it would wait for an activator. Deployed bundles also wait for the session
     * storage. A replaced shipped bundle does not, because the boot may need it.
     */
    private boolean isDeferred(Bundle bundle) {
        return frameworkState() != Bundle.ACTIVE || (!isStartRequested && new Deployments(context).has(bundle));
    }

    @Override
    public CompletableFuture<Void> startDeployed() {
        isStartRequested = true;
        submit(this::check);
        return started;
    }

    private void check() throws InterruptedException {
        boolean startsAll = isStartRequested && frameworkState() == Bundle.ACTIVE;
        installer.advance();
        if (startsAll) {
            started.complete(null);
        }
        updater.check();
    }

    private int frameworkState() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getState();
    }

    /** Leaves the bundles as they are. */
    public void stop() throws InterruptedException {
        started.cancel(false);
        context.removeBundleListener(this);
        thread.shutdownNow();
        if (!thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A bundle update is still in progress");
        }
    }

    private void poll(Origin origin) throws InterruptedException {
        check();
        if (directory != null) {
            // in order, because a later jar may need the services of an earlier one
            directory.poll(origin, !installer.awaitsStop());
        }
    }

    private void predecessorGone(ManagedBundle managed) {
        submit(() -> updater.predecessorGone(managed));
    }

    private boolean submit(Task task) {
        try {
            thread.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private void run(Task task) {
        isBusy = true;
        try {
            // during a shutdown, every bundle looks as if it had failed
            if (frameworkState() != Bundle.STOPPING) {
                task.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IllegalStateException | IllegalArgumentException e) {
            LOG.debug("A bundle changed while it was inspected", e);
        } catch (RuntimeException e) {
            LOG.warn("Failed to update a bundle", e);
        } finally {
            isBusy = false;
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        Bundle bundle = event.getBundle();
        boolean isNew = event.getType() == BundleEvent.INSTALLED && new Deployments(context).has(bundle);
        if (isNew || event.getType() == BundleEvent.UPDATED) {
            submit(() -> {
                if (bundle.getState() != Bundle.UNINSTALLED
                        && !stuck.contains(bundle)
                        && !bundle.equals(context.getBundle())) {
                    manual.adopt(bundle, isNew);
                }
            });
        }
    }

    @Override
    public CompletableFuture<Optional<String>> update(long bundleId, @Nullable String url) {
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        Bundle bundle = context.getBundle(bundleId);
        if (bundle == null || bundleId == Constants.SYSTEM_BUNDLE_ID) {
            result.complete(Optional.of("bundle " + bundleId + " cannot be updated"));
        } else if (bundle.equals(context.getBundle())) {
            result.complete(updateSelf(bundle, url));
        } else if (!submit(() -> update(bundle, url, result))) {
            result.complete(Optional.of("the broker is shutting down"));
        }
        return result;
    }

    private void update(Bundle bundle, @Nullable String url, CompletableFuture<Optional<String>> result)
            throws InterruptedException {
        try {
            Optional<Path> file = directory == null ? Optional.empty() : directory.fileOf(bundle);
            String source = url != null
                    ? url
                    : file.map(path -> path.toUri().toString()).orElseGet(() -> location(bundle));
            manual.update(bundle, cache.download(source), result);
        } catch (IOException | RuntimeException e) {
            result.complete(Optional.of(String.valueOf(e.getMessage())));
            updater.deleteUnusedJars();
        }
    }

    /** On the caller's thread, and without a rollback, because the update stops this class. */
    private Optional<String> updateSelf(Bundle bundle, @Nullable String url) {
        JarCache own = new JarCache(context.getDataFile("own-jar").toPath());
        try {
            own.retain(Set.of());
            BundleFile jar = own.download(url != null ? url : location(bundle));
            Bundles.retrying(() -> {
                try (InputStream in = Files.newInputStream(jar.file())) {
                    bundle.update(in);
                }
            });
            bundle.start(Bundle.START_TRANSIENT);
            return Optional.empty();
        } catch (BundleException | IOException | IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static String location(Bundle bundle) {
        String declared = bundle.getHeaders("").get(Constants.BUNDLE_UPDATELOCATION);
        return (declared == null ? bundle.getLocation() : declared).replaceFirst("^" + JarCache.REFERENCE, "");
    }

    @Override
    public boolean isBusy() {
        return isBusy;
    }

    @Override
    public List<PluginView> rejections() {
        return Stream.concat(directory == null ? Stream.empty() : directory.views().stream(), manual.views().stream())
                .toList();
    }
}
