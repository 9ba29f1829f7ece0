package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.service.condition.Condition;
import org.rmqtt.launcher.startup.Preloader;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.file.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OSGi framework with the bundles of the broker. */
final class Server implements AutoCloseable {
    /** The runtime registers it a moment after the listeners have opened. */
    private static final String STARTED =
            "(&(objectClass=org.osgi.service.condition.Condition)(osgi.condition.id=rmqtt.started))";

    /** The condition that tells a component that its bundle is started only on request. */
    private static final String LAUNCHER = "rmqtt.launcher";

    /** The runtime registers it before it starts the plug-ins. */
    private static final String BOOTING = "(objectClass=org.rmqtt.api.broker.PluginRegistry)";

    /** Until the plug-ins start, the console would only compete for the CPU. This limit is for a core that fails to start. */
    private static final long BOOTING_MILLIS = 10_000;

    /** A node whose plug-ins take longer is waiting for something, and operators need the console to see why. */
    private static final long STARTED_MILLIS = 1500;

    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    /** A node that is told to stop has ended by then. */
    static final long STOP_MILLIS = 20_000;

    /** The name of the property of the service that installs what is not there yet: plug-ins, the console. */
    private static final String INSTALLS = "rmqtt.installs";

    /** The system property that the core sets before it stops the framework, to run the start-up recovery again. */
    private static final String RESTART = "rmqtt.restart";

    private final Framework framework;
    private final Path cache;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CountDownLatch booting = new CountDownLatch(1);
    private final CountDownLatch started = new CountDownLatch(1);
    private final ClassArchive archive = new ClassArchive();
    private volatile Installation installation;
    private volatile boolean isExiting;

    Server(CommandLineOptions options, NodeDirectories directories) throws IOException {
        System.clearProperty(RESTART);
        cache = directories.frameworkCache();
        // by name, and not as a service of the class path: looking there takes a hundredth of the start
        framework = new FrameworkFactory().newFramework(FrameworkProperties.of(options, directories));
    }

    void start(Path bundles) throws BundleException, InvalidSyntaxException, IOException {
        Preloader.begin("rmqtt-signals", new ReloadSignal(framework)::install);
        framework.init();
        // init has recreated the cache, in which Config Admin will store every setting
        OwnerOnly.restrictDirectory(cache);
        BundleContext context = framework.getBundleContext();
        context.registerService(
                Condition.class, Condition.INSTANCE, new Hashtable<>(Map.of(Condition.CONDITION_ID, LAUNCHER)));
        installation = new Installation(context, bundles);
        installation.installFirst(archive.tracksClasses());
        context.registerService(Runnable.class, this::installRest, new Hashtable<>(Map.of(INSTALLS, "rest")));
        context.addServiceListener((AllServiceListener) event -> coreStarted(), BOOTING);
        context.addServiceListener(event -> started.countDown(), STARTED);
        context.addBundleListener((SynchronousBundleListener) this::bundleChanged);
        framework.start();
    }

    private void installRest() {
        try {
            installation.installRest();
        } catch (BundleException | IllegalStateException e) {
            if (stopping.get() || framework.getState() == Bundle.STOPPING) {
                LOG.debug("Broker stopped before all bundles were installed", e);
            } else {
                LOG.error("Failed to install the plug-ins and the web console", e);
            }
        }
    }

    private void coreStarted() {
        archive.coreStarted();
        booting.countDown();
    }

    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTING) {
            archive.bundleStarting(event.getBundle());
        }
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
            booting.countDown();
            started.countDown();
            try {
                installation.end();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Starts what comes afterwards, and waits until the framework has stopped. */
    void await() {
        try {
            booting.await(BOOTING_MILLIS, TimeUnit.MILLISECONDS);
            started.await(STARTED_MILLIS, TimeUnit.MILLISECONDS);
            if (!stopping.get() && framework.getState() == Bundle.ACTIVE) {
                installRest();
                // a shutdown may have begun during the installation
                if (framework.getState() == Bundle.ACTIVE) {
                    installation.startAfterwards();
                }
                installation.learn();
            }
            FrameworkEvent event;
            do {
                // close() limits the shutdown that precedes a restart
                event = framework.waitForStop(STOP_MILLIS);
            } while (event.getType() == FrameworkEvent.WAIT_TIMEDOUT && !wantsRestart());
            LOG.debug("OSGi framework stopped: {}", event.getType());
        } catch (IOException e) {
            LOG.warn("Failed to write the startup cache; the next start will be slower", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the framework has stopped in order to be started again in this process. */
    boolean wantsRestart() {
        return Boolean.getBoolean(RESTART) && !isExiting && ExitCode.get() == 0;
    }

    private List<String> stoppingBundles() {
        try {
            return Stream.ofNullable(framework.getBundleContext())
                    .flatMap(context -> Stream.of(context.getBundles()))
                    .filter(bundle -> bundle.getState() == Bundle.STOPPING && !bundle.equals(framework))
                    .map(Bundle::getSymbolicName)
                    .toList();
        } catch (IllegalStateException e) {
            // the framework has just stopped
            return List.of();
        }
    }

    /** The shutdown hook: all components are deactivated, then the process ends with 0 although a signal caused it. */
    void stopAndHalt() {
        isExiting = true;
        close();
        Runtime.getRuntime().halt(ExitCode.get());
    }

    @Override
    public void close() {
        if (!stopping.compareAndSet(false, true)) {
            return;
        }
        try {
            Installation begun = installation;
            if (begun != null && (archive.isDue() || ClassArchive.isWrittenByJvm())) {
                begun.linkClasses();
            }
            framework.stop();
            if (framework.waitForStop(STOP_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
                LOG.error(
                        "Shutdown timeout: the broker did not stop within {} ms; bundles that are still stopping: {}",
                        STOP_MILLIS,
                        stoppingBundles());
                ExitCode.set(1);
                if (Boolean.getBoolean(RESTART)) {
                    Runtime.getRuntime().halt(ExitCode.get());
                }
                return;
            }
            // or the next start would do it, which somebody waits for
            FileTrees.delete(cache);
            if (archive.isDue() && !wantsRestart()) {
                archive.write();
            }
        } catch (IOException e) {
            LOG.debug("Failed to delete the framework cache; the next start will delete it", e);
        } catch (BundleException e) {
            LOG.error("Failed to shut down gracefully", e);
            ExitCode.set(1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
