package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.retain.RetainedVersions.Version;
import org.rmqtt.wire.RetainedWatermarkProto;
import org.rmqtt.wire.RetainedWatermarksProto;

/**
 * This node's retained messages as a replica in a cluster: what it offers to other nodes, and how it merges their changes. The newer
 * version of a topic wins. Thread-safe, with the lock of {@link RetainedMessages}.
 */
public final class RetainedReplica {
    private final Object lock;
    private final Environment env;
    private final RetainedTree trie;
    private final RetainedTombstones tombstones;
    private final RetainedVersions versions;
    private final WithheldMessages withheld;
    private final RetainedTable table;
    private final RetainedLimits limits;
    private final RetainStoreMirror mirror;
    private final RetainedIncidents incidents;
    private final long startMillis;

    RetainedReplica(
            Object lock,
            Environment env,
            RetainedTree trie,
            RetainedTombstones tombstones,
            RetainedVersions versions,
            WithheldMessages withheld,
            RetainedTable table,
            RetainedLimits limits,
            RetainStoreMirror mirror,
            RetainedIncidents incidents) {
        this.lock = lock;
        this.env = env;
        this.trie = trie;
        this.tombstones = tombstones;
        this.versions = versions;
        this.withheld = withheld;
        this.table = table;
        this.limits = limits;
        this.mirror = mirror;
        this.incidents = incidents;
        this.startMillis = env.currentTimeMillis();
    }

    /** The result of merging a change of another node. */
    public enum Merged {
        /** It is newer than what was known, and is stored. */
        TAKEN,
        /** It is newer than what was known, but this node cannot store its message. */
        REFUSED,
        /** This node lacks the message of the topic until it has room, and does not count as its replica. */
        DEFERRED,
        /** It is not newer than what is known. */
        KNOWN
    }

    /**
     * One topic as it is sent to other nodes.
     *
     * @param message the message, or null if it was removed
     * @param versionTime the hybrid time of the change
     * @param versionNode the node that made it
     * @param deletion null unless it is a removal that links compare
     * @param seenWrite see {@link org.rmqtt.api.link.RetainedState.Entry#seenWrite}
     */
    public record Copy(
            String topic,
            @Nullable Message message,
            long versionTime,
            long versionNode,
            @Nullable Deletion deletion,
            long seenWrite) {
        /** A message, or a removal that concerns no link. */
        public Copy(String topic, @Nullable Message message, long versionTime, long versionNode) {
            this(topic, message, versionTime, versionNode, null, 0);
        }
    }

    /**
     * What links between sites need to know of a removal.
     *
     * @param millis when a client or operator made it
     * @param link the client id of the link over which it has come; empty if it was made at this site
     * @param seenWrite see {@link org.rmqtt.api.link.RetainedState.Entry#seenWrite}
     */
    public record Deletion(long millis, String link, long seenWrite) {
        /** From the fields of a record or frame; null if they are not set. */
        public static @Nullable Deletion of(long millis, String link, long seenWrite) {
            return millis == 0 ? null : new Deletion(millis, link, seenWrite);
        }
    }

    /** What another node needs to know to decide whether it wants the message of a topic. */
    public record Offer(
            String topic, long versionTime, long versionNode, long number, long createdMillis, int weight) {}

    /** From now on each change has a version, so that it can be replicated. A message without one gets that of its creation. */
    public void replicate(long nodeId) {
        synchronized (lock) {
            table.enableVersions(nodeId);
        }
    }

    /** Sets who gets the topic of each change that this node makes. It is called under the lock. */
    public void whenChanged(Consumer<String> listener) {
        table.whenChanged(listener);
    }

    /** The storage may be outdated: holds its recovered messages back from other nodes. Call it right after {@link #replicate}. */
    public void doubtStore() {
        synchronized (lock) {
            table.forgetWatermarks();
            table.doubt(slot -> slot.createdMillis() < startMillis);
        }
    }

    /** No node has newer information: the doubtful messages are replicated like all others from now on. */
    public void trustStore() {
        synchronized (lock) {
            if (table.isVersioned() && table.hasDoubtful()) {
                trie.list(slot -> slot.isDoubtful).forEach(table::confirm);
            }
        }
    }

