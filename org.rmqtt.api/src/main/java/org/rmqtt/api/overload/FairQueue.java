package org.rmqtt.api.overload;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;

/**
 * A bounded, cancellable queue whose sources take turns (hierarchical round robin). Deterministic, and not thread-safe.
 *
 * <p>A source is a path of keys, such as {@code List.of(address, user, clientId)}. Addresses take turns, the users of an address share
 * its turns, and so on. An address thus gains nothing by inventing ids, and a fleet behind one address gets all turns that nobody else
 * needs. The items of one source leave in FIFO order.
 *
 * <ul>
 *   <li>An item leaves when it has had as many turns as it costs.
 *   <li>Sources that have {@linkplain #failed failed} share one turn in {@value #RESERVED_TURN} while their siblings have items.
 *   <li>A full queue drops the newest item of the source that uses the largest share of a bound. Shares within an eighth of each other
 *       may count as equal. Among equals, a failed source pays first, and a newcomer last.
 * </ul>
 *
 * <p>Offering, cancelling and each turn take constant time per key of the path.
 *
 * @param <T> the type of the items
 */
public final class FairQueue<T> {
    /** A higher cost counts as this one, which bounds the work of polling. */
    public static final int MAX_COST = 256;

    /** One turn in this many goes to the sources that would otherwise starve. */
    public static final int RESERVED_TURN = 16;

    static final int MAX_FAILED_SOURCES = 16_384;

    /** The key of a source's own items among its children, which lets paths differ in length. */
    private static final Object OWN_ITEMS = new Object();

    private final int maxItems;
    private final long maxBytes;
    private final Consumer<? super T> onDrop;
    private final Group root = new Group(null, OWN_ITEMS, 1);
    private final Link<Entry> arrivals = Link.list();

    /** Fingerprints, because clients choose the length of their keys. The least recent failure is first. */
    private final Set<Long> failedSources = new LinkedHashSet<>();

    private long dropped;

    /** An item's place in the queue. */
    public interface Ticket {
        /** Removes the item. Returns false if it has been polled, dropped or cancelled before. */
        boolean cancel();

        /** Whether the item is still in the queue. */
        boolean isQueued();
    }

    /** {@code onDrop} is called inside {@code offer} with each dropped item, which may be the offered one. It may use the queue. */
    public FairQueue(int maxItems, long maxBytes, Consumer<? super T> onDrop) {
        if (maxItems < 1 || maxBytes < 1) {
            throw new IllegalArgumentException(
                    "bounds must be positive: " + maxItems + " items, " + maxBytes + " bytes");
        }
        this.maxItems = maxItems;
        this.maxBytes = maxBytes;
        this.onDrop = onDrop;
    }

    /** Adds an item of cost 1. */
    public Ticket offer(List<?> source, T item, long bytes) {
        return offer(source, item, bytes, 1);
    }

    /** Adds an item. Its {@code cost} is a multiple of the work that the cheapest item causes. */
    public Ticket offer(List<?> source, T item, long bytes, int cost) {
        if (bytes < 0 || cost < 1) {
            throw new IllegalArgumentException("invalid item: " + bytes + " bytes, cost " + cost);
        }
        Entry entry = new Entry(item, bytes, Math.min(cost, MAX_COST));
        if (bytes > maxBytes) {
            drop(entry);
            return entry;
        }
        Group group = root;
        for (Object key : source) {
            group = group.subgroup(key);
        }
        entry.join(group.ownItems());
        while (root.count > maxItems || root.bytes > maxBytes) {
            drop(root.victim());
        }
        return entry;
    }

    private void drop(Entry entry) {
        entry.cancel();
        dropped++;
        onDrop.accept(entry.item);
    }

    /** Removes the item whose turn it is; null if the queue is empty. */
    public @Nullable T poll() {
        return next(false);
    }

    /**
     * Like {@link #poll}, but prefers the newest of the sources that have not been served yet (adaptive LIFO). Use it while a round
     * takes longer than clients wait: the source whose turn it is would time out before it gets its result.
     */
    public @Nullable T pollNewest() {
        return next(true);
    }

