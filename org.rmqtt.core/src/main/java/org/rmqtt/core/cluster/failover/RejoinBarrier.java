package org.rmqtt.core.cluster.failover;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.BarrierProto;
import org.rmqtt.wire.ItemProto;

/**
 * Tells a node that was declared down and is back when what it had routed by its old table has come to where the sessions
 * are now. Until then its publishers are not read: what they send is
 * routed by the new table, and might come first.
 */
public final class RejoinBarrier {
    private final PeerHub hub;

    private volatile Round round;

    private record Round(long epoch, Set<Long> open, Runnable then) {}

    /** For one node. */
    public RejoinBarrier(PeerHub hub) {
        this.hub = hub;
    }

    // ---- on the nodes that are asked

    /** A question or an answer; on the lane's loop. */
    public void onBarrier(long fromNode, int lane, BarrierProto barrier, LoopDelivery delivery) {
        if (barrier.getAnswers()) {
            onAnswer(fromNode, barrier);
            return;
        }
        ItemProto answer = item(barrier.toBuilder()
                .setAsks(false)
                .setAnswers(true)
                .setLanes(lane)
                .build());
        AtomicInteger open = new AtomicInteger(hub.laneCount());
        SessionLoop here = delivery.loop();
        Runnable settle = () -> {
            if (open.decrementAndGet() == 0) {
                here.execute(() -> hub.lanes(here).send(fromNode, answer));
            }
        };
        for (int i = 0; i < hub.laneCount(); i++) {
            delivery.after(hub.loop(i), settle);
        }
    }

    private static ItemProto item(BarrierProto barrier) {
        return ItemProto.newBuilder()
                .setIndex(barrier.getEpoch())
                .setBarrier(barrier)
                .build();
    }

    // ---- on the node that is back

    /**
     * Asks all other nodes.
     *
     * @param epoch an index that this node has come to
     * @param then called once, on any thread, when all have answered; never if a node goes before
     */
    public void ask(long epoch, Runnable then) {
        Set<Long> open = ConcurrentHashMap.newKeySet();
        List<Long> nodes = hub.peers().stream().map(NodeRef::id).toList();
        for (long node : nodes) {
            for (int lane = 0; lane < hub.laneCount(); lane++) {
                open.add(PeerHub.laneKey(node, lane));
            }
        }
        Round asked = new Round(epoch, open, then);
        round = asked;
        ItemProto question = item(BarrierProto.newBuilder()
                .setEpoch(epoch)
                .setLanes(hub.laneCount())
                .setAsks(true)
                .build());
        hub.forEachLoop(lanes -> nodes.forEach(node -> lanes.send(node, question)));
        if (nodes.isEmpty()) {
            then.run();
        }
    }

    private void onAnswer(long fromNode, BarrierProto answer) {
        Round asked = round;
        if (asked != null
                && asked.epoch() == answer.getEpoch()
                && asked.open().remove(PeerHub.laneKey(fromNode, answer.getLanes()))
                && asked.open().isEmpty()) {
            asked.then().run();
        }
    }
}
