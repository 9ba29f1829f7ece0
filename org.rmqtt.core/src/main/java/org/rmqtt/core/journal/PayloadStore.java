package org.rmqtt.core.journal;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.env.Environment;

/**
 * Stores a message once for the whole node, however many inboxes and replicas hold it. A payload is appended before its first
 * entry and dropped after its last one. The index has one item for each payload in the journal. Thread-safe.
 */
public final class PayloadStore {
    final Environment env;
    private final Journal journal;
    private final Map<MessageHeader, Payload> index = new ConcurrentHashMap<>();

    /** Payloads of an earlier attachment, each with one extra reference until {@link #finishRecount}. */
    private final Queue<Payload> recounted = new ConcurrentLinkedQueue<>();

    /** The losses of the journal when the index was last emptied. */
    private volatile long losses;

    PayloadStore(Environment env, Journal journal) {
        this.env = env;
        this.losses = journal.losses();
        this.journal = journal;
    }

    /** Adds a reference to a message, and appends its record unless it is stored already. */
    public Payload acquire(MessageHeader header, Supplier<JournalRecord> record) {
        long lossesNow = journal.losses();
        if (lossesNow != losses) {
            // any stored payload may be the damaged one, and a repaired replica must not share it
            index.clear();
            losses = lossesNow;
        }

        return index.compute(header, (key, known) -> {
            Payload payload = known == null ? new Payload(key, journal.append(record.get()), this) : known;
            payload.references++;
            return payload;
        });
    }

    /** How many payloads the index has. */
    public int size() {
        return index.size();
    }

    /** A payload that recovery has found; it has no reference yet. */
    public Payload recovered(MessageHeader header, long number) {
        return new Payload(header, number, this);
    }

    /** Adds a reference to a payload that was recovered, or that survives from an earlier attachment of this journal. */
    public void retain(Payload payload) {
        index.compute(payload.header, (key, known) -> {
            if (payload.store != this) {
                payload.store = this;
                payload.references = 1;
                recounted.add(payload);
            }
            payload.references++;
            return known == null ? payload : known;
        });
    }

    /**
     * All inboxes and replicas have retained their payloads of an earlier attachment. Until now none was dropped, because one of them may
     * release a payload before another has retained it.
     */
    public void finishRecount() {
        for (Payload next = recounted.poll(); next != null; next = recounted.poll()) {
            release(next);
        }
    }

    /** Removes a reference, and drops the record with the last one. */
    public void release(Payload payload) {
        index.compute(payload.header, (key, known) -> {
            if (--payload.references > 0) {
                return known;
            }
            journal.drop(payload.number());
            return known == payload ? null : known;
        });
    }
}
