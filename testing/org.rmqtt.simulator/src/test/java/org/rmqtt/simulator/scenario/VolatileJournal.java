package org.rmqtt.simulator.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.simulator.world.SimNode;

/** Stands in for a Redis without persistence: it can lose all records, and is then offered to the broker again. */
final class VolatileJournal implements ResumableJournal {
    private final SimNode node;
    private Executor callbacks;
    private final Map<Long, byte[]> records = new TreeMap<>();
    private long lastNumber;
    /** Like the plug-in, it neither writes nor reads between a loss and its next recovery. */
    private boolean isLost;

    private final List<Runnable> unconfirmed = new ArrayList<>();

    /** Gives this journal to a node whose storage plug-in is stopped. */
    VolatileJournal(SimNode node) {
        this.node = node;
        node.useJournal(() -> {
            callbacks = node.process().newThread("journal");
            return this;
        });
        node.startStorage();
    }

    /** The server has restarted without its data. */
    void restartEmpty() {
        isLost = true;
    }

    /** The plug-in has noticed that. */
    void offerAgain() {
        node.updateStorage(0);
    }

    @Override
    public void recover(Visitor visitor) {
        if (isLost) {
            records.clear();
            isLost = false;
        }
        new TreeMap<>(records).forEach(visitor::visit);
    }

    @Override
    public long append(JournalRecord record) {
        records.put(++lastNumber, record.bytes());
        return lastNumber;
    }

    @Override
    public void drop(long number) {
        records.remove(number);
    }

    @Override
    public void clear() {
        records.clear();
    }

    @Override
    public void whenKept(Runnable action) {
        if (isLost) {
            unconfirmed.add(action);
        } else {
            callbacks.execute(action);
        }
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        callbacks.execute(() -> {
            if (isLost) {
                return;
            }
            for (long number : numbers) {
                byte[] record = records.get(number);
                if (record != null) {
                    visitor.visit(number, record);
                }
            }
            done.run();
        });
    }

    @Override
    public boolean hasRoom() {
        return !isLost;
    }

    @Override
    public Handover suspend() {
        Handover rest = new Handover(recoveredPosition(), new TreeMap<>(), List.of(), List.copyOf(unconfirmed));
        unconfirmed.clear();
        return rest;
    }

    @Override
    public Position recoveredPosition() {
        return new Position("volatile", lastNumber);
    }

    @Override
    public void continueAfter(long number) {
        lastNumber = number;
    }
}
