package org.rmqtt.core.recovery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.InboxScan;
import org.rmqtt.core.inbox.LoopInboxes;
import org.rmqtt.core.inbox.MemoryQuota;
import org.rmqtt.core.inbox.RecordSummary;
import org.rmqtt.core.inbox.ScannedRecord;
import org.rmqtt.core.inbox.StoredReplicas;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.Shelves;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers the inboxes of this node's sessions and its replicas of other nodes' sessions, and follows the journal as it comes and goes. */
public final class PersistentInboxes implements PersistentPart {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.keep.KeptInboxes");
    private static final long TIMEOUT_MILLIS = 60_000;

    /** Storage that has no room is not waited for longer than this. */
    private static final long ROOM_MILLIS = 2000;

    /** A start loads so many bytes of queued messages from a disk. The others are read when they are needed. */
    private static final int PRELOAD_BYTES = 4 << 20;

    /** The scan groups about two million records at a time by their inboxes. */
    private static final int STAGING_BYTES = 128 << 20;

    /** The in-flight messages of so many sessions are read at a time. */
    private static final int CONCURRENT_READS = 64;

    private final Environment env;
    private final NodeDelivery delivery;
    private final NodeJournal node;
    private final List<SessionLoop> loops;
    private final SessionRegistry registry;
    private final SessionNumbers numbers;
    private final StoredReplicas replicas;
    private final EndedSessions ended;
    private InboxScan scan;

    private record Restore(Session session, InboxScan.Recovered found) {}

    /** {@code numbers} knows which sessions of a standalone node outlive their connections. */
    public PersistentInboxes(
            NodeDelivery delivery,
            List<SessionLoop> loops,
            SessionRegistry registry,
            SessionNumbers numbers,
            StoredReplicas replicas,
            EndedSessions ended) {
        this.delivery = delivery;
        this.node = delivery.journal();
        this.env = node.env();
        this.loops = loops;
        this.registry = registry;
        this.numbers = numbers;
        this.replicas = replicas;
        this.ended = ended;
    }

    private LoopJournal journalOf(SessionLoop loop) {
        return delivery.on(loop).persistence().journal();
    }

    /** The bytes that recovery may load of queued messages, and again of those that may have been in flight. */
    private long allowance() {
        return budget() / 4;
    }

    private long budget() {
        return delivery.on(loops.get(0)).memory().budget().limit();
    }

    @Override
    public void beginScan(JournalAttachment journal) {
        replicas.identity().beginScan();
        // a remote storage may lose its content, and is then written from memory
        boolean isOnDisk = journal.backend().timed() != null;
        long quota = isOnDisk ? Math.min(allowance(), env.batchLimit(PRELOAD_BYTES)) : allowance();
        long staging = Math.min((allowance() - quota) / 2, env.batchLimit(STAGING_BYTES));
        long windows = budget() / LoopInboxes.FILTER_PARTS * loops.size();
        scan = new InboxScan(node, journal, new MemoryQuota(quota, windows), (int) staging);
    }

    @Override
    public boolean take(long number, KeptProto record) {
        return replicas.identity().take(number, record) || scan.take(number, record);
    }

    @Override
    public boolean take(long number, RecordSummary summary) {
        return scan.take(number, summary);
    }

    @Override
    public boolean take(long number, ScannedRecord record) {
        return scan.take(number, record);
    }

    @Override
    public boolean hasWritten(KeptProto record) {
        return replicas.identity().isOwn(record);
    }

    /** A recovered session must not begin a new inbox in the previous journal. */
    @Override
    public void beforeRestore() {
        node.use(node.current(), (clientId, epoch) -> SessionNumbers.NOT_KEPT);
    }

