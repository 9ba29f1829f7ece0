package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.StoredContent;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers what a copy of an inbox has, for a session of this node. What comes from another node is kept here at once. Messages for which
 * there is no room in memory stay in the journal: of these there is only what brings them into their order. Used by one thread at a time.
 */
public final class FoundRecords {
    private static final Logger LOG = LoggerFactory.getLogger(FoundRecords.class);

    /** What a message takes in memory beside its bytes. */
    private static final int OBJECTS = 500;

    private final NodeJournal node;
    private final long inbox;
    private final long set;
    private final long mark;
    private final List<StoredRecord> records = new ArrayList<>();
    private long room;

    /**
     * Nothing yet.
     *
     * @param set what the records have in common in the journal
     * @param mark the record that says that the set is complete; 0 if there is none
     * @param room so many bytes may be in memory
     */
    FoundRecords(NodeJournal node, long inbox, long set, long mark, long room) {
        this.node = node;
        this.inbox = inbox;
        this.set = set;
        this.mark = mark;
        this.room = room;
    }

    /** A record of another node's copy. */
    public void take(CopyRecordProto record) {
        Journal journal = node.current();
        ByteString bytes = record.getRecord();
        long own =
                journal == null ? 0 : journal.append(new OwnRecord(inbox, record.getNumber(), set, bytes::toByteArray));
        add(record.getNumber(), bytes, journal, own);
    }

    /** A record that this node has, in a journal if {@code own} is not 0. */
    void add(long number, ByteString bytes, Journal journal, long own) {
        try {
            KeptProto record = KeptProto.parseFrom(bytes);
            if (record.hasEntry() && own != 0 && !hasRoom(bytes.size())) {
                records.add(new StoredRecord(number, withoutContent(record), true, journal, own));
            } else {
                records.add(new StoredRecord(number, record, false, journal, own));
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.error("a record of an inbox cannot be read and is left out: {}", e.getMessage());
        }
    }

    private boolean hasRoom(int bytes) {
        // without room for one there is none for what comes later, or the order would be lost
        room = bytes + OBJECTS > room ? 0 : room - bytes - OBJECTS;
        return room > 0;
    }

    /** What tells the message when somebody brings it again is left. */
    private static KeptProto withoutContent(KeptProto record) throws InvalidProtocolBufferException {
        MessageProto message = MessageProto.parseFrom(record.getEntry().getContent());
        MessageProto left = MessageProto.newBuilder()
                .setQos(message.getQos())
                .setNumber(message.getNumber())
                .setOrigin(OriginProto.newBuilder().setKind(message.getOrigin().getKind()))
                .build();
        return KeptProto.newBuilder()
                .setEntry(record.getEntry().toBuilder().setContent(left.toByteString()))
                .build();
    }

    /** Everything is there; the taker is called on any thread, when messages are in memory that the client may have got already. */
    public void finish(Consumer<StoredInbox> taker) {
        records.sort(Comparator.comparingLong(StoredRecord::number));
        Map<Long, Integer> wanted = sentAndUnread();
        Runnable done = () -> taker.accept(new StoredInbox(records, set, mark));
        Journal journal = node.current();
        if (wanted.isEmpty() || journal == null) {
            done.run();
            return;
        }
        OwnRecord.read(
                journal,
                wanted.keySet().stream().mapToLong(own -> own).toArray(),
                (own, content) -> {
                    int place = wanted.get(own);
                    try {
                        records.set(
                                place,
                                new StoredRecord(
                                        records.get(place).number(),
                                        KeptProto.parseFrom(content),
                                        false,
                                        journal,
                                        own));
                    } catch (InvalidProtocolBufferException e) {
                        LOG.error("record {} of the journal cannot be read: {}", own, e.getMessage());
                    }
                },
                done);
    }

    /** The places of messages that are not in memory though they may be under way, by their numbers in the journal. */
    private Map<Long, Integer> sentAndUnread() {
        KeptSentProto last = null;
        List<Integer> messages = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            KeptProto record = records.get(i).record();
            if (record.hasSent()) {
                last = record.getSent();
            } else if (record.hasEntry()) {
                messages.add(i);
            }
        }
        messages.sort(Comparator.comparingLong(i -> entry(i).getOrder()));
        int sent =
                StoredContent.sent(messages.size(), i -> entry(messages.get(i)).getPacketId(), last);
        Map<Long, Integer> unread = new HashMap<>();
        for (int place : messages.subList(0, sent)) {
            if (records.get(place).isUnread()) {
                unread.put(records.get(place).own(), place);
            }
        }
        return unread;
    }

    private KeptEntryProto entry(int place) {
        return records.get(place).record().getEntry();
    }

    /** Somebody else has been quicker: what was kept here goes. */
    public void drop() {
        Journal journal = node.current();
        records.stream()
                .filter(record -> record.own() != 0 && record.journal() == journal)
                .forEach(record -> journal.drop(record.own()));
    }
}
