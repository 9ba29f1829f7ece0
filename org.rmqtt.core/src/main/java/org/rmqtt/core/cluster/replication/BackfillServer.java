package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;

/**
 * Handles the requests of a {@link Backfill} on a follower or a donor. A request that cannot be handled now gets no reply, and the
 * primary repeats it. Thread-safe.
 */
public final class BackfillServer {
    private final long ownNode;
    private final ReplicaStore store;

    /** For the replicas of a node. */
    public BackfillServer(long ownNode, ReplicaStore store) {
        this.ownNode = ownNode;
        this.store = store;
    }

    /**
     * Handles a request of the current primary, on the loop of a journal.
     *
     * @param maxBytes about how large the reply may be
     * @param replier gets the reply on that loop
     */
    public void handle(
            InboxPlace place,
            BackfillProto request,
            int maxBytes,
            LoopJournal journal,
            Consumer<BackfillProto> replier) {
        BackfillProto.Builder reply = BackfillProto.newBuilder()
                .setId(request.getId())
                .setLoop(request.getLoop())
                .setIsReply(true);
        if (request.getWantedCount() > 0) {
            store.afterSurrender(
                    place.id(),
                    () -> read(
                            place,
                            request.getWantedList(),
                            maxBytes,
                            reply,
                            () -> journal.loop().execute(() -> replier.accept(reply.build()))));
            return;
        }
        boolean isStored = store.access(place.id(), replica -> {
            if (replica.term != place.term()) {
                return false;
            }
            request.getRecordsList().forEach(replica.records::backfill);
            replica.records
                    .first(RecordKind.ABSENT, Backfill.BATCH_ENTRIES)
                    .forEach(record -> reply.addAbsent(record.number()));
            return true;
        });
        if (isStored) {
            journal.whenKept(() -> replier.accept(reply.build()));
        }
    }

    private void read(InboxPlace place, List<Long> wanted, int maxBytes, BackfillProto.Builder reply, Runnable done) {
        long upTo = place.validUpTo(ownNode);
        List<RecordRef> records = new ArrayList<>();
        store.access(place.id(), replica -> {
            replica.records.attach();
            for (long number : wanted) {
                RecordRef record = replica.records.get(number);
                boolean isDropped = record == null
                        ? replica.records.ceiling(number) != null
                        : !record.isAvailableEntry() && replica.records.wasDroppedEarlier(number);
                if (number <= upTo && isDropped) {
                    reply.addDropped(number);
                } else if (number <= upTo && record != null && record.isAvailableEntry()) {
                    records.add(record);
                }
            }
            return true;
        });
        Journal journal = store.journal();
        if (journal == null && RecordReader.needsJournal(records)) {
            return;
        }
        RecordReader.read(journal, records, found -> {
            if (found.size() < records.size() && !areUnchanged(place, records)) {
                // the replica was replaced, or entries were dropped, during the read
                read(place, wanted, maxBytes, reply.clearDropped(), done);
            } else {
                fill(reply, wanted, found, maxBytes);
                done.run();
            }
        });
    }

    private boolean areUnchanged(InboxPlace place, List<RecordRef> records) {
        return store.access(
                place.id(),
                replica -> records.stream().allMatch(record -> record.equals(replica.records.get(record.number()))));
    }

    private static void fill(BackfillProto.Builder reply, List<Long> wanted, List<StoredRecord> found, int maxBytes) {
        reply.setExamined(wanted.size());
        long bytes = 0;
        for (StoredRecord record : found) {
            if (bytes >= maxBytes) {
                reply.setExamined(wanted.indexOf(record.number()));
                return;
            }
            reply.addRecords(record.toWire());
            bytes += record.size();
        }
    }
}
