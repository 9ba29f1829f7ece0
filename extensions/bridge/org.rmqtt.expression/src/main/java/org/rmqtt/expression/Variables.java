package org.rmqtt.expression;

import dev.cel.common.values.CelByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The variables of one message. Each is computed at most once, when an expression first reads it. For one thread. */
public final class Variables {
    private final byte[] payload;
    private final Function<String, Object> metadata;
    private final Map<String, Object> known = new HashMap<>();

    /** The function supplies all variables except {@code payload}, {@code text} and {@code bytes}, and null for an unknown name. */
    public Variables(byte[] payload, Function<String, Object> metadata) {
        this.payload = payload;
        this.metadata = metadata;
    }

    Optional<Object> find(String name) {
        Object value = known.get(name);
        if (value == null) {
            try {
                value = compute(name);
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

    private Object compute(String name) {
        return switch (name) {
            case "bytes" -> CelByteString.of(payload);
            case "text" ->
                Values.decode(payload)
                        .orElseThrow(() -> new IllegalArgumentException("the payload is not valid UTF-8"));
            case "payload" -> PayloadParser.parse((String) find("text").orElseThrow());
            default -> metadata.apply(name);
        };
    }
}
