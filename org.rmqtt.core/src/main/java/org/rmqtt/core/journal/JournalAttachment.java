package org.rmqtt.core.journal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.SummaryVisitor;
import org.rmqtt.core.env.Environment;

/**
 * One storage, from its recovery until another one replaces it, across restarts of its plug-in. Record numbers are valid only in their
 * attachment. Thread-safe.
 */
public final class JournalAttachment implements Journal {
    private final JournalSwitch journal;
    private final PayloadStore payloads;
    private final LongAdder records = new LongAdder();
    private final LongAdder packedRecords = new LongAdder();
    private final LongAdder packedWeight = new LongAdder();
    private final AtomicLong incompleteReplicas = new AtomicLong();

    private volatile boolean hasChanged;

    private volatile boolean mayEvict;
    private volatile long toleratedLosses = Long.MAX_VALUE;
    private final CompletableFuture<Void> damage = new CompletableFuture<>();

    /** With a null journal, it stands in for a storage that has not opened yet. */
    public JournalAttachment(Environment env, Journal plugin) {
        this.journal = new JournalSwitch(env, plugin);
        this.payloads = new PayloadStore(env, journal);
        this.mayEvict = plugin != null;
    }

    /** The messages that several inboxes share. */
    public PayloadStore payloads() {
        return payloads;
    }

    /** The plug-in's side. */
    public JournalSwitch backend() {
        return journal;
    }

    /** Whether records may be released from memory; not while the journal is stopping or absent. */
    public boolean mayEvict() {
        return mayEvict;
    }

    /** Sets that. */
    public void setMayEvict(boolean may) {
        mayEvict = may;
    }

    /** Another attachment has been written from memory. Pending reads find nothing, unless other nodes may have their records. */
    public void retire(JournalAttachment successor) {
        List<Runnable> reads = journal.retire(successor);
        if (!successor.hasReplicas()) {
            reads.forEach(Runnable::run);
        }
    }

    private void changed() {
        if (!hasChanged) {
            hasChanged = true;
        }
    }

    /** Whether anything was appended or dropped since the last call. */
    public boolean takeChanged() {
        boolean result = hasChanged;
        if (result) {
            hasChanged = false;
        }
        return result;
    }

    /** Replaces records by a new one, which does not count as a change. */
    public long replaceQuietly(List<Long> old, JournalRecord record) {
        long number = journal.append(record);
        old.forEach(journal::drop);
        records.add(1 - old.size());
        return number;
    }

    /** Includes the {@link #incompleteReplicas}. */
    @Override
    public long losses() {
        return journal.losses() + incompleteReplicas.get();
    }

    /** A replica has lost records that only an earlier attachment had. That counts as damage, although this journal is intact. */
    public void reportIncompleteReplica() {
        incompleteReplicas.incrementAndGet();
    }

    /** How many of the {@link #losses} the journal itself does not know, so that its next attachment does not count them. */
    public long incompleteReplicas() {
        return incompleteReplicas.get();
    }

    @Override
    public void recover(Visitor visitor) throws IOException {
        journal.recover(new SummaryVisitor() {
            @Override
            public void visit(long number, byte[] record) {
                records.increment();
                visitor.visit(number, record);
            }

            @Override
            public Function<byte[], Optional<byte[]>> summarizer() {
                return visitor instanceof SummaryVisitor summaries ? summaries.summarizer() : any -> Optional.empty();
            }

            @Override
            public boolean visitSummary(long number, byte[] summary) {
                boolean isTaken =
                        visitor instanceof SummaryVisitor summaries && summaries.visitSummary(number, summary);
                records.add(isTaken ? 1 : 0);
                return isTaken;
            }
        });
    }

    /** How many records are live. */
    public long records() {
        return Math.max(0, records.sum());
    }

    /** Counts records that an inbox indexes in packed form, and the weight of that index; negative numbers remove them. */
    public void addPacked(long count, long weight) {
        packedRecords.add(count);
        packedWeight.add(weight);
    }

    /** The weight of the core's indexes of all records, given that of a record that is not packed. */
    public long indexWeight(int recordWeight) {
        long others = Math.max(0, records() - packedRecords.sum() - payloads.size());
        return others * recordWeight + packedWeight.sum() + payloads.weight();
    }

    /** The part of the payload index that so many entries account for, if they refer to payloads as often as others do. */
    public long payloadWeightOf(long entries) {
        if (entries == 0) {
            return 0;
        }
        long allEntries = Math.max(entries, records() - payloads.size());
        return (long) ((double) entries / allEntries * payloads.weight());
    }

    @Override
    public long restoredMillis() {
        return journal.restoredMillis();
    }

    @Override
    public long indexBytes() {
        return journal.indexBytes();
    }

    @Override
    public long usedBytes() {
        return journal.usedBytes();
    }

    @Override
    public long limitBytes() {
        return journal.limitBytes();
    }

    @Override
    public long quotaBytes() {
        return journal.quotaBytes();
    }

    @Override
    public long reclaimableBytes() {
        return journal.reclaimableBytes();
    }

    @Override
    public long append(JournalRecord record) {
        changed();
        records.increment();
        return journal.append(record);
    }

    @Override
    public void drop(long number) {
        changed();
        records.decrement();
        journal.drop(number);
    }

    @Override
    public void whenKept(Runnable action) {
        journal.whenKept(action);
    }

    @Override
    public void atOnce(Runnable action) {
        journal.atOnce(action);
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        Runnable finish = () -> {
            // the reader would take a missing record for lost, although a replica has it
            if (!checkDamage()) {
                done.run();
            }
        };
        if (numbers.length == 0) {
            finish.run();
        } else {
            journal.read(numbers, visitor, finish);
        }
    }

    /** Sets how many losses are known; any more are damage. {@link Long#MAX_VALUE} if no other node could repair them. */
    public void tolerate(long losses) {
        toleratedLosses = losses;
    }

    /** Whether other nodes may have what this journal loses. */
    public boolean hasReplicas() {
        return toleratedLosses != Long.MAX_VALUE;
    }

    /** Runs an action, on any thread, when {@link #checkDamage} first finds damage. */
    public void onDamage(Runnable action) {
        damage.thenRun(action);
    }

    /** Whether the journal has ever had more losses than are tolerated. No read finishes from then on. */
    public boolean checkDamage() {
        if (losses() > toleratedLosses) {
            damage.complete(null);
        }
        return damage.isDone();
    }

    @Override
    public boolean hasRoom() {
        return journal.hasRoom();
    }

    /** Whether the storage is full or has failed. A journal that only has a write backlog regains room by itself. */
    public boolean isUnwritable() {
        return !hasRoom() && !trouble().isEmpty();
    }

    @Override
    public String trouble() {
        return journal.trouble();
    }

    @Override
    public void clear() {
        records.reset();
        journal.clear();
    }
}
