package org.rmqtt.simulator;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.Coverage;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;
import org.rmqtt.test.support.history.ClientHistory;
import org.rmqtt.test.support.history.FaultTimeline;

/**
 * When each node was affected by what. A check uses it to excuse only what a fault has really touched. Times are simulated
 * milliseconds, with the resolution of the samples.
 */
final class Timeline implements FaultTimeline {
    /** Stands for all nodes. */
    static final long ANY_NODE = 0;

    /** How long the cluster may take to catch up after it has become healthy. */
    private static final long SETTLE_MILLIS = 1000;

    private static final long SAMPLE_MILLIS = 100;

    /** What can affect a node. */
    enum Event {
        /** See {@link SimNode#isHealthy}. */
        UNHEALTHY,
        /** Its process has ended, or the cluster has ended its incarnation. */
        FAILURE,
        /** Its disk was wiped or damaged, or its storage plug-in was stopped. */
        DISK_LOSS,
        /** The simulated log has lost its proposal, so its commands wait for a timeout. */
        LOST_PROPOSAL,
        /** Its broker time was not the true time, because its clock had stepped between two processes. */
        WRONG_CLOCK,
        /** It has dropped and counted a message because a queue was full. */
        QUEUE_DROP,
        /** It has closed a silent connection. */
        KEEP_ALIVE_TIMEOUT,
        /** It has refused and counted a retained message for lack of memory. */
        RETAINED_REFUSAL
    }

    private record Track(Event event, long node) {}

    private record Link(long one, long other) {}

    private record Count(SimProcess process, Counter counter) {}

    private final SimCluster cluster;
    private final Map<Track, BitSet> tracks = new HashMap<>();
    private final Map<Link, BitSet> brokenLinks = new HashMap<>();
    private final Map<Count, Long> counts = new HashMap<>();

    /** The samples in which a node was unhealthy or a link was broken. */
    private final BitSet unsteady = new BitSet();

    private BiPredicate<String, ClientHistory.Publication> overflows = (clientId, sent) -> false;

    private List<SimClient> clients = List.of();

    Timeline(SimCluster cluster) {
        this.cluster = cluster;
    }

    void setClients(List<SimClient> newClients) {
        clients = newClients;
    }

    void setOverflows(BiPredicate<String, ClientHistory.Publication> newOverflows) {
        overflows = newOverflows;
    }

    /** See {@link QueueOverflows}. */
    boolean mayHaveOverflowed(String clientId, ClientHistory.Publication sent) {
        return overflows.test(clientId, sent);
    }

    void start() {
        cluster.log().onCommit(this::onCommit);
        cluster.nodes()
                .forEach(node -> node.beforeProcessEnds(() -> {
                    sampleCounters(node);
                    add(Event.FAILURE, node.id());
                }));
        sample();
    }

    private void onCommit(Command command) {
        switch (command) {
            case Command.NodeUp up -> add(Event.FAILURE, up.nodeId());
            case Command.NodeDown down -> add(Event.FAILURE, down.node().id());
            case Command.NodeLeft left -> add(Event.FAILURE, left.node().id());
            default -> {}
        }
    }

    private void sample() {
        for (SimNode node : cluster.nodes()) {
            if (!node.isHealthy()) {
                add(Event.UNHEALTHY, node.id());
            }
            if (cluster.log().hasUnansweredProposal(node.id(), SETTLE_MILLIS / 2)) {
                add(Event.LOST_PROPOSAL, node.id());
            }
            if (node.broker() != null && node.brokerErrorMillis() != 0) {
                add(Event.WRONG_CLOCK, node.id());
            }
            if (node.hasRunWithoutStorageSince(now() - SAMPLE_MILLIS + 1)) {
                add(Event.DISK_LOSS, node.id());
            }
            sampleCounters(node);
            for (long other = 1; other < node.id(); other++) {
                if (!cluster.network().isConnected(other, node.id())) {
                    link(other, node.id()).set(index(now()));
                    unsteady.set(index(now()));
                }
            }
        }
        cluster.scheduler().afterMillis(SAMPLE_MILLIS, this::sample);
    }

    /** For a check that cannot wait for the next sample. */
    void sampleCounters() {
        cluster.nodes().forEach(this::sampleCounters);
    }

    private void sampleCounters(SimNode node) {
        sampleCounter(node, Counter.DROPPED_QUEUE_FULL, Event.QUEUE_DROP);
        sampleCounter(node, Counter.KEEP_ALIVE_TIMEOUT, Event.KEEP_ALIVE_TIMEOUT);
        sampleCounter(node, Counter.RETAINED_REFUSED_MEMORY, Event.RETAINED_REFUSAL);
    }

