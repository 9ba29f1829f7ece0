package org.rmqtt.http.api.watch;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeQueries;

/** Asks the other nodes for their time, and tells them of tokens that they have missed. Thread-safe; it never waits for one. */
public final class PeerWatch {
    private static final long CLOCK_MILLIS = 2000;

    private final NodeQueries queries;
    private final Tokens tokens;
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();
    private final Map<Long, Finding> found = new ConcurrentSkipListMap<>();

    public PeerWatch(NodeQueries queries, Tokens tokens) {
        this.queries = queries;
        this.tokens = tokens;
        queries.offerAtOnce("clock", with -> Json.of("millis", System.currentTimeMillis(), "tokens", tokens.digest()));
    }

    /** What the answers so far say. Of the nodes that reach each other only the first tells it. */
    public List<Finding> look() {
        List<Long> nodes = queries.nodes();
        found.keySet().retainAll(nodes);
        nodes.stream().filter(node -> node != queries.self() && asked.add(node)).forEach(this::ask);
        Map<Long, Finding> now = new TreeMap<>(found);
        boolean isFirst = nodes.stream()
                .allMatch(node -> node >= queries.self()
                        || now.containsKey(node) && now.get(node).kind().equals("node"));
        return isFirst ? List.copyOf(now.values()) : List.of();
    }

    private void ask(long node) {
        long sent = System.currentTimeMillis();
        queries.ask(node, "clock")
                .thenApply(JsonElement::getAsJsonObject)
                .thenApply(answer -> {
                    if (!answer.get("tokens").getAsString().equals(tokens.digest())) {
                        queries.ask(node, "tokens", Json.of("tokens", tokens.all()));
                    }
                    return clock(node, sent, answer.get("millis").getAsLong(), System.currentTimeMillis());
                })
                // an older release knows only this question
                .exceptionallyCompose(failure -> queries.ask(node, "broker").thenApply(answer -> Optional.empty()))
                .exceptionally(failure -> Optional.of(unresponsive(node)))
                .thenAccept(finding -> {
                    found.compute(node, (same, before) -> finding.orElse(null));
                    asked.remove(node);
                });
    }

    private Finding unresponsive(long node) {
        String route = queries.address(node)
                .map(address -> ": requests from node " + queries.self() + " to its node port " + address
                        + " fail, or its rmqtt-http-api is stopped")
                .orElse("");
        return new Finding(AlarmKind.NODE, String.valueOf(node), "node " + node + " is not responding" + route);
    }

    /** The other clock was read at some time between question and answer, so a slow answer is no difference. */
    static Optional<Finding> clock(long node, long sent, long theirs, long received) {
        long least = Math.max(theirs - received, sent - theirs);
        return least < CLOCK_MILLIS
                ? Optional.empty()
                : Optional.of(new Finding(
                        AlarmKind.CLOCK,
                        String.valueOf(node),
                        "the clock of node " + node + " is " + least / 1000 + " s "
                                + (theirs > received ? "ahead" : "behind")));
    }
}
