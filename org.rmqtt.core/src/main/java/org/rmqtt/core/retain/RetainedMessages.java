package org.rmqtt.core.retain;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.memory.MemoryBudget;

/**
 * The retained messages of a node, as publishers and subscribers use them. The index is in memory and is matched without a lock; a
 * message is in memory too, or must be {@linkplain RetainedReader#read read} from the journal. Writers hold the lock for one change.
 */
public final class RetainedMessages {
    /** How long a removal is remembered: one hour. */
    public static final long REMEMBERED_MILLIS = 3_600_000;

    /** Topics are hashed into so many buckets, whose digests nodes compare to find their differences. */
    public static final int BUCKETS = 1024;

    /** Refused messages are requested again when this fraction of the memory budget is available for them. */
    private static final int RETRY_DIVISOR = 16;

    private static final int WINDOW_DIVISOR = 64;

    /** The one lock of the retained messages, which all parts share. */
    private final Object lock = new Object();

    private final MemoryBudget budget;
    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private final RetainedTombstones tombstones;
    private final WithheldMessages withheld;
    private final RetainedIncidents incidents;
    private final RetainedTable table;
    private final RetainedLimits limits;
    private final RetainedReader reader;
    private final RetainedJournal journal;
    private final RetainStoreMirror mirror;
    private final RetainedReplica replica;
    private final LinkedEntries linkedEntries;
    private final LinkedWrites linkedWrites;
    private volatile boolean available = true;

    /** None yet; they take from a budget. */
    public RetainedMessages(Environment env, MemoryBudget budget, TopicIndexes indexes) {
        this.budget = budget;
        this.trie = new RetainedTree(budget, indexes);
        this.payloads = new RetainedPayloads(lock, budget);
        this.tombstones = new RetainedTombstones(payloads::target);
        RetainedVersions versions = new RetainedVersions(tombstones);
        this.withheld = new WithheldMessages(versions);
        this.incidents = new RetainedIncidents(env, budget);
        this.table = new RetainedTable(env, trie, payloads, tombstones, versions, withheld, incidents);
        this.limits = new RetainedLimits(trie, payloads);
        this.reader = new RetainedReader(lock, env, payloads, table::lose);
        this.journal = new RetainedJournal(lock, env, table, trie, payloads, tombstones, reader);
        this.mirror = new RetainStoreMirror(lock, trie, payloads, table, reader, incidents);
        this.replica =
                new RetainedReplica(lock, env, trie, tombstones, versions, withheld, table, limits, mirror, incidents);
        this.linkedEntries = new LinkedEntries(lock, env, trie, tombstones, reader, table.silentChanges());
        this.linkedWrites = new LinkedWrites(lock, env, table, limits, mirror, incidents, linkedEntries);
    }

    /** What became of a retained PUBLISH. */
    public enum Outcome {
        /** It is kept. */
        STORED,
        /** There is none any more. */
        REMOVED,
        /** It is not retained, for a {@link RetainRefusal}. */
        REFUSED,
        /** Retained messages are switched off; it is routed like any other. */
        UNAVAILABLE
    }

    /** Where refusals and losses are reported. */
    public RetainedIncidents incidents() {
        return incidents;
    }

    /** Attaches and detaches the journal. */
    public RetainedJournal journal() {
        return journal;
    }

    /** Reads the messages of slots, which may be only in the journal. */
    public RetainedReader reader() {
        return reader;
    }

    /** Attaches and detaches the store of a plug-in. */
    public RetainStoreMirror mirror() {
        return mirror;
    }

    /** Exchanges changes with other nodes. */
    public RetainedReplica replica() {
        return replica;
    }

    /** What links between sites compare. */
    public LinkedEntries linkedEntries() {
        return linkedEntries;
    }

    /** Applies what links between sites bring. */
    public LinkedWrites linkedWrites() {
        return linkedWrites;
    }

    /** Moves the messages to an index of another service, while they are read and written. Not for a loop; one call at a time. */
    public void reindex(TopicIndexes indexes) {
        trie.reindex(indexes, lock);
    }

    /** Changes the limits; any thread. */
    public void configure(RetainSettings newSettings) {
        limits.configure(newSettings);
        synchronized (lock) {
            table.retryWithheld();
        }
    }

    /**
     * Switches retained messages on or off; any thread. What is kept stays for when they are on again, and follows what other
     * nodes change meanwhile.
     */
    public void setAvailable(boolean isAvailable) {
        available = isAvailable;
    }

    /** Whether this node has refused no message of another node. */
    public boolean isComplete() {
        synchronized (lock) {
            return withheld.isEmpty();
        }
    }

    /** Whether messages are retained, and given to new subscribers. */
    public boolean isAvailable() {
        return available;
    }

    /**
     * Takes in a message with RETAIN: an empty payload removes what is kept for the topic [MQTT-3.3.1-10]. One that cannot be retained
     * changes nothing.
     */
    public Outcome accept(Message message) {
        return accept(message, false);
    }

    /** The same. A message that {@link #refusalOf} has admitted is retained even if the space has been used up since. */
    public Outcome accept(Message message, boolean isAdmitted) {
        if (!available) {
            return Outcome.UNAVAILABLE;
        }
        if (message.payload().length == 0) {
            // only a message that is routed has a number
            remove(message.topic(), linkedWrites.deletionOf(message), message.number() == 0);
            return Outcome.REMOVED;
        }
        Message kept = withLifetime(message, limits.ttlSeconds());
        RetainRefusal refusal = put(kept, isAdmitted);
        if (refusal == null) {
            mirror.store(kept);
            return Outcome.STORED;
        }
        incidents.refused(refusal, kept);
        return Outcome.REFUSED;
    }

