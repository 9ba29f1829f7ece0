package org.rmqtt.simulator.world;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.kernel.SimProcess;

/** The network between the nodes: which paths are cut, and the connections that carry the lanes. */
public final class SimNetwork {
    /** The bandwidth of a link on which sending takes no time. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** Probes and heartbeats use the last two lanes. */
    private static final int CONTROL_LANES = PeerHub.HEARTBEAT_LANE - 1;
    /** A node whose packets wait longer than this counts as impaired. */
    private static final long CONGESTED_MILLIS = 200;

    private static final long TICK_MILLIS = 100;
    private static final int MAX_NODES = 8;

    private final Scheduler scheduler;
    private final Dice dice;
    private final Coverage coverage;
    private final int latencyMicros;
    private long distanceNanos;
    private boolean hasSpikes = true;

    /** How many faults cut the path from one node to another. */
    private final int[][] cuts = new int[MAX_NODES][MAX_NODES];

    /** The same for the Raft port alone, and for the node port alone. */
    private final int[][] logCuts = new int[MAX_NODES][MAX_NODES];

    private final int[][] laneCuts = new int[MAX_NODES][MAX_NODES];

    /** How many faults block the connections that one node opens to the node port of another. */
    private final int[][] blocks = new int[MAX_NODES][MAX_NODES];

    private final Map<Long, Port> ports = new TreeMap<>();
    private final List<Long> nodeIds;
    private final Map<Long, Uplink> uplinks = new TreeMap<>();
    /** The limits on the bandwidth of each node; the lowest applies. */
    private final Map<Long, List<Long>> bandwidths = new TreeMap<>();

    private final long[] frames = new long[PeerHub.HEARTBEAT_LANE + 1];

    SimNetwork(Scheduler scheduler, List<Long> nodeIds, Coverage coverage) {
        this.coverage = coverage;
        this.scheduler = scheduler;
        this.nodeIds = nodeIds;
        this.dice = scheduler.dice().split();
        this.latencyMicros = dice.oneIn(4) ? dice.between(1000, 10_000) : dice.between(50, 500);
        tick();
    }

    /** How many frames and replies all nodes have sent on a range of lanes. */
    public long frames(int fromLane, int toLaneExclusive) {
        return Arrays.stream(frames, fromLane, toLaneExclusive).sum();
    }

    private Uplink uplink(long node) {
        return uplinks.computeIfAbsent(node, id -> new Uplink(scheduler));
    }

    /** Limits the bytes per second that a node sends on its node port; returns what lifts that limit. */
    public Runnable limitBandwidth(long node, long bytesPerSecond) {
        List<Long> limits = bandwidths.computeIfAbsent(node, id -> new ArrayList<>(List.of(UNLIMITED)));
        limits.add(bytesPerSecond);
        uplink(node).setBandwidth(Collections.min(limits));
        return () -> {
            limits.remove(Long.valueOf(bytesPerSecond));
            uplink(node).setBandwidth(Collections.min(limits));
        };
    }

    /** The same for each node. */
    public Runnable limitBandwidth(long bytesPerSecond) {
        List<Runnable> limits = nodeIds.stream()
                .map(node -> limitBandwidth(node, bytesPerSecond))
                .toList();
        return () -> limits.forEach(Runnable::run);
    }

    /** How many bytes all nodes have sent on their node ports. */
    public long sentBytes() {
        return uplinks.values().stream().mapToLong(Uplink::sentBytes).sum();
    }

    /** Opens the node port of a node that runs without the Raft plug-in. */
    public PeerNetwork openPort(SimNode node) {
        return open(node.id(), node.process());
    }

    /** Adds a delay in each direction between all nodes. */
    public void setDistanceMillis(long millis) {
        distanceNanos = millis * 1_000_000;
    }

    long latency() {
        return distanceNanos
                + 1000L
                        * dice.between(
                                latencyMicros / 4, dice.oneIn(40) && hasSpikes ? 20 * latencyMicros : latencyMicros);
    }

    /** Sets whether one packet in 40 takes up to 20 times as long, which is the default. */
    public void setSpikes(boolean enabled) {
        hasSpikes = enabled;
    }

    /** Silently drops packets from one node to another, until as many calls of {@link #heal}. */
    public void cut(long from, long to) {
        cuts[(int) from][(int) to]++;
    }

    /** Undoes one {@link #cut}. */
    public void heal(long from, long to) {
        cuts[(int) from][(int) to]--;
    }

    /** Silently drops the packets of the Raft port from one node to another; returns what heals that. */
    public Runnable cutLog(long from, long to) {
        logCuts[(int) from][(int) to]++;
        return () -> logCuts[(int) from][(int) to]--;
    }

    /** The same for the node port. */
    public Runnable cutLanes(long from, long to) {
        laneCuts[(int) from][(int) to]++;
        return () -> laneCuts[(int) from][(int) to]--;
    }

