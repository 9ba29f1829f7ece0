package org.rmqtt.support.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlText;

/** The settings that locate a node's files, read from its configuration files, its environment and its overrides. */
final class NodeSettings {
    static final String OVERRIDES = "config/overrides";
    static final String PLUGINS_DIR = "plugins.dir";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{ENV:(\\w+)}");
    private static final String CHANGE = "change\t";

    private final NodeLayout layout;
    private final Map<Path, byte[]> planned;

    /** {@code planned} has the content of files that a restore is about to write, and no bytes for those that it removes. */
    NodeSettings(NodeLayout layout, Map<Path, byte[]> planned) {
        this.layout = layout;
        this.planned = planned;
    }

    static Optional<Path> toPath(String value) {
        try {
            return value.isBlank() ? Optional.empty() : Optional.of(Path.of(value));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** The file that a value names: beside the main file, or else in the working directory. */
    static Optional<Path> findFile(String value, @Nullable Path configFile, Path workingDir) {
        Optional<Path> path = toPath(value);
        return path.map(name ->
                        configFile == null ? null : configFile.toAbsolutePath().resolveSibling(name))
                .filter(Files::isRegularFile)
                .or(() -> path.map(workingDir::resolve).filter(Files::isRegularFile))
                .map(Path::normalize);
    }

    String nodeId() throws IOException {
        String id = layout.variables().get(NodeLayout.NODE_ID);
        if (id == null) {
            String text = text(layout.configFile());
            id = TomlText.of(text)
                    .find("node.id")
                    .map(entry -> text.substring(entry.valueStart(), entry.valueEnd()))
                    .orElse("1")
                    .replaceAll("[\"'+_\\s]", "");
        }
        if (id.equals("auto")) {
            id = text(layout.dataDir().resolve("node-id")).strip();
        }
        return id.isEmpty() ? text(layout.dataDir().resolve("sessions/node-id")).strip() : id;
    }

    /** The directory of the plug-ins' configuration files, which need not exist. */
    Optional<Path> pluginConfigDir() throws IOException {
        Path main = layout.configFile();
        if (main == null) {
            return Optional.empty();
        }
        Path name = value(text(main), PLUGINS_DIR).flatMap(NodeSettings::toPath).orElse(Path.of("plugins"));
        Path beside = main.resolveSibling(name).normalize();
        Path here = layout.workingDir().resolve(name).normalize();
        boolean isPlanned = planned.keySet().stream().anyMatch(file -> beside.equals(file.getParent()));
        return Optional.of(!isPlanned && !Files.isDirectory(beside) && Files.isDirectory(here) ? here : beside);
    }

    List<Path> pluginConfigFiles() throws IOException {
        Optional<Path> directory = pluginConfigDir();
        return directory.isEmpty()
                ? List.of()
                : FileTrees.list(directory.get(), ".toml").stream()
                        .filter(file -> !file.equals(layout.configFile()))
                        .toList();
    }

    Path sessionsDir(String nodeId) throws IOException {
        String plugin = "rmqtt-session-storage";
        String path = pluginValue(plugin, "storage.disk.path");
        if (path.isEmpty()) {
            path = pluginValue(plugin, "storage.sled.path");
        }
        return inDataDir(path.replace("{node}", nodeId), DataFiles.SESSIONS);
    }

    Path raftDir() throws IOException {
        return inDataDir(pluginValue("rmqtt-cluster-raft", "storage.dir"), DataFiles.RAFT);
    }

    private Path inDataDir(String configured, String byDefault) {
        return layout.dataDir()
                .resolve(toPath(configured).orElse(Path.of(byDefault)))
                .normalize();
    }

    private String pluginValue(String plugin, String key) throws IOException {
        String override = overrides().getProperty(CHANGE + "org." + plugin.replace('-', '.') + "\t" + key);
        if (override != null) {
            return TomlStrings.parse(override).orElse("").strip();
        }
        String variable = layout.variables().get(NodeLayout.variableName("RMQTT_PLUGIN_" + plugin + "_" + key));
        if (variable != null) {
            return variable.strip();
        }
        Path file = pluginConfigDir()
                .map(directory -> directory.resolve(plugin + ".toml"))
                .orElse(null);
        return expand(value(text(file), key).orElse("")).strip();
    }

    /** Every string of the configuration. Those that name a file belong to it, whichever plug-in has declared the key. */
    List<String> strings() throws IOException {
        List<Path> files = new ArrayList<>(pluginConfigFiles());
        Optional.ofNullable(layout.configFile()).ifPresent(files::add);
        List<String> strings = new ArrayList<>(layout.variables().values());
        for (Path file : files) {
            TomlStrings.of(text(file)).stream()
                    .filter(string -> !string.key().equals("log.file"))
                    .forEach(string -> strings.add(expand(string.value())));
        }
        Properties overrides = overrides();
        for (String name : overrides.stringPropertyNames()) {
            TomlStrings.of("key = " + overrides.getProperty(name)).forEach(string -> strings.add(string.value()));
        }
        return strings;
    }

    private static String expand(String value) {
        return PLACEHOLDER
                .matcher(value)
                .replaceAll(
                        name -> Matcher.quoteReplacement(System.getenv().getOrDefault(name.group(1), name.group())));
    }

    static Optional<String> value(String text, String key) {
        return TomlStrings.of(text).stream()
                .filter(string -> string.key().equals(key))
                .map(TomlStrings.Found::value)
                .findFirst();
    }

    private Properties overrides() throws IOException {
        return properties(bytes(layout.dataDir().resolve(OVERRIDES)));
    }

    /** Empty if the content is corrupt, which the node reports when it starts. */
    static Properties properties(byte[] content) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new ByteArrayInputStream(content));
        } catch (IllegalArgumentException e) {
            properties.clear();
        }
        return properties;
    }

    private String text(@Nullable Path file) throws IOException {
        return file == null ? "" : FileText.of(bytes(file)).text();
    }

    private byte[] bytes(Path file) throws IOException {
        byte[] content = planned.get(file);
        if (content != null) {
            return content;
        }
        return Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
    }
}
