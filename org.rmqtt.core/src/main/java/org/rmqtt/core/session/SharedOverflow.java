package org.rmqtt.core.session;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ReportedCapacity;
import org.rmqtt.core.limits.capacity.Resource;

/**
 * Keeps the messages of shared groups away from a session whose queue is full. It marks the session as full, so that all loops and nodes
 * skip it, and redirects the messages that were already in flight to other members. Confined to the session's loop, except for
 * {@link #isFull}.
 */
final class SharedOverflow {

    private final Session session;

    /** The groups for which the other nodes have been told that the session is full. */
    private final Set<TopicFilter> reported = new LinkedHashSet<>();

    private volatile boolean isFull;
    private boolean isRenewalScheduled;

    /** The size at which the queue was full. That is below its limit if memory or the tenant's quota ran out. */
    private int fullSize;

    SharedOverflow(Session session) {
        this.session = session;
    }

    boolean isFull() {
        return isFull;
    }

    private LoopDelivery delivery() {
        return session.context().delivery();
    }

    /** The queue has no room for another message of a group. */
    void markFull(TopicFilter group) {
        isFull = true;
        fullSize = session.outbound().queued();
        if (reported.add(group)) {
            report(group, Capacity.SATURATED);
        }
        scheduleRenewal();
    }

    /** Sends a message that does not fit to another member of its group; false if none has room. */
    boolean redirect(Queued entry) {
        TopicFilter group = entry.share().filter();
        markFull(group);
        SharedPick target = delivery().shared().pickWithRoom(entry.message(), group);
        if (target == null) {
            return false;
        }
        // the sender has missed the report, and the target must not return the message
        report(group, Capacity.SATURATED);
        Runnable passedOn =
                entry.stored() == null ? () -> {} : session.outbound().redirecting(entry.stored());
        session.loop()
                .execute(() -> delivery().shared().redirect(entry.message(), group, target, isAccepted -> {
                    if (!isAccepted) {
                        session.context().clientEvents().dropped(session, entry.message(), DropReason.QUEUE_FULL);
                    }
                    SharedCopies.settled(session, entry.share());
                    passedOn.run();
                }));
        return true;
    }

    /** Messages may have left the queue. */
    void drained() {
        if (isFull
                && session.outbound().queued()
                        < Math.min(fullSize, session.outbound().maxQueued())
                && !isNearDisconnect()) {
            clear();
        }
    }

    private boolean isNearDisconnect() {
        return session.outbound().capacity().isNearDisconnect();
    }

    private void clear() {
        isFull = false;
        reported.forEach(group -> report(group, Capacity.AVAILABLE));
        reported.clear();
    }

    private void report(TopicFilter group, Capacity capacity) {
        delivery().shared().report(new Resource.GroupMember(session.clientId(), group.text()), capacity);
    }

    private void scheduleRenewal() {
        if (!isRenewalScheduled) {
            isRenewalScheduled = true;
            session.loop().schedule(this::renew, ReportedCapacity.RENEWAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Other sessions free memory and quota without notice, so a queue below its limit is tried again. */
    private void renew() {
        isRenewalScheduled = false;
        if (session.isEnded()
                || (session.outbound().queued() < session.outbound().maxQueued() && !isNearDisconnect())) {
            clear();
        } else if (isFull) {
            reported.removeIf(group -> !delivery().has(session, group));
            reported.forEach(group -> report(group, Capacity.SATURATED));
            scheduleRenewal();
        }
    }
}
