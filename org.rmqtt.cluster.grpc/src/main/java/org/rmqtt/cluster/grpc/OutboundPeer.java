package org.rmqtt.cluster.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.rmqtt.api.cluster.PeerListener;

/** The way to one other node: its channels, its lanes, its questions and a probe that notices when it has gone silent. */
final class OutboundPeer {
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 500;
    private static final long PROBE_MILLIS = 1500;
    private static final long PROBE_DEADLINE_MILLIS = 2500;

    private final GrpcPeerNetwork network;
    private final long nodeId;
    private final String address;
    private final Map<Integer, OutboundLane> lanes = new ConcurrentHashMap<>();
    private final Object channelLock = new Object();

    private PeerChannels channels;
    private boolean closed;
    /** Whether anything has arrived on these connections since the last probe was sent. */
    private volatile boolean hasData;

    /** The process at the other end of lane 0, which is always in use; empty while that is closed. */
    private volatile String process = "";

    private final CallOptions traced = CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    onData();
                }
            };
        }
    });

    OutboundPeer(GrpcPeerNetwork network, long nodeId, String address) {
        this.network = network;
        this.nodeId = nodeId;
        this.address = address;
        channels = new PeerChannels(network, address);
    }

    /** Begins to look after the node. */
    void begin() {
        network.schedule(this::probe, PROBE_MILLIS);
    }

    long nodeId() {
        return nodeId;
    }

    String address() {
        return address;
    }

    int window() {
        return network.settings().windowFrames();
    }

    PeerListener listener() {
        return network.listener();
    }

    Metadata hello() {
        return network.hello(nodeId).write();
    }

    private String label() {
        return "node " + nodeId + " at " + address;
    }

    // ---- lanes

    /** The lane if it exists; else it is made and begins to open. */
    OutboundLane lane(int number) {
        OutboundLane lane = lanes.get(number);
        if (lane == null) {
            lane = lanes.computeIfAbsent(number, key -> new OutboundLane(this, key));
            network.schedule(lane::open, 0);
        }
        return lane;
    }

    ClientCall<byte[], byte[]> newLaneCall(int lane) {
        ManagedChannel current = channels().of(lane);
        current.resetConnectBackoff();
        return current.newCall(PeerCalls.LANE, PeerCalls.LANE_OPTIONS);
    }

    /** Why this node does not accept the answer to its hello. */
    Optional<String> check(Metadata headers) {
        Hello answer = Hello.read(headers);
        if (answer == null) {
            return Optional.of("the server at this address is not an RMQTT node");
        }
        if (answer.from() != nodeId) {
            return Optional.of("node " + answer.from() + " responded at this address; check node_grpc_addrs");
        }
        Optional<String> refusal = answer.refusal(network.settings());
        if (refusal.isEmpty()) {
            network.refusals().forget(label());
        }
        return refusal;
    }

    /** A lane has opened with the answer of a process, or has closed. */
    void setProcess(int lane, String answering) {
        if (lane == 0) {
            process = answering;
        }
    }

    /** Whether this node is connected to a process that is not the given one. */
    boolean isOtherProcessThan(String other) {
        String known = process;
        return !known.isEmpty() && !known.equals(other);
    }

    void onLaneClosed(Status status, String why, boolean refusedHere) {
        if (refusedHere) {
            network.refusals().warn(label(), "connection rejected: " + why);
        } else if (network.rejections().note(status)
                || status.getCode() == Status.Code.FAILED_PRECONDITION
                || status.getCode() == Status.Code.PERMISSION_DENIED) {
            network.refusals().warn(label(), "connection rejected by the peer: " + status.getDescription());
        } else if (status.getCause() instanceof SSLException) {
            network.refusals()
                    .warn(
                            label(),
                            "TLS handshake failed: " + rootOf(status.getCause())
                                    + (network.settings().security().secretTls()
                                            ? ""
                                            : " Each certificate must be issued by a CA in tls.trusted of the other node"));
        } else if (!network.isClosed()) {
            network.refusals().debug(label(), why);
        }
    }

    /** OpenSSL says only underneath what is wrong with a certificate. */
    private static String rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage();
    }

    void later(Runnable task, int attempt) {
        long pause = Math.min(FIRST_PAUSE_MILLIS << Math.min(attempt, 10), LONGEST_PAUSE_MILLIS);
        network.schedule(task, ThreadLocalRandom.current().nextLong(pause / 2, pause + 1));
    }

    /** The node may be slow, but it is not silent. A reconnect would send all frames in flight again. */
    void onData() {
        if (!hasData) {
            hasData = true;
        }
    }

    // ---- the channels

    private PeerChannels channels() {
        synchronized (channelLock) {
            return channels;
        }
    }

    /** Lanes notice by themselves that their channel is gone, and open on the new one. */
    void reconnect() {
        PeerChannels old;
        synchronized (channelLock) {
            if (closed) {
                return;
            }
            old = channels;
            channels = new PeerChannels(network, address);
        }
        old.shutdown();
    }

    /** Asks something trivial now and then; no answer in time means that the connection is half open or the node stands still. */
    private void probe() {
        synchronized (channelLock) {
            if (closed) {
                return;
            }
        }
        hasData = false;
        ManagedChannel asked = channels().control();
        call(asked, "", new byte[0], PROBE_DEADLINE_MILLIS).whenComplete((answer, failure) -> {
            boolean silent = failure instanceof io.grpc.StatusRuntimeException status
                    && status.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
            if (silent && !hasData && asked == channels().control()) {
                network.refusals().debug(label(), "unresponsive; reconnecting");
                reconnect();
            }
            network.schedule(this::probe, PROBE_MILLIS);
        });
    }

    void close(String why) {
        lanes.values().forEach(lane -> lane.close(why));
        PeerChannels last;
        synchronized (channelLock) {
            closed = true;
            last = channels;
        }
        last.shutdown();
    }

    void awaitClosed(long millis) throws InterruptedException {
        channels().awaitClosed(millis);
    }

    // ---- questions

    CompletionStage<byte[]> ask(String subject, byte[] question) {
        ManagedChannel current = channels().ofRequest(question.length);
        current.resetConnectBackoff();
        return call(
                current, subject, question, network.settings().clientTimeout().toMillis());
    }

    private CompletableFuture<byte[]> call(ManagedChannel on, String subject, byte[] question, long deadlineMillis) {
        return PeerRequests.send(
                on,
                hello(),
                subject,
                question,
                traced.withDeadlineAfter(deadlineMillis, TimeUnit.MILLISECONDS),
                status -> onLaneClosed(status, OutboundLane.describe(status), false));
    }
}
