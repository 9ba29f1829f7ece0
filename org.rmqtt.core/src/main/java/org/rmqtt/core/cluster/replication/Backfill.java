package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.CopyRecordProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the absent entries of one inbox to all its replicas, the oldest first. The primary fetches those that it lacks itself from
 * any node that has them, and sends its followers those that they lack. One transfer is in flight at a time. Confined to the session's
 * loop.
 */
final class Backfill {
    /** A transfer has about so many bytes, and at most so many entries. */
    static final int BATCH_BYTES = 256 * 1024;

    static final int BATCH_ENTRIES = 1024;

    private static final int FIRST_TIMEOUT_MILLIS = 2000;
    private static final int MAX_TIMEOUT_MILLIS = 8000;
    private static final int POLL_MILLIS = 100;
    /** The backlog of a session that has ended is given up when no entry has arrived for so long. */
    private static final long DRAIN_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.replication.Backfill");

    private final ReplicaSet replicas;
    private final LoopReplicator replicator;
    private final BackfillScheduler scheduler;
    private final InboxLog log;
    private final Backoff timeouts;
    /** The pauses after transfers that have not advanced a follower. */
    private final Backoff retries;

    private State state = State.IDLE;
    /** This node has synced all entries below this number. */
    private long presentBelow;
    /** What to run when a client that waits may continue. */
    private @Nullable Runnable waiter;

    private int batchEntries = 1;
    /** Rotates over this node and the followers. */
    private int turn;

    // the transfer in flight
    private long peer;
    private boolean isUrgent;
    private long requestNanos;
    private long timeoutNanos;
    /** The window to the peer while the request is on its way. Its lane retransmits it, so it needs no timeout until then. */
    private @Nullable BulkWindow sending;
    /** Null if entries are being fetched. */
    private @Nullable Follower receiver;

    /** The entries that are being fetched; they stay until a node has sent them, or all have said that they lack them. */
    private List<Long> wanted = List.of();

    private final Set<Long> lacking = new HashSet<>();
    private final Set<Long> droppedByHolders = new HashSet<>();
    /** Rotates over the nodes that may have entries; it stays with one that has. */
    private int source;

    private boolean hasWarned;
    private long progressNanos;

    private enum State {
        IDLE,
        QUEUED,
        RETRYING,
        IN_FLIGHT
    }

