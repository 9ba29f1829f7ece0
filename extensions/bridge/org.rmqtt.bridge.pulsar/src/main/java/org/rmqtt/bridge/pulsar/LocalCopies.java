package org.rmqtt.bridge.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.settings.Placeholders;

/** What one entry makes of a message of Pulsar: its topics here, and the part of its payload. */
final class LocalCopies {
    private static final String PAYLOAD = "remote.payload.";
    private static final String PROPERTY = "remote.properties.";
    private static final int MOST_COPIES = 10_000;
    private static final Gson JSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    private final Table entry;
    private final List<Placeholders> topics;

    LocalCopies(Table entry) {
        this.entry = entry;
        topics = Stream.of("local.topic", "local.topics")
                .flatMap(key -> entry.texts(key).stream())
                .map(Placeholders::new)
                .toList();
    }

    /**
     * Publishes the copies.
     *
     * @throws IllegalArgumentException if there is none
     */
    void publish(Arrival arrival, Inlet inlet) throws InterruptedException, ExecutionException {
        if (isUnwanted(arrival)) {
            return;
        }
        JsonElement json = entry.text("remote.payload_format").equals("json") ? parse(arrival.payload()) : null;
        List<String> names = topics.stream()
                .flatMap(topic -> names(topic, arrival, json))
                .limit(MOST_COPIES + 1)
                .toList();
        if (names.isEmpty() || names.size() > MOST_COPIES) {
            throw new IllegalArgumentException("it maps to no local topic, or to more than " + MOST_COPIES);
        }
        if (json != null) {
            Stream.of("qos", "retain")
                    .forEach(field -> at(json, field).ifPresent(value -> arrival.header(field, text(value))));
            if (entry.has("remote.payload_path")) {
                arrival.payload(at(json, entry.text("remote.payload_path"))
                        .map(LocalCopies::text)
                        .orElse("")
                        .getBytes(UTF_8));
            }
        }
        QoS qos = Stream.concat(
                        arrival.qos().stream(),
                        Stream.ofNullable(entry.number("local.qos")).map(QoS::of))
                .reduce(QoS::min)
                .orElse(QoS.AT_LEAST_ONCE);
        for (String name : isUnwanted(arrival) ? List.<String>of() : names) {
            inlet.take(
                    arrival,
                    inlet.mapping(entry),
                    name,
                    qos,
                    arrival.retain().orElse(Boolean.TRUE.equals(entry.flag("local.retain"))));
            inlet.awaitRoom();
        }
    }

    private boolean isUnwanted(Arrival arrival) {
        return arrival.payload().length == 0 && !entry.flag("local.allow_empty_forward");
    }

    private static JsonElement parse(byte[] payload) {
        try {
            return JSON.fromJson(new String(payload, UTF_8), JsonElement.class);
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("its payload is not valid JSON", e);
        }
    }

    /** None if a placeholder has no value; one for each place if there are lists. */
    private static Stream<String> names(Placeholders topic, Arrival arrival, JsonElement json) {
        Map<String, List<String>> values = new HashMap<>();
        topic.names().forEach(name -> values.put(name, values(name, arrival, json)));
        int count = values.values().stream()
                .mapToInt(List::size)
                .filter(size -> size != 1)
                .min()
                .orElse(1);
        return IntStream.range(0, count)
                .mapToObj(i -> topic.fill(
                        name -> values.get(name).get(i % values.get(name).size())));
    }

    private static List<String> values(String name, Arrival arrival, JsonElement json) {
        if (name.startsWith(PAYLOAD)) {
            return at(json, name.substring(PAYLOAD.length())).stream()
                    .flatMap(value -> value.isJsonArray() ? value.getAsJsonArray().asList().stream() : Stream.of(value))
                    .map(LocalCopies::text)
                    .toList();
        }
        if (name.startsWith(PROPERTY)) {
            arrival.used(name.substring(PROPERTY.length()));
        }
        return arrival.value(name).isEmpty() ? List.of() : List.of(arrival.value(name));
    }

    /** By a JSON pointer whose first slash may be missing. */
    private static Optional<JsonElement> at(JsonElement json, String pointer) {
        JsonElement found = json;
        for (String step : pointer.replaceFirst("^/", "").split("/")) {
            if (found instanceof JsonObject object) {
                found = object.get(step.replace("~1", "/").replace("~0", "~"));
            } else if (found instanceof JsonArray list
                    && step.matches("\\d{1,9}")
                    && Integer.parseInt(step) < list.size()) {
                found = list.get(Integer.parseInt(step));
            } else {
                found = null;
            }
        }
        return Optional.ofNullable(found).filter(value -> !value.isJsonNull());
    }

    private static String text(JsonElement value) {
        return value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }
}
