package org.rmqtt.core.retain;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.retain.RetainedReplica.Deletion;
import org.rmqtt.core.retain.RetainedVersions.Version;

/**
 * Adds, replaces and removes slots, so that the index, the payloads and the versions stay consistent. Guarded by the lock of {@link
 * RetainedMessages}, unless a method says otherwise.
 */
final class RetainedTable {
    private final Environment env;
    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private final RetainedTombstones tombstones;
    private final RetainedVersions versions;
    private final WithheldMessages withheld;
    private final RetainedIncidents incidents;
    private final AtomicLong revision = new AtomicLong();

    /** How many slots are doubtful. Each heartbeat asks for them, and must not walk the index for none. */
    private final AtomicInteger doubtful = new AtomicInteger();

    private final SilentChanges silentChanges = new SilentChanges();

    private long generation;
    private boolean isVersioned;
    private long ownNode;
    private volatile Consumer<String> onChange = topic -> {};

    RetainedTable(
            Environment env,
            RetainedTree trie,
            RetainedPayloads payloads,
            RetainedTombstones tombstones,
            RetainedVersions versions,
            WithheldMessages withheld,
            RetainedIncidents incidents) {
        this.env = env;
        this.trie = trie;
        this.payloads = payloads;
        this.tombstones = tombstones;
        this.versions = versions;
        this.withheld = withheld;
        this.incidents = incidents;
    }

    /** How many messages this process has stored; needs no lock. */
    long revision() {
        return revision.get();
    }

    // ---- changes that this node makes

    /** Sets who gets the topic of each versioned change; needs no lock. */
    void whenChanged(Consumer<String> listener) {
        onChange = listener;
    }

    /** Stores a message that was published on this node; {@code old} is the slot of its topic. */
    void put(Message message, @Nullable RetainedSlot old) {
        put(message, old, seenWrite(message.topic(), old));
    }

    /** The last write of a topic that was applied from a link, which a write of this site inherits. {@code slot} is that of the topic. */
    long seenWrite(String topic, @Nullable RetainedSlot slot) {
        if (slot != null) {
            return slot.seenWrite;
        }
        Deletion deletion = tombstones.deletion(topic);
        return deletion == null ? 0 : deletion.seenWrite();
    }

    /** Stores a message that has arrived on this node as the write of a link, or after it. */
    void put(Message message, @Nullable RetainedSlot old, long seenWrite) {
        if (isVersioned) {
            put(message, old, versions.next(ownNode, false, env.currentTimeMillis()), seenWrite);
            onChange.accept(message.topic());
        } else {
            store(message, old, null, seenWrite);
            tombstones.remove(message.topic());
        }
    }

    /** Removes the message of a topic at the request of a publisher on this node. */
    void remove(String topic, @Nullable Deletion requested) {
        RetainedSlot old = trie.slot(topic);
        Deletion deletion = requested == null || requested.seenWrite() != 0
                ? requested
                : new Deletion(requested.millis(), requested.link(), seenWrite(topic, old));
        noteReplacement(old, deletion == null ? "" : deletion.link());
        delete(old);
        if (isVersioned) {
            addTombstone(topic, versions.next(ownNode, true, env.currentTimeMillis()), deletion);
            onChange.accept(topic);
        } else if (deletion != null) {
            // its version is older than any of a cluster that this node may join
            tombstones.add(new RetainedTombstones.Tombstone(topic, 0, 0, deletion));
        } else if (tombstones.deletion(topic) != null) {
            tombstones.remove(topic);
        }
    }

    /** The same if no message tells links of it. */
    void removeSilently(String topic, @Nullable Deletion deletion) {
        remove(topic, deletion);
        silentChanges.add(topic, "");
    }

    /** A message crosses one link, so other links do not learn that it has replaced an original. */
    private void noteReplacement(@Nullable RetainedSlot old, String link) {
        if (old != null && !link.isEmpty() && old.link().isEmpty()) {
            silentChanges.add(old.topic(), link);
        }
    }

    SilentChanges silentChanges() {
        return silentChanges;
    }

    // ---- slots

    /** Stores a message with its version; {@code old} is the slot of its topic. */
    void put(Message message, @Nullable RetainedSlot old, Version version, long seenWrite) {
        setVersion(store(message, old, version, seenWrite), version);
    }

