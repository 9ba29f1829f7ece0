package org.rmqtt.config.sync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.config.key.SecurityTypos;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Sources;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.StateFile;
import org.rmqtt.support.toml.TomlFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the configuration: {@code rmqtt.toml}, the directory with the files of plug-ins, and the overrides in the data
 * directory. An overlay that an earlier release has left there is read until {@link LegacyOverrides} has migrated it.
 */
public final class ConfigFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFiles.class);
    private static final String MAIN = "rmqtt.toml";
    private static final String DEFAULTS = "/rmqtt-default.toml";
    private static final String PLUGINS_DEFAULT = "plugins/";

    /** Editors, file managers and macOS put others beside them: {@code .#x.toml}, {@code ._x.toml}, {@code x (copy).toml}. */
    private static final Pattern PLUGIN_FILE = Pattern.compile("([A-Za-z0-9][\\w-]*)\\.toml");

    /** Of those the ones that somebody may take for the file of a plug-in. */
    private static final Pattern MISNAMED = Pattern.compile("[^.~#].*\\.toml(\\.txt)?", Pattern.CASE_INSENSITIVE);

    private final Path main;
    private final Path overlay;
    private final Consumer<String> warnings;
    private final Map<String, String> environment;
    private final Map<String, String> commandLine;
    private final Set<String> said = new HashSet<>();

    // the file is looked at four times a second and seldom changes
    private String lastMainText = "";
    private String lastPluginsDir = PLUGINS_DEFAULT;
    private String pluginsDirAt = "";
    private Path lastPluginsFolder;

    /**
     * The files of a node.
     *
     * @param main the file, or null for the built-in default
     * @param warnings gets a message for each file that is not read
     */
    public ConfigFiles(
            Path main,
            Path dataDir,
            Map<String, String> environment,
            Map<String, String> commandLine,
            Consumer<String> warnings) {
        this.warnings = warnings;
        this.main = main;
        this.overlay = dataDir.resolve("config");
        this.environment = environment;
        this.commandLine = commandLine;
    }

    /** The file of the node itself, or null for the built-in default. */
    public Path main() {
        return main;
    }

    /**
     * The texts of all files that there are, by path: a snapshot to compare with.
     *
     * @throws IOException if one cannot be read, or if the folder of plug-ins has gone; the message names it
     */
    public Map<Path, FileText> texts() throws IOException {
        Map<Path, FileText> texts = new TreeMap<>();
        if (main != null) {
            texts.put(main, read(main));
            Path plugins = pluginsFolder(texts.get(main).text());
            if (plugins.equals(lastPluginsFolder) && !Files.isDirectory(plugins)) {
                throw new IOException("the directory " + plugins + " no longer exists");
            }
            lastPluginsFolder = Files.isDirectory(plugins) ? plugins : null;
            addAll(plugins, texts);
        }
        addIfThere(overlay.resolve(MAIN), texts);
        addAll(overlay.resolve("plugins"), texts);
        return texts;
    }

    /** Reads one file; one that is not there is empty. */
    static FileText readIfThere(Path file) throws IOException {
        return Files.exists(file) ? read(file) : FileText.of("");
    }

    private static FileText read(Path file) throws IOException {
        try {
            return FileText.of(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException(file + " cannot be read: permission denied", e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static void addIfThere(Path file, Map<Path, FileText> texts) throws IOException {
        if (Files.isRegularFile(file)) {
            texts.put(file, read(file));
        }
    }

    private void addAll(Path folder, Map<Path, FileText> texts) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (PLUGIN_FILE.matcher(name).matches()) {
                    addIfThere(file, texts);
                    continue;
                }
                String meant = SecurityTypos.plugin(name.replaceFirst("(?i)(\\.(?:to?ml?|txt|conf|ya?ml))+$", ""))
                        .filter(plugin -> !name.matches("[.~#].*|.*~"))
                        .orElse(null);
                if (meant != null && Files.isRegularFile(file) && !Files.exists(folder.resolve(meant + ".toml"))) {
                    throw new IOException(file + " is ignored; did you mean " + meant + ".toml?");
                } else if (MISNAMED.matcher(name).matches() && said.add(name)) {
                    warnings.accept(file + " is ignored: expected a plug-in file name such as rmqtt-retainer.toml");
                }
            }
        }
    }

    /** {@code plugins.dir} is relative to the file that has it; if there is no such folder, to the working directory. */
    private Path pluginsFolder(String mainText) {
        if (!mainText.equals(lastMainText)) {
            lastMainText = mainText;
            findPluginsDir(mainText);
        }
        Path beside = main.resolveSibling(lastPluginsDir);
        if (Files.isDirectory(beside)) {
            return beside;
        }
        Path here = Path.of(lastPluginsDir).toAbsolutePath();
        if (Files.isDirectory(here)) {
            return here;
        }
        if (!pluginsDirAt.isEmpty() && lastPluginsFolder == null && said.add(pluginsDirAt + lastPluginsDir)) {
            String places = beside.equals(here) ? beside.toString() : beside + " or " + here;
            warnings.accept(
                    pluginsDirAt + ": plugins.dir: directory not found: " + places + "; plug-ins use their defaults");
        }
        return beside;
    }

    /** The key in a text; one without any key, or that is no TOML, changes nothing. */
    private void findPluginsDir(String mainText) {
        try {
            TomlFile file = TomlFile.parse(main.toString(), mainText);
            Object configured = file.values().get("plugins.dir");
            if (configured != null) {
                lastPluginsDir = configured.toString();
                pluginsDirAt = file.at("plugins.dir");
            } else if (!file.values().isEmpty()) {
                lastPluginsDir = PLUGINS_DEFAULT;
                pluginsDirAt = "";
            }
        } catch (IllegalArgumentException e) {
            LOG.trace("{} is not valid TOML", main, e);
        }
    }

    /**
     * The sources that texts make.
     *
     * @throws IllegalArgumentException if one is no TOML
     */
    public Sources sources(Map<Path, FileText> texts) throws IOException {
        return sources(texts, readOverrides());
    }

    StateFile overridesFile() {
        return new StateFile(overlay.resolve("overrides"));
    }

    Overrides readOverrides() throws IOException {
        Map<String, String> stored = overridesFile().read();
        try {
            return Overrides.decode(stored);
        } catch (RuntimeException e) {
            // the cause may quote a secret
            throw new IOException(
                    overridesFile().path() + " is corrupt; restore it, or delete it and repeat the run-time changes");
        }
    }

    /** False for all files if the configuration directory itself is at that place. */
    boolean isOverlay(Path file) {
        return file.startsWith(overlay) && (main == null || !main.startsWith(overlay));
    }

    Sources sources(Map<Path, FileText> texts, Overrides overrides) {
        List<TomlFile> mains = new ArrayList<>();
        if (main == null) {
            mains.add(TomlFile.parse("built-in configuration", defaults()));
        }
        Map<String, List<TomlFile>> plugins = new TreeMap<>();
        for (boolean overlaid : new boolean[] {false, true}) {
            new TreeMap<>(texts).forEach((path, text) -> {
                if (path.startsWith(overlay) != overlaid) {
                    return;
                }
                TomlFile file = TomlFile.parse(path.toString(), text.text());
                Matcher plugin = PLUGIN_FILE.matcher(path.getFileName().toString());
                if (path.equals(main) || path.equals(overlay.resolve(MAIN)) || !plugin.matches()) {
                    mains.add(file);
                } else {
                    plugins.computeIfAbsent(plugin.group(1), n -> new ArrayList<>())
                            .add(file);
                }
            });
        }
        return new Sources(mains, plugins, environment, commandLine, overrides);
    }

    private static String defaults() {
        try (InputStream in = ConfigFiles.class.getResourceAsStream(DEFAULTS)) {
            return FileText.of(in.readAllBytes()).text();
        } catch (IOException e) {
            throw new IllegalStateException("failed to read the built-in configuration", e);
        }
    }

    /** The file that is read for a plug-in, or for null the main one. Empty if that is built in, or cannot be written. */
    Optional<Path> writable(String plugin) {
        if (main == null) {
            return Optional.empty();
        }
        Path file = plugin == null ? main : pluginsFolder(lastMainText).resolve(plugin + ".toml");
        try {
            Path folder = (Files.exists(file) ? file.toRealPath() : file.toAbsolutePath()).getParent();
            return Optional.of(file)
                    .filter(any -> (!Files.exists(file) || Files.isWritable(file)) && Files.isWritable(folder));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
