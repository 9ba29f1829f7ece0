package org.rmqtt.core.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.PickProto;
import org.rmqtt.wire.SettledProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes in the items that other nodes send to one loop. Confined to the loop. */
final class ItemIntake {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.peer.ItemIntake");
    private static final int MAX_HOPS = 4;

    private final LaneSet lanes;
    private final Rerouting rerouting;
    private final PeerHub hub;
    private final Counters.Page counters;
    private final BriefReader briefs = new BriefReader();

    ItemIntake(LaneSet lanes, Rerouting rerouting, PeerHub hub, Counters.Page counters) {
        this.lanes = lanes;
        this.rerouting = rerouting;
        this.hub = hub;
        this.counters = counters;
    }

    /** Begins to take items of a frame. */
    void open() {
        briefs.open();
    }

    /**
     * Takes the next item of a frame.
     *
     * @param isNew whether it has not been taken before
     * @param acceptance told of what is done later than this returns
     * @return a bit for each other loop that has something to do with it
     */
    long take(long node, int lane, Frame frame, int item, boolean isNew, InLane.Acceptance acceptance) {
        try {
            Message message = briefs.read(frame, item);
            if (!isNew) {
                return 0;
            }
            long number = frame.first + item;
            Runnable more = () -> acceptance.open(number);
            Runnable done = () -> acceptance.settle(number);
            if (message != null) {
                return lanes.delivery().deliver(message, frame.index(item), more, done);
            }
            ItemProto proto = ItemProto.parser().parseFrom(frame.bytes, frame.offset(item), frame.length(item));
            return take(node, lane, proto, more, done);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            counters.add(Counter.PEER_BAD_ITEM);
            LOG.error("Cannot parse an item on lane {} from node {}: {}", lane, node, e.getMessage());
            return 0;
        }
    }

    private long take(long node, int lane, ItemProto item, Runnable more, Runnable done)
            throws InvalidProtocolBufferException {
        switch (item.getKindCase()) {
            case ADOPTED -> {
                Message message = WireMessages.decode(item.getAdopted().getMessage());
                return lanes.delivery().deliver(message, item.getIndex(), more, done);
            }
            case PICK -> {
                return takePick(node, lane, item.getPick(), item.getIndex(), more, done);
            }
            case BARRIER -> hub.items().onBarrier(node, lane, item.getBarrier(), lanes.delivery());
            case RETAINED -> {
                hub.items().onRetained(item.getRetained(), item.getIndex(), lanes.delivery());
                if (hub.items().isRetainedBacklogged()) {
                    more.run();
                    lanes.delivery().persistence().journal().whenKept(done);
                }
            }
            case RETAINED_REPAIR -> hub.items().onRetainedRepair(node, item.getRetainedRepair());
            case SETTLED -> settled(node, item.getSettled());
            case COPIES -> {
                more.run();
                hub.items().onCopies(item.getCopies(), () -> whenSynced(done));
            }
            case CONTENTS -> hub.items().onContents(node, item.getContents(), lanes.delivery());
            case FOLLOW -> {
                Message message =
                        WireMessages.decode(item.getFollow().getEntry().getMessage());
                lanes.delivery()
                        .persistence()
                        .aside(
                                message,
                                more,
                                done,
                                () -> hub.items()
                                        .onFollow(item.getFollow(), item.getIndex(), message, lanes.delivery()));
            }
            default -> LOG.warn("Node {} sent an item of an unknown type", node);
        }
        return 0;
    }

    /** Any thread. */
    private void whenSynced(Runnable done) {
        if (lanes.loop().isInside()) {
            lanes.delivery().persistence().journal().whenKept(done);
        } else {
            lanes.loop().execute(() -> whenSynced(done));
        }
    }

    private long takePick(long node, int lane, PickProto pick, long index, Runnable more, Runnable done)
            throws InvalidProtocolBufferException {
        Message message = WireMessages.decode(pick.getMessage());
        SharedGroup.Member member = hub.member(pick.getClientId(), pick.getFilter());
        if (pick.getKept() == 0 && message.qos() != QoS.AT_MOST_ONCE && hasMoved(member, index)) {
            // the sender hears of that before this counts as accepted, and lets the message follow
            return 0;
        }
        LocalSubscription chosen = member == null ? null : member.local();
        // a pick that its sender keeps was meant for a clean session, and would not follow a persistent one
        if (chosen != null && (pick.getKept() == 0 || !member.hasCopies())) {
            LocalClient client = chosen.client();
            Share share = new Share(chosen.share().filter(), node, lane, pick.getKept());
            lanes.delivery().openInbox();
            PersistenceTracker persistence = lanes.delivery().persistence();
            persistence.begin(message, more, done);
            try {
                lanes.delivery().after(client.loop(), message, () -> client.deliverShared(message, chosen, share));
            } finally {
                persistence.end();
            }
            return 1L << client.loop().index() & ~(1L << lanes.loop().index());
        }
        if (pick.getHops() < MAX_HOPS) {
            Ticket ticket = Ticket.relayed();
            ticket.add();
            more.run();
            rerouting.giveAgain(message, pick, ticket, pick.getHops() + 1);
            ticket.whenDone(done);
            ticket.settle();
        } else {
            counters.add(Counter.NOT_SUBSCRIBED.of(message.origin().kind()));
        }
        if (pick.getKept() != 0) {
            lanes.settled(new Share(null, node, lane, pick.getKept()));
        }
        return 0;
    }

    /** Whether a member's session has copies, and has left this node since it was picked at an index. */
    private static boolean hasMoved(SharedGroup.Member member, long index) {
        InboxPlace place = member == null ? null : member.client().inbox();
        return place != null && place.id() <= index && (member.local() == null || place.term() > index);
    }

    private void settled(long node, SettledProto settled) {
        CapacityReports.receive(hub, node, settled);
        if (settled.getLane() >= 0 && settled.getLane() < hub.laneCount()) {
            SessionLoop keeper = hub.loop(settled.getLane());
            lanes.delivery()
                    .after(
                            keeper,
                            () -> settled.getKeptList()
                                    .forEach(hub.lanes(keeper).kept()::settled));
        }
    }
}
