package org.rmqtt.topic.tree;

import static org.rmqtt.topic.tree.LevelBits.levelEnd;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.topic.TopicIndex;

/**
 * A tree of topic names, by their levels, with what hangs on them; finds those that a filter matches (MQTT 5.0 section 4.7).
 * One thread at a time may write; any number may read meanwhile without waiting, and see each write at once when it is done
 * or not at all.
 *
 * @param <V> what hangs on a key
 */
public final class TopicTrie<V> implements TopicIndex<V> {
    private final TrieIndex<V> index = new TrieIndex<>();
    private final TrieBranch<V> root = new TrieBranch<>(null, "", 0, 0);

    /** The value of exactly this key, or null. */
    @Override
    public V get(String key) {
        TrieBranch<V> branch = root;
        for (int start = 0; start <= key.length(); ) {
            int end = levelEnd(key, start);
            TrieNode<V> child = branch.child(index, key, start, end);
            if (!(child instanceof TrieBranch)) {
                return child != null && child.isRest(key, start, end) ? child.value() : null;
            }
            branch = (TrieBranch<V>) child;
            start = end + 1;
        }
        return branch.value();
    }

    /** Sets the value of a key. Writer only. */
    @Override
    public void put(String key, V value) {
        TrieBranch<V> branch = root;
        for (int start = 0; start <= key.length(); ) {
            int end = levelEnd(key, start);
            TrieNode<V> child = branch.child(index, key, start, end);
            if (child == null) {
                branch.add(index, key, start, end, value);
                return;
            }
            if (!(child instanceof TrieBranch)) {
                if (child.isRest(key, start, end)) {
                    child.setValue(value);
                    return;
                }
                TrieBranch<V> inPlace = branchOf(branch, child, key, start, end);
                branch.replace(index, child, inPlace);
                child = inPlace;
            }
            branch = (TrieBranch<V>) child;
            start = end + 1;
        }
        branch.setValue(value);
    }

    /** A branch for the level {@code key[start, end)} with nothing in it but the key that is below there now. */
    private TrieBranch<V> branchOf(TrieBranch<V> parent, TrieNode<V> below, String key, int start, int end) {
        TrieBranch<V> branch = new TrieBranch<>(parent, key, start, end);
        if (below instanceof TrieTail) {
            TrieTail<V> tail = (TrieTail<V>) below;
            int next = tail.start + end - start + 1;
            if (next <= tail.key.length()) {
                branch.add(index, tail.key, next, levelEnd(tail.key, next), tail.value());
                return branch;
            }
        }
        branch.setValue(below.value());
        return branch;
    }

    /** Removes a key and every level that nothing needs any more. Writer only. */
    @Override
    public void remove(String key) {
        TrieBranch<V> branch = root;
        for (int start = 0; start <= key.length(); ) {
            int end = levelEnd(key, start);
            TrieNode<V> child = branch.child(index, key, start, end);
            if (!(child instanceof TrieBranch)) {
                if (child != null && child.isRest(key, start, end)) {
                    branch.remove(index, child);
                    prune(branch);
                }
                return;
            }
            branch = (TrieBranch<V>) child;
            start = end + 1;
        }
        branch.setValue(null);
        prune(branch);
    }

    private void prune(TrieBranch<V> last) {
        TrieBranch<V> branch = last;
        while (branch != root && branch.isBare()) {
            TrieBranch<V> parent = branch.parent;
            parent.remove(index, branch);
            branch = parent;
        }
    }

    /**
     * The values of all topic names in this tree that a filter matches, until the predicate says false.
     *
     * @return whether the walk came to its end
     */
    @Override
    public boolean select(String filter, Predicate<? super V> sink) {
        return drain(cursor(filter), sink);
    }

    @Override
    public Cursor<V> cursor(String filter) {
        return new TrieCursor<>(index, root, filter, true);
    }

    private static <V> boolean drain(Cursor<V> cursor, Predicate<? super V> sink) {
        while (!cursor.isDone()) {
            V value = cursor.step();
            if (value != null && !sink.test(value)) {
                return false;
            }
        }
        return true;
    }

    /** All values, in no order. */
    @Override
    public void forEach(Consumer<? super V> sink) {
        drain(new TrieCursor<>(index, root, "#", false), value -> {
            sink.accept(value);
            return true;
        });
    }

    /** Whether there is no key. */
    public boolean isEmpty() {
        return root.isBare();
    }
}
