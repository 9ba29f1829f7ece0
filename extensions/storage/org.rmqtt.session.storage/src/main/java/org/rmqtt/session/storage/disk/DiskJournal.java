package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.journal.IoTimer;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.api.journal.SummaryVisitor;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.support.backup.DataFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal in files of a folder. Threads of the broker hand over what is to be kept and go on; one thread writes all that has
 * come meanwhile at once, forces it, and tells those who wait. While it does, the next group gathers.
 */
public final class DiskJournal implements ResumableJournal, TimedStore, Closeable {
    /** Opens the folder when the journal is asked for what it keeps. */
    @FunctionalInterface
    public interface Opener {
        /** Opens it. */
        Folder open() throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(DiskJournal.class);

    /** Two blocks of {@link SegmentIndex}: the records of one session lie far apart, and what is between them is read for nothing. */
    private static final int READ_BYTES = 8 * 1024;

    /** What nobody waits for is written this much later: most messages are acknowledged by then, and never written. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A write that arrives during a probe waits for it. */
    private static final long PROBE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long CLOSE_MILLIS = 15_000;
    private static final long IDLE_SECONDS = 10;

    /** The writer has nothing to do. */
    private static final Object IDLE = new Object();

    /** The writer is writing, or must not. */
    private static final Object BUSY = new Object();

    private final Opener opener;
    private final long mostWaitingBytes;
    private final long maxSegmentBytes;
    private final AtomicBoolean isHelped = new AtomicBoolean();
    private final AtomicBoolean isCareDue = new AtomicBoolean();
    private final ScheduledExecutorService writer;
    private final ScheduledExecutorService readers;
    private final ScheduledExecutorService care;

    /** {@link #IDLE}, {@link #BUSY}, or an object that identifies the timer for which the writer lingers. */
    private final AtomicReference<Object> writerState = new AtomicReference<>(BUSY);

    /** Of the thread that reads. */
    private final RecordReader reader = new RecordReader(READ_BYTES);

    private final Counts counts = new Counts(LOG::error);
    private final IoTimer writeTimer;
    private final IoTimer readTimer;
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private volatile String location = "";
    private volatile long restoredMillis;
    private volatile long mostBytes;
    private Folder folder;
    private Position recovered;
    private volatile SegmentStore store;
    private volatile GroupCommit groups;

    private volatile Ballast ballast;
    private volatile long totalBytes;
    private volatile long freeBytes;
    private volatile long usedBytes;
    private volatile long limitBytes;
    private volatile long quotaBytes;

    /** While the segments are being loaded and visited, compaction must not change them, and metrics would be partial. */
    private volatile boolean isRecovering;

    private volatile boolean isClosing;

    /** Why nothing can be written; empty if it can. */
    private volatile String failure = "";

    /** Why nothing more is to come; empty if there is room. */
    private volatile String shortage = "";

    /**
     * A journal that has not begun.
     *
     * @param mostWaitingBytes there is no room for more while so much is not written yet
     * @param mostBytes what it may take on the disk, or 0 for half of the file system
     */
    public DiskJournal(Opener opener, long mostWaitingBytes, long mostBytes) {
        this(opener, mostWaitingBytes, mostBytes, DiskJournal::newThread);
    }

    /** The same; {@code threads} makes a single-threaded executor with a name. */
    public DiskJournal(
            Opener opener, long mostWaitingBytes, long mostBytes, Function<String, ScheduledExecutorService> threads) {
        this(opener, mostWaitingBytes, mostBytes, Quota.MOST_SEGMENT_BYTES, threads);
    }

    /** The same with a limit for the size of segments. */
    public DiskJournal(
            Opener opener,
            long mostWaitingBytes,
            long mostBytes,
            long maxSegmentBytes,
            Function<String, ScheduledExecutorService> threads) {
        this(opener, mostWaitingBytes, mostBytes, maxSegmentBytes, threads, System::nanoTime);
    }

    /** The same with a clock. */
    public DiskJournal(
            Opener opener,
            long mostWaitingBytes,
            long mostBytes,
            long maxSegmentBytes,
            Function<String, ScheduledExecutorService> threads,
            LongSupplier nanoTime) {
        this.writeTimer = new IoTimer(nanoTime);
        this.readTimer = new IoTimer(nanoTime);
        this.opener = opener;
        this.mostWaitingBytes = mostWaitingBytes;
        this.mostBytes = mostBytes;
        this.maxSegmentBytes = maxSegmentBytes;
        this.writer = threads.apply("rmqtt-journal");
        this.readers = threads.apply("rmqtt-journal-read");
        this.care = threads.apply("rmqtt-journal-care");
    }

