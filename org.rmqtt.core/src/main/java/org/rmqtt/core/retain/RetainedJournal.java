package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.retain.RetainedTombstones.Tombstone;
import org.rmqtt.wire.KeptTombstoneProto;
import org.rmqtt.wire.RetainedWatermarksProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the index of retained messages with a journal that is attached, suspended or no longer wanted. Thread-safe. */
public final class RetainedJournal {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedJournal.class);

    private final Object lock;
    private final Environment env;
    private final RetainedTable table;
    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private final RetainedTombstones tombstones;
    private final RetainedReader reader;

    RetainedJournal(
            Object lock,
            Environment env,
            RetainedTable table,
            RetainedTree trie,
            RetainedPayloads payloads,
            RetainedTombstones tombstones,
            RetainedReader reader) {
        this.lock = lock;
        this.env = env;
        this.table = table;
        this.trie = trie;
        this.payloads = payloads;
        this.tombstones = tombstones;
        this.reader = reader;
    }

    /** The newest record of each topic in a journal, with as many messages as fit into the cache. Confined to one thread at a time. */
    public final class Recovery {
        private final Map<String, RetainedSlot> slots = new LinkedHashMap<>();
        private final Map<String, Tombstone> deletions = new LinkedHashMap<>();
        private final List<Long> outdated = new ArrayList<>();
        private long cacheBytesLeft = payloads.cacheLimit() - payloads.residentBytes();
        private long lastRecord;
        private RetainedWatermarksProto watermarks = RetainedWatermarksProto.getDefaultInstance();

        private Recovery() {}

        /** Adds a record, the oldest first. */
        public void add(long record, Message message, long versionTime, long versionNode, long seenWrite) {
            RetainedSlot slot = new RetainedSlot(message);
            slot.versionTime = versionTime;
            slot.versionNode = versionNode;
            slot.seenWrite = seenWrite;
            slot.record = record;
            lastRecord = Math.max(lastRecord, record);
            cacheBytesLeft -= slot.weight();
            if (cacheBytesLeft < 0) {
                slot.evict();
            }
            supersede(slot.topic());
            slots.put(slot.topic(), slot);
        }

        /** The same for the record of a deletion. */
        public void add(long record, KeptTombstoneProto proto) {
            Tombstone tombstone = new Tombstone(
                    proto.getTopic(),
                    proto.getVersionTime(),
                    proto.getVersionNode(),
                    RetainedReplica.Deletion.of(proto.getDeletedMillis(), proto.getLink(), proto.getSeenWrite()));
            tombstone.record = record;
            supersede(tombstone.topic);
            deletions.put(tombstone.topic, tombstone);
        }

        /** The same for the watermarks, which are written again after the recovery. */
        public void add(long record, RetainedWatermarksProto proto) {
            watermarks = proto;
            outdated.add(record);
        }

        private void supersede(String topic) {
            Optional.ofNullable(slots.remove(topic)).ifPresent(older -> outdated.add(older.record));
            Optional.ofNullable(deletions.remove(topic)).ifPresent(older -> outdated.add(older.record));
        }
    }

    /** Starts to collect the records of a journal. */
    public Recovery recovery() {
        return new Recovery();
    }

    /** Attaches a journal instead of any previous one. A message or deletion in memory is newer than a recovered one. */
    public void restore(Journal journal, Recovery recovery) {
        long now = env.currentTimeMillis();
        synchronized (lock) {
            payloads.detach();
            tombstones.unwriteAll();
            // before the journal is attached: their record numbers are those of another one
            loseEvicted(slot -> {
                RetainedSlot found = recovery.slots.get(slot.topic());
                if (found == null || !slot.holds(found.number(), found.createdMillis())) {
                    return false;
                }
                slot.record = found.record;
                recovery.slots.remove(slot.topic());
                return true;
            });
            payloads.attach(journal, recovery.lastRecord);
            trie.forEach(payloads::write);
            tombstones.writeAll();
            recovery.outdated.forEach(journal::drop);
            for (Tombstone tombstone : recovery.deletions.values()) {
                if (takesRecovered(tombstone.topic)) {
                    tombstones.add(tombstone);
                } else {
                    journal.drop(tombstone.record);
                }
            }
            for (RetainedSlot slot : recovery.slots.values()) {
                if (!slot.isExpired(now) && takesRecovered(slot.topic())) {
                    table.recover(slot);
                } else {
                    journal.drop(slot.record);
                }
            }
            if (payloads.isPersistent() && journal.losses() == 0) {
                tombstones.watermarks.merge(recovery.watermarks);
            }
            payloads.trim();
        }
    }

    private boolean takesRecovered(String topic) {
        return payloads.isPersistent() && trie.slot(topic) == null && tombstones.get(topic) == null;
    }

    private void loseEvicted(Predicate<RetainedSlot> survives) {
        List<RetainedSlot> lost = trie.list(slot -> slot.isEvicted() && !survives.test(slot));
        if (!lost.isEmpty()) {
            table.lose(lost);
        }
    }

    /** The suspended journal can be read again. */
    public void resume() {
        synchronized (lock) {
            payloads.setSuspended(false);
            payloads.trim();
        }
    }

    /** Whether no message is only in the journal. */
    public boolean isInMemory() {
        return payloads.evicted() == 0;
    }

    /** Reads and evicts no more. Evicted messages stay in the index, and their readers wait for the journal's return. */
    public void suspend() {
        synchronized (lock) {
            payloads.setSuspended(true);
        }
        reader.abort();
        if (payloads.evicted() > 0) {
            LOG.info(
                    "Session storage stopped: {} retained messages are only on disk, and are unavailable until it runs again",
                    payloads.evicted());
        }
    }

    /** Sets whether the journal persists retained messages. If not, this blocks while it moves them to memory. */
    public void setPersistent(boolean isPersistent) {
        synchronized (lock) {
            if (payloads.isPersistent() == isPersistent) {
                return;
            }
            tombstones.unwriteAll();
            payloads.setPersistent(isPersistent);
            tombstones.writeAll();
            trie.forEach(isPersistent ? payloads::write : payloads::unwrite);
            payloads.trim();
        }
        if (!isPersistent) {
            moveToMemory();
        }
    }

    private void moveToMemory() {
        String reason = "the memory limit is reached";
        try {
            reader.forEachBlocking(trie.list(RetainedSlot::isEvicted), this::moveToMemory);
        } catch (IllegalStateException e) {
            reason = e.getMessage();
        }
        if (payloads.evicted() > 0) {
            LOG.warn(
                    "Cannot move {} retained messages to memory: {}; they stay in the session storage until the next restart",
                    payloads.evicted(),
                    reason);
        }
    }

    private boolean moveToMemory(Message message) {
        synchronized (lock) {
            RetainedSlot slot = trie.slot(message.topic());
            if (slot != null && slot.isEvicted() && slot.holds(message)) {
                if (!payloads.admits(slot.weight())) {
                    return false;
                }
                payloads.load(slot, message);
                payloads.unwrite(slot);
            }
            return true;
        }
    }
}
