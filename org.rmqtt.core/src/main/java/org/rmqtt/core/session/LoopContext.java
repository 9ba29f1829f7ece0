package org.rmqtt.core.session;

import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.LoopInboxes;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.LinkedWrites;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.routing.LinkRepairs;

/** What the sessions and connections of one loop share. Confined to the loop. */
public final class LoopContext {
    private final SessionServices services;
    private final SessionLoop loop;
    private final LoopDelivery delivery;
    private final Counters.Page counters;
    private final ClientEvents clientEvents;
    private final LoopInboxes inboxes;

    /** The context of one loop. */
    public LoopContext(SessionServices services, SessionLoop loop, LoopDelivery delivery, Counters.Page counters) {
        this.services = services;
        this.loop = loop;
        this.delivery = delivery;
        this.counters = counters;
        this.inboxes = new LoopInboxes(delivery, counters);
        this.clientEvents = new ClientEvents(services, counters, new RejectionReports(delivery));
    }

    /** What all sessions use of the broker. */
    public SessionServices services() {
        return services;
    }

    /** The loop itself. */
    public SessionLoop loop() {
        return loop;
    }

    /** Routes the messages of this loop. */
    public LoopDelivery delivery() {
        return delivery;
    }

    /** Runs a task of a bulk job on this loop, within its work budget; any thread. */
    public void executePaced(Runnable task) {
        loop.execute(() -> delivery.paced().execute(task));
    }

    /** What this loop counts. */
    public Counters.Page counters() {
        return counters;
    }

    /** Tells listeners what happens on this loop. */
    public ClientEvents clientEvents() {
        return clientEvents;
    }

    /**
     * Retains and routes a message; on the loop.
     *
     * @param published the message, which gets a number if it has none
     * @param packetId the packet identifier of its PUBLISH, which {@link #retainRefusal} has admitted; or 0
     */
    public Routed route(Message published, int packetId) {
        return route(published, packetId, packetId != 0 && published.qos() != QoS.AT_MOST_ONCE);
    }

    /** The same for a message without a packet for which {@link #retainRefusal} has found space. */
    public Routed routeAdmitted(Message published) {
        return route(published, 0, true);
    }

    private Routed route(Message published, int packetId, boolean isAdmitted) {
        assert loop.isInside();
        // what is retained is known again by its number
        Message numbered = published.number() == 0 ? published.withNumber(delivery.nextNumber()) : published;
        WriteStamp stamp = stampOf(numbered);
        if (stamp == null) {
            return routeRetained(retain(numbered, isAdmitted), packetId);
        }
        Message message = LinkedWrites.unstamped(numbered, stamp);
        return switch (retainCopy(message, stamp)) {
            case ROUTE ->
                stamp.isRepair() ? delivery.route(LinkRepairs.mark(message)) : routeRetained(message, packetId);
            case ROUTE_UNRETAINED -> routeRetained(RetainedQuota.notRetained(message), packetId);
            case REPLICATE -> Routed.withheld(delivery.replicateRetained(message));
            case DROP -> Routed.withheld(null);
        };
    }

    private Routed routeRetained(Message message, int packetId) {
        Routed routed = delivery.route(message);
        clientEvents.published(message, packetId, routed.hasSubscribers());
        return routed;
    }

    /** Null unless it is a retained message that a link has brought with a stamp. */
    private static WriteStamp stampOf(Message message) {
        return message.retain() && LinkIds.hasCrossed(message.origin())
                ? WriteStamp.of(message).orElse(null)
                : null;
    }

    private LinkedWrites.Action retainCopy(Message message, WriteStamp stamp) {
        if (!services.retained().isAvailable()) {
            return stamp.isRepair() ? LinkedWrites.Action.DROP : LinkedWrites.Action.ROUTE;
        }
        if (stamp.kind() == WriteStamp.Kind.UNKNOWN) {
            return retain(message, false).retain() ? LinkedWrites.Action.ROUTE : LinkedWrites.Action.ROUTE_UNRETAINED;
        }
        RetainRefusal quota = exceedsRetainedShare(message) ? RetainRefusal.MEMORY : quotaRefusal(message);
        return services.retained().linkedWrites().accept(message, stamp, quota);
    }