    private static ScheduledExecutorService newThread(String name) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** If it runs already, it ends and begins anew. */
    @Override
    public void recover(Visitor visitor) throws IOException {
        end();
        folder = opener.open();
        location = folder.where("");
        restoredMillis = new File(folder.where(DataFiles.RESTORED)).lastModified();
        isRecovering = true;
        store = new SegmentStore(folder, counts, writeTimer);
        try {
            ballast = new Ballast(folder);
            totalBytes = folder.total();
            freeBytes = folder.free();
            store.useIndexes(
                    visitor instanceof SummaryVisitor summaries ? summaries.summarizer() : record -> Optional.empty(),
                    this::hasRoomForIndex);
            groups = new GroupCommit(store, store.open());
            recovered = new Position(folder.where(""), groups.intake().last());
            store.visit(visitor);
            measure();
        } catch (IOException | RuntimeException e) {
            store.close();
            store = null;
            throw e;
        } finally {
            isRecovering = false;
        }
        SegmentStore opened = store;
        Scrubber.start(opened, care, () -> store == opened && !isClosing);
        rest();
        if (!shortage.isEmpty()) {
            takeCare(0);
        }
    }

    @Override
    public Position recoveredPosition() {
        return recovered;
    }

    @Override
    public void continueAfter(long number) {
        groups.intake().continueAfter(number);
    }

    @Override
    public Handover suspend() {
        try {
            end();
        } catch (IOException e) {
            LOG.warn("Failed to close the journal gracefully: {}", e.getMessage());
        }
        return groups.handOver(recovered.storage());
    }

    /** Another quota counts from now on. */
    public void setMostBytes(long bytes) {
        mostBytes = bytes;
        takeCare(0);
    }

