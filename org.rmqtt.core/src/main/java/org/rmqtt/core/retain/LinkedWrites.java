package org.rmqtt.core.retain;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.retain.RetainedReplica.Deletion;

/**
 * Decides between the retained writes of this site and those that arrive over links. A write wins against one that its site had
 * applied before, and the writes of one link apply in their order. Only concurrent writes are ordered by their times. A copy is stored with
 * its write time as its creation time. Thread-safe, with the lock of {@link RetainedMessages}.
 */
public final class LinkedWrites {
    /** How far the write time of a copy may be ahead, because the offset between two clocks is an estimate. */
    private static final long MAX_SKEW_MILLIS = 2000;

    /** A copy that is this close to its expiry needs no deletion: its original has expired. */
    private static final long EXPIRY_LAG_MILLIS = 5000;

    private static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    /** What is left to do with a message that has arrived over a link. */
    public enum Action {
        /** It has been applied, and is routed with RETAIN. */
        ROUTE,
        /** It has lost against a later write, and is routed without RETAIN. */
        ROUTE_UNRETAINED,
        /** It has been applied without changing the value, so only other nodes get it. */
        REPLICATE,
        /** It is a repair that changes nothing. */
        DROP
    }

    private final Object lock;
    private final Environment env;
    private final RetainedTable table;
    private final RetainedLimits limits;
    private final RetainStoreMirror mirror;
    private final RetainedIncidents incidents;
    private final LinkedEntries entries;

    private volatile FilterSet remembered = FilterSet.EMPTY;

    /** The latest write time that a link has stored on this node. */
    private volatile long newestCopyMillis;

    LinkedWrites(
            Object lock,
            Environment env,
            RetainedTable table,
            RetainedLimits limits,
            RetainStoreMirror mirror,
            RetainedIncidents incidents,
            LinkedEntries entries) {
        this.lock = lock;
        this.env = env;
        this.table = table;
        this.limits = limits;
        this.mirror = mirror;
        this.incidents = incidents;
        this.entries = entries;
    }

    /** See {@link RetainedState#rememberDeletions}. */
    public void rememberDeletions(FilterSet topics) {
        remembered = topics;
    }

    /** What to remember of an empty retained message; null if no link carries its topic. */
    @Nullable
    Deletion deletionOf(Message message) {
        return deletionOf(message, 0);
    }

    private @Nullable Deletion deletionOf(Message message, long seenWrite) {
        return remembered.filters().isEmpty() || !remembered.covers(message.topic())
                ? null
                : new Deletion(Math.max(1, message.createdMillis()), linkOf(message.origin()), seenWrite);
    }

    static String linkOf(Origin origin) {
        return LinkIds.hasCrossed(origin) ? origin.clientId() : "";
    }

    /** A write of this site, dated after the copy that it replaces, even if the other site's clock is slightly ahead. */
    public Message afterCopy(Message message) {
        if (message.createdMillis() > newestCopyMillis) {
            return message;
        }
        Entry old = entries.get(message.topic());
        return old == null || old.link().isEmpty() || timeOf(old) < message.createdMillis()
                ? message
                : dated(message, message.origin(), message.properties(), timeOf(old) + 1);
    }

    private long timeOf(Entry entry) {
        return entry.writtenMillis() > env.currentTimeMillis() + RetainedState.MAX_AHEAD_MILLIS
                ? 0
                : entry.writtenMillis();
    }

    /** A message without its stamp, with the QoS that a repair is retained and delivered with. */
    public static Message unstamped(Message message, WriteStamp stamp) {
        Message plain = WriteStamp.removeFrom(message);
        return stamp.isRepair()
                ? new Message(
                        plain.topic(),
                        plain.payload(),
                        stamp.qos(),
                        true,
                        plain.properties(),
                        plain.origin(),
                        plain.createdMillis(),
                        plain.number())
                : plain;
    }

    /**
     * Applies a retained message that has arrived over a link with a write time.
     *
     * @param message without its stamp
     * @param quota why its tenant or owner may not retain it, or null
     */
    public Action accept(Message message, WriteStamp stamp, @Nullable RetainRefusal quota) {
        boolean isDeletion = message.payload().length == 0;
        Message copy = asCopy(message, stamp.millis());
        RetainRefusal refusal = null;
        Action action;
        synchronized (lock) {
            action = decide(copy, stamp);
            if (action == Action.DROP || action == Action.ROUTE_UNRETAINED) {
                return action;
            }
            copy = afterReplaced(message, copy);
            RetainedSlot old = entries.slot(copy.topic());
            if (stamp.kind() == WriteStamp.Kind.GONE) {
                table.removeSilently(copy.topic(), null);
            } else if (isDeletion) {
                table.remove(copy.topic(), deletionOf(copy, stamp.write()));
            } else {
                refusal = quota == null ? limits.refusalOf(copy, old, true) : quota;
                if (refusal == null) {
                    table.put(copy, old, stamp.write());
                }
            }
            newestCopyMillis = Math.max(newestCopyMillis, copy.createdMillis());
        }
        if (isDeletion) {
            mirror.remove(copy.topic());
        } else if (refusal == null) {
            mirror.store(copy);
        }
        if (refusal == null) {
            return action;
        }
        incidents.refused(refusal, message);
        // subscribers would get a repair again at each connect
        return stamp.isRepair() ? Action.REPLICATE : Action.ROUTE;
    }

