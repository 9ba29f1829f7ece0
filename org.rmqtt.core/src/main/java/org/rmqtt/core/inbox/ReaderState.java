package org.rmqtt.core.inbox;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.wire.KeptFeedStateProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;

/** The entries of a {@link FeedState}, each with a record in the feed's inbox. Confined to the session's loop. */
public final class ReaderState {
    private record Stored(long value, long record) {}

    private final Inbox inbox;
    private final Map<Long, Stored> entries = new HashMap<>();

    ReaderState(Inbox inbox) {
        this.inbox = inbox;
    }

    void restore(long record, KeptFeedStateProto proto) {
        drop(entries.put(proto.getKey(), new Stored(proto.getValue(), record)));
    }

    /** Writes all entries to a new log. */
    void persistAll() {
        entries.replaceAll((key, stored) -> write(key, stored.value()));
    }

    /** A copy of the entries. */
    public Map<Long, Long> toMap() {
        Map<Long, Long> copy = new HashMap<>();
        entries.forEach((key, stored) -> copy.put(key, stored.value()));
        return copy;
    }

    /** Returns false if there is no room for a new key. */
    public boolean put(long key, long value) {
        if (entries.size() >= FeedState.MAX_ENTRIES && !entries.containsKey(key)) {
            return false;
        }
        drop(entries.put(key, write(key, value)));
        return true;
    }

    /** Removes an entry if it exists. */
    public void remove(long key) {
        drop(entries.remove(key));
    }

    /** Commits the changes and the queued messages, and tells whether that has succeeded. It fails if the log closes first. */
    public void commit(Consumer<Boolean> done) {
        InboxLog log = inbox.log();
        if (log == null) {
            done.accept(true);
            return;
        }
        inbox.journal().appendAll();
        log.whenCommitted(() -> done.accept(log.isOpen()));
    }

    private Stored write(long key, long value) {
        if (!inbox.isPersistent()) {
            return new Stored(value, 0);
        }
        KeptReceivedProto.Builder proto = KeptReceivedProto.newBuilder()
                .setFeedState(KeptFeedStateProto.newBuilder().setKey(key).setValue(value));
        return new Stored(
                value, inbox.log().append(RawRecord.of(KeptProto.newBuilder().setReceived(proto))));
    }

    private void drop(@Nullable Stored stored) {
        if (stored != null && inbox.isPersistent()) {
            inbox.log().drop(stored.record());
        }
    }
}