    /** Retains a message and {@linkplain LoopDelivery#routeAgain routes it again}; on the loop. */
    public Routed routeAgain(Message message) {
        assert loop.isInside();
        WriteStamp stamp = stampOf(message);
        if (stamp == null) {
            return delivery.routeAgain(retain(message, true));
        }
        Message plain = LinkedWrites.unstamped(message, stamp);
        boolean isRetained = retainCopy(plain, stamp) == LinkedWrites.Action.ROUTE;
        return delivery.routeAgain(isRetained ? plain : RetainedQuota.notRetained(plain));
    }

    LoopInboxes inboxes() {
        return inboxes;
    }

    /** The environment of the node. */
    public Environment env() {
        return services.env();
    }

    /** Every message that enters the broker on this node passes here. Returns it as it is to be routed. */
    private Message retain(Message published, boolean isAdmitted) {
        if (!published.retain()) {
            return published;
        }
        Message message = services.retained().linkedWrites().afterCopy(published);
        RetainRefusal refusal = services.retained().isAvailable() ? quotaRefusal(message) : null;
        if (refusal == null) {
            services.retained().accept(message, isAdmitted);
            return message;
        }
        services.retained().incidents().refused(refusal, message);
        return RetainedQuota.notRetained(message);
    }

    /** A QoS 1 or 2 message of a large owner is refused at its admission or not at all, because it may be acknowledged by now. */
    private RetainRefusal quotaRefusal(Message message) {
        if (message.qos() == QoS.AT_MOST_ONCE && exceedsRetainedShare(message)) {
            return RetainRefusal.MEMORY;
        }
        if (message.qos() == QoS.AT_MOST_ONCE && refusesTopic(SpaceView.Store.JOURNAL, message)) {
            return RetainRefusal.STORAGE;
        }
        return RetainedQuota.refusalOf(services, message);
    }

    /** A large owner may still replace its messages. */
    private boolean refusesTopic(SpaceView.Store store, Message message) {
        return message.retain()
                && message.payload().length > 0
                && isRefused(store, SpaceOwner.Data.RETAINED, message)
                && services.retained().slot(message.topic()) == null;
    }

    private boolean isRefused(SpaceView.Store store, SpaceOwner.Data data, Message message) {
        return delivery.memory().budget().space().refuses(store, () -> Owners.of(data, message.origin()));
    }

    private boolean isAnyJournalNearlyFull() {
        NodeJournal journal = delivery.persistence().journal().node();
        return journal.usage().isNearReserve() || !journal.clusterCapacity().isAvailable();
    }

    /** Whether a message would add a topic to the last tenth of the retained index, for a large owner. */
    private boolean exceedsRetainedShare(Message message) {
        return refusesTopic(SpaceView.Store.RETAINED, message);
    }

    /**
     * Why a message with RETAIN would not be retained now, or null.
     *
     * @param mayOverdraw whether its publisher gets no acknowledgement before a full journal has space again
     */
    public RetainRefusal retainRefusal(Message message, boolean mayOverdraw) {
        WriteStamp stamp = stampOf(message);
        // a link's repair is dropped when it is routed, since its sender would retry it ahead of other messages
        if (stamp != null && stamp.isRepair()) {
            return null;
        }
        if (!services.retained().isAvailable()) {
            return RetainRefusal.DISABLED;
        }
        RetainRefusal refusal = exceedsRetainedShare(message) ? RetainRefusal.MEMORY : quotaRefusal(message);
        return refusal == null ? services.retained().refusalOf(message, mayOverdraw) : refusal;
    }

    /** Why a message must be rejected for lack of capacity anywhere in the cluster; null if it may be accepted. */
    public Rejection rejection(Message message, boolean isDelayed) {
        if (message.qos() == QoS.AT_MOST_ONCE) {
            return null;
        }
        if (isDelayed
                ? isRefused(SpaceView.Store.JOURNAL, SpaceOwner.Data.DELAYED, message)
                : refusesTopic(SpaceView.Store.JOURNAL, message)) {
            return Rejection.LARGE_OWNER;
        }
        boolean isDeletion = !isDelayed && message.retain() && message.payload().length == 0;
        Rejection rejection = delivery().rejection(message.topic(), isDelayed || (message.retain() && !isDeletion));
        // a queue may have room when a delayed message is due, and a deletion frees storage
        boolean isExempt = rejection == Rejection.QUEUE_FULL
                ? isDelayed && !isAnyJournalNearlyFull()
                : rejection != null && isDeletion && services().retained().current(message.topic()) != null;
        return isExempt ? null : rejection;
    }
}
