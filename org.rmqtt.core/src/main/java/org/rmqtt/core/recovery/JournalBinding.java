package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.memory.StoreSize;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a journal behind the running broker and takes it away. What an earlier process has kept comes back first. If the
 * journal was there before in this process, the memory knows better: the journal is emptied and written anew.
 */
public final class JournalBinding {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.keep.Keeper");

    private static final long WRITE_SECONDS = 60;
    private static final int READ_RECORDS = 1000;

    /** A will or delayed message in flight may wait for a full disk, or for another node. */
    private static final long PASSAGE_MILLIS = 2000;

    /** Tells this process from earlier ones. */
    private final long process;

    private final Environment env;

    private final List<PersistentPart> parts;
    private final Passage passage;
    private final StoreSize storeSize = new StoreSize();
    private volatile boolean isRecovering;
    private JournalAttachment current;

    /** The journal that has gone last, or null if none has. The reference must not hold the class loader of a stopped plug-in. */
    private WeakReference<Journal> left;

    /** A keeper of these parts, which are brought back in this order; the passage is closed while they end. */
    public JournalBinding(Environment env, List<PersistentPart> parts, Passage passage) {
        this.env = env;
        this.process = env.randomLong() | 1;
        this.parts = parts;
        this.passage = passage;
    }

    /**
     * A journal has come. Returns when everything is back.
     *
     * @throws IOException if the journal cannot be used
     */
    public synchronized void use(Journal offered) throws IOException {
        isRecovering = true;
        try {
            JournalAttachment journal = new JournalAttachment(env, offered, left != null && left.get() == offered);
            parts.forEach(part -> part.beginScan(journal));
            long[] outdated = left != null ? scanUnlessOwn(journal) : scan(journal);
            long recovered = outdated == null ? journal.records() : 0;
            try {
                if (outdated == null) {
                    parts.forEach(part -> part.restore(journal));
                } else {
                    writeAnew(journal, outdated);
                }
            } finally {
                parts.forEach(PersistentPart::settled);
            }
            current = journal;
            LOG.info("Recovered {} journal records", recovered);
        } finally {
            isRecovering = false;
        }
    }

    /** Whether {@link #use} is running; any thread. */
    public boolean isRecovering() {
        return isRecovering;
    }

    /** The heap that the stores of this node need. */
    public StoreSize storeSize() {
        return storeSize;
    }

    /** Gives all records to the parts, and returns null. */
    private long[] scan(JournalAttachment journal) throws IOException {
        try (StoreSize.Scan size = storeSize.scan("journal");
                RecordPipeline taking = new RecordPipeline(env, (number, record) -> {
                    if (RecordWeights.add(record, size)) {
                        take(journal, number, record);
                    } else if (size.beginsToDiscard()) {
                        parts.forEach(part -> part.beginScan(new JournalAttachment(env, journal)));
                    }
                })) {
            journal.recover((number, bytes) -> {
                KeptProto record = parse(number, bytes);
                if (record != null) {
                    taking.add(number, record, bytes.length);
                }
            });
            taking.finish();
        }
        return null;
    }

    /**
     * A journal that this process has used before repeats what is in memory, and the heap may have no room for a second copy. So
     * nothing is collected until it is known whose the records are.
     *
     * @return their numbers if they are this process's; null if they have been given to the parts
     */
    private long[] scanUnlessOwn(JournalAttachment journal) throws IOException {
        LongStream.Builder found = LongStream.builder();
        boolean[] isOwn = new boolean[1];
        journal.recover((number, bytes) -> {
            found.add(number);
            if (!isOwn[0]) {
                KeptProto record = parse(number, bytes);
                isOwn[0] = record != null && isOfThisProcess(record);
            }
        });
        long[] numbers = found.build().toArray();
        if (isOwn[0]) {
            return numbers;
        }
        for (int from = 0; from < numbers.length; from += READ_RECORDS) {
            CompletableFuture<Void> read = new CompletableFuture<>();
            journal.read(
                    Arrays.copyOfRange(numbers, from, Math.min(numbers.length, from + READ_RECORDS)),
                    (number, bytes) -> {
                        try {
                            KeptProto record = parse(number, bytes);
                            if (record != null) {
                                take(journal, number, record);
                            }
                        } catch (RuntimeException e) {
                            read.completeExceptionally(e);
                        }
                    },
                    () -> read.complete(null));
            env.join(read);
        }
        return null;
    }

    /** A full disk may have kept this process from saying that it has left. */
    private boolean isOfThisProcess(KeptProto record) {
        return record.getLeftBy() == process
                || record.hasStorage() && parts.stream().anyMatch(part -> part.hasWritten(record));
    }

    private void take(JournalAttachment journal, long number, KeptProto record) {
        for (PersistentPart part : parts) {
            if (part.take(number, record)) {
                return;
            }
        }
        journal.drop(number);
    }

    /** A crash leaves what was there before, or all that there is now. */
    private void writeAnew(JournalAttachment journal, long[] recovered) {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.atOnce(() -> {
            LongStream.Builder staying = LongStream.builder();
            journal.setRecovered(recovered);
            parts.forEach(part -> part.stay(journal, staying));
            journal.setRecovered(null);
            journal.payloads().finishRecount();
            long[] some = staying.build().sorted().toArray();
            if (some.length == 0) {
                journal.clear();
            } else {
                Arrays.stream(recovered)
                        .filter(number -> Arrays.binarySearch(some, number) < 0)
                        .forEach(journal::drop);
            }
            parts.forEach(part -> part.begin(journal));
        });
        journal.whenKept(() -> kept.complete(null));
        if (!env.await(kept, TimeUnit.SECONDS.toMillis(WRITE_SECONDS))) {
            LOG.warn("Persisting session state timed out after {} s", WRITE_SECONDS);
        }
    }

    private static KeptProto parse(long number, byte[] bytes) {
        try {
            return KeptProto.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Skipped journal record {}, which cannot be parsed: {}", number, e.getMessage());
            return null;
        }
    }

    /** The journal is about to go: this process goes on without. */
    public synchronized void leave(Journal journal) {
        if (current != null && current.wraps(journal)) {
            current = null;
            left = new WeakReference<>(journal);
            env.await(passage.close(), PASSAGE_MILLIS);
            try {
                for (int i = parts.size() - 1; i >= 0; i--) {
                    parts.get(i).end();
                }
            } finally {
                passage.open();
            }
            journal.append(KeptProto.newBuilder().setLeftBy(process).build()::toByteArray);
        }
    }
}
