package org.rmqtt.config.sync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.RuleLists;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Paths;
import org.rmqtt.config.load.Value;
import org.rmqtt.config.toml.FileText;
import org.rmqtt.config.toml.TomlFile;
import org.rmqtt.config.toml.TomlLiteral;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a value that was changed through the console or Config Admin into the file that it came from, with all comments
 * kept. Secrets go to {@link RuntimeSecrets} instead. What the environment or the command line decides is not persisted.
 */
final class WriteBack {
    private static final Logger LOG = LoggerFactory.getLogger(WriteBack.class);
    private static final Set<String> DERIVED = Set.of("kind", "name", "node");

    private final ConfigFiles files;
    private final PluginCatalog catalog;

    private final RuntimeSecrets secrets;

    WriteBack(ConfigFiles files, PluginCatalog catalog, RuntimeSecrets secrets) {
        this.secrets = secrets;
        this.files = files;
        this.catalog = catalog;
    }

    /**
     * Writes the changes of one PID; a null value removes its key.
     *
     * @param watch is told what is written
     */
    void write(String pid, Map<String, Object> changes, Loaded loaded, EditWatch watch) throws IOException {
        Map<String, Object> wanted = new LinkedHashMap<>();
        String plugin = null;
        for (Map.Entry<String, Object> change : changes.entrySet()) {
            Optional<Paths.Place> place = Paths.of(pid, change.getKey(), catalog);
            if (place.isEmpty() || DERIVED.contains(change.getKey())) {
                continue;
            }
            String path = place.get().path();
            Object value = change.getValue();
            boolean isSecret = value != null && KeyCatalog.isSecret(path, value);
            if (value != null && !isTaken(place.get(), value)) {
                LOG.error("Invalid value is not persisted: {} = {}", path, isSecret ? "***" : text(value));
                continue;
            }
            secrets.put(pid, change.getKey(), isSecret ? value : null, loaded);
            if (isSecret) {
                LOG.info("Changed {} at run time; the secret is persisted in the data directory", path);
            } else if (isOverlaid(loaded, pid, change.getKey())) {
                LOG.warn(
                        "Changed {} until the next restart only: an environment variable or command-line option overrides it",
                        path);
            } else {
                plugin = place.get().plugin();
                wanted.put(path, forFile(place.get(), value));
            }
        }
        if (!wanted.isEmpty()) {
            Path target = write(files.targets(plugin), wanted, watch);
            wanted.forEach((path, value) -> LOG.info(
                    "Changed {} = {} at run time; persisted in {}",
                    path,
                    value == null ? "(default)" : text(value),
                    target));
        }
    }

    /** Writes to the first file that takes it; one that is mounted alone, as containers have it, cannot be exchanged. */
    private static Path write(List<Path> targets, Map<String, Object> wanted, EditWatch watch) throws IOException {
        IOException refused = null;
        for (Path target : targets) {
            try {
                write(target, wanted, watch);
                return target;
            } catch (IOException e) {
                LOG.debug("Failed to write {}", target, e);
                refused = refused == null ? e : refused;
            }
        }
        throw refused;
    }

    /** Changes what the file has now, which may be more than what was read last. */
    private static void write(Path target, Map<String, Object> wanted, EditWatch watch) throws IOException {
        if (watch.isHeld(target)) {
            throw new IOException(target + " is being modified by another process");
        }
        FileText before = ConfigFiles.readIfThere(target);
        TomlFile file = TomlFile.parse(target.toString(), before.text());
        for (Map.Entry<String, Object> change : wanted.entrySet()) {
            file = change.getValue() == null
                    ? file.without(change.getKey())
                    : file.with(change.getKey(), change.getValue());
        }
        FileText after = before.with(file.text());
        ConfigFiles.write(target, after);
        watch.wrote(target, before, after);
    }

    private static Object text(Object value) {
        return KeyCatalog.withoutUrlSecrets(KeyCatalog.masked(
                value instanceof Object[] array
                        ? Arrays.toString(array)
                        : value instanceof List ? TomlLiteral.of(value) : value.toString()));
    }

    private static Object forFile(Paths.Place place, Object value) {
        return value == null || place.section() == null
                ? value
                : place.section()
                        .ruleList(place.path())
                        .<Object>map(key -> RuleLists.forFile(key, value))
                        .orElse(value);
    }

    /** Whether the file can be read again with the value: a wrong one would keep the broker from its next start. */
    private static boolean isTaken(Paths.Place place, Object value) {
        try {
            return place.key() == null || place.section().convert(place.key(), value) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isOverlaid(Loaded loaded, String pid, String property) {
        Value value = loaded.values().getOrDefault(pid, Map.of()).get(property);
        return value != null
                && (value.source() == Value.Source.ENVIRONMENT || value.source() == Value.Source.COMMAND_LINE);
    }
}
