package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.CopyChangeProto;

/** Streams the changes of the inboxes of one loop to their followers, in one batch for each node and turn. Confined to the loop. */
public final class LoopReplicator {
    /** A node with so many bytes in flight gets more when it has synced some. */
    private static final int MAX_IN_FLIGHT = 4 * 1024 * 1024;

    private static final int MAX_CHANGE_BYTES = 256 * 1024;
    private static final int MAX_BATCH_BYTES = 1024 * 1024;

    /** At most so many inboxes read from the journal at a time. */
    private static final int MAX_READING = 4;

    private final SessionLoop loop;
    private final NodeJournal node;
    private final ReplicaLink link;
    private final BackfillScheduler backfills;
    private final Set<ReplicaSet> all = new LinkedHashSet<>();
    private final Map<NodeRef, Long> bytesInFlight = new HashMap<>();
    /** The followers that wait for the bulk window of each node, in turn. */
    private final Map<Long, Map<Follower, ReplicaSet>> catchingUp = new HashMap<>();

    private List<ReplicaSet> changed = new ArrayList<>();

    /** Inboxes that wait for a follower or for the journal. */
    private Set<ReplicaSet> blocked = new LinkedHashSet<>();

    /** Inboxes with changes for an unreachable node, by node. They may be a whole fleet, so no confirmation of another node retries them. */
    private final Map<Long, Set<ReplicaSet>> unreachable = new HashMap<>();

    private int reading;
    private Journal readFrom;
    private Consumer<String> spaceListener = clientId -> {};
    private Consumer<String> stallListener = clientId -> {};

    private record Sent(ReplicaSet inbox, Follower follower, long position) {}

    private static final class Batch {
        final CopiesProto.Builder changes = CopiesProto.newBuilder();
        final List<Sent> sent = new ArrayList<>();
        long index;
        int bytes;
    }

    /** The replicator of one loop. */
    public LoopReplicator(SessionLoop loop, NodeJournal node, ReplicaLink link, BackfillScheduler backfills) {
        this.backfills = backfills;
        this.loop = loop;
        this.node = node;
        this.link = link;
    }

    /** The loop. */
    public SessionLoop loop() {
        return loop;
    }

    /** The backfills of this loop's inboxes. */
    public BackfillScheduler backfills() {
        return backfills;
    }

    boolean hears(long target) {
        return link.hears(target);
    }

    BulkWindow bulkWindow(long target) {
        return link.bulkWindow(target);
    }

    /** The node's journal, or null. */
    Journal journal() {
        return node.readable();
    }

    Environment env() {
        return node.env();
    }

    long incarnation(long target) {
        return link.life(target);
    }

    long ownNode() {
        return link.own();
    }

    int minReplicas() {
        return link.minReplicas();
    }

    long term(String clientId) {
        return link.term(clientId);
    }

    /**
     * This node becomes the primary of an inbox.
     *
     * @param inSync nodes that have exactly the records of the log; they get only the changes
     */
    public ReplicaSet lead(String clientId, InboxPlace place, InboxLog log, List<Long> inSync) {
        assert loop.isInside();
        ReplicaSet inbox = new ReplicaSet(clientId, this, place, log);
        inSync.stream()
                .filter(other -> other != link.own())
                .forEach(other -> inbox.addInSync(other, log.committed() >= 0));
        all.add(inbox);
        inbox.follow();
        flushSoon(inbox);
        log.replicateTo(inbox);
        return inbox;
    }

    void forget(ReplicaSet inbox) {
        assert loop.isInside();
        all.remove(inbox);
        blocked.remove(inbox);
        unreachable.values().forEach(inboxes -> inboxes.remove(inbox));
    }

    /** An inbox no longer streams to a node. */
    void unfollow(ReplicaSet inbox, long target) {
        Set<ReplicaSet> inboxes = unreachable.get(target);
        if (inboxes != null && inboxes.remove(inbox) && inboxes.isEmpty()) {
            unreachable.remove(target);
        }
    }

    // ---- changes

    void flushSoon(ReplicaSet inbox) {
        assert loop.isInside();
        if (!inbox.isQueued) {
            inbox.isQueued = true;
            if (changed.isEmpty()) {
                loop.execute(this::flush);
            }
            changed.add(inbox);
        }
    }

