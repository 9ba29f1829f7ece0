package org.rmqtt.topic.tree;

import static org.rmqtt.topic.tree.LevelBits.levelEnd;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.topic.TopicIndex;

/**
 * A depth-first traversal of a {@link TopicTrie}, one node at a time. It survives writes, because a node that is removed or replaced
 * still points to its next sibling.
 *
 * @param <V> the type of the values
 */
final class TrieCursor<V> implements TopicIndex.Cursor<V> {
    private final TrieIndex<V> index;
    private final String filter;

    /** The root, whose children with {@code $} no wildcard matches [MQTT-4.7.2-1]; null to visit them too. */
    private final @Nullable TrieBranch<V> hidingRoot;

    private @Nullable Frame<V> top;

    /** The next node to compare with the level {@code filter[start, end)}. */
    private static final class Frame<V> {
        final @Nullable Frame<V> below;
        final int start;
        final int end;
        /** The only character of the level, or 0. */
        final char symbol;

        TrieNode<V> node;

        Frame(@Nullable Frame<V> below, TrieNode<V> node, int start, int end, char symbol) {
            this.below = below;
            this.node = node;
            this.start = start;
            this.end = end;
            this.symbol = symbol;
        }
    }

    TrieCursor(TrieIndex<V> index, TrieBranch<V> root, String filter, boolean hidesSystemTopics) {
        this.index = index;
        this.filter = filter;
        this.hidingRoot = hidesSystemTopics ? root : null;
        enter(root, 0);
    }

    @Override
    public boolean isDone() {
        return top == null;
    }

    @Override
    public @Nullable V step() {
        Frame<V> frame = top;
        if (frame == null) {
            return null;
        }
        TrieNode<V> node = frame.node;
        boolean isMultiLevel = frame.symbol == '#';
        boolean isWildcard = isMultiLevel || frame.symbol == '+';
        TrieNode<V> sibling = isWildcard ? node.next() : null;
        if (sibling == null) {
            top = frame.below;
        } else {
            frame.node = sibling;
        }
        if (isWildcard && node.parent == hidingRoot && node.startsWith('$')) {
            return null;
        }
        if (node instanceof TrieBranch<V> branch) {
            return enter(branch, isMultiLevel ? frame.start : frame.end + 1) ? branch.value() : null;
        }
        return isMultiLevel || node.isSelected(filter, frame.start, frame.end) ? node.value() : null;
    }

    /** Pushes the children that the level at {@code start} may match, and returns whether the filter matches the branch itself. */
    private boolean enter(TrieBranch<V> branch, int start) {
        if (start > filter.length()) {
            return true;
        }
        int end = levelEnd(filter, start);
        char symbol = end - start == 1 ? filter.charAt(start) : '\0';
        boolean isMultiLevel = symbol == '#';
        TrieNode<V> child =
                isMultiLevel || symbol == '+' ? branch.firstChild() : branch.child(index, filter, start, end);
        if (child != null) {
            top = new Frame<>(top, child, start, end, symbol);
        }
        return isMultiLevel;
    }
}