    /**
     * Why a message would not be retained now, or null.
     *
     * @param mayOverdraw whether it may use the small allowance of a full journal
     */
    public RetainRefusal refusalOf(Message message, boolean mayOverdraw) {
        synchronized (lock) {
            return message.payload().length == 0
                    ? null
                    : limits.refusalOf(message, trie.slot(message.topic()), mayOverdraw);
        }
    }

    /** Whether sources of retained messages must wait for the journal to catch up; never waits. */
    public boolean isBacklogged() {
        return payloads.isBacklogged();
    }

    /** How many bytes one other node may send before it waits for the journal of this one. */
    public long windowBytes() {
        return budget.limit() / WINDOW_DIVISOR;
    }

    /** Whether retained messages are persisted in a journal that is full or has failed; never waits. */
    public boolean isUnwritable() {
        return payloads.isUnwritable();
    }

    private RetainRefusal put(Message message, boolean isAdmitted) {
        synchronized (lock) {
            RetainedSlot old = trie.slot(message.topic());
            RetainRefusal refusal =
                    isAdmitted ? limits.exceededSetting(message, old) : limits.refusalOf(message, old, true);
            if (refusal == null) {
                table.put(message, old);
            }
            return refusal;
        }
    }

    private void remove(String topic, RetainedReplica.Deletion deletion, boolean isSilent) {
        synchronized (lock) {
            if (isSilent) {
                table.removeSilently(topic, deletion);
            } else {
                table.remove(topic, deletion);
            }
        }
        // the store may have one that there was no room for here
        mirror.remove(topic);
    }

    static Message withLifetime(Message message, long ttlSeconds) {
        MessageProperties properties = message.properties();
        return ttlSeconds == 0 || properties.hasExpiry()
                ? message
                : message.withProperties(properties.withExpiry(ttlSeconds));
    }

    // ---- look-ups

    /** The slot of a topic, switched off or not, or null; never waits. */
    public RetainedSlot slot(String topic) {
        return trie.slot(topic);
    }

    /** The slot of the message that is retained for a topic, or null; never waits. */
    public RetainedSlot current(String topic) {
        return available ? trie.slot(topic) : null;
    }

    /** The same for the topic of a slot, which may have been removed. */
    public RetainedSlot currentIn(RetainedSlot slot) {
        return available && !slot.isRemoved() ? slot : current(slot.topic());
    }

    /** Whether a message is the one that its topic retains now; never waits. */
    public boolean isCurrent(Message message) {
        RetainedSlot slot = message.retain() ? current(message.topic()) : null;
        return slot != null && slot.number() == message.number();
    }

    /** Gives a sink the slots whose topics match a filter and whose messages have not expired; never waits. */
    public void select(String filter, long nowMillis, Consumer<RetainedSlot> sink) {
        trie.select(filter, slot -> {
            if (!slot.isExpired(nowMillis)) {
                sink.accept(slot);
            }
        });
    }

    /** A resumable traversal of the slots that a filter matches, which may be expired or removed; never waits. */
    public TopicIndex.Cursor<RetainedSlot> cursor(String filter) {
        return trie.cursor(filter);
    }

    /** How many messages this process has stored. */
    public long revision() {
        return table.revision();
    }

    /** Removes what has expired, and fits the cache to the free memory; called now and then. */
    public void sweep(long nowMillis) {
        if (trie.hasExpiring()) {
            trie.list(slot -> slot.isExpired(nowMillis)).forEach(slot -> expire(slot, nowMillis));
        }
        synchronized (lock) {
            payloads.trim();
            withheld.removeExpired(nowMillis);
            tombstones.removeExpired(nowMillis);
            if (withheld.lacksSpace() && payloads.admits(budget.limit() / RETRY_DIVISOR) && !payloads.isUnwritable()) {
                table.retryWithheld();
            }
        }
    }

    private void expire(RetainedSlot slot, long nowMillis) {
        synchronized (lock) {
            if (slot.isRemoved() || !slot.isExpired(nowMillis)) {
                return;
            }
            table.delete(slot);
        }
        mirror.remove(slot.topic());
    }

    // ---- usage

    /** How many messages are kept. */
    public int count() {
        return trie.count();
    }

    /** How full the memory for the index is; never waits. */
    public StoreUsage indexUsage() {
        return payloads.usage();
    }

    /** Who has published the messages. */
    public RetainedOwners owners() {
        return new RetainedOwners(this, trie, payloads.target() != null);
    }

    /** What a tenant retains. */
    public RetainedUsage usage(Tenant tenant) {
        return trie.usage(tenant);
    }

    /** What each tenant retains that has a retained message. */
    public Map<Tenant, RetainedUsage> usages() {
        return trie.usages();
    }

    /** The size of all messages, in memory or not. */
    public long bytes() {
        return trie.bytes();
    }

    /** The size of the messages that are in memory. */
    public long residentBytes() {
        return payloads.residentBytes();
    }

    /** How many messages only the journal has. */
    public int evicted() {
        return payloads.evicted();
    }

    /** The alarms: what was refused or lost in the last minute, and what this node cannot serve now. */
    public List<Condition> conditions() {
        List<Condition> found = incidents.conditions();
        synchronized (lock) {
            if (!withheld.isEmpty()) {
                found.add(new Condition(
                        AlarmKind.RETAINED,
                        "replicas",
                        "This node lacks " + (withheld.isFull() ? "at least " : "") + withheld.size()
                                + " retained messages of other nodes, which it could not store"));
            }
            if (payloads.journal() == null && payloads.evicted() > 0) {
                found.add(new Condition(
                        AlarmKind.RETAINED,
                        "unavailable",
                        payloads.evicted()
                                + " retained messages are unavailable until rmqtt-session-storage runs again"));
            }
        }
        return found;
    }
}
