package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.expression.Expression;
import org.rmqtt.expression.Values;
import org.rmqtt.expression.Variables;

/** The expressions of one entry. A message that does not fit causes an {@link IllegalArgumentException} that names the key. Thread-safe. */
public final class Mapping {
    /** That of an entry without expressions. */
    public static final Mapping NONE = new Mapping();

    private static final int MAX_ROWS_LENGTH = 16 << 20;

    /** The key whose expression yields the items that become one row each. */
    public static final String FOR_EACH = "local.for_each";

    /** The key with the zone of times that have no offset. */
    public static final String TIME_ZONE = "local.time_zone";

    private final Map<String, Expression> values = new LinkedHashMap<>();
    private final String conditionKey;
    private final Expression condition;
    private final String payloadKey;
    private int entry = -1;
    private final Expression forEach;
    private final String zone;

    private Mapping() {
        conditionKey = "";
        condition = null;
        payloadKey = "";
        forEach = null;
        zone = "";
    }

    private Mapping(Table entry, List<String> keys) {
        this.entry = Integer.parseInt(entry.path().replaceFirst(".*\\.(\\d+)\\.$", "$1"));
        boolean isEgress = entry.declares("local.when");
        conditionKey = isEgress ? "local.when" : "remote.when";
        payloadKey = isEgress ? "remote.payload" : "local.payload";
        condition = entry.has(conditionKey) ? Expression.condition(entry.text(conditionKey)) : null;
        forEach = entry.has(FOR_EACH) ? Expression.collection(entry.text(FOR_EACH)) : null;
        zone = entry.has(TIME_ZONE) ? entry.text(TIME_ZONE) : "";
        for (String key : Stream.concat(Stream.of(payloadKey), keys.stream()).toList()) {
            if (entry.has(key)) {
                values.put(key, new Expression(entry.text(key), forEach != null));
            }
            entry.below(key)
                    .forEach((name, source) -> values.put(key + "." + name, new Expression(source, forEach != null)));
        }
    }

    /** Compiles an entry's condition and payload, and the expressions at or below further keys. */
    public static Mapping of(Table entry, String... keys) {
        Mapping mapping = new Mapping(entry, List.of(keys));
        return mapping.condition == null && mapping.values.isEmpty() ? NONE : mapping;
    }

    /** The index of its entry; -1 for {@link #NONE}. */
    int entry() {
        return entry;
    }

    boolean hasItems() {
        return forEach != null;
    }

    static Variables variables(Message message) {
        return new Variables(message.payload(), name -> switch (name) {
            case "topic" -> message.topic();
            case "levels" -> List.of(message.topic().split("/", -1));
            case "clientid" -> Objects.requireNonNullElse(message.origin().clientId(), "");
            case "username" -> Objects.requireNonNullElse(message.origin().username(), "");
            case "qos" -> Long.valueOf(message.qos().value());
            case "retain" -> message.retain();
            case "timestamp" -> BrokerTime.toInstant(message.createdMillis());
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

    /** The results by key; null if the condition is false or there are no items. The results of items come from {@link #rows}. */
    Map<String, Object> evaluate(Variables message) {
        Variables variables = message.inZone(zone);
        if (condition != null && !named(conditionKey, () -> condition.test(variables))) {
            return null;
        }
        if (forEach == null) {
            return results(variables);
        }
        return named(FOR_EACH, () -> forEach.items(variables)).isEmpty() ? null : Map.of();
    }

    /**
     * The results for each item, or else the one result of {@link #evaluate}. Rows can be a hundred times larger than their payload, so they
     * are computed when a link asks for them, and not for a whole in-flight window.
     */
    List<Map<String, Object>> rows(Message message, Map<String, Object> evaluated) {
        if (forEach == null) {
            return List.of(evaluated);
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        long length = 0;
        for (Variables item :
                named(FOR_EACH, () -> forEach.items(variables(message).inZone(zone)))) {
            Map<String, Object> row = named("item " + rows.size(), () -> results(item));
            length += row.values().stream().mapToLong(Values::length).sum();
            checkRowsLength(length);
            rows.add(row);
        }
        return rows;
    }

    /** Throws if the rows of one message have too many characters in all. */
    public static void checkRowsLength(long length) {
        if (length > MAX_ROWS_LENGTH) {
            throw new IllegalArgumentException(FOR_EACH + ": the results of all items are larger than 16 MB");
        }
    }

    private Map<String, Object> results(Variables variables) {
        Map<String, Object> results = new HashMap<>();
        values.forEach((key, value) -> results.put(key, named(key, () -> value.evaluate(variables))));
        return results;
    }

    private static <T> T named(String name, Supplier<T> evaluation) {
        try {
            return evaluation.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage());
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
                                : (value == null || value instanceof Number ? Values.json(value) : Values.text(value))
                                        .getBytes(UTF_8))
                .withProperties(new MessageProperties(
                        false,
                        had.expirySeconds(),
                        value instanceof Values.Json ? "application/json" : null,
                        had.responseTopic(),
                        had.correlationData(),
                        had.userProperties()));
    }
}
