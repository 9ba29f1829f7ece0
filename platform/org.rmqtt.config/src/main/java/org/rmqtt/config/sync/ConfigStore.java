package org.rmqtt.config.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.WholeFile;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.RuleLists;
import org.rmqtt.config.key.ShownValues;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Value;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sources of the configuration in force. A run-time change is written to its file if possible, and the rest of it becomes an
 * override. Confined to one thread, except for {@link #loaded}.
 */
public final class ConfigStore {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigStore.class);

    /** These keys are read before the overrides can be found. */
    private static final Set<String> FILE_ONLY = Set.of("node.id", "plugins.dir");

    private final UsabilityCheck usability;
    private final ConfigFiles files;
    private final PluginCatalog catalog;
    private final Predicate<Path> isWritable;
    private final EditWatch watch;
    private Map<Path, FileText> texts;
    private Map<String, String> persisted;
    private volatile Loaded loaded;

    /** A validated change; {@code file} is null if no file accepts any of it. */
    private record Plan(@Nullable Path file, Map<Path, FileText> texts, Loaded loaded) {}

    /** What of a change is written to its file. */
    private enum WriteBack {
        NOTHING,
        ALL_BUT_SECRETS,
        ALL
    }

    /**
     * Reads all sources. The result may be {@linkplain Loaded#isUsable unusable}.
     *
     * @param isWritable a further condition for writing to a file
     */
    public ConfigStore(UsabilityCheck usability, Path dataDirectory, Predicate<Path> isWritable) throws IOException {
        this.usability = usability;
        files = usability.files();
        catalog = usability.catalog();
        this.isWritable = isWritable;
        LegacyOverrides.migrate(files, dataDirectory, catalog);
        texts = files.texts();
        watch = new EditWatch(files.main(), texts);
        Overrides overrides = files.readOverrides();
        persisted = overrides.encode();
        loaded = Loader.load(files.sources(texts, overrides), catalog);
        if (loaded.isUsable()) {
            accept(texts, loaded);
        }
    }

    /** The configuration in force. */
    public Loaded loaded() {
        return loaded;
    }

    EditWatch watch() {
        return watch;
    }

    /** The configuration that edited files would give. Throws an {@link IllegalArgumentException} if one is not TOML. */
    public Loaded resolve(Map<Path, FileText> edited) {
        return Loader.load(files.sources(edited, loaded.overrides()), catalog);
    }

    /** Puts the result of {@link #resolve} in force. */
    public void accept(Map<Path, FileText> edited, Loaded resolved) {
        texts = edited;
        loaded = resolved;
        try {
            persist(resolved.overrides());
        } catch (IOException e) {
            // the next start derives the same overrides from the stored ones
            LOG.warn("Failed to write {}: {}", files.overridesFile().path(), e.toString());
        }
    }

    private void persist(Overrides overrides) throws IOException {
        Map<String, String> encoded = overrides.encode();
        if (!encoded.equals(persisted)) {
            files.overridesFile().write(encoded);
            persisted = encoded;
        }
    }

    /** Throws an {@link IllegalArgumentException} if the changes are invalid, or if this node could not use them. */
    public void check(String pid, Map<String, ?> changes) {
        requireUsable(pid, plan(pid, convert(pid, changes), WriteBack.ALL_BUT_SECRETS));
    }

    /**
     * Persists changes of a PID, either all or none; a null value removes its key. A plug-in is started even if it cannot use its
     * settings: when the cluster has started a security plug-in, a node that lacks one of its files must refuse clients.
     *
     * @throws IllegalArgumentException for the other reasons of {@link #check}
     */
    public void change(String pid, Map<String, ?> requested) throws IOException {
        change(pid, requested, WriteBack.ALL_BUT_SECRETS, next -> {});
    }

    /**
     * As {@link #change}, for a plug-in's keys that an operator has handed over as a file. Their secrets are written to the plug-in's
     * file too, unless every user can read it. A new file gets the mode and the owner of the main one.
     *
     * @return the files that have the changes
     */
    public String changeWithSecrets(String pid, Map<String, ?> requested) throws IOException {
        check(pid, requested);
        Path file = files.writable(place(pid, "").plugin()).filter(isWritable).orElse(null);
        if (file != null && Files.notExists(file)) {
            PrivateConfigFile.create(file, files.main());
        }
        boolean isPrivate = file != null && PrivateConfigFile.isPrivate(file);
        change(pid, requested, isPrivate ? WriteBack.ALL : WriteBack.ALL_BUT_SECRETS, next -> {});
        long overridden = requested.keySet().stream()
                .filter(loaded.overridden(pid)::containsKey)
                .count();
        Path overrides = files.overridesFile().path();
        if (file == null || overridden == requested.size()) {
            return overrides.toString();
        }
        return overridden == 0 ? file.toString() : file + " and " + overrides;
    }

    /** {@code requirement} gets the resulting configuration before it is persisted, and throws to refuse it. */
    private void change(String pid, Map<String, ?> requested, WriteBack mode, Consumer<Loaded> requirement)
            throws IOException {
        Map<String, Object> changes = convert(pid, requested);
        Plan plan = plan(pid, changes, mode);
        requirement.accept(plan.loaded);
        if (!pid.equals(Catalog.PLUGINS_PID)) {
            requireUsable(pid, plan);
        }
        Path file = plan.file;
        FileText before = file == null ? FileText.of("") : textOf(file, texts);
        try {
            replace(file, plan.texts);
        } catch (IOException e) {
            LOG.debug("Failed to write {}, which may be a mount point", file, e);
            plan = plan(pid, changes, WriteBack.NOTHING);
            requirement.accept(plan.loaded);
            file = null;
        }
        try {
            persist(plan.loaded.overrides());
        } catch (IOException e) {
            replace(file, texts);
            throw e;
        }
        if (file != null) {
            watch.wrote(file, before, textOf(file, plan.texts));
        }
        texts = plan.texts;
        loaded = plan.loaded;
        Map<String, Object> overridden = loaded.overridden(pid);
        for (Map.Entry<String, Object> change : changes.entrySet()) {
            String path = place(pid, change.getKey()).path();
            LOG.info(
                    "Changed {} = {} at run time; persisted in {}",
                    path,
                    change.getValue() == null ? "(default)" : ShownValues.forLog(path, change.getValue()),
                    file == null || overridden.containsKey(change.getKey())
                            ? files.overridesFile().path()
                            : file);
        }
    }

    /** As {@link #change}. The default listener exists only while no other is configured, so it is persisted first, to stay open. */
    void changeListener(String pid, Map<String, ?> changes) throws IOException {
        check(pid, changes);
        for (Map.Entry<String, Map<String, Value>> each : loaded.values().entrySet()) {
            Value address = each.getValue().get("addr");
            if (each.getKey().startsWith(Catalog.LISTENER_PID)
                    && address != null
                    && address.source() == Value.Source.DEFAULT) {
                change(each.getKey(), Map.of("addr", address.value()));
            }
        }
        change(pid, changes);
    }

    /** Removes all keys of a listener. Refuses if the listener would remain, or if the default listener would open in its place. */
    void deleteListener(String listener) throws IOException {
        String pid = Catalog.LISTENER_PID + "~" + listener;
        Map<String, Map<String, Value>> before = loaded.values();
        Map<String, Value> values = before.get(pid);
        if (values == null) {
            throw new IllegalArgumentException("unknown listener " + listener);
        }
        Map<String, @Nullable Object> removals = new TreeMap<>();
        values.forEach((key, value) -> {
            if (value.source() != Value.Source.DEFAULT) {
                removals.put(key, null);
            }
        });
        change(pid, removals, WriteBack.ALL_BUT_SECRETS, next -> {
            if (next.values().keySet().stream()
                    .filter(each -> each.startsWith(Catalog.LISTENER_PID))
                    .anyMatch(each -> each.equals(pid) || !before.containsKey(each))) {
                throw new IllegalArgumentException("listener " + listener
                        + " cannot be deleted: it is the last tcp or tls listener, or is set in a read-only file or in"
                        + " the environment. Set enable = false to close it");
            }
        });
    }

    /**
     * Why edited files must not replace the present ones: a security plug-in that keeps running has lost its file, and with it any
     * restrictions that the file names. The plug-ins that always run have checks of their own.
     */
    Optional<String> lostSecurityFile(Map<Path, FileText> edited, Loaded next) {
        List<String> names = next.started(catalog).stream()
                .filter(plugin -> DefaultPlugins.SECURITY.contains(plugin) && !DefaultPlugins.FIRST.contains(plugin))
                .map(plugin -> plugin + ".toml")
                .filter(name -> edited.keySet().stream().noneMatch(file -> file.endsWith(name)))
                .toList();
        return texts.keySet().stream()
                .filter(file -> names.stream().anyMatch(file::endsWith))
                .findFirst()
                .map(file -> file + " was deleted while its plug-in runs. Restore it, or write a file with only a"
                        + " comment to use the defaults");
    }

    private void requireUsable(String pid, Plan plan) {
        usability
                .refusalToSave(loaded, plan.loaded, pid)
                .or(() -> usability.refusal(loaded, plan.loaded))
                .ifPresent(reason -> {
                    throw new IllegalArgumentException(reason);
                });
    }

    private static FileText textOf(Path file, Map<Path, FileText> texts) {
        return texts.getOrDefault(file, FileText.of(""));
    }

    private static void replace(@Nullable Path file, Map<Path, FileText> texts) throws IOException {
        if (file != null) {
            WholeFile.write(file, textOf(file, texts).bytes());
        }
    }

    private Paths.Place place(String pid, String property) {
        return Paths.of(pid, property, catalog)
                .orElseThrow(() -> new IllegalArgumentException(pid + " has no configuration file"));
    }

    private Map<String, Object> convert(String pid, Map<String, ?> changes) {
        Map<String, Object> converted = new LinkedHashMap<>();
        changes.forEach((property, value) -> {
            Paths.Place place = place(pid, property);
            converted.put(
                    place.key() == null ? property : place.key().name(),
                    value == null || place.section() == null
                            ? value
                            : place.section().convert(property, value));
        });
        return converted;
    }

    private Plan plan(String pid, Map<String, Object> changes, WriteBack mode) {
        Map<Path, FileText> edited = new TreeMap<>(texts);
        Path file = mode == WriteBack.NOTHING ? null : writeBack(pid, changes, mode, edited);
        for (String property : changes.keySet()) {
            Paths.Place place = place(pid, property);
            if (place.plugin() == null
                    && FILE_ONLY.contains(place.path())
                    && (file == null || isShadowed(pid, property))) {
                throw new IllegalArgumentException(
                        place.path() + " cannot be overridden at run time; change it where it is set");
            }
        }
        Map<String, Map<String, Value>> configured = file == null
                ? loaded.configured()
                : Loader.load(files.sources(edited, Overrides.NONE), catalog).configured();
        Overrides overrides = loaded.overrides()
                .with(pid, changes, Loaded.properties(configured).getOrDefault(pid, Map.of()));
        Loaded next = Loader.load(files.sources(edited, overrides), catalog);
        Optional<String> refusal = next.refusal(loaded);
        if (refusal.isPresent()) {
            throw new IllegalArgumentException(refusal.get());
        }
        return new Plan(file, edited, next);
    }

    /** Edits the text of the PID's file. Returns the file, or null if its text stays as it is. */
    private @Nullable Path writeBack(
            String pid, Map<String, Object> changes, WriteBack mode, Map<Path, FileText> edited) {
        Path target = changes.keySet().stream()
                .findFirst()
                .flatMap(property -> files.writable(place(pid, property).plugin()))
                .filter(isWritable)
                .orElse(null);
        if (target == null) {
            return null;
        }
        FileText before = textOf(target, texts);
        Map<String, Object> overridden = loaded.overridden(pid);
        try {
            if (!ConfigFiles.readIfThere(target).equals(before)) {
                // the tables of an edit that is not in force may have other indexes
                return null;
            }
            TomlFile file = TomlFile.parse(target.toString(), before.text());
            for (Map.Entry<String, Object> change : changes.entrySet()) {
                Paths.Place place = place(pid, change.getKey());
                Object value = change.getValue();
                if (value == null) {
                    file = file.without(place.path());
                } else if ((mode == WriteBack.ALL || !KeyCatalog.isSecret(place.path(), value))
                        && !isShadowed(pid, change.getKey())
                        && !isInAddedTable(pid, change.getKey(), overridden)) {
                    file = place.plugin() == null
                            ? file.withKey(place.path(), value)
                            : file.with(place.path(), forFile(place, value));
                }
            }
            edited.put(target, before.with(file.text()));
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("Failed to edit {}", target, e);
        }
        if (textOf(target, edited).equals(before)) {
            edited.keySet().retainAll(texts.keySet());
            return null;
        }
        return target;
    }

    private boolean isShadowed(String pid, String property) {
        Value value = loaded.configured().getOrDefault(pid, Map.of()).get(property);
        return value != null && value.source() != Value.Source.FILE;
    }

    /** Whether the key's table exists only as overrides. The file must not get a fragment of it. */
    private boolean isInAddedTable(String pid, String property, Map<String, Object> overridden) {
        Map<String, Value> configured = loaded.configured().getOrDefault(pid, Map.of());
        return TablePath.of(property)
                .filter(path -> TablePath.tables(overridden, path.list()).containsKey(path.index())
                        && !TablePath.tables(configured, path.list()).containsKey(path.index()))
                .isPresent();
    }

    private static Object forFile(Paths.Place place, Object value) {
        return place.section() == null
                ? value
                : place.section()
                        .ruleList(place.path())
                        .<Object>map(key -> RuleLists.forFile(key, value))
                        .orElse(value);
    }
}