    private void sampleCounter(SimNode node, Counter counter, Event event) {
        Broker broker = node.broker();
        long value = broker == null ? 0 : broker.counters().sum(counter);
        if (value > 0 && !Long.valueOf(value).equals(counts.put(new Count(node.process(), counter), value))) {
            add(event, node.id());
            cluster.coverage().add(Coverage.counted(counter));
        }
    }

    /** Something affects a node now. */
    void add(Event event, long node) {
        track(event, node).set(index(now()));
        track(event, ANY_NODE).set(index(now()));
        if (event == Event.UNHEALTHY || event == Event.FAILURE) {
            unsteady.set(index(now()));
        }
    }

    /** Whether something has affected a node in an interval. */
    boolean has(Event event, long node, long from, long to) {
        return intersects(track(event, node), from, to);
    }

    /** Whether the link between two nodes was broken in an interval. */
    boolean wasBroken(long one, long other, long from, long to) {
        return intersects(link(one, other), from, to);
    }

    /** Whether any link of a node was broken in an interval. */
    boolean hadBrokenLink(long node, long from, long to) {
        return cluster.nodes().stream().anyMatch(other -> wasBroken(node, other.id(), from, to));
    }

    @Override
    public boolean wasImpaired(long node, long from, long to) {
        return has(Event.UNHEALTHY, node, from - SETTLE_MILLIS, to) || hadBrokenLink(node, from - SETTLE_MILLIS, to);
    }

    @Override
    public boolean hasFailed(long node, long from, long to) {
        return has(Event.FAILURE, node, from, to);
    }

    @Override
    public boolean hadWrongClock(long from, long to) {
        return has(Event.WRONG_CLOCK, ANY_NODE, from, to);
    }

    @Override
    public boolean wasSlow(ClientHistory subscriber, long from, long to) {
        return clients.stream().anyMatch(client -> client.id().equals(subscriber.id()) && client.wasSlow(from, to));
    }

    /** Only a limit that the run has set excuses a drop. A counter or a drop record alone does not. */
    @Override
    public boolean hasReportedDrop(ClientHistory subscriber, int session, ClientHistory.Publication sent) {
        return mayHaveOverflowed(subscriber.id(), sent);
    }

    @Override
    public boolean mayHaveFailedInRedirect(ClientHistory member, ClientHistory.Publication sent) {
        return clients.stream().anyMatch(client -> client.id().equals(member.id()) && client.hasShortQueue())
                && member.connections().stream()
                        .anyMatch(connection -> connection.startMillis() <= sent.acknowledgedMillis()
                                && hasFailed(connection.node(), sent.sentMillis(), sent.acknowledgedMillis()));
    }

    @Override
    public boolean isSteady(long from, long to) {
        return !intersects(unsteady, from - SETTLE_MILLIS, to);
    }

    /** The end of the next second without faults. */
    @Override
    public long settledAfter(long millis) {
        long from = millis;
        while (intersects(unsteady, from, from + SETTLE_MILLIS)) {
            int steady = unsteady.nextClearBit(unsteady.nextSetBit(index(from)));
            from += (steady - index(from)) * SAMPLE_MILLIS;
        }
        return from + SETTLE_MILLIS;
    }

    /** When a command that a node has submitted at some time is committed at the latest. */
    long committedAfter(long node, long millis) {
        long settled = settledAfter(millis);
        while (has(Event.LOST_PROPOSAL, node, settled - SETTLE_MILLIS, settled)) {
            settled = settledAfter(settled);
        }
        return settled;
    }

    boolean isStandalone() {
        return cluster.nodes().size() == 1;
    }

    long now() {
        return cluster.scheduler().millis();
    }

    private BitSet track(Event event, long node) {
        return tracks.computeIfAbsent(new Track(event, node), key -> new BitSet());
    }

    private BitSet link(long one, long other) {
        return brokenLinks.computeIfAbsent(new Link(Math.min(one, other), Math.max(one, other)), key -> new BitSet());
    }

    /** Includes the sample after the interval, which shows what has happened at its end. */
    private static boolean intersects(BitSet samples, long from, long to) {
        int next = samples.nextSetBit(index(from));
        return next >= 0 && next <= index(to + SAMPLE_MILLIS);
    }

    private static int index(long millis) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, millis) / SAMPLE_MILLIS);
    }
}
