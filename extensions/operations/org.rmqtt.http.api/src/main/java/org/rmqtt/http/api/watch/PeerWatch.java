package org.rmqtt.http.api.watch;

import com.google.gson.JsonElement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeQueries;

/** Asks the other nodes for their time, and tells them of tokens that they have missed. Thread-safe; it never waits for one. */
public final class PeerWatch implements AlarmSource {
    private static final long CLOCK_MILLIS = 2000;

    private final NodeQueries queries;
    private final Tokens tokens;
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();
    private final Map<Long, Condition> found = new ConcurrentSkipListMap<>();
    private final Map<Long, Skew> skews = new ConcurrentHashMap<>();

    /** The bounds of how far a node's clock is ahead of this node's, in milliseconds. */
    record Skew(long min, long max) {
        static final Skew NONE = new Skew(0, 0);

        /** The other clock was read at some time between question and answer, so a slow answer is no difference. */
        static Skew of(long sent, long theirs, long received) {
            return new Skew(theirs - Math.max(sent, received), theirs - Math.min(sent, received));
        }

        long estimate() {
            return (min + max) / 2;
        }
    }

    public PeerWatch(NodeQueries queries, Tokens tokens) {
        this.queries = queries;
        this.tokens = tokens;
        queries.offerAtOnce("clock", with -> Json.of("millis", System.currentTimeMillis(), "tokens", tokens.digest()));
    }

    /** What the answers so far say. Of the nodes that reach each other only the first tells it. */
    @Override
    public List<Condition> conditions() {
        List<Long> nodes = queries.nodes();
        found.keySet().retainAll(nodes);
        skews.keySet().retainAll(nodes);
        nodes.stream().filter(node -> node != queries.self() && asked.add(node)).forEach(this::ask);
        Map<Long, Condition> now = new TreeMap<>(found);
        boolean isFirst = nodes.stream().allMatch(node -> node >= queries.self() || now.containsKey(node));
        clocks(queries.self(), skews).forEach(now::putIfAbsent);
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
                    return Optional.of(Skew.of(sent, answer.get("millis").getAsLong(), System.currentTimeMillis()));
                })
                // a node whose HTTP API is starting may answer only this question
                .exceptionallyCompose(failure -> queries.ask(node, "broker").thenApply(answer -> Optional.empty()))
                .whenComplete((skew, failure) -> {
                    skews.compute(node, (same, before) -> failure == null ? skew.orElse(null) : null);
                    found.compute(node, (same, before) -> failure == null ? null : unresponsive(node));
                    asked.remove(node);
                });
    }

    private Condition unresponsive(long node) {
        String route = queries.address(node)
                .map(address -> ": requests from node " + queries.self() + " to its node port " + address
                        + " fail, or its rmqtt-http-api is stopped")
                .orElse("");
        return new Condition(AlarmKind.NODE, String.valueOf(node), "node " + node + " is not responding" + route);
    }

    /** By node, the clocks that differ from the median. Of two in the middle, the median is the one nearer to this node's clock. */
    static Map<Long, Condition> clocks(long self, Map<Long, Skew> others) {
        Map<Long, Skew> all = new TreeMap<>(others);
        all.put(self, Skew.NONE);
        List<Skew> sorted = all.values().stream()
                .sorted(Comparator.comparingLong(Skew::estimate))
                .toList();
        Skew lower = sorted.get((sorted.size() - 1) / 2);
        Skew upper = sorted.get(sorted.size() / 2);
        Skew median = Math.abs(lower.estimate()) <= Math.abs(upper.estimate()) ? lower : upper;
        Map<Long, Condition> findings = new TreeMap<>();
        all.forEach((node, skew) -> {
            long ahead = skew.min() - median.max();
            long least = Math.max(ahead, median.min() - skew.max());
            if (least >= CLOCK_MILLIS) {
                String text =
                        "the clock of node " + node + " is " + least / 1000 + " s " + (ahead > 0 ? "ahead" : "behind");
                findings.put(node, new Condition(AlarmKind.CLOCK, String.valueOf(node), text));
            }
        });
        return findings;
    }
}
