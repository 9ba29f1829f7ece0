package org.rmqtt.expression;

import dev.cel.common.values.CelByteString;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The variables of one message. Each is computed at most once, when an expression first reads it. For one thread. */
public final class Variables {
    static final String ITEM = "item";
    static final String KEY = "key";

    /** Only macros can write these names, so no iteration variable hides them. */
    static final String ZONE = "@zone";

    static final String RECEIVED = "@received";

    private final Function<String, Object> source;
    private final Meter meter;
    private final Map<String, Object> known = new HashMap<>();

    /** Shared by all items of one message; null outside of an item. */
    private final Budget budget;

    /** The function supplies all variables except {@code payload}, {@code text} and {@code bytes}, and null for an unknown name. */
    public Variables(byte[] payload, Function<String, Object> metadata) {
        source = name -> compute(name, payload, metadata);
        meter = new Meter();
        budget = null;
    }

    private Variables(Variables outer, Map<String, Object> own, Budget budget) {
        source = name -> outer.find(name).orElse(null);
        meter = outer.meter;
        known.putAll(own);
        this.budget = budget;
    }

    /** These variables, with the time zone in which {@code time()} reads a time without an offset. */
    public Variables inZone(String zone) {
        return zone.isEmpty() ? this : new Variables(this, Map.of(ZONE, zone), budget);
    }

    Variables withItem(Object key, Object item, Budget shared) {
        return new Variables(this, Map.of(KEY, key, ITEM, item), shared);
    }

    Meter meter() {
        return meter;
    }

    Budget budget() {
        return budget == null ? new Budget() : budget;
    }

    Optional<Object> find(String name) {
        Object value = known.get(name);
        if (value == null) {
            try {
                value = source.apply(name);
            } catch (IllegalArgumentException e) {
                value = e;
            }
            known.put(name, value);
        }
        if (value instanceof IllegalArgumentException failure) {
            throw failure;
        }
        return Optional.ofNullable(value);
    }

    private Object compute(String name, byte[] payload, Function<String, Object> metadata) {
        return switch (name) {
            case "bytes" -> CelByteString.of(payload);
            case "text" ->
                Values.decode(payload)
                        .orElseThrow(() -> new IllegalArgumentException("the payload is not valid UTF-8"));
            case "payload" -> PayloadParser.parse((String) find("text").orElseThrow(), meter);
            case ZONE -> "";
            case RECEIVED -> metadata.apply("timestamp");
            default -> metered(metadata.apply(name));
        };
    }

    private Object metered(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> entries = new LinkedHashMap<>();
            map.forEach((key, entry) -> entries.put((String) key, entry));
            return new PayloadMap(entries, meter);
        }
        return value instanceof List<?> list ? new PayloadList(list, meter) : value;
    }
}
