package org.rmqtt.simulator.party;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Fails if a broker withdraws, disconnects a client, publishes a false will, or counts a refusal, a drop or a timeout. */
final class GuardCheck {
    /** Matches by name, so that it covers the counter of a new guard too. A refused CONNECT or SUBSCRIBE shows as a disconnect. */
    private static final Pattern GUARD_COUNTER = Pattern.compile(
            "dropped|refused|rejected|timeout|discarded|skipped|lost|publish.error|given.up|dead.letter|backpressure");

    private static final Pattern REFUSAL_COUNTER = Pattern.compile("refused|rejected|publish.error");

    private final SimCluster cluster;
    private final Set<SimClient.Visit> endedByClients = new HashSet<>();
    private final Set<String> expectedWills = new HashSet<>();
    private boolean allowsRefusals;

    GuardCheck(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** A client is about to end its connection. */
    void expectEnd(SimClient client, boolean hasWill) {
        int index = client.visits().size() - 1;
        endedByClients.add(client.visits().get(index));
        if (hasWill) {
            expectedWills.add(client.willText(index));
        }
    }

    /** The party exceeds a limit that it has configured, and that limit refuses messages. */
    void allowRefusals() {
        allowsRefusals = true;
    }

    void checkConnections(List<SimClient> clients, SimClient willMonitor) {
        for (SimNode node : cluster.nodes()) {
            if (!node.isReady() || node.broker().cluster().isWithdrawn()) {
                throw new AssertionError("withdrawal: the healthy node " + node.id() + " does not accept clients");
            }
        }
        for (SimClient client : clients) {
            for (SimClient.Visit visit : client.visits()) {
                if (visit.endMillis() != NEVER && !endedByClients.contains(visit)) {
                    throw new AssertionError("disconnect: node %d closed the connection of %s at %d ms"
                            .formatted(visit.node(), client.id(), visit.endMillis()));
                }
            }
        }
        for (String will : willMonitor.received()) {
            if (!expectedWills.contains(will)) {
                throw new AssertionError("false will: '" + will + "' was published");
            }
        }
    }

    void checkRefusal(TrackedMessage message) {
        if (message.isRefused() && !allowsRefusals) {
            throw new AssertionError("refusal: " + message + " was refused with 0x97");
        }
    }

    void checkCounters(String source, Map<String, Long> counters) {
        Map<String, Long> acted = new TreeMap<>(counters);
        acted.values().removeIf(count -> count == 0);
        // these report flow control, such as a full in-flight window; WaitCheck judges its effect
        acted.keySet().removeIf(name -> name.startsWith("throttled."));
        acted.keySet().removeIf(name -> !GUARD_COUNTER.matcher(name).find());
        acted.keySet()
                .removeIf(
                        name -> allowsRefusals && REFUSAL_COUNTER.matcher(name).find());
        if (!acted.isEmpty()) {
            throw new AssertionError("counter: " + source + " has counted " + acted);
        }
    }
}
