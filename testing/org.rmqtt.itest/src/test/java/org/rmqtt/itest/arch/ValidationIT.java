package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.itest.fixture.BrokerProcess;

/**
 * Runs the {@link ValidationTrials} for every shipped plug-in and for the sections of {@code rmqtt.toml}. They run in a class loader
 * that also has the jars nested in the optional plug-ins.
 */
@Tag("long")
class ValidationIT {
    private static final List<String> OPTIONAL =
            List.of("org.rmqtt.bridge.pulsar", "org.rmqtt.auth.sql", "org.rmqtt.auth.ldap");

    @TempDir
    static Path bundles;

    private static URLClassLoader loader;

    @BeforeAll
    static void collectBundles() throws IOException {
        try (Stream<Path> shipped = Files.list(BrokerProcess.jar().resolveSibling("export/rmqtt"))) {
            for (Path jar : Stream.concat(shipped, OPTIONAL.stream().map(BrokerProcess::bundle))
                    .toList()) {
                Files.createSymbolicLink(bundles.resolve(jar.getFileName()), jar.toAbsolutePath());
            }
        }
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        classPath.addAll(nestedJars("org.rmqtt.auth.sql"));
        classPath.addAll(nestedJars("org.rmqtt.auth.ldap"));
        loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static List<URL> nestedJars(String bundle) throws IOException {
        List<URL> extracted = new ArrayList<>();
        try (ZipFile jar = new ZipFile(BrokerProcess.bundle(bundle).toFile())) {
            for (ZipEntry entry :
                    jar.stream().filter(each -> each.getName().endsWith(".jar")).toList()) {
                Path file = bundles.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(jar.getInputStream(entry), file);
                extracted.add(file.toUri().toURL());
            }
        }
        return extracted;
    }

    @AfterAll
    static void closeLoader() throws IOException {
        loader.close();
    }

    /** Without the section {@code plugins}, which may name a plug-in whose jar is deployed later. */
    static Stream<String> components() {
        return Stream.concat(
                PluginCatalog.inFolder(bundles.toString(), null).shippedPlugins().stream(),
                Stream.of("node", "mqtt", "log", "console", "shell", "listener"));
    }

    @ParameterizedTest
    @MethodSource("components")
    void checkReloadApiAndActivationAgreeOnEveryKey(String name, @TempDir Path directory) throws Exception {
        Method trials = loader.loadClass(ValidationTrials.class.getName())
                .getDeclaredMethod("disagreements", String.class, Path.class, Path.class);
        trials.setAccessible(true);

        assertThat((String) trials.invoke(null, name, bundles, directory)).isEmpty();
    }
}
