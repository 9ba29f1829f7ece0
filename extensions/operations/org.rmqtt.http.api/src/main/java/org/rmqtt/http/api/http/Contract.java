package org.rmqtt.http.api.http;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What an endpoint takes and gives, and who may call it, as {@code operations.properties} has it.
 *
 * @param body a type of {@link OpenApiSchemas}, {@code jar}, or null
 * @param answer such a type, or {@code plain} or {@code zip}
 * @param statuses beyond those that every endpoint has
 * @param required the query parameters that must be there
 */
record Contract(Scope scope, String body, String answer, List<String> statuses, List<String> required) {
    static final String JAR_TYPE = "application/java-archive";

    private static final Map<String, Contract> ALL = OpenApiSchemas.read("operations.properties").entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, line -> parse(line.getValue())));

    static Contract of(Endpoint endpoint) {
        return Objects.requireNonNull(ALL.get(endpoint.name()), endpoint.name());
    }

    boolean acceptsJar() {
        return "jar".equals(body);
    }

    private static Contract parse(String line) {
        List<String> words = List.of(line.split("\\s+"));
        Map<Boolean, List<String>> rest =
                words.stream().skip(3).collect(Collectors.partitioningBy(word -> Character.isDigit(word.charAt(0))));
        return new Contract(
                Scope.of(words.get(0)),
                words.get(1).equals("-") ? null : words.get(1),
                words.get(2),
                rest.get(true),
                rest.get(false));
    }
}
