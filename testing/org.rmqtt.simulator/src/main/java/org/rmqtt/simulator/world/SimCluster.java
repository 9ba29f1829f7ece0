package org.rmqtt.simulator.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.peer.PeerSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.logging.SimLogging;
import org.slf4j.event.Level;

/** Real brokers on one thread, with everything around them simulated. */
public final class SimCluster {
    private static final Pattern DAMAGE = Pattern.compile(
            "simulated/.*(damaged|truncated|lacks a segment|lost its header)|(storage|it) is damaged|Lost \\d+ retained"
                    + "|only in the previous storage");

    private final List<UnreadInput> unreadInputs = new ArrayList<>();
    private final Scheduler scheduler;
    private final Settings settings;
    private final SimNetwork network;
    private final SimLog log;
    private final List<SimNode> nodes;
    private final Coverage coverage = new Coverage();
    private final Set<String> expectedSalvages = new TreeSet<>();
    private Consumer<String> narrator;
    private long connections;
    private boolean hasDefaults;
    private boolean expectsDamage;
    private boolean expectsWrongClock;
    private boolean expectsLoss;
    private boolean expectsUnreadable;
    private boolean expectsFullStorage;

    /**
     * How the nodes are configured.
     *
     * @param nodes how many; one node runs without a cluster
     * @param memoryBytes the memory for messages on each node
     * @param journalBytes the quota of each journal
     */
    public record Settings(
            int nodes, Duration downTimeout, long memoryBytes, long journalBytes, ReplicaPolicy policy, Limits limits) {
        /** With the standard limits. */
        public Settings(int nodes, Duration downTimeout, long memoryBytes, long journalBytes, ReplicaPolicy policy) {
            this(nodes, downTimeout, memoryBytes, journalBytes, policy, Limits.STANDARD);
        }

        /** With the default number of replicas. */
        public Settings(int nodes, Duration downTimeout, long memoryBytes, long journalBytes) {
            this(nodes, downTimeout, memoryBytes, journalBytes, ReplicaPolicy.DEFAULT);
        }

        /** The defaults of the product. */
        public static Settings of(int nodes) {
            return new Settings(nodes, ClusterSettings.DEFAULT.nodeDownTimeout(), 64 << 20, 256 << 20);
        }

        boolean isStandalone() {
            return nodes == 1;
        }

        ClusterSettings cluster() {
            ClusterSettings usual = ClusterSettings.DEFAULT;
            return new ClusterSettings(
                    downTimeout,
                    usual.closeOnIsolation(),
                    usual.subscribeAckAll(),
                    usual.subscribeAckLimit(),
                    usual.handoverLimit(),
                    new PeerSettings(limits.frameItems(), limits.windowFrames(), downTimeout.toNanos()),
                    policy,
                    usual.drainsOnStop());
        }
    }

    private Consumer<SimNode> brokerObserver = node -> {};

    /** Machines on which nothing runs yet. The log lines of the calling thread go to this cluster from now on. */
    public SimCluster(long seed, Settings settings) {
        this.scheduler = new Scheduler(seed);
        this.settings = settings;
        List<Long> ids = LongStream.rangeClosed(1, settings.nodes()).boxed().toList();
        this.network = new SimNetwork(scheduler, ids, coverage);
        this.log = new SimLog(scheduler, network, ids);
        this.nodes = ids.stream().map(id -> new SimNode(this, id)).toList();
        SimLogging.use(this::onLogLine);
    }

    /** The same with every key unset. Of the settings it takes only what describes the machines. */
    public static SimCluster withDefaults(long seed, Settings machines) {
        ClusterSettings usual = ClusterSettings.DEFAULT;
        Limits limits = new Limits(
                machines.limits().segmentBytes(),
                usual.peers().batchSize(),
                usual.peers().windowFrames(),
                machines.limits().batchDivisor());
        SimCluster cluster = new SimCluster(
                seed,
                new Settings(
                        machines.nodes(),
                        usual.nodeDownTimeout(),
                        machines.memoryBytes(),
                        machines.journalBytes(),
                        usual.replicas().forMembers(machines.nodes()),
                        limits));
        cluster.hasDefaults = true;
        return cluster;
    }

    /** Whether every key is unset, including those of the listeners. */
    public boolean hasDefaults() {
        return hasDefaults;
    }

