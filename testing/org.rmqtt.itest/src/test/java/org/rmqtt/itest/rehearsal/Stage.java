package org.rmqtt.itest.rehearsal;

import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** What steps act on. */
record Stage(Site site, Fleet fleet, Model model, Bystander bystander, Random random) {
    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Node anyNode() {
        return pick(site.nodes);
    }

    /** A node's own row of {@code GET /cluster}. */
    JsonObject view(Node node) throws Exception {
        JsonPrimitive id = new JsonPrimitive(node.id());
        return node.call("GET", "/cluster", null).json().getAsJsonArray().asList().stream()
                .filter(row -> row instanceof JsonObject view && id.equals(view.get("node_id")))
                .findFirst()
                .orElseThrow()
                .getAsJsonObject();
    }

    Node leader() {
        return until(
                        "a node leads",
                        () -> {
                            for (Node node : site.nodes) {
                                if (view(node).get("leader_id").getAsLong() == node.id()) {
                                    return Optional.of(node);
                                }
                            }
                            return Optional.<Node>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    Node otherThan(Node excluded) {
        return pick(site.nodes.stream().filter(node -> !node.equals(excluded)).toList());
    }

    /** A value that no step has used yet, in all likelihood. */
    int freshNumber() {
        return random.nextInt(10_000, 60_000);
    }
}