    /**
     * Discards the doubtful messages that another node has once received, and so must have deleted. This node has all of its messages.
     *
     * @param isOwn which of that node's watermarks describe this node's storage
     * @return how many messages were discarded
     */
    public int discardDeleted(RetainedWatermarksProto other, Predicate<RetainedWatermarkProto> isOwn) {
        if (!table.hasDoubtful()) {
            return 0;
        }
        LongPredicate wasReceived;
        synchronized (lock) {
            wasReceived = tombstones.watermarks.receivedBy(other, isOwn);
        }
        return discard(slot -> slot.isDoubtful && wasReceived.test(slot.createdMillis()));
    }

    /** Holds back the messages from before an outage, which was longer than tombstones are stored. After {@link #replicate}. */
    public void doubtBefore(long millis) {
        synchronized (lock) {
            long before = RetainedVersions.timeOf(millis);
            withheld.removeBefore(before);
            table.doubt(slot -> slot.hasVersion && slot.versionTime < before);
        }
    }

    /**
     * The retained messages of this node at one moment.
     *
     * @param generation differs from an earlier one if this node has forgotten versions, or recovered doubtful messages, since
     * @param holdsBack whether some messages are doubtful, and so are not in the digest
     * @param isIncomplete whether the digest counts messages that this node has refused
     * @param watermarks those that a node with the same messages may adopt
     */
    public record Summary(
            long digest,
            long generation,
            boolean holdsBack,
            boolean isIncomplete,
            RetainedWatermarksProto watermarks) {}

    /** {@code store} identifies this node's storage; 0 if it is not known yet. */
    public Summary summary(long store) {
        synchronized (lock) {
            RetainedWatermarksProto.Builder watermarks = tombstones.watermarks.toProto();
            if (!table.isVersioned() || table.hasDoubtful() || !withheld.isEmpty()) {
                watermarks.clear();
            } else if (store != 0 && versions.newestMillis() > 0) {
                watermarks.addWatermarks(RetainedWatermarkProto.newBuilder()
                        .setNode(table.ownNode())
                        .setStore(store)
                        .setMillis(Math.min(versions.newestMillis(), env.currentTimeMillis())));
            }
            return new Summary(
                    versions.digest(),
                    table.generation(),
                    table.hasDoubtful(),
                    !withheld.isEmpty(),
                    watermarks.build());
        }
    }

    /** This node has been sent all messages of a node with these watermarks, beginning at a generation. */
    public void caughtUp(RetainedWatermarksProto other, long sinceGeneration) {
        synchronized (lock) {
            if (table.generation() == sinceGeneration && withheld.isEmpty()) {
                tombstones.watermarks.merge(other);
            }
        }
    }

    private int discard(Predicate<RetainedSlot> which) {
        List<RetainedSlot> gone;
        synchronized (lock) {
            gone = trie.list(which);
            gone.forEach(table::delete);
        }
        gone.forEach(slot -> mirror.remove(slot.topic()));
        return gone.size();
    }

    /**
     * A topic as it is now.
     *
     * @param known a message of the topic that the caller has, or null; it stands in for the retained one if that is the same
     * @return null if nothing is known of the topic, or if its message is withheld or must be {@linkplain RetainedReader#read read} first
     */
    public @Nullable Copy copy(String topic, @Nullable Message known) {
        synchronized (lock) {
            RetainedSlot slot = trie.slot(topic);
            Version version = table.isVersioned() ? versions.of(topic, slot) : null;
            if (version == null) {
                return null;
            }
            if (version.removed()) {
                return new Copy(
                        topic,
                        null,
                        version.time(),
                        version.node(),
                        tombstones.deletion(topic),
                        table.seenWrite(topic, null));
            }
            Message message = slot == null ? null : slot.cached();
            if (message == null && slot != null && known != null && slot.holds(known)) {
                long expires = slot.expiresMillis();
                message = RetainedMessages.withLifetime(
                        known, expires == RetainedSlot.NEVER ? 0 : (expires - slot.createdMillis()) / 1000);
            }
            return message == null || slot == null || !slot.hasVersion
                    ? null
                    : new Copy(topic, message, version.time(), version.node(), null, slot.seenWrite);
        }
    }

    /** The message of a topic as it is offered to other nodes; null if there is none to offer. */
    public @Nullable Offer offer(String topic) {
        synchronized (lock) {
            RetainedSlot slot = trie.slot(topic);
            return slot == null || !slot.hasVersion
                    ? null
                    : new Offer(
                            topic,
                            slot.versionTime,
                            slot.versionNode,
                            slot.number(),
                            slot.createdMillis(),
                            slot.weight());
        }
    }

    /** The topics that may be sent to other nodes, removed ones included. */
    public List<String> topics() {
        BitSet all = new BitSet();
        all.set(0, RetainedMessages.BUCKETS);
        return topics(all);
    }