    private void onLogLine(Level level, String template, Supplier<String> text, Throwable cause) {
        if (level != Level.DEBUG) {
            coverage.onLogLine(template);
        }
        if (narrator != null) {
            note(level + " " + text.get());
        }
        boolean isEnvironment = (level == Level.ERROR && text.get().contains("retrying every second"))
                || template.contains("Failed to persist the last journal writes")
                || template.contains("Journal compaction failed")
                || template.contains("gracefully timed out")
                || (expectsFullStorage && template.startsWith("The session storage is full"))
                || expectsWrongClock && template.contains("ahead of the leader's")
                || expectsLoss && template.startsWith("Session {}")
                || (expectsUnreadable && template.startsWith("Lost {} queued messages"))
                || level == Level.ERROR && isExpectedSalvage(text.get());
        boolean isDamage = template.contains("not trusted as a replica")
                || level == Level.ERROR && DAMAGE.matcher(text.get()).find();
        if (isDamage ? !expectsDamage : level == Level.ERROR && (cause != null || !isEnvironment)) {
            scheduler.fail(new AssertionError(scheduler.currentThread() + " logged an error: " + text.get(), cause));
        }
    }

    /** Adds what runs for each new process, before its broker recovers anything. */
    public void observeBrokers(Consumer<SimNode> observer) {
        brokerObserver = brokerObserver.andThen(observer);
    }

    void onNewBroker(SimNode node) {
        brokerObserver.accept(node);
    }

    private boolean isExpectedSalvage(String line) {
        return expectedSalvages.stream()
                .map(id -> "Session " + id)
                .anyMatch(name -> line.contains(name + " may have lost messages") || line.contains(name + " is lost"));
    }

    /** Sets whether a node may report that one session continues with the records of a damaged storage, or has none. */
    public void expectSalvage(String clientId, boolean isExpected) {
        if (isExpected) {
            expectedSalvages.add(clientId);
        } else {
            expectedSalvages.remove(clientId);
        }
    }

    /** From now on a node may report that its storage is damaged or outdated; before, that is a false alarm. */
    public void expectDamage() {
        expectsDamage = true;
    }

    /** From now on the commands of a node may be refused, because its clock is wrong and it hears no other. */
    public void expectWrongClock() {
        expectsWrongClock = true;
    }

    void expectFullStorage() {
        expectsFullStorage = true;
    }

    /** From now on a node may report that it cannot read queued messages. */
    public void expectUnreadableMessages() {
        expectsUnreadable = true;
    }

    /** From now on a node may report that a session has lost all its replicas. */
    public void expectLoss() {
        expectsLoss = true;
    }

    /** Sends a line for each fault, log line, command and packet to a reader. */
    public void narrateTo(Consumer<String> reader) {
        narrator = reader;
        log.onCommit(command -> note("commit " + log.state().applied() + " " + command));
    }

    /** Whether anybody reads {@link #note notes}. */
    public boolean isNarrated() {
        return narrator != null;
    }

    /** Tells the reader, if there is one, what is happening. */
    public void note(String line) {
        if (narrator != null) {
            narrator.accept("%10.3f %s %s".formatted(scheduler.now() / 1e6, scheduler.currentThread(), line));
        }
    }

    /** The rare paths that this run has reached. */
    public Coverage coverage() {
        return coverage;
    }

    /** Starts all nodes, and runs until each accepts clients. */
    public SimCluster start() {
        nodes.forEach(SimNode::start);
        await("all nodes are ready", () -> nodes.stream().allMatch(SimNode::isReady));
        return this;
    }

    /** Runs until a condition holds; fails if that takes more than two simulated minutes. */
    public void await(String what, BooleanSupplier condition) {
        if (!scheduler.runUntil(condition, 120_000)) {
            throw new AssertionError("never happened: " + what);
        }
    }

    /** Time and the order of events. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** How the nodes are configured. */
    public Settings settings() {
        return settings;
    }

    /** The network between the nodes. */
    public SimNetwork network() {
        return network;
    }

    /** The command log. */
    public SimLog log() {
        return log;
    }

    /** All nodes. */
    public List<SimNode> nodes() {
        return nodes;
    }

    /** A node; ids begin with 1. */
    public SimNode node(long id) {
        return nodes.get((int) id - 1);
    }

    /** Cuts some nodes off from all others in both directions; returns what heals that. */
    public Runnable partition(Collection<Long> side) {
        acrossPartition(side, network::cut);
        return () -> acrossPartition(side, network::heal);
    }

    private void acrossPartition(Collection<Long> side, BiConsumer<Long, Long> action) {
        for (long inside : side) {
            nodes.stream().map(SimNode::id).filter(id -> !side.contains(id)).forEach(outside -> {
                action.accept(inside, outside);
                action.accept(outside, inside);
            });
        }
    }

    /** What brokers have left in the sockets of their clients for long. */
    public List<UnreadInput> unreadInputs() {
        return unreadInputs;
    }

    long nextConnectionId() {
        return ++connections;
    }
}
