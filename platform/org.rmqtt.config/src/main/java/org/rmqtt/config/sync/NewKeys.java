package org.rmqtt.config.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.config.NodeConfig.RollbackStep;
import org.rmqtt.api.config.NodeConfig.Setting;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Value;
import org.rmqtt.config.sync.SettingsView.Entry;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.TomlLiteral;

/** Finds the settings that the previous release does not accept. The resource {@code new-keys.txt} lists them. */
public final class NewKeys {
    /**
     * A setting to change before a rollback.
     *
     * @param step its setting has the value in question, which another source may override
     * @param isNewKey false if only the value is new
     */
    public record Found(RollbackStep step, boolean isNewKey) {
        /** The setting of the step. */
        public Setting setting() {
            return step.setting();
        }

        /** What is wrong, and what to do. */
        public String advice() {
            String key = (setting().plugin() + " " + setting().key()).strip();
            if (isNewKey) {
                return "the previous release does not have " + key + "; remove the key before a rollback to it";
            }
            return step.values().isEmpty()
                    ? "the previous release does not accept the value of " + key + "; change it before a rollback to it"
                    : "the previous release does not accept " + String.join(", ", step.values()) + " in " + key
                            + "; remove only that from the list before a rollback to it";
        }
    }

    private NewKeys() {}

    /** Those that any source sets. */
    public static List<Found> in(Loaded loaded, PluginCatalog catalog) {
        return in(loaded, catalog, read("new-keys.txt"));
    }

    static List<Found> in(Loaded loaded, PluginCatalog catalog, List<String> lines) {
        List<Found> all = new ArrayList<>();
        // the loader also validates a listener that it does not start
        Set<String> pids = new HashSet<>(loaded.values().keySet());
        pids.addAll(loaded.configured().keySet());
        for (Entry entry : SettingsView.entries(loaded, catalog, pids)) {
            String key = isInherited(entry, loaded)
                    ? "listener.defaults." + entry.property()
                    : entry.setting().key();
            all.addAll(find(entry, key, lines));
        }
        return all.stream().distinct().toList();
    }

    /** An overridden value counts too, because the loader validates it. */
    private static List<Found> find(Entry entry, String key, List<String> lines) {
        Setting setting = entry.setting();
        String name = file(setting) + " " + declaredName(entry);
        List<String[]> rules = lines.stream()
                .map(line -> line.split(" = ", 2))
                .filter(rule -> rule[0].equals(name))
                .toList();
        boolean isNewKey = rules.stream().anyMatch(rule -> rule.length == 1);
        List<Found> found = new ArrayList<>();
        for (NodeConfig.Value value : Stream.concat(Stream.of(setting.value()), setting.overrides().stream())
                .filter(each -> !rules.isEmpty() && isSet(each))
                .toList()) {
            List<String> values = isNewKey ? List.of() : newValues(value, rules);
            if (isNewKey || !values.isEmpty()) {
                Setting source = new Setting(setting.plugin(), key, value, List.of());
                found.add(new Found(
                        new RollbackStep(source, value.text().startsWith("[") ? values : List.of()), isNewKey));
            }
        }
        return found;
    }

    /** The items of a list, or the single value, that match the expression of a rule. */
    private static List<String> newValues(NodeConfig.Value value, List<String[]> rules) {
        Stream<String> items = value.text().startsWith("[")
                ? ((List<?>) Canonical.parse(value.text())).stream().map(TomlLiteral::of)
                : Stream.of(value.text());
        return items.filter(item -> rules.stream()
                        .anyMatch(rule -> Pattern.compile(rule[1]).matcher(item).find()))
                .toList();
    }

    private static boolean isSet(NodeConfig.Value value) {
        return !value.text().isEmpty() && !value.source().equals(Value.Source.DEFAULT.toString());
    }

    /** As in the configuration reference: without the listener's name, or the index of a table. */
    private static String declaredName(Entry entry) {
        return entry.isOfListener()
                ? entry.property()
                : TablePath.withPlaceholders(entry.setting().key());
    }

    private static boolean isInherited(Entry entry, Loaded loaded) {
        return entry.isOfListener()
                && !entry.setting().value().source().equals(Value.Source.RUN_TIME.toString())
                && !loaded.configured().getOrDefault(entry.pid(), Map.of()).containsKey(entry.property());
    }

    private static String file(Setting setting) {
        return (setting.plugin().isEmpty() ? "rmqtt" : setting.plugin()) + ".toml";
    }

    static List<String> read(String resource) {
        try (InputStream in = Objects.requireNonNull(NewKeys.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
