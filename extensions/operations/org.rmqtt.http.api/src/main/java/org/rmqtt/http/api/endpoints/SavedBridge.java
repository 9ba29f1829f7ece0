package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The table of one bridge, link or grant in the configuration of this node. Other nodes may have it at another index.
 *
 * @param prefix the start of its keys, such as {@code bridges.2.}
 * @param values by key without the prefix, with secrets
 */
record SavedBridge(String prefix, Map<String, Object> values) {
    private static final Pattern PREFIX = Pattern.compile("^(?:bridges|links|grants)\\.\\d+\\.");
    private static final String DEFAULT_NAME = "default";

    static Optional<SavedBridge> find(Map<String, Object> configuration, String name) {
        return configuration.keySet().stream()
                .flatMap(key -> PREFIX.matcher(key).results().map(MatchResult::group))
                .filter(prefix -> name.equals(configuration
                        .getOrDefault(prefix + "name", DEFAULT_NAME)
                        .toString()))
                .min(Comparator.naturalOrder())
                .map(prefix -> new SavedBridge(
                        prefix,
                        configuration.entrySet().stream()
                                .filter(entry -> entry.getKey().startsWith(prefix))
                                .collect(Collectors.toMap(
                                        entry -> entry.getKey().substring(prefix.length()), Map.Entry::getValue))));
    }

    JsonObject withPrefix(JsonObject changes) {
        JsonObject prefixed = new JsonObject();
        changes.asMap().forEach((key, value) -> prefixed.add(prefix + key, value));
        return prefixed;
    }

    /** The changes that remove some of its keys. */
    JsonObject removal(Predicate<String> keys) {
        JsonObject changes = new JsonObject();
        values.keySet().stream().filter(keys).forEach(key -> changes.add(key, JsonNull.INSTANCE));
        return changes;
    }
}
