package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Change;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.retain.RetainedReplica.Deletion;

/** The retained messages and deletions as links read them; see {@link RetainedState}. Thread-safe. */
public final class LinkedEntries {
    private static final int READ_BATCH = 256;

    private final Object lock;
    private final Environment env;
    private final RetainedTree trie;
    private final RetainedTombstones tombstones;
    private final RetainedReader reader;
    private final SilentChanges changes;

    /** By the client id of a link's session, or by the name of its feed. */
    private final Map<String, Consumer<String>> comparers = new ConcurrentHashMap<>();

    LinkedEntries(
            Object lock,
            Environment env,
            RetainedTree trie,
            RetainedTombstones tombstones,
            RetainedReader reader,
            SilentChanges changes) {
        this.lock = lock;
        this.env = env;
        this.trie = trie;
        this.tombstones = tombstones;
        this.reader = reader;
        this.changes = changes;
    }

    @Nullable
    RetainedSlot slot(String topic) {
        return trie.slot(topic);
    }

    /** The message or deletion of a topic, or null. */
    public @Nullable Entry get(String topic) {
        synchronized (lock) {
            RetainedSlot slot = trie.slot(topic);
            if (slot != null) {
                return slot.isExpired(env.currentTimeMillis()) ? null : entryOf(slot);
            }
            Deletion deletion = tombstones.deletion(topic);
            return deletion == null ? null : entryOf(topic, deletion);
        }
    }

    private static Entry entryOf(RetainedSlot slot) {
        return new Entry(
                slot.topic(),
                slot.link(),
                false,
                slot.createdMillis(),
                slot.number(),
                slot.contentHash,
                slot.seenWrite);
    }

    private static Entry entryOf(String topic, Deletion deletion) {
        return new Entry(topic, deletion.link(), true, deletion.millis(), 0, 0, deletion.seenWrite());
    }

    /** 0 if the topic has no message, or if that would have to be read. */
    long hashOf(String topic) {
        RetainedSlot slot = trie.slot(topic);
        if (slot == null) {
            return 0;
        }
        Message message = slot.cached();
        return slot.contentHash != 0 || message == null ? slot.contentHash : ContentHash.of(message);
    }

    /** See {@link RetainedState#list}. */
    public void list(String filter, Consumer<Entry> visitor) {
        select(filter, slot -> visitor.accept(entryOf(slot)));
    }

    private void select(String filter, Consumer<RetainedSlot> visitor) {
        long now = env.currentTimeMillis();
        Consumer<RetainedSlot> unexpired = slot -> {
            if (!slot.isExpired(now)) {
                visitor.accept(slot);
            }
        };
        if (filter.equals(RetainedState.ALL)) {
            trie.forEach(unexpired);
        } else {
            trie.select(filter, unexpired);
        }
    }

    /** See {@link RetainedState#listHashed}. */
    public void listHashed(String filter, Predicate<Entry> wanted, Consumer<Entry> visitor) {
        List<RetainedSlot> unhashed = new ArrayList<>();
        select(filter, slot -> {
            Entry entry = entryOf(slot);
            if (!wanted.test(entry)) {
                return;
            }
            if (entry.hash() != 0) {
                visitor.accept(entry);
            } else if (unhashed.add(slot) && unhashed.size() == READ_BATCH) {
                hash(unhashed, wanted, visitor);
            }
        });
        hash(unhashed, wanted, visitor);
    }

    private void hash(List<RetainedSlot> slots, Predicate<Entry> wanted, Consumer<Entry> visitor) {
        reader.forEachBlocking(slots, message -> {
            long hash = ContentHash.of(message);
            synchronized (lock) {
                RetainedSlot slot = trie.slot(message.topic());
                if (slot != null && slot.holds(message)) {
                    slot.contentHash = hash;
                }
            }
            String link = LinkedWrites.linkOf(message.origin());
            Entry entry = new Entry(message.topic(), link, false, message.createdMillis(), message.number(), hash);
            if (wanted.test(entry)) {
                visitor.accept(entry);
            }
            return true;
        });
        slots.clear();
    }

    /** See {@link RetainedState#listDeletions}. */
    public void listDeletions(String filter, Consumer<Entry> visitor) {
        tombstones.selectDeletions(filter, (topic, deletion) -> visitor.accept(entryOf(topic, deletion)));
    }

    /** See {@link RetainedState#read}. */
    public void read(List<String> topics, Predicate<Message> sink) {
        reader.forEachBlocking(
                topics.stream().map(trie::slot).filter(Objects::nonNull).toList(), sink);
    }

    /** See {@link RetainedState#changeCount}. */
    public long changeCount() {
        return changes.count();
    }

    /** See {@link RetainedState#hasChanged}. */
    public boolean hasChanged(long sinceCount, Predicate<Change> concerns) {
        return changes.anyAfter(sinceCount, concerns);
    }

    /** Passes the new filters of a link's queue to a comparison, until the result is run. */
    public Runnable compare(String queue, Consumer<String> onNewFilter) {
        comparers.put(queue, onNewFilter);
        return () -> comparers.remove(queue, onNewFilter);
    }

    /** Whether a comparison takes the place of the retained messages for a new filter of a link's queue. */
    public boolean takesOver(String queue, String filter) {
        Consumer<String> comparer = comparers.get(queue);
        if (comparer != null) {
            comparer.accept(filter);
        }
        return comparer != null;
    }
}