    /** Puts a message into the slot of its topic, or into a new one if that is null. Its record gets the version, if there is one. */
    private RetainedSlot store(Message message, @Nullable RetainedSlot old, @Nullable Version version, long seenWrite) {
        RetainedSlot slot = old == null ? new RetainedSlot(message) : old;
        slot.setRevision(revision.incrementAndGet());
        versions.forget(slot);
        slot.versionTime = version == null ? 0 : version.time();
        slot.versionNode = version == null ? 0 : version.node();
        slot.seenWrite = seenWrite;
        if (old == null) {
            trie.add(slot);
            payloads.added(slot);
        } else {
            noteReplacement(old, LinkedWrites.linkOf(message.origin()));
            int oldWeight = old.weight();
            boolean wasEvicted = old.isEvicted();
            trie.replace(old, message);
            payloads.replaced(old, oldWeight, wasEvicted);
        }
        setDoubtful(slot, false);
        payloads.trim();
        return slot;
    }

    /** Removes a slot with its record and its version, and leaves no tombstone; does nothing for null. */
    void delete(@Nullable RetainedSlot slot) {
        if (slot != null && !slot.isRemoved()) {
            versions.forget(slot);
            setDoubtful(slot, false);
            payloads.removing(slot);
            trie.remove(slot);
        }
    }

    /** Removes messages whose records are gone, without tombstones, so that other nodes send them again. */
    void lose(List<RetainedSlot> lost) {
        forgetWatermarks();
        lost.forEach(this::delete);
        incidents.lost(lost.size(), lost.get(lost.size() - 1).topic());
    }

    /** Adds a message that was persisted earlier, for a topic that has none. */
    void recover(RetainedSlot slot) {
        trie.add(slot);
        payloads.added(slot);
        if (env.currentTimeMillis() - slot.createdMillis() > RetainedMessages.REMEMBERED_MILLIS) {
            generation++;
            setDoubtful(slot, true);
        } else if (isVersioned) {
            confirm(slot);
        }
    }

    // ---- versions

    /** See {@link RetainedReplica#replicate}. */
    void enableVersions(long nodeId) {
        ownNode = nodeId;
        if (!isVersioned) {
            isVersioned = true;
            trie.forEach(slot -> {
                if (!slot.isDoubtful) {
                    versions.put(slot, versionOf(slot));
                }
            });
        }
    }

    /** False until this node is part of a cluster. Until then, no slot has a version, and nothing is withheld. */
    boolean isVersioned() {
        return isVersioned;
    }

    long ownNode() {
        return ownNode;
    }

    /** Rises when this node forgets versions or recovers doubtful messages, which invalidates a repair in progress. */
    long generation() {
        return generation;
    }

    /** The version with which a slot was stored, or else that of its creation. */
    Version versionOf(RetainedSlot slot) {
        return slot.versionTime == 0
                ? new Version(RetainedVersions.timeOf(slot.createdMillis()), ownNode, false)
                : new Version(slot.versionTime, slot.versionNode, false);
    }

    void setVersion(RetainedSlot slot, Version version) {
        withheld.remove(slot.topic());
        setDoubtful(slot, false);
        versions.put(slot, version);
    }

    /** Records the removal of a topic, which has no slot any more. */
    void addTombstone(String topic, Version version, @Nullable Deletion deletion) {
        withheld.remove(topic);
        versions.put(topic, version, deletion);
    }

    /** Makes the withheld messages show as missing again, so that other nodes send them again. */
    void retryWithheld() {
        generation += withheld.size();
        withheld.clear();
    }

    void forgetWatermarks() {
        generation++;
        tombstones.watermarks.clear();
    }

    // ---- doubtful slots

    /** Needs no lock. */
    boolean hasDoubtful() {
        return doubtful.get() > 0;
    }

    /** Hides some slots from other nodes, since they may have been deleted there. */
    void doubt(Predicate<RetainedSlot> which) {
        trie.forEach(slot -> {
            if (which.test(slot)) {
                setDoubtful(slot, true);
                versions.forget(slot);
            }
        });
    }

    /** Makes a slot visible to other nodes, with its own version. */
    void confirm(RetainedSlot slot) {
        setVersion(slot, versionOf(slot));
    }

    private void setDoubtful(RetainedSlot slot, boolean isDoubtful) {
        if (slot.isDoubtful != isDoubtful) {
            slot.isDoubtful = isDoubtful;
            doubtful.addAndGet(isDoubtful ? 1 : -1);
        }
    }
}
