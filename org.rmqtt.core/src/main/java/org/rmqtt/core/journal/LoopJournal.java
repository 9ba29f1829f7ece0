package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;

/**
 * What the sessions of one loop have to keep: gathered during a turn and given to the journal at its end. What a connected
 * client is likely to acknowledge soon waits a little longer, since then it need not be written at all. Confined to the loop.
 */
public final class LoopJournal {
    /** A client that takes longer than this, or than twice this, is not waited for. */
    private static final long PATIENCE_MILLIS = 10;

    /** An inbox entry that is written unless its client acknowledges it first. */
    public interface Pending {
        /** Whether it no longer has to be written. */
        boolean isOver();

        /** Appends the record to its inbox. */
        void write();
    }

    /** An inbox that waits for an fsync. */
    public interface Syncable {
        /** The group is closed; returns what to run on the loop when everything appended until now is durable. */
        Runnable beginSync();
    }

    private final NodeJournal node;
    private final SessionLoop loop;
    private final BiConsumer<SessionLoop, Runnable> after;
    /** What is to be written now, and what waits for its client: since the last tick, and since the one before. */
    private List<Pending> fresh = new ArrayList<>();

    private List<Pending> young = new ArrayList<>();
    private List<Pending> old = new ArrayList<>();
    private List<Runnable> waiting = new ArrayList<>();
    private final List<Syncable> unsynced = new ArrayList<>();
    private final GroupPace pace;
    private boolean writesSoon;
    private boolean writesLater;
    private boolean ticks;

    private boolean isGroupInFlight;

    /**
     * The journal of one loop.
     *
     * @param after runs something on another loop, behind what was handed to it before
     */
    public LoopJournal(NodeJournal node, SessionLoop loop, BiConsumer<SessionLoop, Runnable> after) {
        this.node = node;
        this.loop = loop;
        this.after = after;
        this.pace = new GroupPace(node.env().nanoTime());
    }

    /** The journal of the node. */
    public NodeJournal node() {
        return node;
    }

    /** The loop. */
    public SessionLoop loop() {
        return loop;
    }

    /** Tells who has waited for a message that is gone, if anybody has: not now, while the queue that it was in may be changing. */
    public void later(Runnable waiting) {
        if (waiting != null) {
            loop.execute(waiting);
        }
    }

    /** Runs something on the loop of another journal. */
    void runOn(LoopJournal other, Runnable action) {
        if (other == this) {
            action.run();
        } else {
            after.accept(other.loop, action);
        }
    }

    /**
     * Calls back, on this loop, when everything that was appended to the journal before is on stable storage; in this turn if
     * nothing is kept.
     */
    public void whenKept(Runnable action) {
        assert loop.isInside();
        waiting.add(action);
        writeSoon();
    }

    /** Includes an inbox in the next group. */
    public void sync(Syncable inbox) {
        assert loop.isInside();
        unsynced.add(inbox);
        writeSoon();
    }

    /** A session of this loop is kept from now on; before messages are routed to it, on any thread. */
    public void hasSessions() {
        node.hasSessions(loop.index());
    }

    /** A session is to keep a message; {@code urgent} if its client is not going to acknowledge it at once. */
    public void add(Pending entry, boolean urgent) {
        assert loop.isInside();
        if (urgent) {
            fresh.add(entry);
            writeSoon();
            return;
        }
        young.add(entry);
        if (!ticks) {
            ticks = true;
            loop.schedule(this::tick, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        ageOnce();
        write();
        ticks = !old.isEmpty();
        if (ticks) {
            loop.schedule(this::tick, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void ageOnce() {
        for (Pending entry : old) {
            if (!entry.isOver()) {
                fresh.add(entry);
            }
        }
        old = young;
        young = new ArrayList<>();
    }

    /** Clients are not waited for any longer: what they have not acknowledged goes into the next write. */
    public void hasten() {
        assert loop.isInside();
        ageOnce();
        ageOnce();
    }

    /** The same as {@link #whenKept}, for everything: the journal gets it even if the group before is stuck. */
    public void whenAllKept(Runnable action) {
        assert loop.isInside();
        appendAll();
        whenKept(action);
    }

    /** Gives the journal all that there is, whether it is busy or not. */
    public void appendAll() {
        hasten();
        append();
        writeSoon();
    }

    /** Entries that are added meanwhile wait for the next call. */
    private void append() {
        List<Pending> entries = fresh;
        fresh = new ArrayList<>();
        entries.forEach(Pending::write);
    }

    /** At the end of this turn. */
    private void writeSoon() {
        assert loop.isInside();
        if (!writesSoon) {
            writesSoon = true;
            loop.execute(() -> {
                writesSoon = false;
                write();
            });
        }
    }

    /**
     * Gives the journal what there is. One group is under way at a time: the journal would not begin with the next one before,
     * and what is acknowledged meanwhile need not be written.
     */
    private void write() {
        if (isGroupInFlight || gathers()) {
            return;
        }
        append();
        for (Syncable inbox : unsynced) {
            waiting.add(inbox.beginSync());
        }
        unsynced.clear();
        Journal journal = node.current();
        if (waiting.isEmpty()) {
            return;
        }
        List<Runnable> group = waiting;
        waiting = new ArrayList<>();
        isGroupInFlight = true;
        if (journal == null) {
            finish(group);
        } else {
            journal.whenKept(() -> loop.execute(() -> finish(group)));
        }
    }

    /** Whether the entries wait for more; never if anybody but their publishers waits. */
    private boolean gathers() {
        long delay = fresh.isEmpty() || isAwaited()
                ? 0
                : pace.delay(fresh.size(), node.env().nanoTime());
        if (delay > 0 && !writesLater) {
            writesLater = true;
            loop.schedule(
                    () -> {
                        writesLater = false;
                        write();
                    },
                    delay,
                    TimeUnit.NANOSECONDS);
        }
        return delay > 0;
    }

    private void finish(List<Runnable> group) {

        node.written();
        group.forEach(Runnable::run);
        isGroupInFlight = false;
        if (!fresh.isEmpty() || isAwaited()) {
            write();
        }
    }

    private boolean isAwaited() {
        return !waiting.isEmpty() || !unsynced.isEmpty();
    }
}
