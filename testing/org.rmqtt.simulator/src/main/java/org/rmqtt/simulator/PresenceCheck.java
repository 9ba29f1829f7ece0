package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerEvent.ClientConnected;
import org.rmqtt.api.event.BrokerEvent.ClientDisconnected;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A service that follows the presence events of all nodes, as the manual describes it. It fails the run if a node's events are out of order. */
public final class PresenceCheck {
    private static final String[] TYPES = {
        "ClientConnected", "ClientDisconnected", "SessionCreated", "SessionTerminated"
    };

    private final SimCluster cluster;
    private final Map<String, Status> statuses = new HashMap<>();
    private final List<BrokerEvent> events = new ArrayList<>();

    /** The clients that a node has reported while it was outside its cluster, where only clocks order the connections. */
    private final Set<String> unordered = new HashSet<>();

    private record Status(long number, boolean isOnline) {}

    /** Listens to each process that starts from now on. */
    public PresenceCheck(SimCluster cluster) {
        this.cluster = cluster;
        cluster.observeBrokers(this::listen);
    }

    private void listen(SimNode node) {
        Broker broker = node.broker();
        Map<String, Status> own = new HashMap<>();
        broker.events()
                .append(
                        event -> {
                            events.add(event);
                            if (cluster.nodes().size() > 1 && !broker.cluster().isMember()) {
                                unordered.add(event.clientId());
                            }
                            onEvent(own, event);
                        },
                        TYPES);
    }

    private void onEvent(Map<String, Status> own, BrokerEvent event) {
        Status last = own.getOrDefault(event.clientId(), new Status(0, false));
        switch (event) {
            case ClientConnected connected -> {
                require(!last.isOnline(), "connected twice", event);
                require(connected.connectionNumber() > last.number(), "the number has not grown", event);
                own.put(event.clientId(), merge(event, new Status(connected.connectionNumber(), true)));
            }
            case ClientDisconnected ended -> {
                Status status = merge(event, new Status(ended.connectionNumber(), false));
                if (ended.failedNode() == 0) {
                    require(
                            last.equals(new Status(ended.connectionNumber(), true)),
                            "disconnected, but not connected",
                            event);
                    own.put(event.clientId(), status);
                }
            }
            default -> require(!last.isOnline(), "a session begins or ends during a connection", event);
        }
    }

    private Status merge(BrokerEvent event, Status status) {
        cluster.note("PRESENCE " + event.clientId() + " " + status);
        statuses.merge(
                event.clientId(),
                status,
                (old, next) -> next.number() > old.number() || (next.number() == old.number() && !next.isOnline())
                        ? next
                        : old);
        return status;
    }

    private void require(boolean condition, String problem, BrokerEvent event) {
        if (!condition) {
            cluster.scheduler().fail(new AssertionError("presence: " + problem + ": " + event));
        }
    }

    /** What the service concludes from the events so far. */
    public boolean isOnline(String clientId) {
        return statuses.containsKey(clientId) && statuses.get(clientId).isOnline();
    }

    /** The events of a client from all nodes, in the order of their arrival. */
    public List<BrokerEvent> eventsOf(String clientId) {
        return events.stream()
                .filter(event -> event.clientId().equals(clientId))
                .toList();
    }

    /** In a quiet cluster, no connected client counts as offline. */
    Optional<String> violation(List<SimClient> clients) {
        return clients.stream()
                .filter(client -> client.isConnected() && !client.isBrokerSilent() && !unordered.contains(client.id()))
                .filter(client -> !isOnline(client.id()))
                .findFirst()
                .map(client ->
                        "presence: " + client.id() + " is connected, but reported as " + statuses.get(client.id()));
    }
}
