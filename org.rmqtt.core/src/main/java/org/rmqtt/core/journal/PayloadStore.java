package org.rmqtt.core.journal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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

    /** Adds a reference to a payload that was recovered. */
    public void retain(Payload payload) {
        index.compute(payload.header, (key, known) -> {
            payload.references++;
            return known == null ? payload : known;
        });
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
