package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.expression.Expression;
import org.rmqtt.expression.Values;
import org.rmqtt.expression.Variables;

/** The expressions of one entry. A message that does not fit causes an {@link IllegalArgumentException} that names the key. Thread-safe. */
public final class Mapping {
    /** That of an entry without expressions. */
    public static final Mapping NONE = new Mapping();

    private final Map<String, Expression> values = new LinkedHashMap<>();
    private final String conditionKey;
    private final Expression condition;
    private final String payloadKey;

    private Mapping() {
        conditionKey = "";
        condition = null;
        payloadKey = "";
    }

    private Mapping(Table entry, List<String> keys) {
        boolean isEgress = entry.declares("local.when");
        conditionKey = isEgress ? "local.when" : "remote.when";
        payloadKey = isEgress ? "remote.payload" : "local.payload";
        condition = entry.has(conditionKey) ? Expression.condition(entry.text(conditionKey)) : null;
        for (String key : Stream.concat(Stream.of(payloadKey), keys.stream()).toList()) {
            if (entry.has(key)) {
                values.put(key, new Expression(entry.text(key)));
            }
            entry.below(key).forEach((name, source) -> values.put(key + "." + name, new Expression(source)));
        }
    }

    /** Compiles an entry's condition and payload, and the expressions at or below further keys. */
    public static Mapping of(Table entry, String... keys) {
        Mapping mapping = new Mapping(entry, List.of(keys));
        return mapping.condition == null && mapping.values.isEmpty() ? NONE : mapping;
    }

    static Variables variables(Message message) {
        return new Variables(message.payload(), name -> switch (name) {
            case "topic" -> message.topic();
            case "levels" -> List.of(message.topic().split("/", -1));
            case "clientid" -> Objects.requireNonNullElse(message.origin().clientId(), "");
            case "username" -> Objects.requireNonNullElse(message.origin().username(), "");
            case "qos" -> Long.valueOf(message.qos().value());
            case "retain" -> message.retain();
            case "timestamp" -> Instant.ofEpochMilli(message.createdMillis());
            case "properties" -> properties(message);
            default -> null;
        });
    }

    private static Map<String, String> properties(Message message) {
        Map<String, String> properties = new LinkedHashMap<>();
        Labels.properties(message, message.properties().contentType(), properties::put);
        message.properties().userProperties().forEach(user -> properties.putIfAbsent(user.name(), user.value()));
        return properties;
    }

    /** The results by key; null if the condition is false. */
    Map<String, Object> evaluate(Variables variables) {
        String key = conditionKey;
        try {
            if (condition != null && !condition.test(variables)) {
                return null;
            }
            Map<String, Object> results = new HashMap<>();
            for (Map.Entry<String, Expression> value : values.entrySet()) {
                key = value.getKey();
                results.put(key, value.getValue().evaluate(variables));
            }
            return results;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage());
        }
    }

    /** The message with the payload among the results, if there is one. */
    Message reshape(Message message, Map<String, Object> results) {
        if (!results.containsKey(payloadKey)) {
            return message;
        }
        Object value = results.get(payloadKey);
        MessageProperties had = message.properties();
        return message.withPayload(
                        value instanceof byte[] bytes
                                ? bytes
                                : (value == null ? "null" : Values.text(value)).getBytes(UTF_8))
                .withProperties(new MessageProperties(
                        false,
                        had.expirySeconds(),
                        value instanceof Values.Json ? "application/json" : null,
                        had.responseTopic(),
                        had.correlationData(),
                        had.userProperties()));
    }
}