    private @Nullable T next(boolean prefersNewest) {
        while (!isEmpty()) {
            Entry entry = root.takeTurn(prefersNewest);
            if (entry != null) {
                entry.cancel();
                return entry.item;
            }
        }
        return null;
    }

    /** The item that has waited longest, for callers that bound the delay; null if the queue is empty. It stays queued. */
    public @Nullable T oldest() {
        return isEmpty() ? null : arrivals.first().item;
    }

    /**
     * Puts a source, and all paths that begin with it, last until it has {@link #succeeded}. Its parent goes last only while all of the
     * parent's items are from failed sources. The queue remembers the 16,384 sources that failed most recently.
     */
    public void failed(List<?> source) {
        long fingerprint = fingerprint(source);
        failedSources.remove(fingerprint);
        failedSources.add(fingerprint);
        if (failedSources.size() > MAX_FAILED_SOURCES) {
            failedSources.remove(failedSources.iterator().next());
        }
        mark(source, true);
    }

    /** Reverts {@link #failed} for the same path. */
    public void succeeded(List<?> source) {
        if (!failedSources.isEmpty() || !isEmpty()) {
            failedSources.remove(fingerprint(source));
            mark(source, false);
        }
    }

    /** Whether the queue remembers a failure of exactly this path. */
    public boolean hasFailed(List<?> source) {
        return failedSources.contains(fingerprint(source));
    }

    private void mark(List<?> source, boolean hasFailed) {
        Group group = find(source);
        if (group != null) {
            group.hasFailed = hasFailed;
            group.update(0, 0);
        }
    }

    /** Whether no item is queued. */
    public boolean isEmpty() {
        return root.count == 0;
    }

    /** The number of queued items. */
    public int size() {
        return root.count;
    }

    /** The number of queued items whose source begins with this path. */
    public int size(List<?> source) {
        Group group = find(source);
        return group == null ? 0 : group.count;
    }

    /** The bytes of all queued items. */
    public long bytes() {
        return root.bytes;
    }

    /** How many items were dropped because the queue was full. */
    public long dropped() {
        return dropped;
    }

    private @Nullable Group find(List<?> source) {
        Group group = root;
        for (Object key : source) {
            group = (Group) group.children.get(key);
            if (group == null) {
                return null;
            }
        }
        return group;
    }

    private long fingerprint(List<?> source) {
        long fingerprint = root.fingerprint;
        for (Object key : source) {
            fingerprint = extend(fingerprint, key);
        }
        return fingerprint;
    }

    private static long extend(long fingerprint, Object key) {
        return Long.rotateLeft(fingerprint * 0x9E3779B97F4A7C15L, 31) + Objects.hashCode(key);
    }

    private final class Entry implements Ticket {
        final T item;
        final long bytes;
        final Link<Entry> inSource = new Link<>(this);
        final Link<Entry> inArrivals = new Link<>(this);
        int turnsLeft;

        @Nullable
        Leaf leaf;

        Entry(T item, long bytes, int cost) {
            this.item = item;
            this.bytes = bytes;
            this.turnsLeft = cost;
        }

        void join(Leaf source) {
            leaf = source;
            inSource.moveToEndOf(source.entries);
            inArrivals.moveToEndOf(arrivals);
            source.update(1, bytes);
        }

        @Override
        public boolean cancel() {
            if (leaf == null) {
                return false;
            }
            inSource.unlink();
            inArrivals.unlink();
            leaf.update(-1, -bytes);
            leaf = null;
            return true;
        }

        @Override
        public boolean isQueued() {
            return leaf != null;
        }
    }

    /** A node of the tree of sources. It exists only while it has items. */
    private abstract class Node {
        final @Nullable Group parent;
        final Object key;
        final Link<Node> inRound = new Link<>(this);
        final Link<Node> inUnserved = new Link<>(this);
        final Link<Node> inRank = new Link<>(this);
        int count;
        long bytes;
        int rank = -1;

        @Nullable
        Round round;

        Node(@Nullable Group parent, Object key) {
            this.parent = parent;
            this.key = key;
        }

        /** Returns the entry that has had its last turn with this one, if any. */
        abstract @Nullable Entry takeTurn(boolean prefersNewest);

