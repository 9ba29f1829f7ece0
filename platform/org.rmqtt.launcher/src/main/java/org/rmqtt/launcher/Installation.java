package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.rmqtt.launcher.startup.FirstBundles;
import org.rmqtt.launcher.startup.FirstClasses;
import org.rmqtt.launcher.startup.SeenClasses;

/**
 * Installs the bundles of a store: first what clients need, and the rest when somebody asks for it. Any thread, one at a time.
 */
final class Installation {
    /** The start level of what comes afterwards; the others have the first one. */
    static final int AFTERWARDS_LEVEL = 2;

    /** Never reached: those bundles wait here. Raising the framework's level instead would wait for the activator of every plug-in. */
    private static final int PARKED_LEVEL = 3;

    /** What others start when somebody uses it: the shell org.rmqtt.shell, the health checks org.rmqtt.http.api. */
    private static final List<String> ON_DEMAND =
            List.of("org.apache.felix.gogo.", "org.apache.felix.healthcheck.core");

    /** What operators look through: it comes up after what clients need. */
    private static final List<String> AFTERWARDS = List.of(
            "org.apache.felix.http.",
            "org.apache.felix.webconsole",
            "org.apache.felix.inventory",
            "org.rmqtt.console",
            "org.rmqtt.shell");

    /** Of these a bundle with components or an activator does something by itself; all others are libraries. */
    private static final List<String> OURS = List.of("org.rmqtt.", "org.apache.felix.");

    /** What clients do not need: the way to other nodes, the dashboard and the alarms. */
    private static final List<String> FOR_PLUGINS =
            List.of("org.rmqtt.cluster.", "org.rmqtt.dashboard", "org.rmqtt.alarms");

    /** What keeps sessions, in files or in Redis. */
    private static final String STORAGE = "org.rmqtt.session.storage";

    /** A bundle with this manifest header is a plug-in: it is installed, and started only when somebody wants it. */
    static final String PLUGIN_HEADER = "RMQTT-Plugin";

    /** A plug-in with this one starts before clients can connect, so it is installed with what they need. */
    private static final String FIRST_HEADER = "RMQTT-First";

    private final BundleContext context;
    private final Path store;
    private final boolean hotDeployment;
    private final List<Path> rest = new ArrayList<>();
    private final List<Bundle> begun = new ArrayList<>();
    private final List<Bundle> parked = new ArrayList<>();
    private volatile SeenClasses classes;
    private FirstClasses loading;
    private boolean known;

    Installation(BundleContext context, Path store) {
        this.context = context;
        this.store = store;
        hotDeployment = context.getProperty("felix.fileinstall.dir") != null;
    }

    /**
     * Installs what clients need, or everything: if it is not known yet what they do, and if plug-ins may come that want what is
     * there for others.
     */
    synchronized void installFirst(boolean tracksClasses) throws BundleException, IOException {
        Set<String> first = FirstBundles.read(store);
        known = !first.isEmpty();
        boolean all = !known || hotDeployment;
        List<Path> now = new ArrayList<>();
        try (var files = Files.list(store)) {
            files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .forEach(file -> (all || first.contains(file.getFileName().toString()) ? now : rest).add(file));
        }
        classes = new SeenClasses(context, !known, tracksClasses);
        List<Bundle> installed = install(all ? pluginsLast(now) : now);
        loading = new FirstClasses(store, installed).begin();
        start(installed);
    }

    /** Installs all others, once. */
    synchronized void installRest() throws BundleException {
        if (!rest.isEmpty()) {
            List<Path> now = pluginsLast(rest);
            rest.clear();
            start(install(now));
        }
    }

    /** Has the framework start the web console and the shell on its own thread. */
    synchronized void startAfterwards() {
        parked.forEach(bundle -> bundle.adapt(BundleStartLevel.class).setStartLevel(AFTERWARDS_LEVEL));
    }

    /** Writes down what clients need, if that is not known. */
    synchronized void learn() throws IOException {
        if (!known) {
            known = true;
            FirstClasses.write(store, classes.first());
            FirstBundles.write(store, begun);
        }
    }

    /** For the class archive. */
    void linkClasses() {
        SeenClasses seen = classes;
        if (seen != null) {
            seen.link();
        }
    }

    /** Before the bundles go. The framework says so only after all that clients need has been installed. */
    void end() throws InterruptedException {
        loading.end();
    }

    /**
     * Bundles stop in the opposite order of their installation. A cluster, a bridge or an API that outlived the storage of sessions would
     * acknowledge messages that nothing keeps.
     */
    private static List<Path> pluginsLast(List<Path> jars) {
        Map<Boolean, List<Path>> late = jars.stream().collect(Collectors.partitioningBy(Installation::stopsEarly));
        return Stream.concat(late.get(false).stream(), late.get(true).stream()).toList();
    }

    private static boolean stopsEarly(Path jar) {
        String name = jar.getFileName().toString();
        if (!name.startsWith("org.rmqtt.") || name.startsWith(STORAGE)) {
            return false;
        }
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            Attributes headers = file.getManifest().getMainAttributes();
            return headers.getValue(PLUGIN_HEADER) != null && headers.getValue(FIRST_HEADER) == null;
        } catch (IOException e) {
            // the framework says what is wrong with it
            return false;
        }
    }

    private List<Bundle> install(List<Path> jars) throws BundleException {
        List<Bundle> installed = new ArrayList<>();
        for (Path jar : jars) {
            installed.add(context.installBundle("reference:" + jar.toUri()));
        }
        // plug-ins too, before anybody looks: a bundle that one thread resolves and another one starts may lose its
        // components
        boolean resolved = context.getBundle(Constants.SYSTEM_BUNDLE_ID)
                .adapt(FrameworkWiring.class)
                .resolveBundles(installed);
        if (!resolved) {
            installRest();
        }
        return installed;
    }

    private void start(List<Bundle> installed) throws BundleException {
        for (Bundle bundle : installed) {
            startUnlessPlugin(bundle);
        }
    }

    /** Starts a bundle, or marks it for that while the framework is not at its level. */
    private void startUnlessPlugin(Bundle bundle) throws BundleException {
        var headers = bundle.getHeaders("");
        boolean later = headers.get(PLUGIN_HEADER) != null || isOneOf(ON_DEMAND, bundle);
        if (headers.get(FIRST_HEADER) != null) {
            begun.add(bundle);
        }
        if (later || headers.get(Constants.FRAGMENT_HOST) != null) {
            return;
        }
        if (isOneOf(AFTERWARDS, bundle)) {
            bundle.adapt(BundleStartLevel.class).setStartLevel(PARKED_LEVEL);
            // the console guards the servlets of plug-ins, so it starts before the HTTP server
            parked.add("org.rmqtt.console".equals(bundle.getSymbolicName()) ? 0 : parked.size(), bundle);
        } else if (isOneOf(OURS, bundle) && !isOneOf(FOR_PLUGINS, bundle) && begins(headers)) {
            begun.add(bundle);
        }
        bundle.start(Bundle.START_ACTIVATION_POLICY);
    }

    private static boolean begins(Dictionary<String, String> headers) {
        return headers.get(Constants.BUNDLE_ACTIVATOR) != null || headers.get("Service-Component") != null;
    }

    private static boolean isOneOf(List<String> prefixes, Bundle bundle) {
        return prefixes.stream().anyMatch(bundle.getSymbolicName()::startsWith);
    }
}
