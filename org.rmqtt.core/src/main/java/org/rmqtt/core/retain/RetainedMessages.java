package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.memory.MemoryBudget;

/**
 * The retained messages in memory. Reading never waits; writers take turns for as long as one change of a tree takes. A
 * store behind it, if there is one, is told of each change and gives back what it has when it comes.
 */
public final class RetainedMessages {
    /** How long a removal is remembered: one hour. */
    public static final long REMEMBERED_MILLIS = 3_600_000;

    private final Environment env;
    private final MemoryBudget budget;

    private final long startMillis;

    private final RetainedTree trie;
    /** Messages of other nodes that are one too many here, without their payloads. */
    private final Map<String, Message> withheld = new HashMap<>();

    /** Topics that a store brought whose removal may be forgotten by now: other nodes are not told of them. */
    private final Set<String> doubtful = new HashSet<>();

    /** Whether some of them are withheld for want of memory. */
    private boolean isStarved;

    private RetainedVersions versions;
    private long ownNode;
    private volatile Consumer<String> onChange = topic -> {};
    private volatile RetainSettings settings = RetainSettings.DEFAULT;
    private volatile boolean available = true;
    private volatile RetainStore store;

    /** The broker's own, which is told of the same changes. */
    private volatile RetainStore own;

    private volatile Consumer<Throwable> onStoreFailure = failure -> {};

    /** None yet; they take from a budget. */
    public RetainedMessages(Environment env, MemoryBudget budget) {
        this.env = env;
        this.budget = budget;
        this.startMillis = env.currentTimeMillis();
        this.trie = new RetainedTree(budget);
    }

    /** What became of a retained PUBLISH. */
    public enum Outcome {
        /** It is kept. */
        STORED,
        /** There is none any more. */
        REMOVED,
        /** It is too large, one too many, or there is no memory for it; it is routed but not kept. */
        REFUSED,
        /** Retained messages are switched off; it is routed like any other. */
        UNAVAILABLE
    }

    /** What became of a change of another node. */
    public enum Merged {
        /** It is newer than what was known, and is kept. */
        TAKEN,
        /** It is newer than what was known, but its message is one too many here. */
        REFUSED,
        /** It is not newer than what is known. */
        KNOWN
    }

    /** Changes the limits; any thread. */
    public void configure(RetainSettings newSettings) {
        settings = newSettings;
        askAgain();
    }

