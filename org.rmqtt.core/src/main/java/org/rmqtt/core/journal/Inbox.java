package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.memory.LoopMemory;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptSentProto;

/** What one session held when the process before ended. Used by one thread at a time. */
public final class Inbox {
    private final long session;
    final List<Entry> entries = new ArrayList<>();

    /** Newer messages, for which there was no room in memory; null if there are none. */
    private UnreadEntries unread;

    final Map<Integer, Long> released = new HashMap<>();
    final Map<Integer, KeptMessage> unreleased = new HashMap<>();
    final TreeMap<Long, KeptSentProto> sent = new TreeMap<>();

    /**
     * A message for the client, as its record has it.
     *
     * @param session the number of the session
     * @param content the message if this session alone has it, else null
     * @param shared the message if others may have it too, else null
     */
    record Entry(
            long session,
            long number,
            int flags,
            int packetId,
            long order,
            int[] subscriptionIds,
            String share,
            Message content,
            KeptMessage shared) {
        static Entry of(long number, KeptEntryProto record, Message content, KeptMessage shared) {
            int count = record.getSubscriptionIdsCount();
            int[] ids = count == 0 ? null : new int[count];
            for (int i = 0; i < count; i++) {
                ids[i] = record.getSubscriptionIds(i);
            }
            return new Entry(
                    record.getSession(),
                    number,
                    record.getFlags(),
                    record.getPacketId(),
                    record.getOrder(),
                    ids,
                    record.getShare().isEmpty() ? null : record.getShare(),
                    content,
                    shared);
        }
    }

    Inbox(long session) {
        this.session = session;
    }

    UnreadEntries unread() {
        unread = unread == null ? new UnreadEntries() : unread;
        return unread;
    }

    /** All is read: brings the messages into the order in which they came, and drops those that do not count. */
    void settle(Journal journal) {
        entries.sort(Comparator.comparingLong(Entry::order));
        if (unread == null) {
            return;
        }
        unread.settle(journal);
        unread.sort();
        while (unread.size() > 0 && lastOrder(entries) > unread.leastOrder()) {
            unread.add(entries.remove(entries.size() - 1));
        }
        unread.sort();
        unread = unread.size() == 0 ? null : unread;
    }

    private static long lastOrder(List<Entry> entries) {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).order();
    }

    /** The place of the last message, 0 if there is none. */
    public long lastOrder() {
        return unread == null ? lastOrder(entries) : unread.lastOrder();
    }

    /** The packet identifier of the last message, 0 if there is none. */
    public int lastPacketId() {
        if (unread != null) {
            return unread.lastPacketId();
        }
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).packetId();
    }

    /** The QoS 2 messages that the client has sent and not released, by packet identifier. */
    public Map<Integer, KeptMessage> unreleased() {
        return unreleased;
    }

    /** Brings into memory what the client may have got already; returns when that is done. */
    public void readSent(Journal journal, LoopJournal loop) {
        KeptSentProto last = sent.isEmpty() ? null : sent.lastEntry().getValue();
        if (unread == null || last == null || last.getWindow() == 0 && last.getPacketId() == 0) {
            return;
        }
        boolean isThere = entries.stream().anyMatch(entry -> entry.packetId() == last.getPacketId());
        int count = last.getWindow() > 0
                ? Math.max(0, Math.min(last.getWindow() - entries.size(), unread.size()))
                : isThere ? 0 : unread.upTo(last.getPacketId());
        if (count > 0) {
            CompletableFuture<List<Entry>> read = new CompletableFuture<>();
            unread.take(count).read(journal, loop, read::complete);
            entries.addAll(read.join());
            unread = unread.size() == 0 ? null : unread;
        }
    }

    /** What it held, kept in this loop's journal; without what stays there, see {@link #shelf}. */
    public StoredContent content(LoopJournal loop) {
        List<KeptEntry> all = entries(loop);
        return new StoredContent(
                released(loop),
                all,
                StoredContent.sent(all, sent.isEmpty() ? null : sent.lastEntry().getValue()));
    }

    /** The messages that follow these, and stay in the journal for now; null if there are none. */
    public SessionShelf shelf(LoopMemory memory) {
        return unread == null ? null : unread.shelf(memory);
    }

    private List<KeptEntry> released(LoopJournal loop) {
        List<KeptEntry> all = new ArrayList<>(released.size());
        released.forEach((packetId, number) -> all.add(KeptEntry.released(loop, session, packetId, number)));
        return all;
    }

    private List<KeptEntry> entries(LoopJournal loop) {
        List<KeptEntry> all = new ArrayList<>(entries.size());
        entries.forEach(each -> all.add(KeptEntry.restored(loop, session, each)));
        return all;
    }

    /** The record that says which messages the client may have got; null if there is none. */
    public Written sentRecord(LoopJournal loop) {
        Written last = null;
        for (long number : sent.keySet()) {
            if (last != null) {
                last.drop();
            }
            last = new Written(loop.node(), number);
        }
        return last;
    }

    /** Nobody has the session any more. */
    public void drop(Journal journal, LoopJournal loop) {
        entries(loop).forEach(KeptEntry::settle);
        if (unread != null) {
            unread.take(unread.size()).drop(journal);
        }
        released(loop).forEach(KeptEntry::settle);
        unreleased.values().forEach(KeptMessage::release);
        sent.keySet().forEach(journal::drop);
    }
}
