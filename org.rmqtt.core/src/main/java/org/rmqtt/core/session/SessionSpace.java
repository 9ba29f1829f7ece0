package org.rmqtt.core.session;

import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InboxPlace;

/** What one session has of the shared stores, and whether it gets more in their last tenth. Called on the session's loop. */
public final class SessionSpace {
    /** A record's header, origin and checksum. */
    private static final int RECORD_BYTES = 80;

    /** The journal's own index has about 25 bytes for each 4 KB. */
    private static final int JOURNAL_BYTES_PER_INDEX_BYTE = 160;

    /** Each session of a large account may have so many, because a device with Clean Start subscribes again after each CONNECT. */
    private static final int GUARANTEED_SUBSCRIPTIONS = 10;

    private SessionSpace() {}

    /** The queued, leased and in-flight messages of a persistent session. Scans the in-flight window. */
    public static long storedMessages(Session session) {
        return queuedMessages(session) + storedInflight(session).size();
    }

    /** Their size in the journal. A message for several sessions counts for each, since each keeps it there. */
    public static long journalBytes(Session session) {
        return queuedBytes(session)
                + storedInflight(session).stream()
                        .mapToLong(sent -> (long) RECORD_BYTES + FeedQueue.bytesOf(sent.message))
                        .sum();
    }

    private static List<Inflight> storedInflight(Session session) {
        return session.outbound().inflight() == 0
                ? List.of()
                : session.outbound()
                        .inflightMessages()
                        .window()
                        .inOrder(sent -> sent.stored != null && sent.message != null);
    }

    /** Only the queued and leased messages, which are what grows. Cheap enough to read for each queued message. */
    static long queuedMessages(Session session) {
        LeaseWindow leases = leases(session);
        return session.inbox().isPersistent()
                ? (long) session.outbound().queue().acknowledgedSize() + (leases == null ? 0 : leases.size())
                : 0;
    }

    /** Their size in the journal. */
    static long queuedBytes(Session session) {
        long messages = queuedMessages(session);
        LeaseWindow leases = leases(session);
        return messages == 0
                ? 0
                : messages * RECORD_BYTES
                        + session.outbound().queue().storedBytes()
                        + (leases == null ? 0 : leases.bytes());
    }

    /** The size of the queue's index, which is client state. */
    public static long indexBytes(Session session) {
        InboxLog log = session.inbox().log();
        JournalAttachment journal = journal(session).current();
        return log == null || journal == null
                ? 0
                : StateWeight.index(
                                log.records().indexWeight() + journal.payloadWeightOf(queuedMessages(session)),
                                session.isReplicated())
                        + queuedBytes(session) / JOURNAL_BYTES_PER_INDEX_BYTE;
    }

    /** Its other client state. */
    public static long stateBytes(Session session) {
        RoutingTable routing = session.context().delivery().routing();
        ClientRecord record = routing.client(session.clientId());
        return (record == null ? 0 : routing.weightOf(record))
                + StateWeight.SESSION
                + session.identityBytes
                + (session.isOnline()
                        ? StateWeight.connection(
                                session.knownClient().connection().listener())
                        : 0);
    }

    /** How many new subscriptions the rule allows the session now. */
    public static int allowedSubscriptions(Session session) {
        MemoryBudget memory = memory(session);
        StoreUsage state = memory.state().fill();
        if (state.isInReserve() && state.isLarge(stateBytes(session))) {
            return 0;
        }
        return memory.space().refuses(Store.STATE, () -> Owners.of(session.knownClient()))
                ? GUARANTEED_SUBSCRIPTIONS - session.subscriptions() + session.rewrites()
                : Integer.MAX_VALUE;
    }

    /** Whether the queue is a large owner of a store that is in its last tenth, so that its publishers must be rejected. */
    static boolean isQueueTooLarge(Session session) {
        if (queuedMessages(session) == 0) {
            return false;
        }
        StoreUsage disk = journal(session).usage();
        StoreUsage state = memory(session).state().sampledFill();
        return (disk.isLarge(queuedBytes(session)) && (isClosed(disk, session) || hasFollowerInReserve(session)))
                || (isClosed(state, session) && state.isLarge(indexBytes(session)));
    }

    private static boolean isClosed(StoreUsage store, Session session) {
        return store.isNearReserve() && (store.isInReserve() || session.rejectsPublishers());
    }

    private static boolean hasFollowerInReserve(Session session) {
        ClusterCapacity nodes = journal(session).clusterCapacity();
        ClientRecord record = nodes.isAvailable()
                ? null
                : session.context().delivery().routing().client(session.clientId());
        InboxPlace place = record == null ? null : record.inbox();
        return place != null && place.copies().stream().anyMatch(nodes::isPeerInReserve);
    }

    private static @Nullable LeaseWindow leases(Session session) {
        return session.outbound().isFeed() ? session.outbound().feed().leases() : null;
    }

    private static NodeJournal journal(Session session) {
        return session.context().delivery().persistence().journal().node();
    }

    private static MemoryBudget memory(Session session) {
        return session.context().delivery().memory().budget();
    }
}
