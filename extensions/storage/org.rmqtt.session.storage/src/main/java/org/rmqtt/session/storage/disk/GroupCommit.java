package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal.Handover;
import org.rmqtt.api.journal.ResumableJournal.Position;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers what is to be kept into groups, and writes one after the other. Any thread may hand something over, which never waits;
 * {@link #turn} is for one thread.
 */
final class GroupCommit {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    private final SegmentStore store;
    private final Intake intake;

    // guarded by this
    private Group waiting = new Group();
    private Group writing = Group.NONE;

    /** How many are about to do something that belongs together. */
    private int held;
    /** The last number of the last group that was written. */
    private long persisted;

    private boolean isHandedOver;

    /** Bytes that have come and are not waiting any more. */
    private volatile long released;

    /**
     * Groups for a store.
     *
     * @param last a number that no record has had, and none above it
     */
    GroupCommit(SegmentStore store, long last) {
        this.store = store;
        intake = new Intake(last);
        persisted = last;
    }

    Intake intake() {
        return intake;
    }

    /** What is not written yet, or dropped, as far as it is known. */
    long waitingBytes() {
        return intake.bytes() - released;
    }

    /** Nothing is written until {@link #letGo}. */
    synchronized void hold() {
        held++;
    }

    synchronized void letGo() {
        held--;
    }

    synchronized boolean isHeld() {
        return held > 0;
    }

    /** Whether there is nothing to be written and nobody to be told, sorted out or not. */
    synchronized boolean isEmpty() {
        return intake.isEmpty() && !waiting.hasChanges() && !waiting.isAwaited();
    }

    /** Sorts out what has come, so that records that are dropped already take no room. */
    synchronized void gather() {
        Intake.Step first = intake.take();
        if (first != null) {
            released += waiting.take(first);
        }
    }

    /** Whether somebody waits for what has come. */
    synchronized boolean isAwaited() {
        gather();
        return waiting.isAwaited();
    }

    /** Writes all that has come and tells those who wait for it, if nobody holds it; throws if that must be tried again. */
    void turn(long segmentBytes) throws IOException {
        turn(segmentBytes, () -> {});
    }

    /** The same, with an action between the write and its callbacks. */
    void turn(long segmentBytes, Runnable written) throws IOException {
        Group group;
        synchronized (this) {
            if (held > 0 || isHandedOver) {
                return;
            }
            gather();
            group = waiting;
            writing = group;
            waiting = new Group();
        }
        if (group.hasChanges()) {
            try {
                store.write(group, segmentBytes);
            } catch (IOException | RuntimeException e) {
                synchronized (this) {
                    released += group.add(waiting);
                    waiting = group;
                    writing = Group.NONE;
                }
                throw e;
            }
        }
        synchronized (this) {
            writing = Group.NONE;
            released += group.bytes();
            persisted = group.hasChanges() ? group.last() : persisted;
            if (isHandedOver) {
                return;
            }
        }
        written.run();
        group.calls().forEach(GroupCommit::call);
    }

    /** Returns what has not been written, including a write that is stuck. Nothing is confirmed afterwards. */
    synchronized Handover handOver(String storage) {
        gather();
        isHandedOver = true;
        Handover rest =
                new Handover(new Position(storage, persisted), new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
        for (Group group : List.of(writing, waiting)) {
            for (int i = 0; i < group.end(); i++) {
                if (group.record(i) != null) {
                    rest.appended().put(group.number(i), group.record(i));
                }
            }
            group.drops().forEach((from, to) -> LongStream.rangeClosed(from, to).forEach(rest.dropped()::add));
            rest.callbacks().addAll(group.calls());
        }
        waiting = new Group();
        return rest;
    }

    /** Calls somebody whose faults are not ours. */
    static void call(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.error("A journal callback failed", e);
        }
    }

    /** A record, written or not; null if it is dropped, damaged or unknown. */
    byte[] read(long number, RecordReader reader) {
        JournalRecord unwritten;
        synchronized (this) {
            gather();
            if (waiting.drops().has(number) || writing.drops().has(number)) {
                return null;
            }
            unwritten = waiting.find(number);
            if (unwritten == null) {
                unwritten = writing.find(number);
            }
        }
        try {
            return unwritten == null ? store.read(number, reader) : unwritten.bytes();
        } catch (IOException | RuntimeException e) {
            LOG.error("Cannot read journal record {}: {}", number, e.getMessage());
            return null;
        }
    }
}
