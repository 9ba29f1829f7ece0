package org.rmqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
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

/**
 * {@code rmqttd check}: reads the configuration as a start with the same options would, and starts nothing.
 *
 * @param reference the plug-in whose reference page is printed instead, or null
 * @param production whether to go through the production checklist too
 */
record CheckRequest(CommandLineOptions node, String reference, boolean production) implements ToolRequest {
    private static final String TOOL = "org.rmqtt.config.check.ConfigCheck";
    private static final String REFERENCE_TOOL = "org.rmqtt.config.check.PluginReference";

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        LogSetup.begin();
        NodeDirectories directories = NodeDirectories.of(node);
        String resources = String.join(",", BundleStore.resources());
        String pluginsDir = Objects.toString(directories.pluginsDir(), "");
        BundleClasses classes = new BundleClasses(
                List.of("org.rmqtt.config-", "org.rmqtt.api-", "org.rmqtt.support-", "org.rmqtt.lib.toml-"));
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
        }
        return classes.run(TOOL, arguments, out, err);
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
