package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * Merges the rows that the nodes report for the same bridge or queue. A merged row lists the original ones in {@code nodes}.
 *
 * @param key identifies what a row describes
 * @param precedence the first row in this order provides the fields that are not numbers
 * @param maxima the numbers that are merged by their maximum; all others are added
 */
record NodeRows(Function<JsonObject, String> key, Comparator<JsonObject> precedence, Set<String> maxima) {

    /** The merged rows in the order of their keys, without the nodes that did not respond. */
    List<JsonObject> merge(Map<Long, Object> responses) {
        return responses.values().stream()
                .flatMap(response -> response instanceof JsonArray rows ? Json.rows(rows) : Stream.empty())
                .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(this::sum)
                .toList();
    }

    private JsonObject sum(List<JsonObject> nodes) {
        JsonObject sum = Collections.min(nodes, precedence).deepCopy();
        sum.remove("node_id");
        for (Map.Entry<String, JsonElement> field : sum.entrySet()) {
            if (field.getValue() instanceof JsonPrimitive value && value.isNumber()) {
                field.setValue(new JsonPrimitive(nodes.stream()
                        .filter(node -> node.get(field.getKey()) instanceof JsonPrimitive)
                        .mapToLong(node -> node.get(field.getKey()).getAsLong())
                        .reduce(0, maxima.contains(field.getKey()) ? Math::max : Long::sum)));
            }
        }
        sum.add("nodes", Json.array(nodes));
        return sum;
    }

    /** Sends a request to each of these nodes, and adds the counts that they return. */
    static CompletionStage<Long> total(NodeQueries queries, List<Long> nodes, String what, JsonObject with) {
        CompletionStage<Long> none = CompletableFuture.completedFuture(0L);
        return nodes.stream()
                .map(node -> queries.ask(node, what, with).thenApply(JsonElement::getAsLong))
                .reduce(none, (one, other) -> one.thenCombine(other, Long::sum));
    }
}
