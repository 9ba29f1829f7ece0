package org.rmqtt.state;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Where a persistent session's inbox is kept; see {@link InboxRules}. Its primary is the owner of the client.
 *
 * @param id tells the session from all others: the log index at which it began; below 0 if it was there before any session had
 *     copies
 * @param term the log index from which the present primary orders the inbox
 * @param configuration the log index of the last change of primary or copies
 * @param copies the nodes of which <em>each</em> holds everything that is acknowledged; the primary need not be one yet.
 *     Empty if the disks of all are lost
 * @param donors the earlier replicas, while those in {@code copies} may still lack a part of the backlog; else empty
 */
public record InboxPlace(long id, long term, long configuration, List<Long> copies, List<Donor> donors) {
    /**
     * A node that was a replica, and retains its records.
     *
     * @param upTo its records up to this number were committed; later numbers may have been given again since
     */
    public record Donor(long node, long upTo) {}

    /** A place whose replicas lack nothing. */
    public InboxPlace(long id, long term, long configuration, List<Long> copies) {
        this(id, term, configuration, copies, List.of());
    }

    /** The places are copied. */
    public InboxPlace {
        copies = List.copyOf(copies);
        donors = List.copyOf(donors);
    }

    /** Whether a replica may lack a part of the backlog. */
    public boolean isBackfilling() {
        return !donors.isEmpty();
    }

    /** The highest record number up to which a node's entries of the backlog are those of the primary; 0 if none are. */
    public long validUpTo(long node) {
        if (copies.contains(node)) {
            return Long.MAX_VALUE;
        }
        for (Donor donor : donors) {
            if (donor.node() == node) {
                return donor.upTo();
            }
        }
        return 0;
    }

    /** The nodes that may have entries of the backlog. */
    public List<Long> holders() {
        return Stream.concat(copies.stream(), donors.stream().map(Donor::node))
                .distinct()
                .filter(node -> validUpTo(node) > 0)
                .toList();
    }

    /**
     * Whether a node throws away what it has: two others keep the inbox. One that is left out because it was silent may soon
     * be named again, and lacks little.
     */
    public boolean isDroppedBy(long node) {
        return copies.size() > 1 && validUpTo(node) == 0;
    }

    /** Whether primary and copies are those with which the session began. */
    public boolean isAsBegun() {
        return configuration == id;
    }

    InboxPlace ledFrom(long index) {
        return new InboxPlace(id, index, index, copies, donors);
    }

    InboxPlace keptBy(List<Long> nodes, long index) {
        return new InboxPlace(id, term, index, nodes);
    }

    /** Other replicas, which may lack entries up to a number: the present ones become donors. */
    InboxPlace backfilledBy(List<Long> nodes, long index, long upTo) {
        List<Donor> all = Stream.concat(
                        copies.stream().map(node -> new Donor(node, upTo)),
                        donors.stream().filter(donor -> !copies.contains(donor.node())))
                .toList();
        return new InboxPlace(id, term, index, nodes, all);
    }

    InboxPlace without(List<Long> nodes, long index) {
        return new InboxPlace(
                id,
                term,
                index,
                copies.stream().filter(node -> !nodes.contains(node)).toList(),
                donors);
    }

    /** The donors stay listed, because the backfill is not over, but their records no longer count. */
    InboxPlace withoutDonors(Set<Long> nodes) {
        List<Donor> all = donors.stream()
                .map(donor -> nodes.contains(donor.node()) ? new Donor(donor.node(), 0) : donor)
                .toList();
        return new InboxPlace(id, term, configuration, copies, all);
    }
}
