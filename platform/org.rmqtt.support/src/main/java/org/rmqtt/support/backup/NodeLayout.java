package org.rmqtt.support.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.support.file.OwnerOnly;

/**
 * Where a node has its files. Each start records this in the data directory, so that a backup needs none of the start's options.
 *
 * @param configFile null for the built-in configuration
 * @param pluginsDir the directory of {@code --plugins-dir}, or null
 * @param variables the environment variables that locate files, and {@link #NODE_ID}, which also stands for {@code --id}
 */
public record NodeLayout(
        Path dataDir,
        @Nullable Path configFile,
        @Nullable Path pluginsDir,
        Path workingDir,
        Map<String, String> variables) {
    public static final String NODE_ID = "RMQTT_NODE_ID";

    static final String FILE = "last-start";

    private static final String VARIABLE = "env.";

    /** The layout of this process. {@code nodeId} is the value of {@code --id}. */
    public static NodeLayout current(
            Path dataDir, @Nullable Path configFile, @Nullable Path pluginsDir, @Nullable String nodeId) {
        Path workingDir = Path.of("").toAbsolutePath();
        Map<String, String> variables = new TreeMap<>();
        System.getenv().forEach((given, value) -> {
            String name = variableName(given);
            if (name.startsWith("RMQTT_")
                    && (name.matches(".*_(NODE_ID|STORAGE_DIR|DISK_PATH|SLED_PATH)")
                            || NodeSettings.findFile(value, configFile, workingDir)
                                    .isPresent())) {
                variables.put(name, value);
            }
        });
        if (nodeId != null) {
            variables.put(NODE_ID, nodeId);
        }
        return new NodeLayout(
                dataDir.toAbsolutePath().normalize(),
                configFile == null ? null : configFile.toAbsolutePath().normalize(),
                pluginsDir == null ? null : pluginsDir.toAbsolutePath().normalize(),
                workingDir,
                variables);
    }

    static String variableName(String key) {
        return key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** Empty if no node has started on this directory. The record of a copied directory describes the original, and is ignored. */
    public static Optional<NodeLayout> ofLastStart(Path dataDir) throws IOException {
        Properties stored = read(dataDir.resolve(FILE));
        Path recorded = path(stored, "data");
        Path workingDir = path(stored, "working");
        if (recorded == null || workingDir == null || !FileTrees.isSame(recorded, dataDir)) {
            return Optional.empty();
        }
        Map<String, String> variables = new TreeMap<>();
        stored.stringPropertyNames().stream()
                .filter(name -> name.startsWith(VARIABLE))
                .forEach(name -> variables.put(name.substring(VARIABLE.length()), stored.getProperty(name)));
        return Optional.of(
                new NodeLayout(recorded, path(stored, "config"), path(stored, "plugins"), workingDir, variables));
    }

    private static Properties read(Path file) throws IOException {
        Properties stored = new Properties();
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                stored.load(in);
            } catch (IllegalArgumentException e) {
                // the next start replaces a corrupt record
                stored.clear();
            }
        }
        return stored;
    }

    private static @Nullable Path path(Properties stored, String key) {
        return NodeSettings.toPath(stored.getProperty(key, "")).orElse(null);
    }

    /** Persists the layout, unless it is unchanged. */
    public void record() throws IOException {
        Properties wanted = new Properties();
        wanted.setProperty("data", dataDir.toString());
        wanted.setProperty("config", configFile == null ? "" : configFile.toString());
        wanted.setProperty("plugins", pluginsDir == null ? "" : pluginsDir.toString());
        wanted.setProperty("working", workingDir.toString());
        variables.forEach((name, value) -> wanted.setProperty(VARIABLE + name, value));
        Path file = dataDir.resolve(FILE);
        if (!wanted.equals(read(file))) {
            Path written = OwnerOnly.createFile(dataDir.resolve(FILE + ".tmp"));
            try (OutputStream out = Files.newOutputStream(written)) {
                wanted.store(out, null);
            }
            FileTrees.handOver(written, dataDir);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** The same layout with the paths that are not null. */
    public NodeLayout with(@Nullable Path otherConfigFile, @Nullable Path otherPluginsDir) {
        return new NodeLayout(
                dataDir,
                otherConfigFile == null
                        ? configFile
                        : otherConfigFile.toAbsolutePath().normalize(),
                otherPluginsDir == null
                        ? pluginsDir
                        : otherPluginsDir.toAbsolutePath().normalize(),
                workingDir,
                variables);
    }

    Optional<Path> configDir() {
        return Optional.ofNullable(configFile).map(Path::getParent);
    }
}
