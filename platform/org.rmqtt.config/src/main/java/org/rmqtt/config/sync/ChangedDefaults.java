package org.rmqtt.config.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.load.Loaded;

/**
 * Finds the unset keys whose defaults in the previous release drop messages. That release would apply them to the backlogs that this one
 * has accepted. The resource {@code changed-defaults.txt} lists the keys.
 */
final class ChangedDefaults {
    private static final String MAIN = "rmqtt";
    private static final String LISTENER = "listener.<name>.";
    private static final String INDEX = "<n>.";

    /** {@code file} is a regular expression for the name of a file without its extension. */
    private record Rule(String file, String key, String value) {
        static Rule parse(String line) {
            String[] words = line.split(" ", 4);
            return new Rule(words[0], words[1], words[3]);
        }
    }

    private ChangedDefaults() {}

    /** One sentence for each file, with the lines to add. */
    static List<String> in(Loaded loaded, Set<String> started) {
        List<Rule> rules = NewKeys.read("changed-defaults.txt").stream()
                .filter(line -> !line.startsWith("#"))
                .map(Rule::parse)
                .toList();
        Map<String, Map<String, Object>> properties = loaded.properties();
        List<String> advice = new ArrayList<>();
        for (String file : Stream.concat(Stream.of(MAIN), started.stream()).toList()) {
            List<String> lines = rules.stream()
                    .filter(rule -> file.matches(rule.file))
                    .flatMap(rule -> (file.equals(MAIN)
                                    ? unsetInMain(rule.key, properties)
                                    : unset(rule.key, properties.getOrDefault(KeyCatalog.pid(file), Map.of())))
                            .map(key -> key + " = " + rule.value))
                    .sorted()
                    .toList();
            if (!lines.isEmpty()) {
                advice.add("the previous release drops messages by default; set in " + file + ".toml: "
                        + String.join(", ", lines));
            }
        }
        return advice;
    }

    private static Stream<String> unsetInMain(String key, Map<String, Map<String, Object>> properties) {
        if (!key.startsWith(LISTENER)) {
            String[] parts = key.split("\\.", 2);
            return unset(parts[1], properties.getOrDefault("org.rmqtt." + parts[0], Map.of()))
                    .map(_ -> key);
        }
        return properties.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(Catalog.LISTENER_PID))
                .map(Map.Entry::getValue)
                .flatMap(listener -> unset(key.substring(LISTENER.length()), listener)
                        .map(name -> "listener." + listener.get("name") + "." + name));
    }

    /** A key with an index stands for that key of each table that exists. */
    private static Stream<String> unset(String key, Map<String, Object> settings) {
        Stream<String> paths = Stream.of(key);
        if (key.contains(INDEX)) {
            int end = key.lastIndexOf(INDEX) + INDEX.length();
            Pattern table =
                    Pattern.compile(key.substring(0, end).replace(".", "\\.").replace("<n>", "\\d+"));
            paths = settings.keySet().stream()
                    .map(table::matcher)
                    .filter(Matcher::lookingAt)
                    .map(found -> found.group() + key.substring(end))
                    .distinct();
        }
        return paths.filter(path -> settings.getOrDefault(path, "").toString().isBlank());
    }
}