    private void flush() {
        List<ReplicaSet> inboxes = changed;
        changed = new ArrayList<>();
        Map<Long, Batch> batches = new HashMap<>();
        for (ReplicaSet inbox : inboxes) {
            inbox.isQueued = false;
            for (Follower follower : List.copyOf(inbox.followers())) {
                if (follower.incarnation != link.life(follower.node)) {
                    inbox.renew(follower.node);
                } else if (follower.needsBulkTransfer() && link.hears(follower.node)) {
                    queueCatchUp(inbox, follower);
                } else if (follower.hasNews(inbox.log())) {
                    write(inbox, follower, batches, MAX_CHANGE_BYTES);
                }
            }
        }
        batches.forEach(this::send);
    }

    private void queueCatchUp(ReplicaSet inbox, Follower follower) {
        if (!catchingUp.containsKey(follower.node)) {
            scheduleCatchUp(follower.node);
        }
        catchingUp.computeIfAbsent(follower.node, id -> new LinkedHashMap<>()).put(follower, inbox);
    }

    private void scheduleCatchUp(long target) {
        loop.execute(() -> link.bulkWindow(target).whenReady(() -> catchUp(target)));
    }

    /** Sends one chunk to the followers on a node. */
    private void catchUp(long target) {
        BulkWindow window = link.bulkWindow(target);
        Map<Follower, ReplicaSet> queue = catchingUp.get(target);
        Map<Long, Batch> batches = new HashMap<>();
        int chunk = window.chunkBytes();
        int bytes = 0;
        while (bytes < chunk && !queue.isEmpty()) {
            Follower follower = queue.keySet().iterator().next();
            ReplicaSet inbox = queue.remove(follower);
            inbox.renew(target);
            if (inbox.followers().contains(follower)) {
                bytes += write(inbox, follower, batches, chunk - bytes);
            }
        }
        batches.forEach(this::send);
        if (bytes > 0) {
            link.whenArrived(target, window.onSent(bytes));
        }
        if (queue.isEmpty()) {
            catchingUp.remove(target);
        } else {
            scheduleCatchUp(target);
        }
    }

    /** Small changes have a second window, so that they do not wait for a round of all inboxes that are being flooded. */
    private boolean hasRoom(ReplicaSet inbox, Follower follower) {
        long inFlight = bytesInFlight.getOrDefault(new NodeRef(follower.node, follower.incarnation), 0L);
        long window = env().batchLimit(MAX_IN_FLIGHT);
        return inFlight <= window || (inFlight <= 2 * window && follower.hasLittleNews(inbox.log()));
    }

    /** Returns the size of the change. */
    private int write(ReplicaSet inbox, Follower follower, Map<Long, Batch> batches, int maxBytes) {
        boolean isWithheld = inbox.withholds(follower);
        if (!link.hears(follower.node)) {
            unreachable
                    .computeIfAbsent(follower.node, id -> new LinkedHashSet<>())
                    .add(inbox);
            reportIfStalled(inbox);
            return 0;
        }
        if (isWithheld || !hasRoom(inbox, follower)) {
            blocked.add(inbox);
            return 0;
        }
        CopyChangeProto.Builder change =
                CopyChangeProto.newBuilder().setInbox(inbox.place().id()).setTerm(inbox.term());
        long position = follower.write(change, Math.min(maxBytes, env().batchLimit(MAX_CHANGE_BYTES)), inbox);
        if (position == Follower.LATER && change.getBegin() == 0 && change.getRecordsCount() == 0) {
            return 0;
        }
        Batch batch = batches.computeIfAbsent(follower.node, id -> new Batch());
        CopyChangeProto built = change.build();
        batch.changes.addChanges(built);
        batch.bytes += built.getSerializedSize();
        // a follower confirms only once, and that does not count unless it has applied the configuration
        batch.index = Math.max(batch.index, inbox.place().configuration());
        if (position >= 0) {
            batch.sent.add(new Sent(inbox, follower, position));
        } else if (position == Follower.MORE) {
            flushSoon(inbox);
        }
        if (batch.bytes > env().batchLimit(MAX_BATCH_BYTES)) {
            send(follower.node, batches.remove(follower.node));
        }
        return built.getSerializedSize();
    }