    Backfill(ReplicaSet replicas, LoopReplicator replicator) {
        this.replicas = replicas;
        this.replicator = replicator;
        this.scheduler = replicator.backfills();
        this.log = replicas.log();
        this.timeouts = new Backoff(replicator.env(), FIRST_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        this.retries = new Backoff(replicator.env(), POLL_MILLIS, FIRST_TIMEOUT_MILLIS);
        // a commit needs an fsync of the initial records anyway
        this.presentBelow = firstAbsent();
    }

    long presentBelow() {
        return presentBelow;
    }

    private long firstAbsent() {
        return log.records().next(RecordKind.ABSENT, 1);
    }

    /** A client waits: transfers are not paced until the action has run. */
    void await(Runnable action) {
        waiter = action;
        if (state == State.QUEUED) {
            scheduler.add(this, true);
        } else {
            wake();
        }
    }

    /** The session has ended, and only this node still needs the entries. */
    void beginDrain() {
        progressNanos = replicator.env().nanoTime();
    }

    /** There may be something to transfer. */
    void wake() {
        if (state == State.IDLE) {
            state = State.QUEUED;
            scheduler.add(this, waiter != null);
        }
    }

    void resume() {
        state = State.IDLE;
        wake();
    }

    private void retryAfter(long nanos) {
        state = State.RETRYING;
        scheduler.retry(this, nanos);
    }

    /** Lets a waiting client try again. */
    void advanced() {
        Runnable action = waiter;
        waiter = null;
        if (action != null) {
            replicator.loop().execute(action);
        }
    }

    /** Begins the next transfer; false if there is none now. */
    boolean begin(BackfillProto.Builder request) {
        assert state == State.QUEUED;
        state = State.IDLE;
        if (replicas.isDraining() && replicator.env().nanoTime() - progressNanos > DRAIN_TIMEOUT_NANOS) {
            LOG.warn(
                    "Gave up fetching the backlog of the ended session {}: nodes {} have not supplied it, and have to pass it on themselves",
                    replicas.clientId(),
                    replicas.place().holders());
            replicas.end();
        }
        if (!replicas.mayBackfill()) {
            return false;
        }
        sending = null;
        isUrgent = waiter != null;
        requestNanos = replicator.env().nanoTime();
        List<Follower> followers = replicas.followers();
        for (int i = 0; i <= followers.size(); i++) {
            turn = (turn + 1) % (followers.size() + 1);
            if (turn == followers.size()
                    ? hasSpace(replicator.ownNode()) && fetch(request)
                    : hasSpace(followers.get(turn).node) && send(followers.get(turn), request)) {
                state = State.IN_FLIGHT;
                timeoutNanos = timeouts.nextNanos();
                return true;
            }
        }
        if (firstAbsent() != RecordSet.NONE || followers.stream().anyMatch(Follower::mayLackEntries)) {
            retryAfter(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        if (presentBelow != firstAbsent()) {
            // absent entries have been dropped
            syncOwn();
        }
        return false;
    }

    /** A full node gets only the entries that a client is waiting for, which are soon dropped again. */
    private boolean hasSpace(long node) {
        return waiter != null || !replicator.capacity().of(node).rejects();
    }

    boolean awaits(long node, long inbox, long term) {
        return node == peer && inbox == replicas.place().id() && term == replicas.term();
    }

    /** Whether the transfer in flight should be given up. */
    boolean isOverdue() {
        if (!replicas.mayBackfill() || !replicator.hears(peer)) {
            return true;
        }
        return sending == null ? scheduler.link.stalledNanos(peer, requestNanos) > timeoutNanos : sending.isClosed();
    }

    private void request(BackfillProto request, Runnable arrived) {
        sending = replicator.bulkWindow(peer);
        long id = request.getId();
        scheduler.link.request(peer, replicas.clientId(), replicas.place(), request, () -> {
            if (scheduler.isInFlight(id)) {
                sending = null;
                requestNanos = replicator.env().nanoTime();
            }
            arrived.run();
        });
    }

    void timedOut() {
        if (receiver == null) {
            source++;
        } else {
            // it may have the entries, so the retry only asks what it lacks
            receiver.absent = List.of();
        }
        resume();
    }

    void onReply(BackfillProto reply) {
        assert state == State.IN_FLIGHT;
        timeouts.reset();
        scheduler.link.onReply(peer, requestNanos);
        state = State.IDLE;
        if (!replicas.mayBackfill()) {
            return;
        }
        Follower follower = receiver;
        if (follower == null) {
            fetched(reply);
        } else {
            sent(follower, reply.getAbsentList());
        }
        wake();
    }

    private void learn(int entries, long bytes) {
        if (!isUrgent) {
            scheduler.moved(bytes);
        }
        long fitting = (long) replicator.env().batchLimit(BATCH_BYTES) * entries / Math.max(1, bytes);
        batchEntries = (int) Math.max(1, Math.min(BATCH_ENTRIES, fitting));
    }

    // ---- what this node lacks

    private boolean isAbsent(long number) {
        RecordRef record = log.records().get(number);
        return record != null && record.kind() == RecordKind.ABSENT;
    }

    private boolean fetch(BackfillProto.Builder request) {
        wanted = wanted.stream().filter(this::isAbsent).toList();
        if (wanted.isEmpty()) {
            lacking.clear();
            droppedByHolders.clear();
            wanted = log.records().first(RecordKind.ABSENT, batchEntries).stream()
                    .map(RecordRef::number)
                    .toList();
        }
        if (wanted.isEmpty()) {
            return false;
        }
        List<Long> holders = replicas.place().holders().stream()
                .filter(node -> node != replicator.ownNode() && !lacking.contains(node))
                .toList();
        if (holders.isEmpty()) {
            giveUp();
            return false;
        }
        for (int i = 0; i < holders.size(); i++, source++) {
            peer = holders.get(Math.floorMod(source, holders.size()));
            if (replicator.hears(peer)) {
                receiver = null;
                request(request.addAllWanted(wanted).build(), () -> {});
                return true;
            }
        }
        if (!hasWarned && waiter != null && replicas.isLeading()) {
            hasWarned = true;
            LOG.warn(
                    "Delivery to {} is paused: its oldest queued messages are only on unreachable nodes {}",
                    replicas.clientId(),
                    holders);
        }
        return false;
    }

    private void fetched(BackfillProto reply) {
        long bytes = 0;
        for (CopyRecordProto record : reply.getRecordsList()) {
            log.records().backfill(record);
            bytes += record.getRecord().size();
        }
        droppedByHolders.addAll(reply.getDroppedList());
        wanted = wanted.stream()
                .limit(reply.getExamined())
                .filter(this::isAbsent)
                .toList();
        if (!wanted.isEmpty()) {
            lacking.add(peer);
        }
        if (bytes > 0) {
            progressNanos = replicator.env().nanoTime();
            learn(reply.getRecordsCount(), bytes);
            advanced();
            syncOwn();
        }
    }

    /** No node has the wanted entries. An earlier primary may have dropped them without committing that, which is no loss. */
    private void giveUp() {
        int lost = (int) wanted.stream()
                .filter(number ->
                        !droppedByHolders.contains(number) && !log.records().wasDroppedEarlier(number))
                .count();
        wanted.forEach(log::dropAbsent);
        wanted = List.of();
        batchEntries = Math.min(BATCH_ENTRIES, 2 * batchEntries);
        if (lost > 0) {
            scheduler.link.lost(replicas.clientId(), lost);
        }
        advanced();
    }

    private void syncOwn() {
        long below = firstAbsent();
        scheduler.onSyncStarted();
        log.whenSynced(() -> {
            scheduler.onSynced();
            presentBelow = Math.max(presentBelow, below);
            replicas.backfillAdvanced();
        });
    }

    // ---- what a follower lacks

    private boolean send(Follower follower, BackfillProto.Builder request) {
        // until it has confirmed something, it may still have its previous records
        if (!follower.mayLackEntries() || follower.matchPosition < 0 || !replicator.hears(follower.node)) {
            return false;
        }
        log.records().attach();
        List<RecordRef> records = new ArrayList<>();
        for (long number : follower.absent) {
            RecordRef record = log.records().get(number);
            if (records.size() == batchEntries || (record != null && !record.isAvailableEntry())) {
                break;
            } else if (record != null) {
                records.add(record);
            }
        }
        Journal journal = replicator.journal();
        boolean waitsForThisNode = records.isEmpty() && follower.absent.stream().anyMatch(this::isAbsent);
        if (waitsForThisNode || (journal == null && RecordReader.needsJournal(records))) {
            return false;
        }
        peer = follower.node;
        receiver = follower;
        RecordReader.read(journal, records, found -> replicator.loop().execute(() -> awaitWindow(found, request)));
        return true;
    }

    private void awaitWindow(List<StoredRecord> records, BackfillProto.Builder request) {
        if (scheduler.isInFlight(request.getId())) {
            BulkWindow window = replicator.bulkWindow(peer);
            sending = window;
            window.whenReady(() -> send(records, request, window));
        }
    }

    private void send(List<StoredRecord> records, BackfillProto.Builder request, BulkWindow window) {
        if (!scheduler.isInFlight(request.getId()) || window.isClosed()) {
            return;
        }
        long bytes = 0;
        int maxBytes = window.chunkBytes();
        for (StoredRecord record : records) {
            if (bytes < maxBytes) {
                request.addRecords(record.toWire());
                bytes += record.size();
            }
        }
        if (bytes > 0) {
            learn(request.getRecordsCount(), bytes);
        }
        request(request.build(), window.onSent(bytes));
    }

    private void sent(Follower follower, List<Long> absent) {
        if (!absent.isEmpty() && absent.equals(follower.absent)) {
            // drops are on their way to it, or this node cannot read an entry
            retryAfter(retries.nextNanos());
        } else {
            retries.reset();
        }
        follower.absent = absent;
        follower.presentBelow = absent.isEmpty() ? RecordSet.NONE : absent.get(0);
        replicas.backfillAdvanced();
    }
}