    @Override
    public void restore(JournalAttachment journal) {
        replicas.identity().restore(journal);
        Map<Long, Session> sessions = new HashMap<>();
        registry.all()
                .forEach(session -> sessions.put(numbers.sessionOf(session.clientId(), session.epoch()), session));
        sessions.remove(SessionNumbers.NOT_KEPT);
        List<Restore> restores = new ArrayList<>();
        Set<String> unrestored = ConcurrentHashMap.newKeySet();
        Journal inflight = new BoundedReads(journal, allowance());
        Queue<CompletableFuture<Void>> reads = new ArrayDeque<>();
        for (InboxScan.Recovered found : scan.finish()) {
            Session session = sessions.get(found.owner().session());
            if (found.owner().isEnded()
                    || (found.owner().inbox() == 0
                            && session == null
                            && found.loader().hasShares())) {
                ended.handOver(found.owner(), found.records(), registry.handovers());
            } else if (found.owner().inbox() != 0) {
                replicas.restore(found.owner().inbox(), found.records());
            } else if (session == null) {
                ended.dropping(found.owner().session(), found.records());
                found.records().clear();
            } else {
                CompletableFuture<Void> loaded = new CompletableFuture<>();
                found.loader().finish(found.records()::get, inflight, () -> loaded.complete(null));
                reads.add(loaded);
                if (reads.size() == CONCURRENT_READS) {
                    env.join(reads.remove());
                }
                unrestored.add(session.clientId());
                restores.add(new Restore(session, found));
            }
        }
        reads.forEach(env::join);
        scan = null;
        ended.clear();
        replicas.identity().guard(journal);
        // a client that connects meanwhile must not begin a second inbox
        node.use(journal, (clientId, epoch) -> SessionNumbers.NOT_KEPT);
        SessionTasks.submit(
                registry.all(), Session::loop, session -> session.outbound().forgetUnread());
        SessionTasks.submit(restores, each -> each.session().loop(), each -> {
            unrestored.remove(each.session().clientId());
            restore(each.session(), each.found());
        });
        // nor must a task that is queued ahead of the restore on a loop that lags
        node.use(
                journal,
                (clientId, epoch) ->
                        unrestored.contains(clientId) ? SessionNumbers.NOT_KEPT : numbers.sessionOf(clientId, epoch));
        appendAll();
        if (unrestored.isEmpty()) {
            node.use(journal, numbers);
        }
        replicas.identity().attach(journal);
    }

    private void restore(Session session, InboxScan.Recovered found) {
        if (session.isEnded() && found.loader().hasShares()) {
            registry.handovers().restore(found.owner(), found.records(), session.clientId(), DropCause.SESSION_ENDED);
        } else if (session.isEnded() || session.inbox().isPersistent()) {
            found.records().clear();
        } else {
            session.restore(InboxLog.committed(found.records(), journalOf(session.loop())), found.loader());
        }
    }

    /** When this returns, the journal has been given everything. */
    private void appendAll() {
        persistAll();
        await(
                Futures.forAll(
                        loops,
                        (loop, done) -> loop.execute(() -> {
                            journalOf(loop).appendAll();
                            done.run();
                        })),
                () -> true);
        replicas.attach();
    }

    /** The node has joined or left a cluster, or has a new journal. Does not block. */
    public void persistAll() {
        if (node.isOn()) {
            SessionTasks.submit(registry.all(), Session::loop, Session::persist);
        }
    }

    @Override
    public void loadIntoMemory() {
        if (!Shelves.bringBack(env, registry.all())) {
            LOG.warn("The session storage is stopping, and some queued messages do not fit in memory: they"
                    + " and newer messages are delivered when the storage is available again");
        }
        replicas.leave(node.current(), node.isReplicated());
    }

    /** What the sessions hold at this moment is written before this returns, unless the storage has no room. */
    @Override
    public void suspend(boolean isForGood) {
        replicas.identity().suspend(isForGood && node.isReplicated());
        if (node.readable() != null) {
            await(
                    Futures.forAll(
                            loops,
                            (loop, done) -> loop.execute(() -> journalOf(loop).whenAllKept(done))),
                    node.current()::hasRoom);
        }
    }

    @Override
    public void resume() {
        appendAll();
        replicas.identity().resume();
    }

    @Override
    public void setMemoryOnly(boolean isMemoryOnly) {
        if (isMemoryOnly) {
            replicas.identity().continueInMemory();
        }
        persistAll();
    }

    /** Replicas do not count, because their primaries send them again. */
    @Override
    public boolean isInMemory() {
        return Shelves.areEmpty(env, registry.all());
    }

    @Override
    public boolean hasClients() {
        return node.isReplicated() || registry.all().iterator().hasNext();
    }

    @Override
    public void markIncomplete(Journal journal) {
        replicas.identity().markIncomplete(journal);
    }

    private void await(CompletableFuture<Void> done, BooleanSupplier hasRoom) {
        for (long millis = ROOM_MILLIS; !env.await(done, ROOM_MILLIS); millis += ROOM_MILLIS) {
            if (millis >= TIMEOUT_MILLIS || !hasRoom.getAsBoolean()) {
                LOG.warn("Persisting queued messages timed out after {} s", millis / 1000);
                return;
            }
        }
    }
}