    private Action decide(Message copy, WriteStamp stamp) {
        Entry old = entries.get(copy.topic());
        boolean isDeletion = copy.payload().length == 0;
        boolean isSameLink = old != null && old.link().equals(copy.origin().clientId());
        if (stamp.kind() == WriteStamp.Kind.GONE) {
            RetainedSlot slot = entries.slot(copy.topic());
            if (!isSameLink || (slot != null && slot.isExpired(env.currentTimeMillis() + EXPIRY_LAG_MILLIS))) {
                return Action.DROP;
            }
            return slot == null ? Action.REPLICATE : Action.ROUTE;
        }
        if (old != null && !isSameLink && !isLater(copy, stamp, old)) {
            return stamp.isRepair() ? Action.DROP : Action.ROUTE_UNRETAINED;
        }
        if (!stamp.isRepair()) {
            return Action.ROUTE;
        }
        if (old == null || old.isDeletion() || isDeletion) {
            return isDeletion && (old == null || old.isDeletion()) ? Action.REPLICATE : Action.ROUTE;
        }
        long hash = entries.hashOf(copy.topic());
        boolean isUnchanged = hash == 0 ? old.writtenMillis() == copy.createdMillis() : hash == ContentHash.of(copy);
        return isUnchanged ? Action.REPLICATE : Action.ROUTE;
    }

    /** A copy that has won despite its time is dated after the original, so that the queued message of that is known to be superseded. */
    private Message afterReplaced(Message message, Message copy) {
        Entry old = entries.get(copy.topic());
        return old != null && old.link().isEmpty() && timeOf(old) >= copy.createdMillis()
                ? asCopy(message, timeOf(old) + 1)
                : copy;
    }

    /** Of two concurrent writes in one millisecond, both sites choose the same: the larger hash, where a deletion has the smallest. */
    private boolean isLater(Message copy, WriteStamp stamp, Entry old) {
        if (old.link().isEmpty() && stamp.seenWrite() == WriteStamp.idOf(old.writtenMillis(), old.number())) {
            return true;
        }
        if (stamp.write() != 0 && stamp.write() == old.seenWrite()) {
            return false;
        }
        if (copy.createdMillis() != timeOf(old)) {
            return copy.createdMillis() > timeOf(old);
        }
        return copy.payload().length > 0
                && Long.compareUnsigned(ContentHash.of(copy), entries.hashOf(copy.topic())) > 0;
    }

    /** The message as it is stored. It expires when the routed one does. */
    private Message asCopy(Message message, long writtenMillis) {
        long millis = Math.max(1, Math.min(writtenMillis, env.currentTimeMillis() + MAX_SKEW_MILLIS));
        MessageProperties properties = message.properties();
        if (properties.hasExpiry()) {
            long ageSeconds = Math.max(0, message.createdMillis() - millis) / 1000;
            properties = properties.withExpiry(Math.min(MAX_EXPIRY_SECONDS, properties.expirySeconds() + ageSeconds));
        }
        return dated(message, message.origin(), properties, millis);
    }

    private static Message dated(Message message, Origin origin, MessageProperties properties, long millis) {
        return new Message(
                message.topic(), message.payload(), message.qos(), true, properties, origin, millis, message.number());
    }

    /** Removes a copy unless it has been replaced; returns whether it has done so. */
    public boolean discard(Entry copy) {
        synchronized (lock) {
            if (!holds(copy)) {
                return false;
            }
            table.removeSilently(copy.topic(), null);
        }
        mirror.remove(copy.topic());
        return true;
    }

    /**
     * Makes a copy an original, unless it has been replaced; returns whether it has done so.
     *
     * @param message that of the copy, with a new number
     */
    public boolean adopt(Entry copy, Message message) {
        Origin origin = new Origin(Origin.Kind.SYSTEM, message.origin().nodeId(), LinkIds.PLUGIN, null, null);
        Message original = dated(message, origin, message.properties(), message.createdMillis());
        synchronized (lock) {
            if (!holds(copy)) {
                return false;
            }
            table.put(original, entries.slot(copy.topic()));
            table.silentChanges().add(copy.topic(), "");
        }
        mirror.store(original);
        return true;
    }

    private boolean holds(Entry copy) {
        Entry now = entries.get(copy.topic());
        return now != null
                && !now.link().isEmpty()
                && now.link().equals(copy.link())
                && now.number() == copy.number()
                && now.writtenMillis() == copy.writtenMillis();
    }
}
