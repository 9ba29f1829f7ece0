package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the copies of a {@link CopyStore} back from the journal of this node, and sees to them when that comes and goes. Thread-safe.
 */
public final class CopyJournal {
    private static final Logger LOG = LoggerFactory.getLogger(CopyJournal.class);
    private static final long READ_SECONDS = 20;

    private final CopyStore store;
    private final LongSupplier room;
    private final Runnable requestResend;
    private final KeptCopies earlier = new KeptCopies();
    private long number = HeldInbox.newSet();
    private boolean isNumberKept;
    private boolean isNumberSaid;

    /** Whether the journal has lost records of a replica since the primaries were last asked to resend. */
    private volatile boolean isIncomplete;

    /**
     * For a store that is empty.
     *
     * @param room how many bytes of memory are free for what is brought back; any thread
     * @param requestResend asks the primaries to send their replicas again
     */
    public CopyJournal(CopyStore store, LongSupplier room, Runnable requestResend) {
        this.requestResend = requestResend;
        this.store = store;
        this.room = room;
    }

    /**
     * Names what inboxes are kept in. Other nodes take a node with another number for one that has lost them all: without a journal
     * it is that of this process.
     */
    public synchronized long number() {
        isNumberSaid = true;
        return number;
    }

    /** A record of an earlier process, the oldest first; false if it is of another kind. */
    public synchronized boolean restore(long itsNumber, KeptProto record) {
        if (record.getStore() == 0) {
            return earlier.take(itsNumber, record);
        }
        if (!isNumberSaid) {
            number = record.getStore();
            isNumberKept = true;
        }
        return true;
    }

    /** The journal is back, and what it has given is out of date, but for what this names. */
    public synchronized void stay(Journal journal, LongConsumer records) {
        earlier.clear();
        store.replaceAll((held, isWhole) -> {
            held.stay(own -> {
                if (JournalAttachment.hasLost(journal, own)) {
                    isIncomplete = true;
                }
                records.accept(own);
            });
            return held;
        });
    }

    /** All records have been given: what there is goes to the journal, too. */
    public synchronized void use(Journal journal) {
        earlier.finish(journal).forEach(store::restore);
        store.replaceAll((held, isWhole) -> held.writtenTo(journal, isWhole));
    }

    /** The journal has everything: it may say so from now on. */
    public synchronized void name(Journal journal) {
        if (isIncomplete) {
            isIncomplete = false;
            LOG.warn(
                    "The journal has lost replicas of other nodes' sessions; requesting them again from their primaries");
            requestResend.run();
        }
        if (!isNumberKept) {
            isNumberKept = true;
            long kept = number;
            journal.append(() -> KeptProto.newBuilder().setStore(kept).build().toByteArray());
        }
    }

    /**
     * The journal is about to go; returns when as much is in memory as there is room for. Others are there again with the journal, and
     * until then other nodes have to do.
     */
    public void leave(Journal journal) {
        synchronized (this) {
            isNumberKept = false;
        }
        long left = room.getAsLong() / 2;
        for (HeldInbox held : store.held()) {
            if (left > 0) {
                left -= bringBack(held, journal, left);
            }
        }
    }

    /** Takes a copy into memory unless it has too many bytes; gives their number. */
    private long bringBack(HeldInbox held, Journal journal, long most) {
        Map<Long, ByteString> read = new ConcurrentHashMap<>();
        LongAdder bytes = new LongAdder();
        Portion portion = new Portion();
        long[] own = held.entries().stream()
                .mapToLong(HeldInbox.Entry::own)
                .filter(each -> each != 0)
                .toArray();
        for (int from = 0; from < own.length; ) {
            int to = Math.min(own.length, from + portion.count());
            long before = bytes.sum();
            CountDownLatch done = new CountDownLatch(1);
            OwnRecord.read(
                    journal,
                    Arrays.copyOfRange(own, from, to),
                    (itsNumber, content) -> {
                        read.put(itsNumber, content);
                        bytes.add(content.size());
                    },
                    done::countDown);
            if (!isOver(done) || bytes.sum() > most) {
                return bytes.sum();
            }
            portion.learn(to - from, bytes.sum() - before);
            from = to;
        }
        if (read.size() < own.length) {
            isIncomplete = true;
        }
        store.replace(held.id, (now, isWhole) -> now == held ? now.inMemory(read) : now);
        return bytes.sum();
    }

    private static boolean isOver(CountDownLatch done) {
        try {
            if (done.await(READ_SECONDS, TimeUnit.SECONDS)) {
                return true;
            }
            LOG.warn("a copy of an inbox was not read within {} s", READ_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
