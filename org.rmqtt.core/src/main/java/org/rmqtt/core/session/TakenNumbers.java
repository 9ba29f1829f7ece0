package org.rmqtt.core.session;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.copies.CopyRecord;
import org.rmqtt.core.copies.MessageNumbers;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.KeptProto;

/**
 * Which QoS 2 messages and which wills a session has had. The QoS 2 messages of one connection have numbers in a row. A will has a row of
 * its own, as a delayed message has, and more than one node may send it. Confined to the session's loop.
 */
final class TakenNumbers {
    /** The rows of so many publishers are remembered; the one longest without a message goes first. */
    private static final int MAX_ROWS = 65_536;

    private final Function<KeptProto.Builder, CopyRecord> append;
    private final Consumer<CopyRecord> drop;
    private Map<Long, Row> rows;

    /** What a copy has brought: also with QoS 1 nobody needs it twice. */
    private Set<Long> brought;

    private static final class Row {
        final TakenRow had = new TakenRow();

        /** Up to where the record says it: later messages may not have come to the copies. */
        long recorded;

        CopyRecord record;
    }

    TakenNumbers(Function<KeptProto.Builder, CopyRecord> append, Consumer<CopyRecord> drop) {
        this.append = append;
        this.drop = drop;
    }

    /** Whether the session has had a message; {@code share} is the shared subscription by which it comes, or null. */
    boolean has(Message message, Share share) {
        long number = MessageNumbers.of(message, share);
        if (brought != null && brought.contains(number)) {
            return true;
        }
        Row row = rows == null || !MessageNumbers.isOnce(message) ? null : rows.get(key(number));
        return row != null && row.had.has(number);
    }

    private static long key(long number) {
        return number >>> MessageNumbers.ROW_BITS;
    }

    /** The session gets a message that is kept; true if it has got a later one of the same row before. */
    boolean got(Message message, Share share) {
        if (!MessageNumbers.isOnce(message)) {
            return false;
        }
        long number = MessageNumbers.of(message, share);
        TakenRow had = row(number).had;
        had.add(number);
        return !had.isNewest(number);
    }

    /** What a copy has brought is not brought again after some time. */
    void forgetBrought() {
        brought = null;
    }

    /** Somebody has brought a message that the client has not acknowledged. */
    void knows(Message message, Share share) {
        knows(MessageNumbers.of(message, share), MessageNumbers.isOnce(message));
    }

    /** The same by the number that tells the message from others. */
    void knows(long number, boolean isOnce) {
        if (number == 0) {
            // it has none
            return;
        }
        brought = brought == null ? new LinkedHashSet<>() : brought;
        brought.add(number);
        if (brought.size() > MAX_ROWS) {
            brought.remove(brought.iterator().next());
        }
        if (isOnce) {
            restore(number);
        }
    }

    /** A copy knows that the client has a message; nothing else is kept of it but a record of that. */
    void restore(long number) {
        row(number).had.add(number);
    }

    /** A copy knows which messages of a row the client has, up to one; the record says so. */
    void restore(long number, ByteString missing, CopyRecord record) {
        Row row = row(number);
        row.had.add(number, missing);
        forget(row);
        row.recorded = number;
        row.record = record;
    }

    /** The client has a message of which nothing else is kept; the copies have had all before it. */
    void add(long number) {
        Row row = row(number);
        row.had.add(number);
        row.recorded = row.recorded == 0 ? number : Math.max(row.recorded, number);
        CopyRecord record =
                append.apply(KeptProto.newBuilder().setTaken(row.recorded).setMissing(row.had.missing(row.recorded)));
        forget(row);
        row.record = record;
    }

    private void forget(Row row) {
        if (row.record != null) {
            drop.accept(row.record);
            row.record = null;
        }
    }

    private Row row(long number) {
        if (rows == null) {
            rows = new LinkedHashMap<>(4, 0.75f, true);
        }
        Row row = rows.computeIfAbsent(key(number), key -> new Row());
        if (rows.size() > MAX_ROWS) {
            Map.Entry<Long, Row> eldest = rows.entrySet().iterator().next();
            forget(eldest.getValue());
            rows.remove(eldest.getKey());
        }
        return row;
    }
}
