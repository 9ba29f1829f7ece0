package org.rmqtt.http.api;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Asks the other nodes for their time, and tells them of tokens that they have missed. Thread-safe; it never waits for one. */
final class PeerWatch {
    private static final long CLOCK_MILLIS = 2000;

    private final NodeQueries fleet;
    private final Tokens tokens;
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();
    private final Map<Long, Finding> found = new ConcurrentSkipListMap<>();

    PeerWatch(NodeQueries fleet, Tokens tokens) {
        this.fleet = fleet;
        this.tokens = tokens;
        fleet.offerAtOnce("clock", with -> Json.of("millis", System.currentTimeMillis(), "tokens", tokens.digest()));
    }

    /** What the answers so far say. Of the nodes that reach each other only the first tells it. */
    List<Finding> look() {
        List<Long> nodes = fleet.nodes();
        found.keySet().retainAll(nodes);
        nodes.stream().filter(node -> node != fleet.self() && asked.add(node)).forEach(this::ask);
        Map<Long, Finding> now = new TreeMap<>(found);
        boolean isFirst = nodes.stream()
                .allMatch(node -> node >= fleet.self()
                        || now.containsKey(node) && now.get(node).kind().equals("node"));
        return isFirst ? List.copyOf(now.values()) : List.of();
    }

    private void ask(long node) {
        long sent = System.currentTimeMillis();
        fleet.ask(node, "clock")
                .thenApply(JsonElement::getAsJsonObject)
                .thenApply(answer -> {
                    if (!answer.get("tokens").getAsString().equals(tokens.digest())) {
                        fleet.ask(node, "tokens", Json.of("tokens", tokens.all()));
                    }
                    return clock(node, sent, answer.get("millis").getAsLong(), System.currentTimeMillis());
                })
                // an older release knows only this question
                .exceptionallyCompose(failure -> fleet.ask(node, "broker").thenApply(answer -> Optional.empty()))
                .exceptionally(failure ->
                        Optional.of(new Finding("node", String.valueOf(node), "node " + node + " does not answer")))
                .thenAccept(finding -> {
                    found.compute(node, (same, before) -> finding.orElse(null));
                    asked.remove(node);
                });
    }

    /** The other clock was read at some time between question and answer, so a slow answer is no difference. */
    static Optional<Finding> clock(long node, long sent, long theirs, long received) {
        long least = Math.max(theirs - received, sent - theirs);
        return least < CLOCK_MILLIS
                ? Optional.empty()
                : Optional.of(new Finding(
                        "clock",
                        String.valueOf(node),
                        "the clock of node " + node + " is " + least / 1000 + " s "
                                + (theirs > received ? "ahead" : "behind")));
    }
}
