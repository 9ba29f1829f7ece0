package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;
import org.rmqtt.test.support.process.Commands;

/** Very many subscriptions: memory, snapshot, restart. */
final class MillionFigures {
    private static final int FILTERS_OF_A_PACKET = 100;

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final int connections;
    private final int each;
    private long filterCharacters;

    MillionFigures(BenchCluster cluster, Fleet fleet, int connections, int each) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.connections = connections;
        this.each = each;
    }

    void run() throws IOException, InterruptedException {
        BenchNode leader = cluster.leader();
        BenchNode owner = cluster.except(leader).get(0);
        BenchNode other = cluster.except(leader).get(1);
        double plain = restart(other);
        long heapBefore = other.liveHeap();
        long nanos = fleet.awaitWithoutDeadline(() ->
                Requests.timed(() -> Requests.repeat(i -> i < connections, i -> subscribe(owner, i))));
        long count = (long) connections * each;
        ClusterFigures.say("million: %d subscriptions in %.1f s", count, nanos / 1e9);
        Thread.sleep(5000);
        double heap = (double) (other.liveHeap() - heapBefore) / count;
        double characters = (double) filterCharacters / count;
        ClusterFigures.say(
                "million: %.0f bytes of heap each on a node without the clients; filters have %.0f"
                        + " characters, so %.0f beyond the text",
                heap, characters, heap - characters);
        ClusterFigures.say("million: histogram%n%s", head(Commands.jcmd(other.pid(), "GC.class_histogram")));
        snapshot(leader, owner, other);
        double full = restart(other);
        Matcher read = other.await("the snapshot at log entry \\d+, loaded in (\\d+) ms");
        ClusterFigures.say(
                "million: restart to served %.1f s, without subscriptions %.1f s, reading the snapshot %s ms",
                full, plain, read.group(1));
    }

    private static String head(String histogram) {
        return String.join("\n", histogram.lines().limit(16).toList());
    }

    /** Connects a client, which sends all its SUBSCRIBE packets at once and stays connected. */
    private CompletableFuture<Void> subscribe(BenchNode owner, long site) {
        return fleet.connect(owner.mqttPort, Packets.connect("bench-million-" + site))
                .thenCompose(client -> Requests.pipeline(
                        Integer.MAX_VALUE,
                        packet -> packet * FILTERS_OF_A_PACKET < each,
                        packet -> client.subscribe(1, filters(site, packet * FILTERS_OF_A_PACKET))));
    }

    private List<String> filters(long site, long first) {
        List<String> filters = new ArrayList<>();
        for (long device = first; device < Math.min(each, first + FILTERS_OF_A_PACKET); device++) {
            String filter = "site/%04d/device/%04d/temperature".formatted(site, device);
            filterCharacters += filter.length();
            filters.add(filter);
        }
        return filters;
    }

    private void snapshot(BenchNode leader, BenchNode owner, BenchNode other) throws IOException, InterruptedException {
        try (SteadyStream stream = new SteadyStream(fleet, owner.mqttPort, other.mqttPort)) {
            Thread.sleep(5000);
            ClusterFigures.say("million: longest gap of the stream before %.0f ms", stream.longestGapMillis());
            for (BenchNode node : cluster.nodes()) {
                node.process().mark();
            }
            cluster.keys("raft.snapshot_entries = 100");
            for (BenchNode node : cluster.nodes()) {
                Matcher written = node.awaitSnapshot();
                ClusterFigures.say(
                        "million: snapshot of node %d%s has %s bytes, written in %s ms",
                        node.id, node == leader ? " (leader)" : "", written.group(1), written.group(2));
            }
            ClusterFigures.say(
                    "million: longest gap of the stream while snapshots are written %.0f ms",
                    stream.longestGapMillis());
            cluster.keys("");
        }
    }

    /** Seconds from the start of the process until it serves a client. */
    private double restart(BenchNode node) throws IOException, InterruptedException {
        node.process().stop();
        long from = System.nanoTime();
        node.launch();
        return (FailureFigures.untilServed(fleet, node.mqttPort, "bench-restart") - from) / 1e9;
    }
}