    private void send(long target, Batch batch) {
        int bytes = batch.bytes;
        List<Sent> sent = batch.sent;
        NodeRef receiver = new NodeRef(target, link.life(target));
        bytesInFlight.merge(receiver, (long) bytes, Long::sum);
        link.send(target, batch.changes.build(), batch.index, applied -> {
            bytesInFlight.computeIfPresent(receiver, (same, all) -> all > bytes ? all - bytes : null);
            sent.forEach(each -> each.inbox().confirm(each.follower(), applied, each.position()));
            unblock();
        });
    }

    /** Reads records on behalf of an inbox; if that is not possible now, the inbox is flushed again later. */
    boolean read(ReplicaSet inbox, List<RecordRef> records, Consumer<List<StoredRecord>> taker) {
        Journal journal = node.current();
        if (journal != readFrom) {
            // a read from a journal that has gone may never finish
            readFrom = journal;
            reading = 0;
        }
        if (journal == null || reading == env().batchLimit(MAX_READING)) {
            blocked.add(inbox);
            return false;
        }
        reading++;
        RecordReader.read(
                journal,
                records,
                found -> loop.execute(() -> {
                    if (journal == readFrom) {
                        reading--;
                        taker.accept(found);
                        unblock();
                    }
                }));
        return true;
    }

    /** Retries the inboxes that were blocked, because a node may accept more now. */
    public void unblock() {
        if (!blocked.isEmpty()) {
            Set<ReplicaSet> again = blocked;
            blocked = new LinkedHashSet<>();
            again.forEach(this::flushSoon);
        }
        if (!unreachable.isEmpty()) {
            List<Long> reachable =
                    unreachable.keySet().stream().filter(link::hears).toList();
            reachable.forEach(target -> unreachable.remove(target).forEach(this::flushSoon));
        }
    }

    // ---- unreachable nodes

    /** Sets who gets the client id of an inbox whose commit waits for an unreachable follower; before the first inbox. */
    public void whenStalled(Consumer<String> listener) {
        stallListener = listener;
    }

    private void reportIfStalled(ReplicaSet inbox) {
        if (inbox.log().hasWaiters() && !inbox.followers().stream().allMatch(each -> link.hears(each.node))) {
            stallListener.accept(inbox.clientId());
        }
    }

    /** A node has become unreachable, or reachable again. */
    public void silenceChanged() {
        assert loop.isInside();
        all.forEach(this::reportIfStalled);
        unblock();
    }

    // ---- full nodes

    ClusterCapacity capacity() {
        return node.clusterCapacity();
    }

    /** Sets who gets the client id of an inbox that {@linkplain ReplicaSet#needsSpace needs space}; before the first inbox. */
    public void whenSpaceNeeded(Consumer<String> listener) {
        spaceListener = listener;
    }

    void spaceNeeded(ReplicaSet inbox) {
        spaceListener.accept(inbox.clientId());
    }

    /** Runs when the capacity of a node changes, and periodically while one is not available. */
    public void reviewCapacity() {
        assert loop.isInside();
        boolean isAnyFull = capacity().nodes().values().stream().anyMatch(Capacity::rejects);
        all.forEach(inbox -> inbox.reviewCapacity(isAnyFull));
        unblock();
    }

    // ---- nodes come and go

    /** Fewer replicas may be enough from now on. */
    public void policyChanged() {
        assert loop.isInside();
        List.copyOf(all).forEach(inbox -> inbox.log().advance());
    }

    /** A node has gone or has started a new life. */
    public void restarted(long target) {
        assert loop.isInside();
        bytesInFlight.keySet().removeIf(receiver -> receiver.id() == target);
        all.forEach(inbox -> inbox.renew(target));
    }

    /** Asks a primary to send this node's replicas again. */
    public void requestResend(long primary) {
        assert loop.isInside();
        link.send(primary, CopiesProto.newBuilder().setResendTo(link.own()).build(), 0, applied -> {});
    }

    /** A follower has lost records, and receives all its replicas again. */
    public void resend(long target) {
        assert loop.isInside();
        all.forEach(inbox -> inbox.resend(target));
    }
}
