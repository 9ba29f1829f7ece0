package org.rmqtt.runtime.plugin;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.launch.Framework;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.runtime.deploy.Deployer;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Behavior;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Point;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Script;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.test.support.Await;

/** The real lifecycle and deployer in a framework of their own, without a broker. Time passes only while the test waits. */
final class TestNode {
    static final Duration DEADLINE = Duration.ofHours(100);

    private static final Duration TIME_PER_POLL = Duration.ofSeconds(2);

    final Plugins plugins;
    final LatePlugins late;
    final Lifecycle lifecycle;
    final BundleContext context;

    private final Path directory;
    private final Framework framework;
    private final Deployer deployer;
    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Continues with the shipped jars, the deployed jars and the data in a directory. */
    TestNode(Path directory) throws Exception {
        this.directory = directory;
        Path shipped = Files.createDirectories(directory.resolve("shipped"));
        framework = new FrameworkFactory()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE,
                        Files.createTempDirectory(directory, "cache").toString(),
                        Constants.FRAMEWORK_BOOTDELEGATION,
                        "org.*",
                        Constants.FRAMEWORK_BUNDLE_PARENT,
                        Constants.FRAMEWORK_BUNDLE_PARENT_FRAMEWORK,
                        // computing the default takes most of a start
                        Constants.FRAMEWORK_SYSTEMPACKAGES,
                        "org.osgi.framework",
                        "felix.log.level",
                        "0",
                        "felix.fileinstall.dir",
                        Files.createDirectories(directory.resolve("jars")).toString(),
                        "rmqtt.bundles.dir",
                        shipped.toString(),
                        "rmqtt.data.dir",
                        directory.toString()));
        framework.start();
        Bundle runtime = framework
                .getBundleContext()
                .installBundle("reference:"
                        + Files.write(directory.resolve("runtime.jar"), jar("runtime", 1, null))
                                .toUri());
        runtime.start();
        context = runtime.getBundleContext();
        try (Stream<Path> files = Files.list(shipped)) {
            for (Path file : files.toList()) {
                context.installBundle("reference:" + file.toUri());
            }
        }
        lifecycle = new Lifecycle(context, nanos::get);
        deployer = new Deployer(context, lifecycle);
        deployer.start(Duration.ofMillis(5));
        ServiceComponentRuntime noComponents = (ServiceComponentRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceComponentRuntime.class},
                (proxy, method, arguments) -> List.of());
        plugins = new Plugins(
                context,
                lifecycle,
                noComponents,
                null,
                new RequiredPlugins(directory.resolve("security-plugins"), nanos::get),
                stopped -> {});
        late = new LatePlugins(plugins);
    }

    /** A plug-in; without a kind, a library. Headers have the form {@code Name: value}. */
    static byte[] jar(String name, int version, PluginKind kind, String... headers) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "Manifest-Version: 1.0",
                "Bundle-ManifestVersion: 2",
                "Bundle-SymbolicName: " + name,
                "Bundle-Version: " + version,
                PluginHeaders.TIMEOUT + ": " + DEADLINE.toHours() + "h"));
        lines.addAll(List.of(headers));
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(jar)) {
            if (kind != null) {
                lines.add("RMQTT-Plugin: " + name);
                lines.add("Bundle-Activator: " + ScriptedPlugin.class.getName());
                lines.add(PluginKind.HEADER + ": " + kind);
            }
            out.putNextEntry(new JarEntry(JarFile.MANIFEST_NAME));
            out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return jar.toByteArray();
    }

    Bundle ship(String name, byte[] jar) throws IOException, BundleException {
        return context.installBundle("reference:"
                + Files.write(directory.resolve("shipped/" + name + ".jar"), jar)
                        .toUri());
    }

    void deploy(String name, byte[] jar) throws IOException {
        Files.move(
                Files.write(directory.resolve("staged"), jar),
                directory.resolve("jars/" + name + ".jar"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    void undeploy(String name) throws IOException {
        Files.delete(directory.resolve("jars/" + name + ".jar"));
    }

    Script script(String bundle, int version, Point point, Behavior behavior) {
        Script script = new Script(bundle, version, point, behavior, new CompletableFuture<>(), released);
        context.registerService(Script.class, script, null);
        return script;
    }

    /** Starts the deployed and the listed plug-ins; completes when the listeners would open. */
    Future<?> boot(Duration timeout, String... listed) {
        return inBackground(() -> {
            BootWait wait = new BootWait(context, plugins, Set.of(listed), timeout);
            wait.startDeployed(Set.of());
            for (String name : listed) {
                try {
                    plugins.start(name);
                } catch (PluginException e) {
                    // the boot goes on, and the list of plug-ins has the reason
                }
            }
            wait.await(late, () -> {});
        });
    }

    static Future<?> inBackground(Bundles.Operation<Exception> work) {
        FutureTask<?> task = new FutureTask<>(() -> {
            work.run();
            return null;
        });
        new Thread(task).start();
        return task;
    }

    void elapse(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    void until(String what, Callable<Boolean> condition) {
        Await.until(what, () -> {
            elapse(TIME_PER_POLL);
            return condition.call();
        });
    }

    void await(Future<?> work) throws Exception {
        until("the work is done", work::isDone);
        work.get();
    }

    Optional<Bundle> bundle(String name) {
        return Stream.of(context.getBundles())
                .filter(each -> name.equals(each.getSymbolicName()))
                .findFirst();
    }

    void awaitState(String name, int version, State state) {
        until(
                name + " " + version + " is " + state,
                () -> bundle(name)
                        .filter(each -> each.getVersion().getMajor() == version
                                && lifecycle.status(each).state() == state)
                        .isPresent());
    }

    /** Waits until a deployed jar is the one to return to after a restart. */
    void awaitStored(String name, int version) {
        Path stored = directory.resolve("deployed/" + name + ".jar");
        until(
                name + " " + version + " is stored",
                () -> Files.exists(stored) && BundleFile.read(stored).version().equals(Integer.toString(version)));
    }

    /** The texts of the alarm {@code plugin}. */
    String alarms() {
        return Stream.concat(
                        plugins.plugins().stream()
                                .filter(view -> view.state() == PluginView.State.FAILED)
                                .map(view -> view.name() + ": " + view.detail()),
                        lifecycle.calls().conditions().stream().map(AlarmSource.Condition::text))
                .collect(Collectors.joining("; "));
    }

    void awaitAlarm(String regex) {
        until("an alarm matches " + regex, () -> alarms().matches(regex));
    }

    /** Shuts the framework down, without releasing the script. */
    Future<?> beginShutdown() throws BundleException {
        framework.stop();
        return inBackground(() -> framework.waitForStop(0));
    }

    void awaitStuckBundlesGone() {
        until("the stuck bundles are gone", () -> context.getServiceReference(CollisionHook.class) == null);
    }

    void stopDeployer() throws InterruptedException {
        deployer.stop();
    }

    void close() throws Exception {
        released.complete(null);
        if (framework.getState() == Bundle.ACTIVE) {
            deployer.stop();
            awaitStuckBundlesGone();
            await(beginShutdown());
        }
        lifecycle.close();
    }
}
