package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads records of an inbox back from the journal, with the payloads that they refer to. */
public final class RecordReader {
    private static final Logger LOG = LoggerFactory.getLogger(RecordReader.class);

    private final List<RecordRef> wanted;
    private final Map<Long, byte[]> found = new HashMap<>();

    /** By the number of their payload. Holding them here stops the collector from clearing the payloads' caches. */
    private final Map<Long, Message> messages = new HashMap<>();

    private RecordReader(List<RecordRef> wanted) {
        this.wanted = wanted;
    }

    /**
     * Reads records; those that are lost, dropped or damaged are left out.
     *
     * @param journal may be null if all of them are in memory
     * @param taker gets them in the given order, on a thread of the journal, or at once if nothing has to be read
     */
    public static void read(Journal journal, List<RecordRef> records, Consumer<List<StoredRecord>> taker) {
        RecordReader reader = new RecordReader(records);
        if (needsJournal(records)) {
            journal.read(reader.locations(), reader.found::put, () -> taker.accept(reader.results()));
        } else {
            taker.accept(reader.results());
        }
    }

    /** Whether any of the records has to be read from a journal. A lost one has to, because a damaged journal finishes no read. */
    public static boolean needsJournal(List<RecordRef> records) {
        return records.stream().anyMatch(record -> record.content() == null && record.kind() != RecordKind.ABSENT);
    }

    private static boolean isUnread(RecordRef record) {
        return record.content() == null && record.location() != 0;
    }

    private long[] locations() {
        LongStream.Builder locations = LongStream.builder();
        for (RecordRef record : wanted) {
            if (isUnread(record)) {
                locations.add(record.location());
                Message cached =
                        record.payload() == null ? null : record.payload().cached();
                if (cached != null) {
                    messages.put(record.payload().number(), cached);
                } else if (record.payload() != null) {
                    locations.add(record.payload().number());
                }
            }
        }
        return locations.build().sorted().distinct().toArray();
    }

    private List<StoredRecord> results() {
        List<StoredRecord> results = new ArrayList<>(wanted.size());
        for (RecordRef record : wanted) {
            try {
                StoredRecord result = record.content() == null ? parse(record) : StoredRecord.of(record);
                if (result != null) {
                    results.add(result);
                }
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                LOG.error("Skipped journal record {}, which cannot be parsed: {}", record.location(), e.getMessage());
            }
        }
        return results;
    }

    private StoredRecord parse(RecordRef record) throws InvalidProtocolBufferException {
        byte[] bytes = found.get(record.location());
        Message payload = bytes == null || record.payload() == null ? null : message(record.payload());
        if (bytes == null || record.payload() != null && payload == null) {
            return null;
        }
        KeptProto outer = KeptProto.parseFrom(bytes);
        ByteString inner = outer.hasCopy() ? outer.getCopy().getRecord() : UnsafeByteOperations.unsafeWrap(bytes);
        return new StoredRecord(record.number(), inner, payload, payload != null);
    }

    private Message message(Payload payload) throws InvalidProtocolBufferException {
        Message message = messages.get(payload.number());
        message = message == null ? payload.cached() : message;
        byte[] bytes = found.get(payload.number());
        if (message == null && bytes != null) {
            message = WireMessages.decode(KeptProto.parseFrom(bytes).getMessage());
            payload.cache(message);
        }
        return message;
    }
}
