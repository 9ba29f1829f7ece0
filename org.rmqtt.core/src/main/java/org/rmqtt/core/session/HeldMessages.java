package org.rmqtt.core.session;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.routing.Share;

/**
 * Messages that wait until older ones are known: the content of a recovering session, or stored messages for a new subscription.
 * Confined to the session's loop.
 */
final class HeldMessages {
    /** Stored messages from before a subscription; they go first. */
    final ClientQueue earlier;

    final ClientQueue live;
    private final Outbound outbound;

    /** Whether the live messages have not passed the duplicate filter, because that was not recovered yet. */
    private final boolean isUnfiltered;

    HeldMessages(Outbound outbound, boolean isUnfiltered) {
        this.outbound = outbound;
        this.isUnfiltered = isUnfiltered;
        this.earlier = new ClientQueue(outbound, false);
        this.live = new ClientQueue(outbound, false);
    }

    /** The numbers of the messages of one shared subscription, or of all others if {@code share} is null. */
    Set<Long> numbers(Share share) {
        Set<Long> numbers = new HashSet<>();
        for (ClientQueue line : List.of(earlier, live)) {
            for (Queued each : line) {
                if (filterOf(each.share()).equals(filterOf(share))) {
                    numbers.add(each.message().number());
                }
            }
        }
        return numbers;
    }

    private static String filterOf(Share share) {
        return share == null ? "" : share.filter().text();
    }

    /** Removes all messages, and passes on those that are not duplicates, in order. */
    void release(Consumer<Queued> queue) {
        Session session = outbound.session();
        Inbox inbox = session.inbox();
        for (ClientQueue line : List.of(earlier, live)) {
            while (!line.isEmpty()) {
                Queued next = line.take();
                InboxEntry entry = next.stored();
                if (isUnfiltered && line == live && !inbox.admit(next.message(), next.share(), entry != null)) {
                    SharedCopies.settled(session, next.share());
                    if (entry != null) {
                        inbox.settleDuplicate(entry);
                    }
                    continue;
                }
                if (entry != null && entry.packetId() == 0 && inbox.isPersistent()) {
                    inbox.append(entry, outbound.inflightMessages().nextPacketId(), true);
                }
                queue.accept(next);
            }
        }
    }

    /** Drops all messages; their publishers stop waiting for this node. */
    void clear() {
        for (ClientQueue line : List.of(earlier, live)) {
            while (!line.isEmpty()) {
                line.take().settle();
            }
        }
    }
}
