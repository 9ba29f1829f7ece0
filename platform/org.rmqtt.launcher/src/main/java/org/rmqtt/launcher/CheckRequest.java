package org.rmqtt.launcher;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarInputStream;
import org.rmqtt.launcher.startup.BundleClasses;
import org.rmqtt.launcher.startup.BundleStore;
import org.slf4j.LoggerFactory;

/**
 * {@code rmqttd check}: reads the configuration as a start with the same options would, and starts nothing.
 *
 * @param reference the plug-in whose reference page is printed instead, or null
 * @param production whether to go through the production checklist too
 * @param rollback whether to warn of keys that the previous release does not have
 */
record CheckRequest(CommandLineOptions node, String reference, boolean production, boolean rollback)
        implements ToolRequest {
    /** What reads a configuration outside the framework. */
    static final List<String> CONFIG_BUNDLES = List.of(
            "org.rmqtt.config-",
            "org.rmqtt.api-",
            "org.rmqtt.support-",
            "org.rmqtt.lib.toml-",
            "org.rmqtt.lib.crypto-");

    private static final String TOOL = "org.rmqtt.config.check.ConfigCheck";
    private static final String REFERENCE_TOOL = "org.rmqtt.config.check.PluginReference";

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        LogSetup.begin();
        NodeDirectories directories = NodeDirectories.of(node);
        String resources = String.join(",", BundleStore.resources());
        String pluginsDir = Objects.toString(directories.pluginsDir(), "");
        BundleClasses classes = new BundleClasses(CONFIG_BUNDLES);
        if (reference != null) {
            return classes.run(REFERENCE_TOOL, List.of(reference, resources, pluginsDir), out, err);
        }
        List<String> arguments = new ArrayList<>(List.of(
                Objects.toString(directories.configFile(), ""),
                dataDir.toString(),
                String.join(",", plugins()),
                resources,
                pluginsDir));
        node.overrides().forEach((key, value) -> arguments.add(key + "=" + value));
        if (production) {
            arguments.add("--production");
            addZones(dataDir, arguments);
        }
        if (rollback) {
            arguments.add("--rollback");
        }
        return classes.run(TOOL, arguments, out, err);
    }

    /** Only a running node knows which zones the cluster could lose. */
    private static void addZones(Path dataDir, List<String> arguments) {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        try (PrintStream both = new PrintStream(answer, true, StandardCharsets.UTF_8)) {
            if (Files.isReadable(dataDir.resolve("shell"))) {
                boolean isSafe = new ShellRequest("zones", "").send(dataDir, both, both) == 0;
                arguments.add(
                        (isSafe ? "--zones-safe=" : "--zones-at-risk=") + answer.toString(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(CheckRequest.class).debug("The node is not running", e);
        }
    }

    /** The names of the plug-ins in the jar and in the folder for more. */
    private List<String> plugins() throws IOException {
        List<String> names = new ArrayList<>();
        for (String bundle : BundleStore.names()) {
            addNames(BundleStore.open(bundle), names);
        }
        if (node.pluginsDir() != null) {
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(node.pluginsDir(), "*.jar")) {
                for (Path jar : jars) {
                    addNames(Files.newInputStream(jar), names);
                }
            }
        }
        return names;
    }

    private static void addNames(InputStream bundle, List<String> names) throws IOException {
        try (bundle;
                JarInputStream jar = new JarInputStream(bundle, false)) {
            Optional.ofNullable(jar.getManifest())
                    .map(manifest -> manifest.getMainAttributes().getValue(Installation.PLUGIN_HEADER))
                    .ifPresent(names::add);
        }
    }

    @Override
    public int failure() {
        return 2;
    }
}
