package org.rmqtt.core.state;

import java.util.List;

/**
 * Where a persistent session's inbox is kept; see {@link InboxRules}. Its primary is the owner of the client.
 *
 * @param id tells the session from all others: the log index at which it began; below 0 if it was there before any session had
 *     copies
 * @param term the log index from which the present primary orders the inbox
 * @param configuration the log index of the last change of primary or copies
 * @param copies the nodes of which <em>each</em> holds everything that is acknowledged; the primary need not be one yet.
 *     Empty if the disks of all are lost
 */
public record InboxPlace(long id, long term, long configuration, List<Long> copies) {
    /** The places are copied. */
    public InboxPlace {
        copies = List.copyOf(copies);
    }

    /**
     * Whether a node throws away what it has: two others keep the inbox. One that is left out because it was silent may soon
     * be named again, and lacks little.
     */
    public boolean isDroppedBy(long node) {
        return copies.size() > 1 && !copies.contains(node);
    }

    /** Whether primary and copies are those with which the session began. */
    public boolean isAsBegun() {
        return configuration == id;
    }

    InboxPlace ledFrom(long index) {
        return new InboxPlace(id, index, index, copies);
    }

    InboxPlace keptBy(List<Long> nodes, long index) {
        return new InboxPlace(id, term, index, nodes);
    }

    InboxPlace without(List<Long> nodes, long index) {
        return keptBy(copies.stream().filter(node -> !nodes.contains(node)).toList(), index);
    }
}
