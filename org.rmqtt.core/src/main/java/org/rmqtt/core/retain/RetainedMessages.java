package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.capacity.StoreUsage;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.retain.RetainedVersions.Version;
import org.rmqtt.wire.RetainedWatermarkProto;
import org.rmqtt.wire.RetainedWatermarksProto;

/**
 * The retained messages of a node. The index is in memory and is matched without a lock; a message is in memory too, or must be
 * {@linkplain #read read} from the journal. Writers hold this object's lock for one change. A plug-in's store, if there is one, is told
 * of each change and gives back what it has when it comes.
 */
public final class RetainedMessages {
    /** How long a removal is remembered: one hour. */
    public static final long REMEMBERED_MILLIS = 3_600_000;

    /** Topics are hashed into so many buckets, whose digests nodes compare to find their differences. */
    public static final int BUCKETS = 1024;

    /** The versions of so many refused messages of other nodes are remembered. Further ones keep the digests different. */
    static final int MAX_WITHHELD = 20_000;

    /** Refused messages are requested again when this fraction of the memory budget is available for them. */
    private static final int RETRY_DIVISOR = 16;

    private static final int WINDOW_DIVISOR = 64;
    private static final int BATCH_MESSAGES = 256;
    private static final int BATCH_BYTES = 512 * 1024;

    /** How long a thread that may block waits for one batch. */
    private static final long READ_TIMEOUT_MILLIS = 30_000;

    private final Environment env;
    private final MemoryBudget budget;

    private final long startMillis;

    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private final RetainedTombstones tombstones;
    private final RetainedReader reader;
    private final RetainedIncidents incidents;
    private final RetainedJournal journal;
    private final AtomicLong revision = new AtomicLong();

    /** When each message of another node expires that this node has refused. */
    private final Map<String, Long> withheld = new HashMap<>();

    /** Whether some of them are withheld for want of memory or disk space. */
    private boolean isStarved;

    private boolean lacksStorage;

    /** How many slots are doubtful. Each heartbeat asks for them, and must not walk the index for none. */
    private volatile int doubtful;

    /** Rises when this node forgets versions or recovers doubtful messages, which invalidates a repair in progress. */
    private long generation;

    private RetainedVersions versions;
    private long ownNode;
    private volatile Consumer<String> onChange = topic -> {};
    private volatile RetainSettings settings = RetainSettings.DEFAULT;
    private volatile boolean available = true;
    private volatile RetainStore store;
    private volatile Consumer<Throwable> onStoreFailure = failure -> {};