    /** A firewall drops the node port's connections to a node, or those from it; returns what removes that rule. */
    public Runnable blockPort(long node, boolean isInbound) {
        IntConsumer change = delta -> nodeIds.stream()
                .filter(other -> other != node)
                .forEach(other -> blocks[(int) (isInbound ? other : node)][(int) (isInbound ? node : other)] += delta);
        change.accept(1);
        return () -> change.accept(-1);
    }

    private boolean isAllowed(long client, long server) {
        return blocks[(int) client][(int) server] == 0;
    }

    boolean isLogOpen(long from, long to) {
        return cuts[(int) from][(int) to] + logCuts[(int) from][(int) to] == 0;
    }

    /** Resets the connections between two nodes. */
    public void reset(long one, long other) {
        Optional.ofNullable(ports.get(one)).ifPresent(port -> port.link(other).lose());
        Optional.ofNullable(ports.get(other)).ifPresent(port -> port.link(one).lose());
    }

    boolean isOpen(long from, long to) {
        return cuts[(int) from][(int) to] + laneCuts[(int) from][(int) to] == 0;
    }

    boolean isOpenBothWays(long client, long server) {
        return isOpen(client, server) && isOpen(server, client) && isAllowed(client, server);
    }

    /** Whether two nodes have working connections to each other, and neither port is cut or congested between them. */
    public boolean isConnected(long one, long other) {
        return isConnectedTo(one, other) && isConnectedTo(other, one);
    }

    private boolean isConnectedTo(long from, long to) {
        Link link = ports.containsKey(from) ? ports.get(from).links.get(to) : null;
        return link != null
                && link.peer != null
                && !link.peer.isClosed
                && isOpen(from, to)
                && isAllowed(from, to)
                && isLogOpen(from, to)
                && uplink(from).delayMillis() <= CONGESTED_MILLIS;
    }

    Port open(long nodeId, SimProcess process) {
        Port port = new Port(nodeId, process);
        ports.put(nodeId, port);
        return port;
    }

    private void tick() {
        ports.values().forEach(port -> port.links.values().forEach(Link::tick));
        scheduler.afterMillis(TICK_MILLIS, this::tick);
    }

    /** The node port of one process. */
    final class Port implements PeerNetwork {
        private final long id;
        private final SimProcess process;
        private final Map<Long, Link> links = new TreeMap<>();
        private final Map<String, Function<Question, CompletionStage<byte[]>>> answerers = new TreeMap<>();
        private PeerListener listener;
        private boolean isClosed;

        Port(long id, SimProcess process) {
            this.id = id;
            this.process = process;
        }

        private Link link(long to) {
            return links.computeIfAbsent(to, node -> new Link(this, node));
        }

        /** {@code isNoticed} if the operating system is still there to reset the connections. */
        void close(boolean isNoticed) {
            isClosed = true;
            ports.remove(id, this);
            for (Port other : ports.values()) {
                Link link = other.link(id);
                if (isNoticed && isOpen(id, other.id)) {
                    // what was sent before arrives first
                    scheduler.after(latency() + 25_000L * latencyMicros, () -> {
                        if (link.peer == this) {
                            link.lose();
                        }
                    });
                }
            }
            if (!isNoticed) {
                links.values().forEach(Link::closePipes);
            }
        }

        @Override
        public void listen(PeerListener newListener) {
            listener = newListener;
            peers().forEach(this::link);
        }

        @Override
        public Collection<Long> peers() {
            return nodeIds.stream().filter(node -> node != id).toList();
        }

        @Override
        public boolean send(long nodeId, int lane, byte[] frame) {
            frames[lane]++;
            return !isClosed && link(nodeId).send(lane, frame);
        }

        @Override
        public boolean reply(long nodeId, int lane, byte[] frame) {
            frames[lane]++;
            Port other = ports.get(nodeId);
            return !isClosed && other != null && other.link(id).reply(this, lane, frame);
        }

        @Override
        public void reconnect(long nodeId) {
            link(nodeId).lose();
        }

        @Override
        public CompletionStage<byte[]> ask(long nodeId, String subject, byte[] question) {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            transmit(link(nodeId).requests, question, () -> {
                Port target = ports.get(nodeId);
                if (target == null && isOpenBothWays(id, nodeId)) {
                    process.schedule(() -> answer.completeExceptionally(new IOException("connection refused")), 0);
                } else if (isOpenBothWays(id, nodeId)) {
                    target.process.schedule(
                            () -> target.answerers
                                    .get(subject)
                                    .apply(new Question(id, question))
                                    .thenAccept(bytes -> transmit(
                                            link(nodeId).responses,
                                            bytes,
                                            () -> process.schedule(() -> answer.complete(bytes), 0))),
                            0);
                }
            });
            return answer;
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> answerer) {
            answerers.put(subject, answerer);
        }
    }

    private void transmit(Uplink.Flow flow, byte[] message, Runnable arrival) {
        flow.send(message.length, () -> {}, () -> scheduler.after(latency(), arrival));
    }

    private record Connection(Uplink.Flow out, Uplink.Flow in) {}

    private record Lane(Connection connection, Pipe frames, Pipe replies) {
        void reply(int bytes, Runnable delivery) {
            connection.in().send(bytes, () -> {}, () -> replies.send(delivery));
        }
    }

