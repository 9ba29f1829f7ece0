package org.rmqtt.core.cluster.peer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the lanes to a node through a third one while the direct link does not work. Thread-safe.
 *
 * <p>Each node probes every other one on {@link #LANE}. When the answers stop, it probes through the others too, and takes the first
 * detour that answers. Replies return the way that their frames came, so a detour needs connections in one direction only. The node
 * in the middle drops what it cannot pass on at once; lanes send that again.
 */
final class Detours implements PeerListener {
    static final int LANE = 254;

    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.peer.Detours");

    /** A way has failed after so many probes without an answer. Counting them ignores the time in which this node is paused. */
    static final int MAX_MISSED = 3;

    private static final byte[] PROBE = {};

    private static final byte[] ANSWER = {0};
    private static final long DIRECT = 0;

    /** The header of a relayed frame: one of the next two, a node id, and the lane. */
    private static final int HEADER_BYTES = 1 + Long.BYTES + 1;

    /** The node id names where the frame is to go. */
    private static final byte PASS_ON = 1;

    /** The node id names where the frame comes from. */
    private static final byte PASSED_ON = 2;

    private final PeerNetwork network;
    private final PeerListener listener;
    private final List<Integer> lanes;
    private final Counters counters;
    private final OneWayLinks oneWay = new OneWayLinks();
    private final Map<Long, Way> ways = new ConcurrentHashMap<>();

    /** The node through which each relayed lane of another node has come. */
    private final Map<Long, Long> returnPaths = new ConcurrentHashMap<>();

    private static final class Way {
        final AtomicInteger missedDirectly = new AtomicInteger();
        final AtomicInteger missedByDetour = new AtomicInteger();
        final AtomicLong via = new AtomicLong(DIRECT);
        volatile boolean hasAnswered;

        boolean worksDirectly() {
            return hasAnswered && missedDirectly.get() <= MAX_MISSED;
        }
    }

    /** {@code lanes} are those that the listener sends on. */
    Detours(PeerNetwork network, PeerListener listener, List<Integer> lanes, Counters counters) {
        this.network = network;
        this.listener = listener;
        this.lanes = lanes;
        this.counters = counters;
    }

    private Way way(long node) {
        return ways.computeIfAbsent(node, id -> new Way());
    }

    /** See {@link PeerNetwork#send}. */
    boolean send(long node, int lane, byte[] frame) {
        long via = way(node).via.get();
        return via == DIRECT ? network.send(node, lane, frame) : network.send(via, LANE, wrap(node, lane, frame));
    }

    /** See {@link PeerNetwork#reply}. */
    boolean reply(long node, int lane, byte[] frame) {
        Long via = returnPaths.isEmpty() ? null : returnPaths.get(PeerHub.laneKey(node, lane));
        return via == null ? network.reply(node, lane, frame) : network.reply(via, LANE, wrap(node, lane, frame));
    }

    /** How many nodes are reached by a detour. */
    long count() {
        return ways.values().stream().filter(way -> way.via.get() != DIRECT).count();
    }

    OneWayLinks oneWay() {
        return oneWay;
    }

    // ---- probes

    /** Probes all nodes; called at a regular interval. */
    void probe() {
        List<Long> nodes = List.copyOf(network.peers());
        ways.keySet().retainAll(nodes);
        oneWay.onRound(nodes);
        for (long node : nodes) {
            Way way = way(node);
            network.send(node, LANE, PROBE);
            if (way.missedDirectly.updateAndGet(missed -> Math.min(missed, MAX_MISSED) + 1) > MAX_MISSED) {
                probeDetours(node, way, nodes);
            }
        }
    }

    private void probeDetours(long node, Way way, List<Long> nodes) {
        long via = way.via.get();
        if (via != DIRECT && way.missedByDetour.incrementAndGet() > MAX_MISSED && way.via.compareAndSet(via, DIRECT)) {
            listener.onLost(node, PeerHub.HEARTBEAT_LANE, "the relay through node " + via + " has failed");
        }
        for (long other : nodes) {
            if (way(other).worksDirectly()) {
                network.send(other, LANE, wrap(node, LANE, PROBE));
            }
        }
    }

    private void answeredDirectly(long node) {
        Way way = way(node);
        oneWay.onOutbound(node);
        way.hasAnswered = true;
        way.missedDirectly.set(0);
        if (way.via.getAndSet(DIRECT) != DIRECT) {
            LOG.info("The direct link to node {} is restored", node);
            tellReady(node, true);
        }
    }

    private void answeredThrough(long via, long node) {
        Way way = way(node);
        oneWay.onOutbound(node);
        if (way.missedDirectly.get() > MAX_MISSED && way.via.compareAndSet(DIRECT, via)) {
            LOG.warn("Node {} is not responding on the direct link; relaying through node {}", node, via);
            tellReady(node, true);
        }
        if (way.via.get() == via) {
            way.missedByDetour.set(0);
        }
    }

    /** With each answered probe, since the listener may have missed the opening of a lane while a detour was in use. */
    private void tellAnswering(long node) {
        listener.onReady(node, PeerHub.HEARTBEAT_LANE, false);
    }

    private void tellReady(long node, boolean opened) {
        lanes.forEach(lane -> listener.onReady(node, lane, opened));
    }

    // ---- relayed frames

    private static byte[] wrap(long to, int lane, byte[] frame) {
        return ByteBuffer.allocate(HEADER_BYTES + frame.length)
                .put(PASS_ON)
                .putLong(to)
                .put((byte) lane)
                .put(frame)
                .array();
    }

    private static byte[] passedOn(long from, byte[] relayed) {
        return ByteBuffer.wrap(relayed.clone()).put(PASSED_ON).putLong(from).array();
    }

    private static long nodeOf(byte[] relayed) {
        return ByteBuffer.wrap(relayed).getLong(1);
    }

    private static int laneOf(byte[] relayed) {
        return Byte.toUnsignedInt(relayed[HEADER_BYTES - 1]);
    }

    private static byte[] frameOf(byte[] relayed) {
        return Arrays.copyOfRange(relayed, HEADER_BYTES, relayed.length);
    }

    private void countRelayed(boolean isPassedOn, byte[] relayed) {
        if (laneOf(relayed) != LANE) {
            counters.add(isPassedOn ? Counter.FRAME_RELAYED : Counter.RELAY_DROPPED);
        }
    }

    @Override
    public void onFrame(long fromNode, int lane, byte[] frame) {
        if (lane != LANE) {
            if (!returnPaths.isEmpty()) {
                returnPaths.remove(PeerHub.laneKey(fromNode, lane));
            }
            listener.onFrame(fromNode, lane, frame);
            return;
        }
        oneWay.onInbound(fromNode);
        if (frame.length < HEADER_BYTES) {
            network.reply(fromNode, LANE, ANSWER);
        } else if (frame[0] == PASS_ON) {
            Way next = ways.get(nodeOf(frame));
            countRelayed(
                    next != null
                            && next.worksDirectly()
                            && network.send(nodeOf(frame), LANE, passedOn(fromNode, frame)),
                    frame);
        } else if (laneOf(frame) == LANE) {
            oneWay.onInbound(nodeOf(frame));
            network.reply(fromNode, LANE, wrap(nodeOf(frame), LANE, ANSWER));
        } else {
            oneWay.onInbound(nodeOf(frame));
            returnPaths.put(PeerHub.laneKey(nodeOf(frame), laneOf(frame)), fromNode);
            listener.onFrame(nodeOf(frame), laneOf(frame), frameOf(frame));
        }
    }

    @Override
    public void onReply(long fromNode, int lane, byte[] frame) {
        if (lane != LANE) {
            listener.onReply(fromNode, lane, frame);
            return;
        }
        answeredDirectly(fromNode);
        if (frame.length < HEADER_BYTES) {
            tellAnswering(fromNode);
            return;
        }
        if (frame[0] == PASS_ON) {
            countRelayed(network.reply(nodeOf(frame), LANE, passedOn(fromNode, frame)), frame);
            return;
        }
        answeredThrough(fromNode, nodeOf(frame));
        if (laneOf(frame) != LANE) {
            listener.onReply(nodeOf(frame), laneOf(frame), frameOf(frame));
        } else if (way(nodeOf(frame)).via.get() == fromNode) {
            tellAnswering(nodeOf(frame));
        }
    }

    // ---- the state of connections

    @Override
    public void onReceiveProgress(long fromNode, int lane) {
        oneWay.onInbound(fromNode);
        listener.onReceiveProgress(fromNode, lane);
    }

    @Override
    public void onSendProgress(long toNode, int lane) {
        // the direct link works, and a detour would send the frame again
        way(toNode).missedDirectly.set(0);
        oneWay.onOutbound(toNode);
        listener.onSendProgress(toNode, lane);
    }

    @Override
    public void onReady(long toNode, int lane, boolean opened) {
        if (lane == LANE) {
            ways.forEach((node, way) -> {
                if (way.via.get() == toNode) {
                    tellReady(node, opened);
                }
            });
        } else if (way(toNode).via.get() == DIRECT) {
            listener.onReady(toNode, lane, opened);
        }
    }

    @Override
    public void onLost(long toNode, int lane, String why) {
        if (lane == LANE) {
            way(toNode).missedDirectly.set(MAX_MISSED + 1);
        } else if (way(toNode).via.get() == DIRECT) {
            listener.onLost(toNode, lane, why);
        }
    }
}
