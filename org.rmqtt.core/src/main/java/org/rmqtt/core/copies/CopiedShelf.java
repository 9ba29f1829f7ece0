package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.memory.LoopMemory;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shelf of a session whose inbox has copies: all of them have the messages, and the journal of this node is where they are read. */
public final class CopiedShelf implements SessionShelf {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedShelf.class);

    /** What a record takes, and its place here. */
    private static final int PLACE = 60;

    private final LedInbox inbox;
    private final LoopMemory memory;
    private final LongConsumer taken;
    private final Deque<CopyRecord> records = new ArrayDeque<>();
    private boolean hasShares;

    /**
     * An empty one.
     *
     * @param taken as for {@link CopiedEntry}
     */
    public CopiedShelf(LedInbox inbox, LoopMemory memory, LongConsumer taken) {
        this.inbox = inbox;
        this.memory = memory;
        this.taken = taken;
    }

    @Override
    public int size() {
        return records.size();
    }

    @Override
    public boolean hasShares() {
        return hasShares;
    }

    @Override
    public boolean put(Kept message, boolean isNext) {
        CopyRecord record = message instanceof CopiedEntry entry ? entry.leave() : null;
        if (record == null) {
            return false;
        }
        if (isNext) {
            records.addFirst(record);
        } else {
            records.addLast(record);
        }
        hasShares |= message.share() != null;
        memory.weigh(PLACE);
        return true;
    }

    /** Another primary has left a message, newer than all others here, whose content only the journal has. */
    public void restore(CopyRecord record, boolean isShared) {
        records.addLast(record);
        hasShares |= isShared;
        memory.weigh(PLACE);
    }

    private List<CopyRecord> take(int count) {
        List<CopyRecord> some = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            some.add(records.remove());
        }
        memory.weigh(-PLACE * count);
        return some;
    }

    @Override
    public void read(int count, Journal journal, LoopJournal loop, Consumer<List<? extends Kept>> taker) {
        List<CopyRecord> some = take(count);
        Map<Long, ByteString> found = new HashMap<>();
        OwnRecord.read(journal, some.stream().mapToLong(record -> record.own).toArray(), found::put, () -> inbox.loop()
                .execute(() -> taker.accept(entries(some, found, loop))));
    }

    private List<CopiedEntry> entries(List<CopyRecord> some, Map<Long, ByteString> found, LoopJournal loop) {
        List<CopiedEntry> entries = new ArrayList<>(some.size());
        for (CopyRecord record : some) {
            if (record.own == 0) {
                // another node has it by now
                continue;
            }
            try {
                ByteString content = found.get(record.own);
                if (content == null) {
                    throw new InvalidProtocolBufferException("it is not there");
                }
                entries.add(CopiedEntry.restored(
                        inbox, loop, KeptProto.parseFrom(content).getEntry(), record, taken));
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                LOG.error("a message for {} cannot be read and is lost: {}", inbox.clientId(), e.getMessage());
                inbox.drop(record);
            }
        }
        return entries;
    }

    @Override
    public void drop(int count, LoopJournal loop) {
        take(count).forEach(inbox::drop);
    }

    @Override
    public void letGo() {
        take(records.size());
    }

    @Override
    public void lose() {
        take(records.size()).forEach(inbox::drop);
    }

    @Override
    public void stay(Journal journal, LongConsumer numbers) {
        for (CopyRecord record : records) {
            record.journal = journal;
            numbers.accept(record.own);
        }
    }
}
