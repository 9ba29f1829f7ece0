package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.plugin.Readiness;

/** Which plug-ins keep clients out when they are not ready at startup. */
class BootWaitTest {
    private static final String NAME = "example";

    @TempDir
    Path cache;

    private Framework framework;
    private BundleContext context;
    private Lifecycle lifecycle;
    private Plugins plugins;
    private LatePlugins late;
    private boolean awaitsFirstCluster;
    private final CompletableFuture<Void> listening = new CompletableFuture<>();

    @BeforeEach
    void start() throws BundleException {
        framework = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.start();
        context = framework.getBundleContext();
        ServiceComponentRuntime noComponents = (ServiceComponentRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceComponentRuntime.class},
                (proxy, method, arguments) -> List.of());
        RequiredPlugins required = new RequiredPlugins(cache.resolve("security-plugins"), System::nanoTime);
        lifecycle = new Lifecycle(context, System::nanoTime);
        plugins = new Plugins(context, lifecycle, noComponents, null, required, stopped -> {});
        late = new LatePlugins(plugins);
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
        lifecycle.close();
    }

    /** Installs an awaited plug-in of a kind. */
    private Bundle install(String type, String imported) throws IOException, BundleException {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version", "1.0",
                        "Bundle-ManifestVersion", "2",
                        "Bundle-SymbolicName", "com.example",
                        "Import-Package", imported,
                        "RMQTT-Plugin", NAME,
                        "RMQTT-Kind", type,
                        "RMQTT-Awaited", "true")
                .forEach(manifest.getMainAttributes()::putValue);
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, manifest).close();
        return context.installBundle(NAME, new ByteArrayInputStream(jar.toByteArray()));
    }

    private void startWith(String type, Supplier<CompletionStage<Void>> ready) throws Exception {
        Bundle bundle = install(type, "org.osgi.framework");
        plugins.start(NAME);
        Readiness readiness = new Readiness() {
            @Override
            public String plugin() {
                return NAME;
            }

            @Override
            public CompletionStage<Void> ready() {
                return ready.get();
            }

            @Override
            public String trouble() {
                return "its server is down";
            }

            @Override
            public boolean awaitsFirstCluster() {
                return awaitsFirstCluster;
            }
        };
        bundle.getBundleContext().registerService(Readiness.class, readiness, null);
    }

    private Set<String> boot(Duration timeout) throws InterruptedException {
        return new BootWait(context, plugins, Set.of(NAME), timeout).await(late, () -> listening.complete(null));
    }

    private String refusal() {
        return late.refusal().map(LatePlugins.Refusal::cause).orElse("");
    }

    @ParameterizedTest
    @Timeout(600)
    @CsvSource({
        "Other,    false, ^$",
        "Cluster,  true,  ^$",
        "Security, false, ^the security plug-in example failed to start: .*com.missing",
        "Storage,  false, ^the storage plug-in example failed to start: .*com.missing"
    })
    void aPluginThatHasFailedIsNotAwaitedAndRefusesClientsOnlyIfTheyDependOnIt(
            String type, boolean waitsForCluster, String refusal) throws Exception {
        install(type, "com.missing");
        assertThatThrownBy(() -> plugins.start(NAME)).isInstanceOf(PluginException.class);

        assertThat(boot(Duration.ofHours(1)).contains(NAME)).isEqualTo(waitsForCluster);
        assertThat(refusal()).containsPattern(refusal);

        plugins.stop(NAME);
        assertThat(refusal()).isEmpty();
    }

    @Test
    void aLateSecurityPluginRefusesClientsUntilItIsReady() throws Exception {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        startWith("Security", () -> ready);

        assertThat(boot(Duration.ZERO)).isEmpty();
        assertThat(refusal()).isEqualTo("the security plug-in example is not ready: its server is down");

        ready.complete(null);
        assertThat(refusal()).isEmpty();
    }

    @Test
    void aLatePluginWithoutAKindRefusesClientsUntilItIsReady() throws Exception {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        startWith("", () -> ready);

        assertThat(boot(Duration.ZERO)).isEmpty();
        assertThat(refusal()).contains("example is not ready", "declares no kind", "RMQTT-Kind");

        ready.complete(null);
        assertThat(refusal()).isEmpty();
    }

    @Test
    void anotherLatePluginRefusesNoClient() throws Exception {
        startWith("Other", CompletableFuture::new);

        assertThat(boot(Duration.ZERO)).isEmpty();
        assertThat(refusal()).isEmpty();
    }

    @Test
    void aReadinessThatThrowsCountsAsFailed() throws Exception {
        startWith("Security", () -> {
            throw new UnsupportedOperationException("a bug");
        });

        assertThat(boot(Duration.ZERO)).isEmpty();
        assertThat(refusal()).endsWith("failed to become ready: a bug");
    }

    @Test
    @Timeout(600)
    void listenersDoNotWaitForTheFirstCluster() throws Exception {
        awaitsFirstCluster = true;
        // the other nodes start only when this one listens
        startWith("Cluster", () -> listening);

        assertThat(boot(Duration.ofHours(1))).isEmpty();
    }
}