    /** None yet; they take from a budget. */
    public RetainedMessages(Environment env, MemoryBudget budget, TopicIndexes indexes) {
        this.env = env;
        this.budget = budget;
        this.startMillis = env.currentTimeMillis();
        this.trie = new RetainedTree(budget, indexes);
        this.payloads = new RetainedPayloads(this, budget);
        this.tombstones = new RetainedTombstones(payloads::target);
        this.reader = new RetainedReader(this, payloads, this::lose);
        this.incidents = new RetainedIncidents(env, budget);
        this.journal = new RetainedJournal(env, this, trie, payloads, tombstones, reader);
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

    /** What became of a change of another node. */
    public enum Merged {
        /** It is newer than what was known, and is kept. */
        TAKEN,
        /** It is newer than what was known, but this node cannot store its message. */
        REFUSED,
        /** This node lacks the message of the topic until it has room, and does not count as its replica. */
        DEFERRED,
        /** It is not newer than what is known. */
        KNOWN
    }

    /** Where refusals and losses are reported. */
    public RetainedIncidents incidents() {
        return incidents;
    }

    /** Attaches and detaches the journal. */
    public RetainedJournal journal() {
        return journal;
    }

    /** Moves the messages to an index of another service, while they are read and written. Not for a loop; one call at a time. */
    public void reindex(TopicIndexes indexes) {
        trie.reindex(indexes, this);
    }

    /** Changes the limits; any thread. */
    public void configure(RetainSettings newSettings) {
        settings = newSettings;
        askAgain();
    }

    /** What there was no room for shows as missing again, and so others send it again. */
    private synchronized void askAgain() {
        isStarved = false;
        lacksStorage = false;
        if (versions != null) {
            generation += withheld.size();
            withheld.keySet().forEach(versions::forget);
            withheld.clear();
        }
    }

    /**
     * Switches retained messages on or off; any thread. What is kept stays for when they are on again, and follows what other
     * nodes change meanwhile.
     */
    public void setAvailable(boolean isAvailable) {
        available = isAvailable;
    }

    /** Whether messages are retained, and given to new subscribers. */
    public boolean isAvailable() {
        return available;
    }

    /**
     * Takes in a message with RETAIN: an empty payload removes what is kept for the topic [MQTT-3.3.1-10]. So does one that
     * cannot be kept, since what was there is out of date.
     */
    public Outcome accept(Message message) {
        if (!available) {
            return Outcome.UNAVAILABLE;
        }
        if (message.payload().length == 0) {
            remove(message.topic());
            return Outcome.REMOVED;
        }
        Message kept = withLifetime(message, settings.ttlSeconds());
        RetainRefusal refusal = put(kept);
        if (refusal == null) {
            tell(current -> current.store(kept));
            return Outcome.STORED;
        }
        refuse(kept, refusal);
        return Outcome.REFUSED;
    }

    /** Reports a message that is delivered but not retained, and removes the outdated one that it was to replace. */
    public void refuse(Message message, RetainRefusal refusal) {
        if (trie.slot(message.topic()) != null) {
            remove(message.topic());
        }
        incidents.refused(refusal, message);
    }

    /** Why a message should not be accepted from a publisher that can retry; null if it would be retained now. */
    public synchronized RetainRefusal refusalOf(Message message) {
        return message.payload().length == 0 ? null : refusalOf(message, trie.slot(message.topic()), false);
    }

    private RetainRefusal refusalOf(Message message, RetainedSlot old, boolean mayOverdraw) {
        return message.payload().length > settings.maxPayloadBytes()
                ? RetainRefusal.PAYLOAD_SIZE
                : refusalOf(message.topic(), Weight.of(message), old, mayOverdraw);
    }

    private RetainRefusal refusalOf(String topic, int weight, RetainedSlot old, boolean mayOverdraw) {
        int maxMessages = settings.maxMessages();
        if (old == null && maxMessages > 0 && trie.count() >= maxMessages) {
            return RetainRefusal.COUNT;
        }
        return lackOfSpace(topic, weight, old, mayOverdraw);
    }

    private RetainRefusal lackOfSpace(String topic, int weight, RetainedSlot old, boolean mayOverdraw) {
        if (!payloads.hasStorageFor(weight - (old == null ? 0 : old.weight()), mayOverdraw)) {
            return RetainRefusal.STORAGE;
        }
        return payloads.hasMemoryFor(topic, weight, old) ? null : RetainRefusal.MEMORY;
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

    private synchronized RetainRefusal put(Message message) {
        RetainedSlot old = trie.slot(message.topic());
        RetainRefusal refusal = refusalOf(message, old, true);
        if (refusal == null) {
            Version version = nextVersion(false);
            changed(message.topic(), store(message, old, version), version);
        }
        return refusal;
    }

    private void remove(String topic) {
        synchronized (this) {
            delete(trie.slot(topic));
            changed(topic, null, nextVersion(true));
        }
        // the store may have one that there was no room for here
        tell(current -> current.remove(topic));
    }

    /** Puts a message into the slot of its topic, or into a new one if that is null. Its record gets the version, if there is one. */
    private RetainedSlot store(Message message, RetainedSlot old, Version version) {
        RetainedSlot slot = old == null ? new RetainedSlot(message) : old;
        slot.setRevision(revision.incrementAndGet());
        if (version != null) {
            versions.forget(slot);
        }
        slot.versionTime = version == null ? 0 : version.time();
        slot.versionNode = version == null ? 0 : version.node();
        if (old == null) {
            trie.add(slot);
            payloads.added(slot);
        } else {
            int oldWeight = old.weight();
            boolean wasEvicted = old.isEvicted();
            trie.replace(old, message);
            payloads.replaced(old, oldWeight, wasEvicted);
        }
        setDoubtful(slot, false);
        payloads.trim();
        return slot;
    }

    /** Removes a slot with its record and its version; nothing happens for null. */
    private void delete(RetainedSlot slot) {
        if (slot != null && !slot.isRemoved()) {
            if (versions != null) {
                versions.forget(slot);
            }
            setDoubtful(slot, false);
            payloads.removing(slot);
            trie.remove(slot);
        }
    }

    /** Removes messages whose records are gone, without tombstones, so that other nodes send them again. Under the lock. */
    void lose(List<RetainedSlot> lost) {
        forgetWatermarks();
        lost.forEach(this::delete);
        incidents.lost(lost.size(), lost.get(lost.size() - 1).topic());
    }

    /** Adds a message that was persisted earlier, for a topic that has none. Under the lock. */
    void recover(RetainedSlot slot) {
        trie.add(slot);
        payloads.added(slot);
        if (env.currentTimeMillis() - slot.createdMillis() > REMEMBERED_MILLIS) {
            generation++;
            setDoubtful(slot, true);
        } else if (versions != null) {
            know(slot, versionOf(slot));
        }
    }

    private static Message withLifetime(Message message, long ttlSeconds) {
        MessageProperties properties = message.properties();
        return ttlSeconds == 0 || properties.hasExpiry()
                ? message
                : message.withProperties(properties.withExpiry(ttlSeconds));
    }

    // ---- the store of a plug-in

    /**
     * Uses a store from now on: takes what it has, and gives it what it has not. It may block.
     *
     * @param newStore the store, or null for none
     * @param onFailure told when the store throws
     */
    public void use(RetainStore newStore, Consumer<Throwable> onFailure) {
        onStoreFailure = onFailure;
        store = newStore;
        Set<RetainedSlot> loaded = new HashSet<>();
        tell(newStore, kept -> kept.load(message -> putIfAbsent(message, loaded)));
        tell(
                newStore,
                kept -> forEachBlocking(trie.list(slot -> !loaded.contains(slot)), message -> {
                    tell(kept, same -> same.store(message));
                    return true;
                }));
    }

    private void putIfAbsent(Message message, Set<RetainedSlot> loaded) {
        synchronized (this) {
            if (trie.slot(message.topic()) != null) {
                return;
            }
            if (payloads.hasMemoryFor(message.topic(), Weight.of(message), null)) {
                RetainedSlot slot = new RetainedSlot(message);
                recover(slot);
                loaded.add(slot);
                payloads.trim();
                return;
            }
        }
        incidents.refused(RetainRefusal.MEMORY, message);
    }

    private void tell(Consumer<RetainStore> what) {
        tell(store, what);
    }

    private void tell(RetainStore current, Consumer<RetainStore> what) {
        if (current != null) {
            try {
                what.accept(current);
            } catch (RuntimeException | LinkageError e) {
                onStoreFailure.accept(e);
            }
        }
    }

    // ---- copies on other nodes

    /**
     * One topic as other nodes are told of it.
     *
     * @param message the message, or null if it was removed
     * @param versionTime the hybrid time of the change
     * @param versionNode the node that made it
     */
    public record Copy(String topic, Message message, long versionTime, long versionNode) {}

    /** What another node needs to know to decide whether it wants the message of a topic. */
    public record Offer(
            String topic, long versionTime, long versionNode, long number, long createdMillis, int weight) {}

    /** From now on each change has a version, so that other nodes can have copies. What has none gets that of its creation. */
    public synchronized void replicate(long nodeId) {
        ownNode = nodeId;
        if (versions == null) {
            versions = new RetainedVersions(tombstones);
            trie.forEach(slot -> {
                if (!slot.isDoubtful) {
                    versions.put(slot, versionOf(slot));
                }
            });
        }
    }

    private void setDoubtful(RetainedSlot slot, boolean isDoubtful) {
        if (slot.isDoubtful != isDoubtful) {
            slot.isDoubtful = isDoubtful;
            doubtful += isDoubtful ? 1 : -1;
        }
    }

    private Version versionOf(RetainedSlot slot) {
        return slot.versionTime == 0
                ? new Version(RetainedVersions.timeOf(slot.createdMillis()), ownNode, false)
                : new Version(slot.versionTime, slot.versionNode, false);
    }

    /** Sets who gets the topic of each change that this node makes; under the lock of this. */
    public void whenChanged(Consumer<String> listener) {
        onChange = listener;
    }

    /** The store may be outdated: what it brought is held back from other nodes. Right after {@link #replicate}. */
    public synchronized void doubtStore() {
        forgetWatermarks();
        doubt(slot -> slot.createdMillis() < startMillis);
    }

    private void forgetWatermarks() {
        generation++;
        tombstones.watermarks.clear();
    }

    private void doubt(Predicate<RetainedSlot> which) {
        trie.forEach(slot -> {
            if (which.test(slot)) {
                setDoubtful(slot, true);
                versions.forget(slot);
            }
        });
    }

    /** Nobody knows better: what a store brought counts like everything else, and other nodes are told of it. */
    public synchronized void trustStore() {
        if (versions != null && doubtful > 0) {
            trie.list(slot -> slot.isDoubtful).forEach(slot -> know(slot, versionOf(slot)));
        }
    }

    /**
     * Discards the doubtful messages that another node has once received, and so must have deleted. This node has all of its messages.
     *
     * @param isOwn which of that node's watermarks describe this node's storage
     * @return how many messages were discarded
     */
    public int discardDeleted(RetainedWatermarksProto other, Predicate<RetainedWatermarkProto> isOwn) {
        if (doubtful == 0) {
            return 0;
        }
        LongPredicate wasReceived;
        synchronized (this) {
            wasReceived = tombstones.watermarks.receivedBy(other, isOwn);
        }
        return discard(slot -> slot.isDoubtful && wasReceived.test(slot.createdMillis()));
    }

    /** Holds back the messages from before an outage, which was longer than tombstones are stored. After {@link #replicate}. */
    public synchronized void doubtBefore(long millis) {
        long before = RetainedVersions.timeOf(millis);
        versions.forgetIf((topic, version) -> version.time() < before && withheld.remove(topic) != null);
        doubt(slot -> slot.hasVersion && slot.versionTime < before);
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
    public synchronized Summary summary(long store) {
        RetainedWatermarksProto.Builder watermarks = tombstones.watermarks.toProto();
        if (versions == null || doubtful > 0 || !withheld.isEmpty()) {
            watermarks.clear();
        } else if (store != 0 && versions.newestMillis() > 0) {
            watermarks.addWatermarks(RetainedWatermarkProto.newBuilder()
                    .setNode(ownNode)
                    .setStore(store)
                    .setMillis(Math.min(versions.newestMillis(), env.currentTimeMillis())));
        }
        return new Summary(digest(), generation, doubtful > 0, !withheld.isEmpty(), watermarks.build());
    }

    /** This node has been sent all messages of a node with these watermarks, beginning at a generation. */
    public synchronized void caughtUp(RetainedWatermarksProto other, long sinceGeneration) {
        if (generation == sinceGeneration && withheld.isEmpty()) {
            tombstones.watermarks.merge(other);
        }
    }

    private int discard(Predicate<RetainedSlot> which) {
        List<RetainedSlot> gone;
        synchronized (this) {
            gone = trie.list(which);
            gone.forEach(this::delete);
        }
        gone.forEach(slot -> tell(current -> current.remove(slot.topic())));
        return gone.size();
    }

    /**
     * A topic as it is now.
     *
     * @param known a message of the topic that the caller has, or null; it stands in for the retained one if that is the same
     * @return null if nothing is known of the topic, or if its message is withheld or must be {@linkplain #read read} first
     */
    public synchronized Copy copy(String topic, Message known) {
        RetainedSlot slot = trie.slot(topic);
        Version version = versions == null ? null : versions.of(topic, slot);
        if (version == null) {
            return null;
        }
        if (version.removed()) {
            return new Copy(topic, null, version.time(), version.node());
        }
        Message message = slot == null ? null : slot.cached();
        if (message == null && slot != null && known != null && slot.holds(known)) {
            long expires = slot.expiresMillis();
            message = withLifetime(known, expires == RetainedSlot.NEVER ? 0 : (expires - slot.createdMillis()) / 1000);
        }
        return message == null || !slot.hasVersion ? null : new Copy(topic, message, version.time(), version.node());
    }

    /** The message of a topic as it is offered to other nodes; null if there is none to offer. */
    public synchronized Offer offer(String topic) {
        RetainedSlot slot = trie.slot(topic);
        return slot == null || !slot.hasVersion
                ? null
                : new Offer(
                        topic, slot.versionTime, slot.versionNode, slot.number(), slot.createdMillis(), slot.weight());
    }

    /** The topics of which other nodes may be told, removed ones included. */
    public List<String> topics() {
        BitSet all = new BitSet();
        all.set(0, BUCKETS);
        return topics(all);
    }

    /** The same in some buckets. The index is walked without the lock; a change in the meantime is sent by its publisher. */
    public List<String> topics(BitSet buckets) {
        List<String> topics = new ArrayList<>();
        synchronized (this) {
            if (versions == null || buckets.isEmpty()) {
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
    public synchronized long digest() {
        return versions == null ? 0 : versions.digest();
    }

    /** The same for each of the {@link #BUCKETS}. */
    public synchronized List<Long> bucketDigests() {
        return Arrays.stream(versions == null ? new long[BUCKETS] : versions.buckets())
                .boxed()
                .toList();
    }

    /**
     * Whether this node needs a message that another one offers. If it has the same message in an older version, as after a restart,
     * it adopts the version instead.
     */
    public synchronized boolean wants(Offer offer) {
        RetainedSlot slot = trie.slot(offer.topic());
        Version theirs = new Version(offer.versionTime(), offer.versionNode(), false);
        if (!isNews(offer.topic(), slot, theirs) || adopts(slot, theirs, offer.number(), offer.createdMillis())) {
            return false;
        }
        // a message that will be refused is worth its transfer only if that removes an outdated one, or its version is
        // remembered
        return slot != null
                || withheld.size() < MAX_WITHHELD
                || refusalOf(offer.topic(), offer.weight(), null, true) == null;
    }

    /** A doubtful message that is at least as new as that of another node is confirmed by it. */
    private boolean isNews(String topic, RetainedSlot slot, Version theirs) {
        if (versions == null) {
            return false;
        }
        if (slot != null && slot.isDoubtful && !theirs.isNewerThan(versionOf(slot))) {
            know(slot, versionOf(slot));
        }
        return theirs.isNewerThan(versions.of(topic, slot));
    }

    private boolean adopts(RetainedSlot slot, Version theirs, long number, long createdMillis) {
        boolean isSame = slot != null && number != 0 && slot.holds(number, createdMillis);
        if (isSame) {
            know(slot, theirs);
        }
        return isSame;
    }

    /**
     * Takes in a change of another node if it is newer than what is known. Of a message that is refused only the version is known from
     * then on.
     *
     * @param isAwaited whether its publisher counts on this node as a replica. The publisher's node has then applied the count limit
     */
    public Merged merge(Copy copy, boolean isAwaited) {
        String topic = copy.topic();
        Message message = copy.message();
        RetainRefusal refusal;
        synchronized (this) {
            RetainedSlot old = trie.slot(topic);
            Version theirs = new Version(copy.versionTime(), copy.versionNode(), message == null);
            boolean isRetry = isAwaited && withheld.containsKey(topic) && theirs.equals(versions.of(topic, old));
            if (!isRetry && !isNews(topic, old, theirs)) {
                return lacksStorage && withheld.containsKey(topic) ? Merged.DEFERRED : Merged.KNOWN;
            }
            if (message != null && adopts(old, theirs, message.number(), message.createdMillis())) {
                return Merged.TAKEN;
            }
            refusal = message == null ? null : refusalOfCopy(message, old, isAwaited);
            if (message == null) {
                delete(old);
                know(topic, theirs);
            } else if (refusal == null) {
                know(store(message, old, theirs), theirs);
            } else {
                delete(old);
                withhold(message, theirs, refusal);
            }
        }
        if (message == null || refusal != null) {
            tell(current -> current.remove(topic));
        } else {
            tell(current -> current.store(message));
        }
        if (refusal == null) {
            return Merged.TAKEN;
        }
        incidents.refused(refusal, message);
        return isAwaited || refusal == RetainRefusal.STORAGE ? Merged.DEFERRED : Merged.REFUSED;
    }

    /** Nodes with equal limits can each admit a last message at the same time, and must still be replicas for each other. */
    private RetainRefusal refusalOfCopy(Message message, RetainedSlot old, boolean isAwaited) {
        int weight = Weight.of(message);
        if (!isAwaited) {
            return refusalOf(message.topic(), weight, old, true);
        }
        RetainRefusal refusal = lackOfSpace(message.topic(), weight, old, true);
        return refusal == RetainRefusal.MEMORY && payloads.hasReserveFor(message.topic(), weight) ? null : refusal;
    }

    private void withhold(Message message, Version version, RetainRefusal refusal) {
        isStarved |= refusal != RetainRefusal.COUNT;
        lacksStorage |= refusal == RetainRefusal.STORAGE;
        if (withheld.size() < MAX_WITHHELD || withheld.containsKey(message.topic())) {
            versions.put(message.topic(), version);
            withheld.put(message.topic(), RetainedSlot.expiryOf(message));
        }
    }

    /** Null outside a cluster. */
    private Version nextVersion(boolean isRemoval) {
        return versions == null ? null : versions.next(ownNode, isRemoval, env.currentTimeMillis());
    }

    /** This node has put a message into a slot, or removed the topic if that is null. */
    private void changed(String topic, RetainedSlot slot, Version next) {
        if (next != null) {
            if (slot == null) {
                know(topic, next);
            } else {
                know(slot, next);
            }
            onChange.accept(topic);
        } else if (slot != null) {
            tombstones.remove(topic);
        }
    }

    private void know(RetainedSlot slot, Version version) {
        withheld.remove(slot.topic());
        setDoubtful(slot, false);
        versions.put(slot, version);
    }

    private void know(String topic, Version tombstone) {
        withheld.remove(topic);
        versions.put(topic, tombstone);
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
        return revision.get();
    }

    /** The slots from an index on that one {@link #read} should ask for; at least one. */
    public static List<RetainedSlot> batch(List<RetainedSlot> slots, int from) {
        int to = from;
        for (long bytes = 0; to < slots.size() && to - from < BATCH_MESSAGES && bytes < BATCH_BYTES; to++) {
            bytes += slots.get(to).weight();
        }
        return slots.subList(from, to);
    }

    /**
     * Fetches the messages of a {@link #batch} of slots; never waits. A caller asks for one batch at a time.
     *
     * @param isCached whether messages that are read from the journal are put into the cache
     * @param executor completes the result, unless that is complete on return
     * @return the messages by topic, without those that are removed, and possibly without those that are replaced meanwhile; fails with
     *     an {@link IllegalStateException} if the journal is needed and is not there
     */
    public CompletableFuture<Map<String, Message>> read(List<RetainedSlot> slots, boolean isCached, Executor executor) {
        return reader.read(slots, isCached, executor);
    }

    /**
     * Gives a sink the messages of some slots, on the calling thread, until it returns false. Blocks while it reads.
     *
     * @throws IllegalStateException if the journal is needed and does not answer
     */
    public void forEachBlocking(List<RetainedSlot> slots, Predicate<Message> sink) {
        for (int next = 0; next < slots.size(); ) {
            List<RetainedSlot> batch = batch(slots, next);
            next += batch.size();
            CompletableFuture<Map<String, Message>> read = read(batch, false, Runnable::run);
            if (!read.isDone() && !env.await(read, READ_TIMEOUT_MILLIS) || read.isCompletedExceptionally()) {
                throw RetainedReader.unavailable();
            }
            Map<String, Message> found = read.getNow(Map.of());
            for (RetainedSlot slot : batch) {
                Message message = found.get(slot.topic());
                if (message != null && !sink.test(message)) {
                    return;
                }
            }
        }
    }

    /** Removes what has expired, and fits the cache to the free memory; called now and then. */
    public void sweep(long nowMillis) {
        if (trie.hasExpiring()) {
            trie.list(slot -> slot.isExpired(nowMillis)).forEach(slot -> expire(slot, nowMillis));
        }
        synchronized (this) {
            payloads.trim();
            if (versions != null) {
                withheld.entrySet().removeIf(entry -> {
                    boolean over = nowMillis >= entry.getValue();
                    if (over) {
                        versions.forget(entry.getKey());
                    }
                    return over;
                });
            }
            tombstones.removeBefore(RetainedVersions.timeOf(nowMillis - RetainedVersions.TOMBSTONE_MILLIS));
            if (isStarved && payloads.admits(budget.limit() / RETRY_DIVISOR) && !payloads.isUnwritable()) {
                askAgain();
            }
        }
    }

    private void expire(RetainedSlot slot, long nowMillis) {
        synchronized (this) {
            if (slot.isRemoved() || !slot.isExpired(nowMillis)) {
                return;
            }
            delete(slot);
        }
        tell(current -> current.remove(slot.topic()));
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
        synchronized (this) {
            if (!withheld.isEmpty()) {
                found.add(new Condition(
                        RetainedIncidents.ALARM,
                        "replicas",
                        "This node lacks " + (withheld.size() < MAX_WITHHELD ? "" : "at least ") + withheld.size()
                                + " retained messages of other nodes, which it could not store"));
            }
            if (payloads.journal() == null && payloads.evicted() > 0) {
                found.add(new Condition(
                        RetainedIncidents.ALARM,
                        "unavailable",
                        payloads.evicted()
                                + " retained messages are unavailable until rmqtt-session-storage runs again"));
            }
        }
        return found;
    }
}
