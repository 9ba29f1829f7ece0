package org.rmqtt.core.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.AwaitedMessages;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.PickProto;

/** Finds another way for what a life of a node has not acknowledged that is over. Confined to the loop. */
final class Rerouting {
    /** For fewer clients, a scan of the lane is cheaper than an index. */
    private static final int MIN_CLIENTS_FOR_INDEX = 8;

    private final LaneSet lanes;
    private final LoopDelivery delivery;
    private final PeerHub hub;
    private final Counters.Page counters;

    /** Null except while many clients are followed. */
    private Indexed indexed;

    /** The same for the messages that wait at this node, up to the number {@link #lastLocal}. */
    private UnacknowledgedIndex<AwaitedMessages.Awaited> localIndex;

    private long lastLocal;

    private record Indexed(OutLane lane, long itemsAdded, UnacknowledgedIndex<Outgoing> index) {}

    Rerouting(LaneSet lanes, LoopDelivery delivery, PeerHub hub, Counters.Page counters) {
        this.lanes = lanes;
        this.delivery = delivery;
        this.hub = hub;
        this.counters = counters;
    }

    /** Ends a lane. Messages for shared groups go to another member; those for persistent sessions have followed them before. */
    void end(OutLane lane) {
        for (Outgoing item : lane.end()) {
            if (item.pick() != null && !lane.isRerouted(item)) {
                giveAgain(
                        item.message(), item.pick(), item.ticket(), item.pick().getHops());
            }
            item.settle();
        }
    }

    /**
     * A client's session has another node: what the one before has not acknowledged goes there, before anything newer. That node,
     * which may be this one, owes nothing more for it.
     *
     * @param lane the lane to that node, or null
     * @param more how many clients follow this one without a pause
     */
    void follow(MovedClient client, OutLane lane, int more) {
        if (client.from().id() == hub.ownId()) {
            localCandidates(client, more).forEach(each -> follow(client, each));
        } else if (lane != null) {
            for (Outgoing item : candidates(client, lane, more)) {
                ItemProto again = item.message() == null || lane.isRerouted(item) ? null : again(client, item);
                if (again != null && item.pick() != null && item.message().qos() != QoS.AT_MOST_ONCE) {
                    lane.markRerouted(item);
                }
                follow(client, again, item.message(), item.ticket());
            }
        }
        if (more == 0) {
            indexed = null;
            localIndex = null;
        }
    }

    private List<Outgoing> candidates(MovedClient client, OutLane lane, int more) {
        if (indexed == null || indexed.lane() != lane || indexed.itemsAdded() != lane.itemsAdded()) {
            if (more < hub.env().batchLimit(MIN_CLIENTS_FOR_INDEX)) {
                return lane.unacknowledged();
            }
            indexed = new Indexed(lane, lane.itemsAdded(), UnacknowledgedIndex.of(lane.unacknowledged()));
        }
        return indexed.index().candidates(client.clientId(), client.plainFilters());
    }

    private List<AwaitedMessages.Awaited> localCandidates(MovedClient client, int more) {
        if (localIndex == null) {
            if (more < hub.env().batchLimit(MIN_CLIENTS_FOR_INDEX)) {
                return delivery.persistence().awaitedAfter(0);
            }
            localIndex = new UnacknowledgedIndex<>();
            lastLocal = 0;
        }
        // none is removed before all moves have been followed
        for (AwaitedMessages.Awaited added : delivery.persistence().awaitedAfter(lastLocal)) {
            UnacknowledgedIndex.append(localIndex, added);
            lastLocal = added.number();
        }
        return localIndex.candidates(client.clientId(), client.plainFilters());
    }

    private void follow(MovedClient client, AwaitedMessages.Awaited local) {
        Message message = local.message();
        if (local.only() != null) {
            follow(client, again(client, local.only(), message), message, local.ticket());
        } else if (client.wasAt(local.index())) {
            follow(client, client.follow(message, local.index()), message, local.ticket());
        }
        for (SharedPick pick : local.picks()) {
            if (pick.clientId().equals(client.clientId())) {
                follow(client, client.follow(message, pick.filter()), message, local.ticket());
            }
        }
    }

    /** What goes to the new node for an item of the one before; null if that is nothing. */
    private static ItemProto again(MovedClient client, Outgoing item) {
        if (item.pick() != null) {
            return item.pick().getClientId().equals(client.clientId())
                    ? client.follow(item.message(), item.pick().getFilter())
                    : null;
        }
        if (item.only() == null) {
            return client.wasAt(item.index()) ? client.follow(item.message(), item.index()) : null;
        }
        try {
            return item.only().equals(client.clientId())
                    ? again(client, ItemProto.parseFrom(item.bytes()), item.message())
                    : null;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse an item written by this node", e);
        }
    }

    /**
     * One that has followed its client before goes on as it came, by whatever subscription that was. One of an earlier stay at the same
     * node has gone on already: it would double with each move. Nor does one go on whose subscription has ended.
     */
    private static ItemProto again(MovedClient client, ItemProto only, Message message) {
        return only.getFollow().getClientId().equals(client.clientId())
                        && only.getIndex() >= client.since()
                        && (QueuedMessages.share(only.getFollow().getEntry()) != null || client.isRouted(message))
                ? only.toBuilder().setIndex(client.index()).build()
                : null;
    }

    private void follow(MovedClient client, ItemProto item, Message message, Ticket ticket) {
        if (item != null && message.qos() != QoS.AT_MOST_ONCE) {
            give(client.to(), item, message, ticket);
        }
    }

    /** Gives one client a message, whose session is at a node, which may be this one. */
    void give(NodeRef to, ItemProto item, Message message, Ticket ticket) {
        if (to.id() == hub.ownId()) {
            delivery.persistence()
                    .local(
                            message,
                            ticket == null ? new Ticket() : ticket,
                            item,
                            () -> hub.items().onFollow(item.getFollow(), item.getIndex(), message, delivery));
        } else {
            lanes.follow(to, item, message, ticket);
        }
    }

    /** Finds the way for what members at a node that died had not acknowledged. */
    void giveAgain(List<KeptPicks.Kept> left) {
        for (KeptPicks.Kept each : left) {
            giveAgain(each.message, each.member, null, 0);
        }
    }

    /** The same for a message that has not come to its member. */
    void giveAgain(Message message, PickProto pick, Ticket ticket, int hops) {
        giveAgain(message, new SharedPick(pick.getFilter(), pick.getClientId()), ticket, hops);
    }

    private void giveAgain(Message message, SharedPick member, Ticket ticket, int hops) {
        if (!delivery.shared().giveAgain(message, member, ticket, hops)) {
            counters.add(Counter.NOT_SUBSCRIBED.of(message.origin().kind()));
        }
    }
}
