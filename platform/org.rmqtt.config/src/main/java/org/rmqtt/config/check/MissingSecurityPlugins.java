package org.rmqtt.config.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.DeploymentStore;

/** Finds the deployed security plug-ins that a node requires, and whose jars are gone. The node would refuse all clients. */
final class MissingSecurityPlugins {
    /** Begins the runtime's line for a required plug-in that {@code plugins.default_startups} does not list. */
    private static final String UNLISTED = "UNLISTED ";

    private MissingSecurityPlugins() {}

    /** Returns a finding for each. {@code needsNoJar} tells the plug-ins that are shipped or disabled. */
    static List<String> find(Path dataDir, Optional<Path> pluginsDir, Predicate<String> needsNoJar) {
        try {
            List<String> required = required(dataDir.resolve("security-plugins")).stream()
                    .filter(needsNoJar.negate())
                    .toList();
            Set<String> deployed = required.isEmpty() || pluginsDir.isEmpty()
                    ? Set.of()
                    : deployed(pluginsDir.get(), new DeploymentStore(dataDir));
            return required.stream()
                    .filter(plugin -> !deployed.contains(plugin))
                    .map(plugin -> "the security plug-in " + plugin + " has run on this node, but its jar is not in "
                            + pluginsDir.map(Path::toString).orElse("a --plugins-dir directory")
                            + ", so the node refuses all clients; restore the jar, or add the plug-in to"
                            + " plugins.disabled_default_startups")
                    .toList();
        } catch (IOException e) {
            return List.of(
                    "the required security plug-ins cannot be read (" + e + "); run the check as the broker's user");
        }
    }

    private static List<String> required(Path file) throws IOException {
        try {
            return Files.readAllLines(file, UTF_8).stream()
                    .filter(line -> line.startsWith(UNLISTED))
                    .map(line -> line.substring(UNLISTED.length()))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static Set<String> deployed(Path pluginsDir, DeploymentStore store) throws IOException {
        Set<String> names = new HashSet<>();
        if (Files.isDirectory(pluginsDir)) {
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(pluginsDir, "*.jar")) {
                for (Path jar : jars) {
                    // the stored version runs in the place of a jar that is damaged or was rejected
                    String stored = store.skipped(jar)
                            .map(DeploymentStore.Skipped::substitute)
                            .orElse(jar.getFileName().toString());
                    names.addAll(names(jar).or(() -> names(store.jar(stored))).orElse(List.of()));
                }
            }
        }
        return names;
    }

    /** A bundle without a plug-in name is known by its symbolic name. Empty if the file is no bundle. */
    private static Optional<List<String>> names(Path jar) {
        try {
            BundleFile bundle = BundleFile.read(jar);
            String header = bundle.headers().getValue(PluginRegistry.HEADER);
            return Optional.of(
                    header == null
                            ? List.of(bundle.symbolicName())
                            : List.of(header.strip().split("\\s*,\\s*", -1)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
