package org.rmqtt.core.recovery;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.ResumableJournal;
import org.rmqtt.api.journal.SummaryVisitor;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.RecordSummary;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.memory.StoreSize;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the running broker to the journal of a plug-in. The first journal is recovered. One that leaves is suspended, and resumed if it
 * returns unchanged. Any other journal gets the state from memory, unless that would lose records. Thread-safe; its methods block.
 */
public final class JournalBinding {
    static final String LOGGER = "org.rmqtt.core.keep.Keeper";
    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final long WRITE_SECONDS = 60;
    /** A will or delayed message in flight may wait for a full disk, or for another node. */
    private static final long PASSAGE_MILLIS = 2000;

    /** The last record of a suspended journal; it tells this process from earlier ones. */
    private final byte[] marker;

    private final Environment env;
    private final List<PersistentPart> parts;
    private final Passage passage;
    private final StoreSize storeSize = new StoreSize();
    private final CompletableFuture<Void> restartRequest = new CompletableFuture<>();
    private volatile boolean isRecovering;
    /** Null until the first journal is used, or its absence affects a client. */
    private JournalAttachment current;
    /** The journal that has left last, or null. The reference must not hold the class loader of a stopped plug-in. */
    private WeakReference<Journal> left;

    /** The parts are recovered in this order. The passage is closed while the journal is being suspended. */
    public JournalBinding(Environment env, List<PersistentPart> parts, Passage passage) {
        this.env = env;
        this.marker =
                KeptProto.newBuilder().setLeftBy(env.randomLong() | 1).build().toByteArray();
        this.parts = parts;
        this.passage = passage;
    }

    /**
     * Opens a journal, and returns when the broker uses it.
     *
     * @throws IOException if the journal cannot be used
     */
    public synchronized void use(Journal offered) throws IOException {
        isRecovering = true;
        try {
            JournalAttachment journal = new JournalAttachment(env, offered);
            journal.onDamage(() -> requestRestart("is damaged"));
            if (left == null) {
                new JournalScan(env, parts, journal).recoverAll(storeSize);
                long recovered = journal.records();
                install(journal, new LongList());
                LOG.info("Recovered {} journal records", recovered);
            } else {
                reopen(offered, journal);
            }
        } finally {
            isRecovering = false;
        }
    }

    /** The heap may have no room for a second copy of the state, so only the numbers of the records are collected at first. */
    private final class Survey implements SummaryVisitor {
        final LongList numbers = new LongList();
        boolean isOwn;
        boolean endsWithMarker;

        @Override
        public void visit(long number, byte[] bytes) {
            numbers.add(number);
            endsWithMarker = Arrays.equals(bytes, marker);
            isOwn = isOwn || endsWithMarker || isOwn(JournalScan.parse(number, bytes));
        }

        @Override
        public Function<byte[], Optional<byte[]>> summarizer() {
            return RecordSummary::summarize;
        }

        @Override
        public boolean visitSummary(long number, byte[] summary) {
            numbers.add(number);
            endsWithMarker = false;
            return true;
        }

        private boolean isOwn(KeptProto record) {
            return record != null && record.hasStorage() && parts.stream().anyMatch(part -> part.hasWritten(record));
        }
    }

    private void reopen(Journal offered, JournalAttachment journal) throws IOException {
        Survey survey = new Survey();
        journal.recover(survey);
        LongList numbers = survey.numbers;
        if (current.backend().resume(offered, numbers, survey.endsWithMarker)) {
            current.setMayEvict(true);
            parts.forEach(PersistentPart::resume);
            LOG.info("Resumed the journal with {} records", numbers.size());
        } else {
            checkReplacement(offered, survey.isOwn);
            new JournalScan(env, parts, journal).read(survey.isOwn ? new LongList() : numbers);
            install(journal, survey.isOwn ? numbers : new LongList());
            LOG.info("Wrote the state from memory to the journal, which had {} records", numbers.size());
        }
        CompletableFuture<Void> persisted = new CompletableFuture<>();
        current.whenKept(() -> persisted.complete(null));
        if (!current.isUnwritable() && !env.await(persisted, TimeUnit.SECONDS.toMillis(WRITE_SECONDS))) {
            LOG.warn("Persisting session state timed out after {} s", WRITE_SECONDS);
        }
    }

