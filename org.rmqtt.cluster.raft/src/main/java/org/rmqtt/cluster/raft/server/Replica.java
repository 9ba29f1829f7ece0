package org.rmqtt.cluster.raft.server;

import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.api.cluster.StateMachine;

/**
 * The state of this node and how far it has come. It outlives Raft servers: one that is built anew goes on where the last
 * one stopped. The fields are written by the applier of the one server that is open.
 */
public final class Replica {
    /** Cluster, term and index. Other releases read it: it stays as it is. */
    private static final Pattern BOOKMARK = Pattern.compile("([-0-9a-f]{36}) (\\d+) (\\d+)");

    private final StateMachine machine;
    private final LongAdder commands = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder entries = new LongAdder();
    private volatile UUID cluster;
    private volatile TermIndex last;
    private volatile String broken;
    private volatile Consumer<TermIndex> onApplied = at -> {};

    /** A replica that goes on where the one before has {@linkplain #end ended}, or has not begun. */
    public Replica(StateMachine machine) {
        this.machine = machine;
        Matcher bookmark = BOOKMARK.matcher(machine.takeBookmark());
        if (bookmark.matches()) {
            cluster = UUID.fromString(bookmark.group(1));
            last = TermIndex.valueOf(Long.parseLong(bookmark.group(2)), Long.parseLong(bookmark.group(3)));
        }
    }

    /** Nothing is applied any more by this object. */
    public void end() {
        if (broken == null && cluster != null && last != null) {
            machine.leaveBookmark(cluster + " " + last.getTerm() + " " + last.getIndex());
        }
    }

    StateMachine machine() {
        return machine;
    }

    /** The level of the state. */
    public int level() {
        return machine.level();
    }

    /** The lowest level at which this release can run beside another node. */
    public int lowestLevel() {
        return machine.lowestLevel();
    }

    /** The highest level that this release knows. */
    public int highestLevel() {
        return machine.highestLevel();
    }

    TermIndex last() {
        return last;
    }

    void last(TermIndex now) {
        last = now;
        onApplied.accept(now);
    }

    /** Sets who hears of each log entry once it is applied, on the thread that applies. */
    void onApplied(Consumer<TermIndex> listener) {
        onApplied = listener;
    }

    /** Whether the state is one of this cluster and not behind a snapshot, so that it can go on. */
    boolean continues(UUID other, long snapshotIndex) {
        TermIndex now = last;
        return broken == null && now != null && other.equals(cluster) && now.getIndex() >= snapshotIndex;
    }

    void begin(UUID newCluster, TermIndex at) {
        cluster = newCluster;
        broken = null;
        last(at);
    }

    /** The log that this is the state of has become that of another cluster. */
    public void continueAs(UUID newCluster) {
        cluster = newCluster;
    }

    /** The state is not known from now on; the next server restores it. */
    void forget() {
        cluster = null;
        last = null;
    }

    void apply(byte[] command, long takenMillis) {
        commands.increment();
        bytes.add(command.length);
        machine.apply(command, takenMillis);
    }

    /** What was applied last is to be told. */
    void tell() {
        machine.entryApplied();
    }

    void entryApplied(TermIndex at) {
        entries.increment();
        last(at);
    }

    void breakDown(String why) {
        broken = why;
    }

    /** Why the state must not be used any further, or null. */
    public String broken() {
        return broken;
    }

    /** Commands applied by this object. */
    public long commands() {
        return commands.sum();
    }

    /** Their bytes. */
    public long bytes() {
        return bytes.sum();
    }

    /** Log entries with commands applied by this object. */
    public long entries() {
        return entries.sum();
    }
}