    /** What there was no room for shows as missing again, and so others send it again. */
    private synchronized void askAgain() {
        isStarved = false;
        if (versions != null) {
            versions.forgetIf((topic, version) -> withheld.containsKey(topic));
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
        RetainSettings now = settings;
        if (message.payload().length == 0) {
            remove(message.topic());
            return Outcome.REMOVED;
        }
        Message kept = withLifetime(message, now);
        Outcome outcome = put(kept, now);
        if (outcome == Outcome.STORED) {
            tell(current -> current.store(kept));
            return outcome;
        }
        if (outcome == Outcome.REMOVED) {
            tell(current -> current.remove(kept.topic()));
        }
        noticeIfNoMemory(kept);
        return Outcome.REFUSED;
    }

    /** Outside the lock, since it may write to the log. */
    private void noticeIfNoMemory(Message refused) {
        if (!trie.hasRoomFor(refused)) {
            budget.notices().notRetained(refused.topic(), refused.origin().clientId());
        }
    }

    /**
     * Uses a store from now on: takes what it has, and gives it what it has not. It may block.
     *
     * @param newStore the store, or null for none
     * @param onFailure told when the store throws
     */
    public void use(RetainStore newStore, Consumer<Throwable> onFailure) {
        onStoreFailure = onFailure;
        store = newStore;
        if (newStore != null) {
            exchange(newStore);
        }
    }

    /** Uses a store of the broker itself from now on, beside the other; as {@link #use}. */
    public void useOwn(RetainStore newStore) {
        own = newStore;
        if (newStore != null) {
            exchange(newStore);
        }
    }

    private void exchange(RetainStore newStore) {
        Set<String> known = new HashSet<>();
        tell(
                newStore,
                kept -> kept.load(message -> {
                    putIfAbsent(message);
                    if (trie.get(message.topic()) == message) {
                        known.add(message.topic());
                    }
                }));
        trie.forEach(message -> {
            if (!known.contains(message.topic())) {
                tell(newStore, kept -> kept.store(message));
            }
        });
    }

    private void putIfAbsent(Message message) {
        if (!trie.hasRoomFor(message)) {
            noticeIfNoMemory(message);
            return;
        }
        synchronized (this) {
            if (trie.get(message.topic()) != null) {
                return;
            }
            trie.put(message);
            if (env.currentTimeMillis() - message.createdMillis() > REMEMBERED_MILLIS) {
                doubtful.add(message.topic());
            } else if (versions != null) {
                versions.put(message.topic(), versionOf(message));
            }
        }
    }

    private RetainedVersions.Version versionOf(Message message) {
        return new RetainedVersions.Version(RetainedVersions.timeOf(message.createdMillis()), ownNode, false);
    }

    private void tell(Consumer<RetainStore> what) {
        tell(own, what);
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

    private static Message withLifetime(Message message, RetainSettings settings) {
        MessageProperties properties = message.properties();
        return settings.ttlSeconds() == 0 || properties.hasExpiry()
                ? message
                : message.withProperties(properties.withExpiry(settings.ttlSeconds()));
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

    /** From now on each change has a version, so that other nodes can have copies. What is there has that of its creation. */
    public synchronized void replicate(long nodeId) {
        ownNode = nodeId;
        if (versions == null) {
            versions = new RetainedVersions();
            trie.forEach(message -> {
                if (!doubtful.contains(message.topic())) {
                    versions.put(message.topic(), versionOf(message));
                }
            });
        }
    }

    /** Sets who gets the topic of each change that this node makes; under the lock of this. */
    public void whenChanged(Consumer<String> listener) {
        onChange = listener;
    }

    /** The store may be outdated: what it brought counts only if other nodes have it too. Right after {@link #replicate}. */
    public synchronized void doubtStore() {
        trie.forEach(message -> {
            if (message.createdMillis() < startMillis) {
                doubtful.add(message.topic());
                versions.forget(message.topic());
            }
        });
    }

    /** Nobody knows better: what a store brought counts like everything else, and other nodes are told of it. */
    public synchronized void trustStore() {
        if (versions != null) {
            List.copyOf(doubtful).forEach(topic -> know(topic, versionOf(trie.get(topic))));
        }
    }

    /**
     * This node has what a cluster retains that has gone on meanwhile: what a store brought beside that was removed long ago.
     *
     * @return how many messages it was
     */
    public int discardDoubtful() {
        List<String> gone;
        synchronized (this) {
            gone = List.copyOf(doubtful);
            doubtful.clear();
            gone.forEach(trie::remove);
        }
        gone.forEach(topic -> tell(current -> current.remove(topic)));
        return gone.size();
    }

    /** A topic as it is now; null if nothing is known of it, or its message is not kept here. */
    public synchronized Copy copy(String topic) {
        RetainedVersions.Version version = versions == null ? null : versions.of(topic);
        return version == null || withheld.containsKey(topic)
                ? null
                : new Copy(topic, trie.get(topic), version.time(), version.node());
    }

    /** All topics, removed ones included, without those whose message is not kept here. */
    public synchronized List<Copy> copies() {
        List<Copy> copies = new ArrayList<>();
        if (versions != null) {
            versions.all().forEach((topic, version) -> {
                if (!withheld.containsKey(topic)) {
                    copies.add(new Copy(
                            topic, version.removed() ? null : trie.get(topic), version.time(), version.node()));
                }
            });
        }
        return copies;
    }

    /** Equal on nodes that have the same messages in the same versions. */
    public synchronized long digest() {
        return versions == null ? 0 : versions.digest();
    }

    /**
     * Takes in a change of another node if it is newer than what is known. Of a message that is one too many only the version
     * is known from then on.
     */
    public Merged merge(Copy copy) {
        Message message = copy.message();
        boolean refused;
        synchronized (this) {
            if (versions == null) {
                return Merged.KNOWN;
            }
            RetainedVersions.Version theirs =
                    new RetainedVersions.Version(copy.versionTime(), copy.versionNode(), message == null);
            if (doubtful.contains(copy.topic()) && !theirs.isNewerThan(versionOf(trie.get(copy.topic())))) {
                know(copy.topic(), versionOf(trie.get(copy.topic())));
            }
            if (!theirs.isNewerThan(versions.of(copy.topic()))) {
                return Merged.KNOWN;
            }
            know(copy.topic(), theirs);
            boolean hasMemory = message == null || trie.hasRoomFor(message);
            isStarved |= !hasMemory;
            refused = !hasMemory || message != null && isFull(copy.topic(), settings);
            if (refused) {
                withheld.put(copy.topic(), message.withPayload(new byte[0]));
            }
            if (refused || message == null) {
                trie.remove(copy.topic());
            } else {
                trie.put(message);
            }
        }
        tell(current -> {
            if (refused || message == null) {
                current.remove(copy.topic());
            } else {
                current.store(message);
            }
        });
        if (refused) {
            noticeIfNoMemory(message);
        }
        return refused ? Merged.REFUSED : Merged.TAKEN;
    }

    /**
     * Forgets what is kept since before a time: this node has missed what others removed for longer than removals are
     * remembered. What is still there comes back from other nodes.
     *
     * @return how many messages it was
     */
    public int discardBefore(long millis) {
        List<String> gone = new ArrayList<>();
        synchronized (this) {
            if (versions == null) {
                return 0;
            }
            long before = RetainedVersions.timeOf(millis);
            versions.forgetIf((topic, version) -> {
                boolean old = !version.removed() && version.time() < before;
                if (old) {
                    withheld.remove(topic);
                }
                if (old && trie.remove(topic)) {
                    gone.add(topic);
                }
                return old;
            });
        }
        gone.forEach(topic -> tell(current -> current.remove(topic)));
        return gone.size();
    }

    private boolean isFull(String topic, RetainSettings limits) {
        return limits.maxMessages() > 0 && trie.count() >= limits.maxMessages() && trie.get(topic) == null;
    }

    private void changed(String topic, boolean removed) {
        doubtful.remove(topic);
        if (versions != null) {
            know(topic, versions.next(ownNode, removed, env.currentTimeMillis()));
            onChange.accept(topic);
        }
    }

    private void know(String topic, RetainedVersions.Version version) {
        withheld.remove(topic);
        doubtful.remove(topic);
        versions.put(topic, version);
    }

    /** Keeps a message, or removes the one that it was to replace; refused if there is neither. */
    private synchronized Outcome put(Message message, RetainSettings limits) {
        if (message.payload().length <= limits.maxPayloadBytes()
                && !isFull(message.topic(), limits)
                && trie.hasRoomFor(message)) {
            trie.put(message);
            changed(message.topic(), false);
            return Outcome.STORED;
        }
        if (trie.remove(message.topic())) {
            changed(message.topic(), true);
            return Outcome.REMOVED;
        }
        return Outcome.REFUSED;
    }

    private void remove(String topic) {
        synchronized (this) {
            changed(topic, true);
            trie.remove(topic);
        }
        // the store may have one that there was no room for here
        tell(current -> current.remove(topic));
    }

    /** Removes a message whose lifetime is over, if it is still the one that is kept. */
    private void expire(Message message) {
        synchronized (this) {
            if (trie.get(message.topic()) != message) {
                return;
            }
            trie.remove(message.topic());
            doubtful.remove(message.topic());
            if (versions != null) {
                versions.forget(message.topic());
            }
        }
        tell(current -> current.remove(message.topic()));
    }

    /** The message that is kept for a topic, switched off or not, or null; never waits. */
    public Message kept(String topic) {
        return trie.get(topic);
    }

    /** The message that is retained for a topic, or null; never waits. */
    public Message current(String topic) {
        return available ? trie.get(topic) : null;
    }

    /** The same for the topic of a slot. */
    public Message currentIn(RetainedSlot slot) {
        Message message = slot.message;
        return message != null && available ? message : current(slot.topic());
    }

    /** The slot of a topic, or null; never waits. */
    public RetainedSlot slot(String topic) {
        return trie.slot(topic);
    }

    /** The messages whose topics match a filter and that have not expired; never waits. */
    public List<Message> select(String filter, long nowMillis) {
        List<Message> found = new ArrayList<>();
        select(filter, nowMillis, found::add);
        return found;
    }

    /** Gives those messages to a sink, on the calling thread. */
    void select(String filter, long nowMillis, Consumer<Message> sink) {
        selectSlots(filter, nowMillis, (slot, message) -> sink.accept(message));
    }

    /** The same, with the slot of each message. */
    public void selectSlots(String filter, long nowMillis, BiConsumer<RetainedSlot, Message> sink) {
        trie.select(filter, (slot, message) -> {
            if (!message.isExpired(nowMillis)) {
                sink.accept(slot, message);
            }
        });
    }

    /** Removes what has expired; called now and then. */
    public void sweep(long nowMillis) {
        List<Message> expired = new ArrayList<>();
        trie.forEach(message -> {
            if (message.isExpired(nowMillis)) {
                expired.add(message);
            }
        });
        expired.forEach(this::expire);
        synchronized (this) {
            if (versions != null) {
                withheld.values().removeIf(message -> {
                    boolean over = message.isExpired(nowMillis);
                    if (over) {
                        versions.forget(message.topic());
                    }
                    return over;
                });
                versions.forgetRemovals(RetainedVersions.timeOf(nowMillis - RetainedVersions.TOMBSTONE_MILLIS));
            }
            if (isStarved && budget.used() < budget.limit() / 2) {
                askAgain();
            }
        }
    }

    /** How many messages are kept. */
    public int count() {
        return trie.count();
    }

    /** How many messages are kept for a tenant. */
    public int count(Tenant tenant) {
        return trie.count(tenant);
    }
}
