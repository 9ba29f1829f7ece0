package org.rmqtt.config.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.config.NodeConfig.Setting;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.TablePath;
import org.rmqtt.config.load.Value;
import org.rmqtt.config.sync.SettingsView.Entry;

/** Finds the settings that an earlier release does not accept. The resources {@code new-keys.txt} and {@code level-7-keys.txt} list them. */
public final class NewKeys {
    /**
     * A setting to remove before a rollback.
     *
     * @param setting with the value in question, which another source may override
     * @param isValue whether the release has the key, and lacks only this value
     * @param release the newest release that lacks it, in words
     */
    public record Found(Setting setting, boolean isValue, String release) {}

    private NewKeys() {}

    /** Those that any source sets, for all releases that may be able to read the data directory. */
    public static List<Found> in(Loaded loaded, PluginCatalog catalog, Path dataDir) {
        List<String> sincePrevious = read("new-keys.txt");
        List<String> sinceLevel6 = read("level-7-keys.txt");
        boolean mayBeLevel6 = mayBeLevel6(dataDir);
        String level6 = "a release of level 6";
        List<Found> all = new ArrayList<>();
        for (Entry entry : SettingsView.entries(loaded, catalog)) {
            Setting setting = entry.setting();
            Optional<Found> found = find(entry, sincePrevious, "the previous release");
            if (found.isEmpty() && mayBeLevel6) {
                found = isSet(setting.value()) && isInherited(entry, loaded)
                        ? Optional.of(new Found(setting, false, level6 + ", which ignores listener.defaults,"))
                        : find(entry, sinceLevel6, level6);
            }
            found.ifPresent(all::add);
        }
        return all;
    }

    /** A release of level 6 does not write the file. */
    private static boolean mayBeLevel6(Path dataDir) {
        try {
            return Files.readAllLines(dataDir.resolve("level")).contains("level=6");
        } catch (IOException unknown) {
            return true;
        }
    }

    /** An overridden value counts too, because the loader validates it. */
    private static Optional<Found> find(Entry entry, List<String> lines, String release) {
        Setting setting = entry.setting();
        String name = file(setting) + " " + declaredName(entry);
        return lines.stream()
                .map(line -> line.split(" = ", 2))
                .filter(rule -> rule[0].equals(name))
                .flatMap(rule -> Stream.concat(Stream.of(setting.value()), setting.overrides().stream())
                        .filter(NewKeys::isSet)
                        .filter(value -> rule.length == 1
                                || Pattern.compile(rule[1])
                                        .matcher(value.text())
                                        .find())
                        .map(value -> new Setting(setting.plugin(), setting.key(), value, List.of()))
                        .map(source -> new Found(source, rule.length > 1, release)))
                .findFirst();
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

    private static List<String> read(String resource) {
        try (InputStream in = Objects.requireNonNull(NewKeys.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
