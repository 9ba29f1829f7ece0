package org.rmqtt.mosquitto;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.rmqtt.support.toml.TomlLiteral;

/** The keys of a TOML table, in the order of their first assignment. */
final class TomlText {
    private final Map<String, Object> values = new LinkedHashMap<>();

    TomlText set(String key, Object value) {
        values.put(key, value instanceof Path ? value.toString() : value);
        return this;
    }

    /** Sets a key if there is a value. */
    TomlText setIf(String key, Optional<?> value) {
        return value.isPresent() ? set(key, value.get()) : this;
    }

    @Override
    public String toString() {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + " = " + TomlLiteral.of(entry.getValue()) + "\n")
                .collect(Collectors.joining());
    }
}
