package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.wire.CopyChangeProto;

/** A node that gets all records of a {@link LedInbox}, and how far it has got. Confined to the loop of the session. */
final class Follower {
    /** More is to follow. */
    static final long MORE = -1;

    /** More is to follow, and is read first; the inbox has news when it is there. */
    static final long LATER = -2;

    final long node;

    /** The life of the node that gets them: another one begins anew. */
    final long life;

    /** Whether it begins with what it has. */
    private final boolean follows;

    /** The next record to be sent; null if there is none. */
    private CopyRecord next;

    /** Whether the node has to be told what to begin with. */
    private boolean isNew = true;

    private List<Long> dropped = new ArrayList<>(2);

    /** Up to where the node has been told everything. */
    private long position = -1;

    /** What was read of records that only the journal has, by their numbers there; without content if that is damaged. */
    private Map<Long, ByteString> read = Map.of();

    private boolean isReading;
    private final Portion portion = new Portion();

    private Follower(long node, long life, boolean follows, CopyRecord next) {
        this.node = node;
        this.life = life;
        this.follows = follows;
        this.next = next;
    }

    /** One that has exactly what there is. */
    static Follower withAll(long node, long life) {
        return new Follower(node, life, true, null);
    }

    /** One that is to get everything from a record on; null if there is none yet. */
    static Follower from(CopyRecord first, long node, long life) {
        return new Follower(node, life, false, first);
    }

    /** There is one more record behind all others. */
    void added(CopyRecord record) {
        next = next == null ? record : next;
    }

    /** A record is about to be taken out. */
    void removed(CopyRecord record) {
        if (next == null || next.number > record.number) {
            dropped.add(record.number);
        } else if (next == record) {
            next = record.next;
        }
    }

    /** Whether the node has to be told something, if there have been so many changes. */
    boolean hasNews(long changes) {
        return next != null || position < changes;
    }

    /**
     * What is new, as far as it fits.
     *
     * @param changes how many changes there have been
     * @return up to where the node has everything with that; {@link #MORE} or {@link #LATER}
     */
    long write(CopyChangeProto.Builder change, int maxBytes, LedInbox inbox, long changes) {
        if (isNew) {
            isNew = false;
            change.setClientId(inbox.clientId()).setBegin(follows ? CopyStore.FOLLOW : CopyStore.ANEW);
        }

        int bytes = 0;
        while (next != null && bytes < maxBytes) {
            if (next.content == null && !read.containsKey(next.own)) {
                read(inbox);
                return LATER;
            }
            ByteString content = next.content == null
                    ? read.remove(next.own)
                    : UnsafeByteOperations.unsafeWrap(next.content.bytes());
            if (content != null) {
                bytes += content.size();
                change.addRecordsBuilder().setNumber(next.number).setRecord(content);
            }
            next = next.next;
        }
        if (next != null) {
            return MORE;
        }
        // not earlier: what takes the place of a record may be among the last ones
        change.addAllDropped(dropped).setWhole(true);
        dropped = new ArrayList<>(2);
        position = changes;
        return position;
    }

    private void read(LedInbox inbox) {
        if (isReading) {
            return;
        }
        List<Long> wanted = new ArrayList<>();
        for (CopyRecord record = next; record != null && wanted.size() < portion.count(); record = record.next) {
            if (record.content == null) {
                wanted.add(record.own);
            }
        }
        isReading = inbox.read(wanted, found -> {
            isReading = false;
            read = found;
            portion.learn(
                    found.size(),
                    found.values().stream()
                            .mapToLong(content -> content == null ? 0 : content.size())
                            .sum());
        });
    }

    /** There is another journal: what was asked of the one before may never come. */
    void readAgain() {
        isReading = false;
    }
}
