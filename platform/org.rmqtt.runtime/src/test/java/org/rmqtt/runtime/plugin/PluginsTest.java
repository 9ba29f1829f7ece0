package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.broker.PluginRegistry.PluginException;

/** Plug-ins whose libraries come later, in a framework of their own. */
class PluginsTest {
    @TempDir
    Path cache;

    private Framework framework;
    private BundleContext context;
    private RequiredPlugins required;
    private Lifecycle lifecycle;
    private Plugins plugins;

    @BeforeEach
    void start() throws BundleException {
        framework = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.start();
        context = framework.getBundleContext();
        ServiceComponentRuntime noComponents = (ServiceComponentRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceComponentRuntime.class},
                (proxy, method, arguments) ->
                        Collection.class.isAssignableFrom(method.getReturnType()) ? List.of() : null);
        required = new RequiredPlugins(cache.resolve("security-plugins"), System::nanoTime);
        lifecycle = new Lifecycle(context, System::nanoTime);
        plugins = new Plugins(context, lifecycle, noComponents, null, required, stopped -> {});
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
        lifecycle.close();
    }

    private Bundle install(String name, String header, String value) {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        headers.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        headers.putValue(header, value);
        if (name.startsWith("plugin")) {
            headers.putValue("RMQTT-Plugin", "rmqtt-" + name);
        }
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try {
            new JarOutputStream(jar, manifest).close();
            return context.installBundle(name, new ByteArrayInputStream(jar.toByteArray()));
        } catch (IOException | BundleException e) {
            throw new AssertionError(e);
        }
    }

    private Bundle installPlugin() {
        return install("plugin", Constants.IMPORT_PACKAGE, "library");
    }

    private void installLibrary() {
        install("library", Constants.EXPORT_PACKAGE, "library");
    }

    @Test
    void startsAPluginAfterAllThatIsStillBeingInstalledForIt() throws PluginException {
        Bundle plugin = installPlugin();
        // the launcher has begun with the plug-in and is not done with what it needs
        context.registerService(
                Runnable.class, this::installLibrary, new Hashtable<>(Map.of("rmqtt.installs", "rest")));
        plugins.start("rmqtt-plugin");
        assertThat(plugin.getState()).isEqualTo(Bundle.ACTIVE);
    }

    @Test
    void startsAPluginAgainWhenWhatItLackedHasCome() {
        Bundle plugin = installPlugin();
        assertThatThrownBy(() -> plugins.start("rmqtt-plugin")).hasMessageContaining("failed to start");
        assertThat(plugins.startAgain()).isEmpty();
        installLibrary();
        assertThat(plugins.startAgain()).containsExactly("rmqtt-plugin");
        assertThat(plugin.getState()).isEqualTo(Bundle.ACTIVE);
        assertThat(plugins.startAgain()).as("it is done").isEmpty();
    }

    @Test
    void startsAPluginThatComesItselfLater() {
        assertThatThrownBy(() -> plugins.start("rmqtt-plugin")).hasMessageContaining("unknown plug-in");
        installLibrary();
        Bundle plugin = installPlugin();
        assertThat(plugins.startAgain()).containsExactly("rmqtt-plugin");
        assertThat(plugin.getState()).isEqualTo(Bundle.ACTIVE);
    }

    @Test
    void aSecurityPluginWhoseJarIsMissingIsShownAndCanBeUnloaded() throws PluginException {
        required.serviceAdded("guard");
        required.serviceRemoved("guard");
        assertThat(plugins.plugins()).anyMatch(view -> view.name().equals("guard"));

        plugins.stop("guard");

        assertThat(plugins.plugins()).noneMatch(view -> view.name().equals("guard"));
        assertThat(new RequiredPlugins(cache.resolve("security-plugins"), System::nanoTime).released())
                .containsExactly("guard");
    }

    @Test
    void leavesAPluginAloneThatIsNoLongerWanted() throws PluginException {
        Bundle plugin = installPlugin();
        assertThatThrownBy(() -> plugins.start("rmqtt-plugin")).hasMessageContaining("failed to start");
        plugins.stop("rmqtt-plugin");
        installLibrary();
        assertThat(plugins.startAgain()).isEmpty();
        assertThat(plugin.getState()).isNotEqualTo(Bundle.ACTIVE);
    }
}