        abstract Entry victim();

        abstract boolean goesLast();

        final void update(int addedItems, long addedBytes) {
            count += addedItems;
            bytes += addedBytes;
            if (parent != null) {
                parent.reposition(this);
                parent.update(addedItems, addedBytes);
            }
        }

        /** The exponent and three more bits of the share: so few values that sorting by them takes constant time. */
        final int dropRank() {
            float share = Math.max((float) count / maxItems, (float) bytes / (float) maxBytes);
            return (Float.floatToIntBits(share) >> 20) * 2 + (goesLast() ? 1 : 0);
        }
    }

    private final class Leaf extends Node {
        final Link<Entry> entries = Link.list();

        Leaf(Group parent) {
            super(parent, OWN_ITEMS);
        }

        @Override
        @Nullable
        Entry takeTurn(boolean prefersNewest) {
            Entry first = entries.first();
            return --first.turnsLeft == 0 ? first : null;
        }

        @Override
        Entry victim() {
            return entries.last();
        }

        @Override
        boolean goesLast() {
            return false;
        }
    }

    private final class Group extends Node {
        final long fingerprint;
        final Map<Object, Node> children = new HashMap<>(2);
        final NavigableMap<Integer, Link<Node>> byRank = new TreeMap<>();
        final Round regular = new Round();
        final Round failing = new Round();
        boolean hasFailed;
        int contestedTurns;

        Group(@Nullable Group parent, Object key, long fingerprint) {
            super(parent, key);
            this.fingerprint = fingerprint;
        }

        Group subgroup(Object childKey) {
            return (Group) children.computeIfAbsent(childKey, absent -> {
                Group child = new Group(this, childKey, extend(fingerprint, childKey));
                child.hasFailed = failedSources.contains(child.fingerprint);
                return child;
            });
        }

        Leaf ownItems() {
            return (Leaf) children.computeIfAbsent(OWN_ITEMS, absent -> new Leaf(this));
        }

        void reposition(Node child) {
            if (child.count == 0) {
                children.remove(child.key);
                child.inRound.unlink();
                child.inUnserved.unlink();
                unrank(child);
                return;
            }
            (child.goesLast() ? failing : regular).include(child);
            int newRank = child.dropRank();
            if (newRank != child.rank) {
                unrank(child);
                child.rank = newRank;
                child.inRank.moveToEndOf(byRank.computeIfAbsent(newRank, absent -> Link.list()));
            }
        }

        private void unrank(Node child) {
            child.inRank.unlink();
            byRank.computeIfPresent(child.rank, (unused, peers) -> peers.isLinked() ? peers : null);
        }

        @Override
        @Nullable
        Entry takeTurn(boolean prefersNewest) {
            boolean servesFailing = regular.isEmpty() || (!failing.isEmpty() && ++contestedTurns % RESERVED_TURN == 0);
            return (servesFailing ? failing : regular).takeTurn(prefersNewest);
        }

        @Override
        Entry victim() {
            return byRank.lastEntry().getValue().first().victim();
        }

        @Override
        boolean goesLast() {
            return hasFailed || regular.isEmpty();
        }
    }

    /** Siblings that take turns. */
    private final class Round {
        final Link<Node> members = Link.list();
        final Link<Node> unserved = Link.list();
        int lifoTurns;

        boolean isEmpty() {
            return !members.isLinked();
        }

        void include(Node node) {
            if (node.round != this) {
                if (node.round == null || node.inUnserved.isLinked()) {
                    node.inUnserved.moveToEndOf(unserved);
                }
                node.round = this;
                node.inRound.moveToEndOf(members);
            }
        }

        @Nullable
        Entry takeTurn(boolean prefersNewest) {
            boolean servesNewest = prefersNewest && unserved.isLinked() && ++lifoTurns % RESERVED_TURN != 0;
            Node node = servesNewest ? unserved.last() : members.first();
            node.inRound.moveToEndOf(members);
            Entry entry = node.takeTurn(prefersNewest);
            if (entry != null) {
                node.inUnserved.unlink();
            }
            return entry;
        }
    }
}
