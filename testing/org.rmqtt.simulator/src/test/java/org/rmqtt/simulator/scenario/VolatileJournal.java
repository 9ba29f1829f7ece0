package org.rmqtt.simulator.scenario;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.simulator.world.SimNode;

/** Stands in for a Redis without persistence: it can lose all records, and is then offered to the broker again. */
final class VolatileJournal implements Journal {
    private final SimNode node;
    private final Executor callbacks;
    private final Executor offer;
    private final Map<Long, byte[]> records = new TreeMap<>();
    private long lastNumber;

    /** Gives this journal to a node whose storage plug-in is stopped. */
    VolatileJournal(SimNode node) {
        this.node = node;
        this.callbacks = node.process().newThread("journal");
        this.offer = node.process().newThread("offer");
        offer.execute(this::use);
    }

    private void use() {
        try {
            node.broker().journal().use(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The server has restarted without its data. */
    void restartEmpty() {
        records.clear();
    }

    /** The plug-in has noticed that. */
    void offerAgain() {
        offer.execute(() -> {
            node.broker().journal().leave(this);
            use();
        });
    }

    @Override
    public void recover(Visitor visitor) {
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
        callbacks.execute(action);
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        callbacks.execute(() -> {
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
        return true;
    }
}
