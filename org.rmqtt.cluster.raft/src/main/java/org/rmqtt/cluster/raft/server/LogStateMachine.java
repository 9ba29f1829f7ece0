package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.rmqtt.api.cluster.StateMachine.Image;
import org.rmqtt.cluster.raft.disk.CommitMark;
import org.rmqtt.cluster.raft.snapshot.Compression;
import org.rmqtt.cluster.raft.snapshot.SnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one Raft server applies its log to: the replica. Called by Ratis' applier thread. */
final class LogStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(LogStateMachine.class);

    private final Replica replica;
    private final SnapshotStore store = new SnapshotStore();
    private final Supplier<Compression> compression;
    private final ExecutorService writer;
    private final long needed;
    private final LongAdder snapshots = new LongAdder();
    private final LongAdder failedSnapshots = new LongAdder();
    private final AtomicReference<Future<?>> writing = new AtomicReference<>();
    private volatile CommitMark mark;
    private volatile TransactionContext started;
    private volatile long captured = -1;
    private volatile boolean closing;
    private volatile boolean expelled;
    private volatile String failure;

    /**
     * One that has not begun.
     *
     * @param needed the entry that a snapshot must reach, since the log has only what is after it; -1 if it has everything
     */
    LogStateMachine(Replica replica, Supplier<Compression> compression, ExecutorService writer, long needed) {
        this.needed = needed;
        this.replica = replica;
        this.compression = compression;
        this.writer = writer;
    }

    // ---- start

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        store.init(storage);
        mark = new CommitMark(storage.getStorageDir().getRoot().toPath());
        load(group, needed);
    }

    /** Loads the newest snapshot, unless the state in memory is ahead of it: that state must never go back. */
    private void load(RaftGroupId group, long least) throws IOException {
        if (replica.continues(group.getUuid(), store.latestIndex())) {
            TermIndex snapshot = store.getLatestSnapshot() == null
                    ? null
                    : store.getLatestSnapshot().getTermIndex();
            setLastAppliedTermIndex(snapshot == null ? TermIndex.INITIAL_VALUE : snapshot);
            LOG.info(
                    "Raft state machine resumes after log entry {}",
                    replica.last().getIndex());
        } else {
            restore(group, least);
        }
        // reveals the loss of a snapshot from the leader; its last entry was never in this log
        mark.applied(store.latestIndex() - 1);
        captured = store.latestIndex();
        getLifeCycle().startAndTransition(() -> {});
    }

    private void restore(RaftGroupId group, long least) throws IOException {
        replica.forget();
        long from = System.nanoTime();
        TermIndex at = store.restore(replica.machine(), least);
        replica.begin(group.getUuid(), at == null ? TermIndex.INITIAL_VALUE : at);
        setLastAppliedTermIndex(at == null ? TermIndex.INITIAL_VALUE : at);
        LOG.info(
                "Raft state machine starts {}",
                at == null
                        ? "empty"
                        : "from the snapshot at log entry " + at.getIndex() + ", loaded in " + millisSince(from)
                                + " ms");
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** The leader has sent a snapshot, and Ratis is about to put it in the place of those that are there. */
    @Override
    public void pause() {
        try {
            store.syncReceived();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(org.apache.ratis.util.LifeCycle.State.PAUSING);
        getLifeCycle().transition(org.apache.ratis.util.LifeCycle.State.PAUSED);
    }

    /** The leader has sent a snapshot, since its log no longer has what this node lacks. */
    @Override
    public void reinitialize() throws IOException {
        store.reload();
        load(getGroupId(), -1);
    }

    // ---- apply

    /** The leader takes an entry into the log and says when, so that all nodes know its clock alike. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ByteString stamp =
                UnsafeByteOperations.unsafeWrap(Batch.stamp(replica.machine().stampMillis()));
        TransactionContext transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(stamp.concat(request.getMessage().getContent()))
                .build();
        started = transaction;
        return transaction;
    }

    /** The place in the log that the last request has got, or null if it has none. */
    TermIndex placeOf(RaftClientRequest request) {
        TransactionContext transaction = started;
        started = null;
        if (transaction == null || transaction.getClientRequest().getCallId() != request.getCallId()) {
            return null;
        }
        LogEntryProto entry = transaction.getLogEntry();
        return entry == null ? null : TermIndex.valueOf(entry);
    }

    /**
     * Never throws: if the server is closing already, Ratis 3.3 would spin forever. A broken state skips all entries until the server is
     * closed.
     */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        TermIndex at = TermIndex.valueOf(entry);
        if (replica.broken() != null) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        try {
            if (isNew(at)) {
                try {
                    Batch.read(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer(), replica::apply);
                } finally {
                    replica.tell();
                }
                replica.entryApplied(at);
            }
        } catch (RuntimeException e) {
            replica.breakDown("failed to apply log entry " + at.getIndex() + ": " + e);
            LOG.error("Raft state machine stopped: {}; client connections stay open", replica.broken(), e);
            return CompletableFuture.failedFuture(e);
        }
        updateLastAppliedTermIndex(at);
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** What is applied is on the disk and stays. */
    @Override
    protected boolean updateLastAppliedTermIndex(TermIndex at) {
        mark.applied(at.getIndex());
        return super.updateLastAppliedTermIndex(at);
    }

    private boolean isNew(TermIndex at) {
        return replica.last() == null || at.getIndex() > replica.last().getIndex();
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (replica.broken() != null) {
            return;
        }
        TermIndex at = TermIndex.valueOf(term, index);
        if (isNew(at)) {
            replica.last(at);
        }
        updateLastAppliedTermIndex(at);
    }

    /** The disk does not take the log: the server is of no more use. */
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        failure = "the Raft log cannot be written: " + Causes.text(cause);
    }

    /** The server closes; if it does so without the others of this process, the leader has said that this disk is no member. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        expelled = expelled || !all;
    }

    boolean isExpelled() {
        return expelled;
    }

    /** Why the server is of no more use, or null. */
    String failure() {
        return failure;
    }

    /** A read index has been reached; there is nothing to read here. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return replica.broken() == null
                ? CompletableFuture.completedFuture(Message.EMPTY)
                : CompletableFuture.failedFuture(new IllegalStateException(replica.broken()));
    }

    // ---- snapshots

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return store;
    }

    /**
     * Begins a snapshot. It returns none, after which Ratis would purge the log: that is done when the snapshot is on disk, as
     * far as the older one of those that are kept does not need it.
     */
    @Override
    public long takeSnapshot() {
        TermIndex at = replica.last();
        Future<?> last = writing.get();
        boolean busy = last != null && !last.isDone();
        boolean useful = at != null && at.getIndex() > captured && at.equals(getLastAppliedTermIndex());
        if (!busy && useful && !closing && replica.broken() == null) {
            captured = at.getIndex();
            Image image = replica.machine().capture();
            writing.set(writer.submit(() -> write(at, image)));
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    private void write(TermIndex at, Image image) {
        long from = System.nanoTime();
        try (image) {
            store.write(at, compression.get(), image);
            store.cleanupOldSnapshots(null);
            snapshots.increment();
            LOG.info(
                    "Raft snapshot at log entry {} persisted: {} bytes in {} ms",
                    at.getIndex(),
                    store.getLatestSnapshot().getFiles().get(0).getFileSize(),
                    millisSince(from));
            purge();
        } catch (IOException | RuntimeException e) {
            captured = store.latestIndex();
            failedSnapshots.increment();
            LOG.error("Raft snapshot at log entry {} failed: {}", at.getIndex(), e.toString());
        }
    }

    private void purge() throws IOException {
        long last = store.keptFrom();
        if (!closing && last >= 0) {
            getServer().join().getDivision(getGroupId()).getRaftLog().purge(last);
        }
    }

    /** Done now and then while the server runs, by a thread that may wait for the disk. */
    void keepHouse(LogTimer timer) {
        timer.syncMark(mark.hasChanged(), mark::sync);
        try {
            store.sweep();
        } catch (IOException e) {
            LOG.debug("Failed to delete the files of incomplete snapshot transfers", e);
        }
    }

    /** Log entries that no snapshot begun so far covers. */
    long entriesSinceSnapshot() {
        TermIndex at = replica.last();
        return at == null ? 0 : at.getIndex() - Math.max(captured, 0);
    }

    long appliedIndex() {
        TermIndex at = replica.last();
        return at == null ? -1 : at.getIndex();
    }

    long snapshotIndex() {
        return store.latestIndex();
    }

    long copySnapshot(Path target) throws IOException {
        return store.copyLatest(target);
    }

    long failedSnapshots() {
        return failedSnapshots.sum();
    }

    long snapshots() {
        return snapshots.sum();
    }

    /** The server has closed, or did not begin. */
    void release() {
        CommitMark last = mark;
        if (last != null) {
            last.close();
        }
    }

    /** After the server has closed: waits for a snapshot under way, and takes a last one if anything has changed. */
    void finish() {
        closing = true;
        Future<?> last = writing.get();
        try {
            if (last != null) {
                last.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (java.util.concurrent.ExecutionException e) {
            LOG.debug("The last Raft snapshot failed", e);
        }
        TermIndex at = replica.last();
        if (at != null
                && replica.broken() == null
                && at.getIndex() > captured
                && at.equals(getLastAppliedTermIndex())) {
            captured = at.getIndex();
            write(at, replica.machine().capture());
        }
    }
}
