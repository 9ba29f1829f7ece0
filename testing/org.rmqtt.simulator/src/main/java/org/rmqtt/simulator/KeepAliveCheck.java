package org.rmqtt.simulator;

import java.util.List;
import java.util.Optional;
import org.rmqtt.simulator.world.SimClient;

/** Checks that a healthy broker closes a silent connection after one and a half times its Keep Alive [MQTT5-3.1.2-22]. */
final class KeepAliveCheck {
    /** The broker inspects its connections once a second, and the last packet takes time to arrive. */
    private static final long TOLERANCE_MILLIS = 1500;

    /** How long the end of a connection waits for messages that a full queue or disk blocks. */
    private static final long HELD_MILLIS = 5000;

    private KeepAliveCheck() {}

    /** This includes publishers whose packets are held by backpressure. */
    static Optional<String> violation(List<SimClient> clients, Timeline timeline, long rejoinPauseMillis) {
        return clients.stream()
                .filter(client -> client.keepAliveMillis() > 0)
                .flatMap(client -> client.visits().stream()
                        .filter(visit -> isOverdue(client, visit, timeline, rejoinPauseMillis))
                        .map(visit -> "no Keep Alive timeout: %s has been silent on node %d since %d ms"
                                .formatted(client.id(), visit.node(), visit.endMillis())))
                .findFirst();
    }

    private static boolean isOverdue(
            SimClient client, SimClient.Visit visit, Timeline timeline, long rejoinPauseMillis) {
        long deadline = visit.endMillis()
                + client.keepAliveMillis() * 3 / 2
                + TOLERANCE_MILLIS
                + (client.publications().isEmpty() ? 0 : HELD_MILLIS);
        return visit.isAccepted()
                && deadline < Math.min(visit.brokerEndMillis(), timeline.now())
                && timeline.isSteady(visit.endMillis() - rejoinPauseMillis, deadline)
                && !timeline.has(Timeline.Event.LOST_PROPOSAL, visit.node(), visit.endMillis(), deadline)
                && !timeline.has(Timeline.Event.FAILURE, visit.node(), visit.startMillis(), deadline);
    }
}
