package org.rmqtt.simulator;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rmqtt.simulator.Timeline.Event;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Visit;

/** Checks that a will is published if its connection has broken, but not after DISCONNECT or a reconnect within its delay. */
final class WillCheck {
    private static final long DELAY_TOLERANCE_MILLIS = 1000;

    private final List<SimClient> clients;
    private final Timeline timeline;

    WillCheck(List<SimClient> clients, Timeline timeline) {
        this.clients = clients;
        this.timeline = timeline;
    }

    /** A will that is due and has not arrived. */
    Optional<String> missing() {
        return find("lost will: %s never got '%s'", false, this::isDue);
    }

    /** A will that has arrived and should not have. */
    Optional<String> violation() {
        return find("will after DISCONNECT: %s got '%s'", true, this::wasDiscarded)
                .or(() -> find("will within its delay: %s got '%s'", true, this::wasCancelled));
    }

    private Optional<String> find(String problem, boolean isReceived, BiPredicate<SimClient, Integer> condition) {
        List<SimClient> subscribers = clients.stream()
                .filter(client -> client.subscriptions().stream()
                        .anyMatch(each -> each.filter().startsWith("will/")))
                .toList();
        for (SimClient owner : clients) {
            for (int i = 0; owner.hasWill() && i < owner.visits().size(); i++) {
                for (SimClient subscriber : subscribers) {
                    if (subscriber.hasReceived(owner.willText(i)) == isReceived && condition.test(owner, i)) {
                        return Optional.of(problem.formatted(subscriber.id(), owner.willText(i)));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean isDue(SimClient owner, int index) {
        Visit visit = owner.visits().get(index);
        // the last connection is still open
        if (index == owner.visits().size() - 1 || !visit.isAccepted() || visit.isGraceful() || visit.metFullStorage()) {
            return false;
        }
        long next = owner.visits().get(index + 1).startMillis();
        long due = visit.brokerEndMillis() + owner.willDelayMillis() + DELAY_TOLERANCE_MILLIS;
        return owner.willDelayMillis() == 0
                || (next > due
                        && timeline.isSteady(visit.brokerEndMillis(), next)
                        && !SessionCheck.isOvertaken(owner, index, due));
    }

    /**
     * A node that fails before it has committed the DISCONNECT leaves the will in place. A DISCONNECT that is sent before the CONNACK
     * has arrived may be read only after the next connection has taken the session over.
     */
    private boolean wasDiscarded(SimClient owner, int index) {
        Visit visit = owner.visits().get(index);
        long read = visit.disconnectReadMillis();
        return read != NEVER
                && visit.isAccepted()
                && !timeline.has(
                        Event.FAILURE, visit.node(), visit.startMillis(), timeline.committedAfter(visit.node(), read));
    }

    /** A CONNECT without an answer may be claimed after the client's next one, as long as its node has neither answered nor closed it. */
    private boolean wasCancelled(SimClient owner, int index) {
        Visit visit = owner.visits().get(index);
        long due = SessionCheck.earliestEnd(timeline, visit) + owner.willDelayMillis();
        return owner.willDelayMillis() > 0
                && owner.visits().stream()
                        .skip(index + 1L)
                        .filter(later -> visit.isAccepted() || visit.handledMillis() < later.connectReadMillis())
                        .anyMatch(later -> later.isSessionPresent()
                                && later.connAckMillis() < due
                                && !SessionCheck.wasNeverPersisted(timeline, later));
    }
}
