package org.rmqtt.cluster.grpc;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The connections to one address. Each session loop has one for its messages, so that a frame is written by the thread that made it.
 * Replication shares another. Heartbeats, probes and requests have the control connection, where they wait behind neither. Large
 * requests have one of their own.
 */
final class PeerChannels {
    /** The core sends probes and heartbeats on the last two lanes. */
    static final int FIRST_CONTROL_LANE = 254;

    private static final int LARGE_REQUEST_BYTES = 64 * 1024;

    private final ManagedChannel control;
    private final ManagedChannel replication;
    private final ManagedChannel largeRequests;
    private final List<ManagedChannel> lanes = new ArrayList<>();
    private final List<ManagedChannel> all = new ArrayList<>();

    /** They connect when they are used. */
    PeerChannels(GrpcPeerNetwork network, String address) {
        control = network.newControlChannel(address);
        largeRequests = network.newControlChannel(address);
        replication = network.newChannel(address, GrpcPeerNetwork.NO_LANE);
        for (int lane = 0; lane < network.laneCount(); lane++) {
            lanes.add(network.newChannel(address, lane));
        }
        all.addAll(List.of(control, replication, largeRequests));
        all.addAll(lanes);
    }

    ManagedChannel control() {
        return control;
    }

    ManagedChannel ofRequest(int bytes) {
        return bytes < LARGE_REQUEST_BYTES ? control : largeRequests;
    }

    ManagedChannel of(int lane) {
        if (lane >= FIRST_CONTROL_LANE) {
            return control;
        }
        return lane < lanes.size() ? lanes.get(lane) : replication;
    }

    void shutdown() {
        all.forEach(ManagedChannel::shutdownNow);
    }

    void awaitClosed(long millis) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (ManagedChannel channel : all) {
            channel.awaitTermination(until - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }
}