    /** The same in some buckets. The index is walked without the lock; a change in the meantime is sent by its publisher. */
    public List<String> topics(BitSet buckets) {
        List<String> topics = new ArrayList<>();
        synchronized (lock) {
            if (!table.isVersioned() || buckets.isEmpty()) {
                return topics;
            }
            tombstones.topics().stream()
                    .filter(topic -> buckets.get(RetainedVersions.bucketOf(topic)))
                    .forEach(topics::add);
        }
        trie.forEach(slot -> {
            if (slot.hasVersion && buckets.get(RetainedVersions.bucketOf(slot.topic()))) {
                topics.add(slot.topic());
            }
        });
        return topics;
    }

    /** Equal on nodes that have the same messages in the same versions. */
    public long digest() {
        synchronized (lock) {
            return versions.digest();
        }
    }

    /** The same for each of the {@link RetainedMessages#BUCKETS}. */
    public List<Long> bucketDigests() {
        synchronized (lock) {
            return Arrays.stream(versions.buckets()).boxed().toList();
        }
    }

    /**
     * Whether this node needs a message that another one offers. If it has the same message in an older version, as after a restart,
     * it adopts the version instead.
     */
    public boolean wants(Offer offer) {
        synchronized (lock) {
            RetainedSlot slot = trie.slot(offer.topic());
            Version theirs = new Version(offer.versionTime(), offer.versionNode(), false);
            if (!isNews(offer.topic(), slot, theirs) || adopts(slot, theirs, offer.number(), offer.createdMillis())) {
                return false;
            }
            // no link's queue gets it
            table.silentChanges().add(offer.topic(), "");
            // a message that will be refused is worth its transfer only
            // if that removes an outdated one, or if its version is remembered
            return slot != null
                    || !withheld.isFull()
                    || limits.refusalOf(offer.topic(), offer.weight(), null, true) == null;
        }
    }

    /** A doubtful message that is at least as new as that of another node is confirmed by it. */
    private boolean isNews(String topic, @Nullable RetainedSlot slot, Version theirs) {
        if (!table.isVersioned()) {
            return false;
        }
        if (slot != null && slot.isDoubtful && !theirs.isNewerThan(table.versionOf(slot))) {
            table.confirm(slot);
        }
        return theirs.isNewerThan(versions.of(topic, slot));
    }

    private boolean adopts(@Nullable RetainedSlot slot, Version theirs, long number, long createdMillis) {
        if (slot == null || number == 0 || !slot.holds(number, createdMillis)) {
            return false;
        }
        table.setVersion(slot, theirs);
        return true;
    }

    /**
     * Applies a change of another node if it is newer than what is known. Of a message that is refused only the version is known from
     * then on.
     *
     * @param isAwaited whether its publisher counts on this node as a replica. The publisher's node has then applied the count limit
     */
    public Merged merge(Copy copy, boolean isAwaited) {
        String topic = copy.topic();
        Message message = copy.message();
        RetainRefusal refusal;
        synchronized (lock) {
            RetainedSlot old = trie.slot(topic);
            Version theirs = new Version(copy.versionTime(), copy.versionNode(), message == null);
            boolean isRetry = isAwaited && withheld.contains(topic) && theirs.equals(versions.of(topic, old));
            if (!isRetry && !isNews(topic, old, theirs)) {
                return withheld.lacksStorage() && withheld.contains(topic) ? Merged.DEFERRED : Merged.KNOWN;
            }
            if (message != null && adopts(old, theirs, message.number(), message.createdMillis())) {
                return Merged.TAKEN;
            }
            refusal = message == null ? null : limits.refusalOfCopy(message, old, isAwaited);
            if (message == null) {
                table.delete(old);
                table.addTombstone(topic, theirs, copy.deletion());
                // this node cannot tell whether the removal was routed
                table.silentChanges().add(topic, "");
            } else if (refusal == null) {
                table.put(message, old, theirs, copy.seenWrite());
            } else {
                table.delete(old);
                withheld.add(message, theirs, refusal);
            }
        }
        if (message == null || refusal != null) {
            mirror.remove(topic);
        } else {
            mirror.store(message);
        }
        if (message == null || refusal == null) {
            return Merged.TAKEN;
        }
        incidents.refused(refusal, message);
        return isAwaited || refusal == RetainRefusal.STORAGE ? Merged.DEFERRED : Merged.REFUSED;
    }
}
