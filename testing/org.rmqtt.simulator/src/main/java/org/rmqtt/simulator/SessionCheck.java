package org.rmqtt.simulator;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.List;
import java.util.Optional;
import org.rmqtt.simulator.Timeline.Event;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Visit;

/** Checks Session Present: a session lasts for its expiry interval, and not much longer. */
final class SessionCheck {
    private static final long EXPIRY_TOLERANCE_MILLIS = 1500;

    private final Timeline timeline;

    SessionCheck(Timeline timeline) {
        this.timeline = timeline;
    }

    Optional<String> violation(SimClient client) {
        List<Visit> visits = client.visits();
        int previous = -1;
        for (int i = 0; i < visits.size(); i++) {
            Visit visit = visits.get(i);
            if (!visit.isAccepted()) {
                continue;
            }
            if (previous >= 0
                    && !visit.isSessionPresent()
                    && isEarly(client, visits.get(previous), visit)
                    && !mayNotBePersisted(client, visits.get(previous).session())) {
                return Optional.of("lost session: " + client.id() + " got Session Present 0 on connection " + i);
            }
            if (visit.isSessionPresent()
                    && (client.isClean()
                            || (i > 0
                                    && previous == i - 1
                                    && isLate(client, visits.get(previous), visit)
                                    && !isOvertaken(client, previous, visit.connAckMillis())))) {
                return Optional.of("expired session: " + client.id() + " got Session Present 1 on connection " + i);
            }
            previous = i;
        }
        return Optional.empty();
    }

    /** On a single node, a session is durable from its first SUBACK. Without one, CONNACK does not wait for the disk. */
    private boolean mayNotBePersisted(SimClient client, int session) {
        Visit first = client.visits().stream()
                .filter(visit -> visit.isAccepted() && visit.session() == session)
                .findFirst()
                .orElseThrow();
        return timeline.isStandalone()
                && client.subscriptionHistory().stream()
                        .noneMatch(period -> period.session() == session && period.subAckMillis() != NEVER)
                && timeline.has(
                        Event.FAILURE, first.node(), first.startMillis(), timeline.settledAfter(first.connAckMillis()));
    }

    private boolean isEarly(SimClient client, Visit before, Visit next) {
        long start = wasNeverPersisted(timeline, before) ? 0 : earliestEnd(timeline, before);
        return next.connAckMillis() < start + client.sessionExpiryMillis();
    }

    /**
     * The cluster ends a connection when it declares its node down, which neither end of the connection may notice. A single node that
     * crashes dates the end back to its last heartbeat in the journal, also if only the client has dropped the connection.
     */
    static long earliestEnd(Timeline timeline, Visit visit) {
        long until = visit.brokerEndMillis() == NEVER ? NEVER : timeline.settledAfter(visit.brokerEndMillis());
        return timeline.has(Event.FAILURE, visit.node(), visit.startMillis(), until)
                ? visit.startMillis()
                : visit.endMillis();
    }

    /** A single node accepts a client while its storage is full. If it fails before there is room, its disk has the earlier state. */
    static boolean wasNeverPersisted(Timeline timeline, Visit visit) {
        long accepted = visit.connAckMillis();
        return visit.metFullStorage()
                && timeline.has(Event.FAILURE, visit.node(), accepted, timeline.settledAfter(accepted));
    }

    /** The end of the connection and the expiry are commands, so a proposal that a fault has lost delays them. */
    private boolean isLate(SimClient client, Visit before, Visit next) {
        long due = before.brokerEndMillis() + client.sessionExpiryMillis();
        return next.startMillis() > due + EXPIRY_TOLERANCE_MILLIS
                && timeline.isSteady(before.brokerEndMillis(), next.startMillis())
                && !timeline.has(
                        Event.LOST_PROPOSAL, before.node(), before.brokerEndMillis(), due + EXPIRY_TOLERANCE_MILLIS);
    }

    /** Whether a broker has handled an earlier CONNECT of the client after the one at an index, and may have taken that for a reconnect. */
    static boolean isOvertaken(SimClient client, int index, long untilMillis) {
        long read = client.visits().get(index).connectReadMillis();
        return client.visits().stream()
                .limit(index)
                .anyMatch(earlier -> earlier.handledMillis() >= read
                        && earlier.handledMillis() <= untilMillis
                        && !earlier.isAccepted());
    }
}
