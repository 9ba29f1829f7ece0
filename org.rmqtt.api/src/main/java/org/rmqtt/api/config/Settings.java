package org.rmqtt.api.config;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reads values of one PID; a bad one is an {@link IllegalArgumentException} that names PID, key, value and what is allowed.
 * Values are read by {@link ValueType} and {@link ConfigValues}, as those of files are. Thread-safe.
 *
 * @param pid the PID, for the messages
 */
public record Settings(String pid) {
    /**
     * The values of a settings interface: what the properties have, in any spelling, checked by what {@link Takes} says, and
     * defaults for the rest. An empty text stands for the default too, if the key takes no text.
     *
     * @param type the interface; an annotation interface can be the form of the web console as well
     * @param properties those of the component
     */
    public <T> T as(Class<T> type, Map<String, ?> properties) {
        Map<String, Object> values = new HashMap<>();
        for (Method method : type.getDeclaredMethods()) {
            if (method.getDefaultValue() != null) {
                DeclaredKey key = DeclaredKey.of(method);
                Object value = value(key, properties.get(key.name()));
                // the words true and false are converted to a Boolean
                values.put(method.getName(), method.getReturnType() == String.class ? value.toString() : value);
            }
        }
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "annotationType" -> type;
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "toString" -> pid; // without values, since some are secrets
                    default -> values.get(method.getName());
                }));
    }

    /** As {@link #as}, but a property that the interface does not declare is an error; for plug-ins whose files are not checked elsewhere. */
    public <T> T strictlyAs(Class<T> type, Map<String, ?> properties) {
        List<String> known =
                DeclaredKey.of(type).stream().map(DeclaredKey::name).toList();
        for (String name : properties.keySet()) {
            if (!known.contains(name) && !name.matches("(?:service|component|osgi|felix)\\..*")) {
                throw new IllegalArgumentException(
                        pid + ": " + name + " is not a known key; valid keys: " + String.join(", ", known));
            }
        }
        return as(type, properties);
    }

    private Object value(DeclaredKey key, Object property) {
        Object value = key.written(property);
        return value == null ? key.absent() : convert(key, value);
    }

    private Object convert(String key, Object value, ValueType type) {
        return convert(new DeclaredKey(key, type, null, ""), value);
    }

    private Object convert(DeclaredKey key, Object value) {
        String text = value instanceof Object[] list ? Arrays.toString(list) : value.toString();
        boolean isUrl = key.type() instanceof ValueType.Url;
        boolean mayBeSecret = isUrl && text.matches("(?s).*[@?].*") || KeyCatalog.isSecret(key.name());
        return read(key.name(), mayBeSecret ? "..." : isUrl ? text : value, () -> key.convert(value));
    }

    /** A number that is not less than another one. */
    public int atLeast(String key, int value, int least) {
        if (value < least) {
            throw bad(key, value, "it must be at least " + least);
        }
        return value;
    }

    /** A {@linkplain ConfigValues#parseDuration duration}. */
    public Duration duration(String key, String value) {
        return read(key, value, () -> ConfigValues.parseDuration(value));
    }

    /** A duration from one to another, both included. */
    public Duration duration(String key, String value, String least, String most) {
        Duration duration = duration(key, value);
        convert(key, value, new ValueType.Duration(least, most));
        return duration;
    }

    /** A number from one to another, both included. */
    public int within(String key, int value, int least, int most) {
        if (value < least || value > most) {
            throw bad(key, value, "it must be from " + least + " to " + most);
        }
        return value;
    }

    /** One of some words, in letters of any case. */
    public String oneOf(String key, String value, String... words) {
        return (String) convert(key, value, new ValueType.OneOf(words));
    }

    /** A {@linkplain ConfigValues#parseSize size} in bytes. */
    public long size(String key, String value) {
        return read(key, value, () -> ConfigValues.parseSize(value));
    }

    /** A size in bytes from one to another, both included. */
    public long size(String key, String value, long least, long most) {
        long size = size(key, value);
        if (size < least || size > most) {
            throw bad(key, value, "it must be from " + least + " to " + most + " bytes");
        }
        return size;
    }

    /** What a reader makes of a value; its {@link IllegalArgumentException} says what is wrong. */
    public <T> T read(String key, Object value, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw bad(key, value, e.getMessage());
        }
    }

    /** What to throw for a value that cannot be. */
    public IllegalArgumentException bad(String key, Object value, String why) {
        return new InvalidSettingException(
                key, pid + ": " + key + " = " + (KeyCatalog.isSecret(key, value) ? "..." : value) + ": " + why);
    }
}