    /** Throws unless a journal that does not continue the suspended one may be written from memory. */
    private void checkReplacement(Journal offered, boolean isOwn) throws JournalMismatchException {
        boolean isDamaged = offered.losses() > current.backend().losses();
        if (!(isDamaged && current.hasReplicas()) && parts.stream().allMatch(PersistentPart::isInMemory)) {
            return;
        }
        if (isDamaged || isOwn) {
            parts.forEach(part -> part.markIncomplete(offered));
            requestRestart("is damaged or outdated");
            throw new JournalMismatchException("it is damaged or outdated, and the node is restarting");
        }
        // a plug-in offers the same journal again if its server has lost everything; memory then has the only copy
        if (left.get() != offered) {
            throw new JournalMismatchException("it lacks messages that are only in the previous storage. Return to that"
                    + " storage, or restart the node to continue without its content");
        }
    }

    /** Makes a scanned journal the current one. A crash leaves its previous content, or the whole new one. */
    private void install(JournalAttachment journal, LongList outdated) {
        JournalAttachment previous = current;
        Runnable restore = () -> {
            outdated.stream().forEach(journal::drop);
            parts.forEach(PersistentPart::beforeRestore);
            parts.forEach(part -> part.restore(journal));
        };
        try {
            if (previous == null) {
                restore.run();
            } else {
                journal.atOnce(restore);
                previous.retire(journal);
            }
        } finally {
            parts.forEach(PersistentPart::settled);
        }
        current = journal;
    }

    /** The same as {@link #leave(Journal, boolean)}, for a shutdown or an update. */
    public void leave(Journal journal) {
        leave(journal, false);
    }

    /**
     * Suspends a journal that is about to stop. From now on nothing is acknowledged that needs it.
     *
     * @param isForGood whether the broker will continue without it, and so loads what fits into memory
     */
    public synchronized void leave(Journal journal, boolean isForGood) {
        if (current == null || !current.backend().uses(journal)) {
            return;
        }
        left = new WeakReference<>(journal);
        current.setMayEvict(false);
        env.await(passage.close(), PASSAGE_MILLIS);
        try {
            if (isForGood || !(journal instanceof ResumableJournal)) {
                parts.forEach(PersistentPart::loadIntoMemory);
            }
            parts.forEach(part -> part.suspend(isForGood));
            current.backend().suspend(marker::clone);
        } finally {
            passage.open();
        }
    }

    /** Sets whether the broker acknowledges from memory while it has no journal; no effect while it has one. */
    public synchronized void setMemoryOnly(boolean isMemoryOnly) {
        if (current == null && !isMemoryOnly && parts.stream().anyMatch(PersistentPart::hasClients)) {
            JournalAttachment absent = new JournalAttachment(env, null);
            parts.forEach(part -> part.beginScan(absent));
            install(absent, new LongList());
            parts.forEach(part -> part.suspend(false));
        }
        if (current != null
                && current.backend().isSuspended()
                && current.backend().isMemoryOnly() != isMemoryOnly) {
            current.backend().setMemoryOnly(isMemoryOnly);
            parts.forEach(part -> part.setMemoryOnly(isMemoryOnly));
            if (isMemoryOnly) {
                LOG.warn("The session storage is switched off; sessions and messages are held in memory only");
            }
        }
    }

    private void requestRestart(String problem) {
        if (!restartRequest.isDone()) {
            LOG.error("The session storage {}; restarting the node to recover", problem);
            restartRequest.complete(null);
        }
    }

    /** Completes, on any thread, when the node must shut down and run the start-up recovery. */
    public CompletionStage<Void> restartRequest() {
        return restartRequest;
    }

    /** Whether {@link #use} is running; any thread. */
    public boolean isRecovering() {
        return isRecovering;
    }

    /** The heap that the stores of this node need. */
    public StoreSize storeSize() {
        return storeSize;
    }
}