    @Override
    public long indexBytes() {
        SegmentStore opened = store;
        return opened == null ? 0 : opened.segments().indexBytes();
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public long limitBytes() {
        return limitBytes;
    }

    @Override
    public long quotaBytes() {
        return quotaBytes;
    }

    @Override
    public long reclaimableBytes() {
        SegmentStore opened = store;
        return opened == null ? 0 : opened.segments().reclaimableBytes();
    }

    @Override
    public long append(JournalRecord record) {
        long number = groups.intake().append(record);
        wake(false);
        return number;
    }

    @Override
    public void drop(long number) {
        if (groups.intake().drop(number)) {
            // a gathered drop takes one bit
            groups.gather();
        }
        wake(false);
    }

    @Override
    public void clear() {
        groups.intake().clear();
        wake(false);
    }

    @Override
    public void atOnce(Runnable action) {
        groups.hold();
        try {
            action.run();
        } finally {
            groups.letGo();
            wake(true);
        }
    }

    @Override
    public void whenKept(Runnable action) {
        groups.intake().call(action);
        wake(true);
    }

    private void wake(boolean isAwaited) {
        for (Object state = writerState.get(); state == IDLE || state != BUSY && isAwaited; state = writerState.get()) {
            Object next = isAwaited ? BUSY : new Object();
            if (writerState.compareAndSet(state, next)) {
                GroupCommit current = groups;
                if (isAwaited) {
                    onWriter(() -> write(current), 0);
                } else {
                    onWriter(() -> lingered(next, current), LINGER_NANOS);
                }
                return;
            }
        }
    }

    private void onWriter(Runnable task, long delayNanos) {
        try {
            writer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // closing has written everything that came before it
        }
    }

    @Override
    public boolean hasRoom() {
        boolean isCrowded = groups.waitingBytes() > mostWaitingBytes;
        if (isCrowded && isHelped.compareAndSet(false, true)) {
            // the disk may take its time, while clients acknowledge what waits for it
            readers.execute(() -> {
                isHelped.set(false);
                groups.gather();
            });
        }
        return !isCrowded && failure.isEmpty() && shortage.isEmpty();
    }

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        readers.execute(() -> {
            for (long number : numbers) {
                readTimer.start();
                byte[] record = groups.read(number, reader);
                readTimer.stop(false);
                if (record != null) {
                    GroupCommit.call(() -> visitor.visit(number, record));
                }
            }
            GroupCommit.call(done);
        });
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public long latencyMillis() {
        return Math.max(writeTimer.latencyMillis(), readTimer.latencyMillis());
    }

    @Override
    public void probe() {
        if ((writerState.get() == IDLE || !failure.isEmpty()) && isProbing.compareAndSet(false, true)) {
            onWriter(this::writeProbe, 0);
        }
    }

    private void writeProbe() {
        SegmentStore open = store;
        writeTimer.start();
        try {
            if (open != null && !isClosing && !isRecovering) {
                open.syncMark();
            }
        } catch (IOException e) {
            LOG.debug("Probing {} failed: {}", location, e.getMessage());
        } finally {
            writeTimer.stop(true);
            onWriter(() -> isProbing.set(false), PROBE_PAUSE_NANOS);
        }
    }

    // ---- the thread that writes

    private void lingered(Object timer, GroupCommit current) {
        if (writerState.compareAndSet(timer, BUSY)) {
            write(current);
        }
    }

    /** Does nothing if the journal has been closed or reopened since {@code current} was its state. */
    private void write(GroupCommit current) {
        if (isClosing || store == null || current != groups) {
            return;
        }
        long groupsBefore = counts.groups.sum();
        writeTimer.start();
        boolean isDone = turn();
        writeTimer.stop(counts.groups.sum() != groupsBefore);
        if (isDone) {
            rest();
        } else {
            onWriter(() -> write(current), RETRY_NANOS);
        }
    }

    private void rest() {
        writerState.set(IDLE);
        if (!groups.isEmpty()) {
            // whoever holds the journal wakes the writer when it lets go
            wake(groups.isAwaited() && !groups.isHeld());
        }
    }

    private void writeLast() {
        writerState.set(BUSY);
        boolean isDone;
        do {
            isDone = turn();
        } while (isDone && !groups.isEmpty() && !groups.isHeld());
        if (!isDone) {
            LOG.error("Failed to persist the last journal writes, which were not acknowledged: {}", failure);
        }
    }

    /** False if it must be tried again. */
    private boolean turn() {
        try {
            // publishers must find the journal full as soon as they are acknowledged
            Segment before = store.segments().last();
            groups.turn(segmentBytes(), this::checkQuota);
            if (before != null && before != store.segments().last()) {
                indexSoon();
            }
            if (!failure.isEmpty()) {
                LOG.info("The journal is writable again");
                failure = "";
            }
            measure();
            takeCare(1);
            return true;
        } catch (IOException | RuntimeException e) {
            String reason = folder.where("") + " cannot be written: " + e.getMessage();
            if (!reason.equals(failure)) {
                Throwable unforeseen = e instanceof IOException ? null : e;
                LOG.atError().setCause(unforeseen).log("{}; retrying every second, and publishers are paused", reason);
            }
            failure = reason;
            takeCare(0);
            return false;
        }
    }

    // ---- room

    private Quota quota() {
        return Quota.of(mostBytes, totalBytes);
    }

    private long segmentBytes() {
        return Math.min(maxSegmentBytes, quota().segmentBytes());
    }

    private void takeCare(int seconds) {
        if (isCareDue.compareAndSet(false, true)) {
            try {
                care.schedule(this::care, seconds, TimeUnit.SECONDS);
            } catch (RejectedExecutionException closing) {
                // nothing is tidied up any more, but the last groups are still to be written
            }
        }
    }

    private void care() {
        isCareDue.set(false);
        if (store == null || isRecovering) {
            return;
        }
        if (!failure.isEmpty()) {
            ballast.release();
        }
        try {
            totalBytes = folder.total();
            while (!isClosing && store.compact(segmentBytes(), isTight())) {
                measure();
                index(store, DiskJournal::isMostlyLive);
            }
            index(store, use -> true);
            measure();
            reserveSpace();
        } catch (IOException e) {
            LOG.error("Journal compaction failed in {}: {}", folder.where(""), e.getMessage());
            ballast.release();
        }
        if (!shortage.isEmpty()) {
            takeCare(1);
        }
    }

    /** Compaction is eager from 80 % of the limit, so that dropped records do not use up the tenth that is reserved for small owners. */
    private boolean isTight() {
        return !shortage.isEmpty()
                || (usedBytes > limitBytes / 5 * 4 && store.segments().reclaimableBytes() > limitBytes / 64);
    }

    /** A backlog may grow by several segments per second. Any other segment is likely to be deleted before the next compaction is over. */
    private void indexSoon() {
        SegmentStore open = store;
        try {
            care.execute(() -> index(open, DiskJournal::isMostlyLive));
        } catch (RejectedExecutionException closing) {
            // the next start indexes it
        }
    }

    private static boolean isMostlyLive(Segments.Use use) {
        return use.liveBytes() > use.bytes() / 2;
    }

    /** Indexes one segment now and the others in later tasks, so that compaction does not wait for all of them. */
    private void index(SegmentStore open, Predicate<Segments.Use> isWorthIt) {
        try {
            if (open == store && !isClosing && failure.isEmpty() && open.index(isWorthIt)) {
                checkQuota();
                care.execute(() -> index(open, isWorthIt));
            }
        } catch (IOException e) {
            LOG.warn("Indexing the journal failed in {}: {}", folder.where(""), e.getMessage());
        } catch (RejectedExecutionException closing) {
            // the next start indexes the others
        }
    }

    /** An index must not take the space that a full journal needs to drain. */
    private boolean hasRoomForIndex() {
        return !quota().isUsedUp(store.segments().bytes(), true) && freeBytes >= quota().minFree(true);
    }

    /** A journal with a single segment has nothing to compact, and so needs no ballast. */
    private void reserveSpace() throws IOException {
        if (!isClosing
                && failure.isEmpty()
                && store.segments().count() > 1
                && ballast.resize(Math.min(segmentBytes(), quota().leastFree()), quota().minFree(true))) {
            takeCare(1);
        }
    }

    private void measure() throws IOException {
        freeBytes = folder.free();
        checkQuota();
    }

    /** Two threads look, and one after the other, so that the last to look is right. */
    private synchronized void checkQuota() {
        Quota now = quota();
        String before = shortage;
        long used = store.segments().bytes();
        usedBytes = used;
        limitBytes = now.limit(used, freeBytes);
        quotaBytes = now.limit(0, totalBytes);
        String found = "";
        if (now.isUsedUp(used, !before.isEmpty())) {
            found = folder.where("") + " uses " + used + " of " + now.bytes() + " bytes";
        } else if (freeBytes < now.minFree(!before.isEmpty())) {
            found = folder.where("") + " is on a disk with " + freeBytes + " bytes free";
        }
        shortage = found;
        if (found.isEmpty() && !before.isEmpty()) {
            LOG.info("The session storage has free space again; accepting messages");
        } else if (!found.isEmpty() && before.isEmpty()) {
            LOG.error("The session storage is full: {}; messages that must be persisted are rejected", found);
        }
    }

    @Override
    public long losses() {
        SegmentStore open = store;
        return open == null ? 0 : open.losses();
    }

    @Override
    public long restoredMillis() {
        return restoredMillis;
    }

    @Override
    public String trouble() {
        return failure.isEmpty() ? shortage : failure;
    }

    /**
     * Copies all that is kept at this moment into another folder, while everybody goes on.
     *
     * @return completes with the bytes of the copy, when that is on stable storage
     */
    public CompletionStage<Long> backUp(Opener target) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        // files change places on this thread only
        care.execute(() -> {
            try (Folder copy = target.open()) {
                done.complete(store.backUp(copy));
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    /** What it has at this moment, by name. */
    public Map<String, Long> gauges() {
        Map<String, Long> gauges = new LinkedHashMap<>();
        SegmentStore open = store;
        if (open != null && !isRecovering) {
            List<Segments.Use> uses = open.segments().uses();
            gauges.put("storage.records", open.segments().records());
            gauges.put("storage.segments", (long) uses.size());
            gauges.put("storage.bytes", open.segments().bytes());
            gauges.put(
                    "storage.bytes.live",
                    uses.stream().mapToLong(Segments.Use::liveBytes).sum());
            gauges.put("storage.bytes.waiting", groups.waitingBytes());
        }
        return gauges;
    }

    /** What it has done, by name. */
    public Map<String, Long> counters() {
        return counts.show();
    }

    /** Writes all that there is and gives the folder back. */
    @Override
    public void close() throws IOException {
        readers.shutdown();
        care.shutdown();
        try {
            end();
        } finally {
            writer.shutdown();
        }
    }

    /** Runs a task behind all others; false if that has not happened in time. */
    private static boolean await(ExecutorService executor, Runnable last) {
        try {
            if (executor.isShutdown()) {
                return executor.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            }
            executor.submit(last).get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private void end() throws IOException {
        if (store == null) {
            return;
        }
        isClosing = true;
        boolean isWritten = await(writer, this::writeLast);
        await(readers, () -> {});
        await(care, () -> {});
        try (SegmentStore open = store) {
            if (isWritten && failure.isEmpty() && groups.intake().last() > 0) {
                open.finish(groups.intake().last());
            }
        } finally {
            store = null;
            failure = "";
            isClosing = false;
        }
    }
}
