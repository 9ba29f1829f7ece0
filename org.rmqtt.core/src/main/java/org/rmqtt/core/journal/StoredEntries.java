package org.rmqtt.core.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.wire.WireMessages;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages for one session, as the journal has them.
 *
 * @param numbers the records of the entries, the oldest first
 * @param messages for each of them the message, if that has a record of its own; else null
 */
record StoredEntries(long[] numbers, StoredMessage[] messages) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredEntries.class);

    /** They are of no use any more. */
    void drop(Journal journal) {
        for (int i = 0; i < numbers.length; i++) {
            journal.drop(numbers[i]);
            if (messages[i] != null) {
                messages[i].leave(journal);
            }
        }
    }

    /** Reads them; the taker gets those that can be read on the journal's thread. */
    void read(Journal journal, LoopJournal loop, Consumer<List<Inbox.Entry>> taker) {
        Map<Long, KeptEntryProto> records = new HashMap<>();
        journal.read(numbers, (number, bytes) -> records.put(number, entry(number, bytes)), () -> {
            Map<Long, Message> contents = new HashMap<>();
            Map<StoredMessage, Message> known = new IdentityHashMap<>();
            List<Long> unknown = new ArrayList<>();
            for (StoredMessage message : messages) {
                if (message != null && !known.containsKey(message)) {
                    Message content = message.content();
                    known.put(message, content);
                    if (content == null) {
                        unknown.add(message.number());
                    }
                }
            }
            Runnable done = () -> taker.accept(entries(journal, loop, records, known, contents));
            if (unknown.isEmpty()) {
                done.run();
            } else {
                journal.read(
                        unknown.stream().mapToLong(number -> number).toArray(),
                        (number, bytes) -> contents.put(number, message(number, bytes)),
                        done);
            }
        });
    }

    private List<Inbox.Entry> entries(
            Journal journal,
            LoopJournal loop,
            Map<Long, KeptEntryProto> records,
            Map<StoredMessage, Message> known,
            Map<Long, Message> contents) {
        List<Inbox.Entry> entries = new ArrayList<>(numbers.length);
        for (int i = 0; i < numbers.length; i++) {
            KeptEntryProto record = records.get(numbers[i]);
            StoredMessage message = messages[i];
            Message content = null;
            if (message != null) {
                content = known.get(message) == null ? contents.get(message.number()) : known.get(message);
            } else if (record != null) {
                content = decode(numbers[i], record.getContent());
            }
            if (message != null && content != null) {
                message.remember(content);
            }
            if (record == null || content == null) {

                new StoredEntries(new long[] {numbers[i]}, new StoredMessage[] {message}).drop(journal);
            } else if (message == null) {
                entries.add(Inbox.Entry.of(numbers[i], record, content, null));
            } else {
                entries.add(Inbox.Entry.of(numbers[i], record, null, KeptMessage.there(content, loop, message)));
            }
        }
        if (entries.size() < numbers.length) {
            LOG.error(
                    "Lost {} queued messages: journal records {} to {} are missing or damaged",
                    numbers.length - entries.size(),
                    numbers[0],
                    numbers[numbers.length - 1]);
        }
        return entries;
    }

    private static KeptEntryProto entry(long number, byte[] bytes) {
        KeptProto record = parse(number, bytes);
        return record == null ? null : record.getEntry();
    }

    private static Message message(long number, byte[] bytes) {
        KeptProto record = parse(number, bytes);
        return record == null ? null : decode(number, record.getMessage());
    }

    private static Message decode(long number, ByteString message) {
        try {
            return WireMessages.decode(message);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            LOG.error("the message in record {} of the journal cannot be read: {}", number, e.getMessage());
            return null;
        }
    }

    private static KeptProto parse(long number, byte[] bytes) {
        try {
            return KeptProto.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            LOG.error("record {} of the journal cannot be read: {}", number, e.getMessage());
            return null;
        }
    }
}