    /** The connection from one port to another node. */
    private final class Link {
        private final Port own;
        private final long to;
        private final Set<Integer> wanted = new TreeSet<>(List.of(PeerHub.HEARTBEAT_LANE));
        private final Map<Integer, Lane> lanes = new TreeMap<>();
        private final int keepAliveMillis = dice.between(2000, 12_000);
        private final Map<Integer, Connection> connections = new TreeMap<>();
        private final Uplink.Flow requests;
        private final Uplink.Flow responses;
        private final SimLoop ownLoop;
        private SimLoop peerLoop;

        /** Null while there is no connection. */
        private Port peer;

        private long heardMillis;
        private long retryMillis;

        Link(Port own, long to) {
            this.own = own;
            this.to = to;
            this.ownLoop = anyLoop(own);
            this.requests = uplink(own.id).new Flow();
            this.responses = uplink(to).new Flow();
        }

        /** As with gRPC: one for each lane of messages, one for replication, and one for control. */
        private Connection connection(int lane) {
            return connections.computeIfAbsent(
                    lane >= CONTROL_LANES ? CONTROL_LANES : Math.min(lane, PeerHub.CONTENT_LANES),
                    key -> new Connection(uplink(own.id).new Flow(), uplink(to).new Flow()));
        }

        private SimLoop anyLoop(Port port) {
            return port.process.loop(dice.below(port.process.all().size()));
        }

        private boolean answers(Port port) {
            return port != null && !port.isClosed && port.process.isRunning() && isOpenBothWays(own.id, to);
        }

        void tick() {
            if (peer != null) {
                lanes.values().forEach(open -> {
                    open.frames().retransmit();
                    open.replies().retransmit();
                });
                heardMillis = answers(peer) ? scheduler.millis() : heardMillis;
                boolean isReplaced = peer.isClosed && answers(ports.get(to));
                if (isReplaced || scheduler.millis() - heardMillis > keepAliveMillis) {
                    lose();
                }
            } else if (own.process.isRunning() && scheduler.millis() >= retryMillis) {
                connect();
            }
            if (peer != null && lanes.size() < wanted.size()) {
                wanted.forEach(this::openSoon);
            }
        }

        private void connect() {
            Port target = ports.get(to);
            if (answers(target) && target.listener != null) {
                peer = target;
                peerLoop = anyLoop(target);
                heardMillis = scheduler.millis();
            } else {
                retryMillis = scheduler.millis() + dice.between(100, 1000);
                tell(listener -> listener.onLost(to, PeerHub.HEARTBEAT_LANE, "cannot connect"));
            }
        }

        private void openSoon(int lane) {
            Port target = peer;
            scheduler.after(2 * latency(), () -> {
                if (peer == target && answers(target) && !lanes.containsKey(lane)) {
                    lanes.put(
                            lane,
                            new Lane(
                                    connection(lane),
                                    new Pipe(
                                            scheduler,
                                            SimNetwork.this::latency,
                                            () -> isOpen(own.id, to) && isAllowed(own.id, to)),
                                    new Pipe(
                                            scheduler,
                                            SimNetwork.this::latency,
                                            () -> isOpen(to, own.id) && isAllowed(own.id, to))));
                    tell(listener -> listener.onReady(to, lane, true));
                }
            });
        }

        private void tell(Consumer<PeerListener> news) {
            ownLoop.input(() -> {
                if (!own.isClosed) {
                    news.accept(own.listener);
                }
            });
        }

        boolean send(int lane, byte[] frame) {
            Lane open = lanes.get(lane);
            if (open == null) {
                if (wanted.add(lane) && peer != null) {
                    openSoon(lane);
                }
                return false;
            }
            coverage.onFrame(lane, frame);
            Port target = peer;
            SimLoop loop = peerLoop;
            Consumer<Runnable> deliver = arrival -> open.frames()
                    .send(() -> loop.input(() -> {
                        if (!target.isClosed) {
                            arrival.run();
                        }
                    }));
            Runnable progress = () -> {
                target.listener.onReceiveProgress(own.id, lane);
                open.reply(0, () -> tell(listener -> listener.onSendProgress(to, lane)));
            };
            open.connection()
                    .out()
                    .send(
                            frame.length,
                            () -> deliver.accept(progress),
                            () -> deliver.accept(() -> target.listener.onFrame(own.id, lane, frame)));
            return true;
        }

        boolean reply(Port from, int lane, byte[] frame) {
            Lane open = peer == from ? lanes.get(lane) : null;
            if (open != null) {
                open.reply(frame.length, () -> tell(listener -> listener.onReply(to, lane, frame)));
            }
            return open != null;
        }

        void closePipes() {
            lanes.values().forEach(open -> {
                open.connection().out().reset();
                open.connection().in().reset();
                open.frames().close();
                open.replies().close();
            });
        }

        void lose() {
            closePipes();
            lanes.keySet().forEach(lane -> tell(listener -> listener.onLost(to, lane, "connection lost")));
            lanes.clear();
            peer = null;
            retryMillis = scheduler.millis() + dice.between(0, 300);
        }
    }
}
