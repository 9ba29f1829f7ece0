package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.wire.CopyRecordProto;

/** What a copy of an inbox has, some at a time, for the node that is its primary now. Used by one thread at a time. */
public final class CopyParts {
    private final CopyStore store;
    private final CopyStore.Snapshot copy;
    private final Portion portion = new Portion();
    private int from;

    /** Takes the records, the oldest first. */
    @FunctionalInterface
    public interface Taker {
        /** Some of them; on any thread. */
        void take(List<CopyRecordProto> records, boolean isLast);
    }

    CopyParts(CopyStore store, CopyStore.Snapshot copy) {
        this.store = store;
        this.copy = copy;
    }

    /** Gives the next ones. If the copy has changed since, there is another primary, and nobody is called. */
    public void next(Taker taker) {
        int to = Math.min(copy.entries().size(), from + portion.count());
        List<HeldInbox.Entry> some = copy.entries().subList(from, to);
        from = to;
        Map<Long, ByteString> read = new HashMap<>();
        Runnable done = () -> {
            if (store.isStill(copy)) {
                taker.take(records(some, read), to == copy.entries().size());
            }
        };
        long[] own = some.stream()
                .mapToLong(HeldInbox.Entry::own)
                .filter(number -> number != 0)
                .toArray();
        Journal journal = store.journal();
        if (own.length == 0) {
            done.run();
        } else if (journal != null) {
            OwnRecord.read(journal, own, read::put, done);
        }
    }

    private List<CopyRecordProto> records(List<HeldInbox.Entry> some, Map<Long, ByteString> read) {
        List<CopyRecordProto> records = new ArrayList<>(some.size());
        long bytes = 0;
        for (HeldInbox.Entry entry : some) {
            ByteString content =
                    entry.own() == 0 ? UnsafeByteOperations.unsafeWrap(entry.bytes()) : read.get(entry.own());
            // one that is damaged is lost, and the others are not
            if (content != null) {
                bytes += content.size();
                records.add(CopyRecordProto.newBuilder()
                        .setNumber(entry.number())
                        .setRecord(content)
                        .setUnsure(true)
                        .build());
            }
        }
        portion.learn(some.size(), bytes);
        return records;
    }
}
