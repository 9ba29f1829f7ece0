package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;

/** What all nodes have answered: each an object, or a text that says why it has not. */
public record NodeAnswers(Map<Long, Object> answers) {
    private Stream<JsonElement> each(String field) {
        return answers.values().stream()
                .filter(JsonObject.class::isInstance)
                .map(answer -> ((JsonObject) answer).get(field));
    }

    /** A node of an earlier release may lack the field. */
    public Stream<JsonObject> rows(String field) {
        return each(field).filter(Objects::nonNull).flatMap(Json::rows);
    }

    public long sum(String field) {
        return each(field).mapToLong(JsonElement::getAsLong).sum();
    }

    /** The rows with the highest of some number first. */
    public List<JsonObject> highest(String field, String number, int limit) {
        return rows(field).sorted(by(number).reversed()).limit(limit).toList();
    }

    public static Comparator<JsonObject> by(String number) {
        return Comparator.comparingLong(row -> row.get(number).getAsLong());
    }

    /** An answer with some fields, and with the nodes that are missing in them. */
    public Reply reply(Object... pairs) {
        JsonObject json = Json.of(pairs);
        json.add("errors", errors());
        return Reply.json(json);
    }

    /** The same answers, with an error for one node. It is added to the error that the node has already. */
    public NodeAnswers withError(long node, String error) {
        Map<Long, Object> all = new LinkedHashMap<>(answers);
        all.put(node, all.get(node) instanceof String earlier ? error + "; " + earlier : error);
        return new NodeAnswers(all);
    }

    /** The rows of the nodes that have not answered. */
    public JsonArray errors() {
        JsonArray errors = new JsonArray();
        answers.forEach((node, answer) -> {
            if (answer instanceof String why) {
                errors.add(trouble(node, why));
            }
        });
        return errors;
    }

    /** The row of a node that has not answered. */
    public static JsonObject trouble(long node, Object why) {
        return Json.of("node_id", node, "error", why.toString());
    }
}
