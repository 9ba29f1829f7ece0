package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.SummaryVisitor;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.RecordSummary;
import org.rmqtt.core.inbox.ScannedRecord;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.limits.memory.StoreSize;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the records of a journal to the parts that recover them. Blocks. */
final class JournalScan {
    private static final Logger LOG = LoggerFactory.getLogger(JournalBinding.LOGGER);
    private static final int READ_RECORDS = 1000;

    private final Environment env;
    private final List<PersistentPart> parts;
    private final JournalAttachment journal;

    JournalScan(Environment env, List<PersistentPart> parts, JournalAttachment journal) {
        this.env = env;
        this.parts = parts;
        this.journal = journal;
        parts.forEach(part -> part.beginScan(journal));
    }

    /** Opens the journal, and measures the heap that its records need. */
    void recoverAll(StoreSize storeSize) throws IOException {
        try (StoreSize.Scan size = storeSize.scan("journal");
                RecordPipeline pipeline = new RecordPipeline(env)) {
            journal.recover(new Reader(pipeline, size));
            pipeline.finish();
        }
    }

    /** Parses on the thread that reads the journal. */
    private final class Reader implements SummaryVisitor {
        private final RecordPipeline pipeline;
        private final StoreSize.Scan size;

        Reader(RecordPipeline pipeline, StoreSize.Scan size) {
            this.pipeline = pipeline;
            this.size = size;
        }

        @Override
        public Function<byte[], Optional<byte[]>> summarizer() {
            return RecordSummary::summarize;
        }

        @Override
        public void visit(long number, byte[] bytes) {
            ScannedRecord scanned = ScannedRecord.parse(bytes);
            KeptProto record = scanned == null ? parse(number, bytes) : null;
            if (scanned != null) {
                pipeline.add(() -> takeScanned(number, scanned), bytes.length);
            } else if (record != null) {
                pipeline.add(() -> takeParsed(number, record), bytes.length);
            }
        }

        private void takeScanned(long number, ScannedRecord record) {
            if (fits(RecordWeights.addOfInbox(size))) {
                take(number, part -> part.take(number, record));
            }
        }

        private void takeParsed(long number, KeptProto record) {
            if (fits(RecordWeights.add(record, size))) {
                take(number, part -> part.take(number, record));
            }
        }

        @Override
        public boolean visitSummary(long number, byte[] bytes) {
            RecordSummary summary = RecordSummary.decode(bytes).orElse(null);
            if (summary != null) {
                pipeline.add(() -> takeSummary(number, summary), bytes.length);
            }
            return summary != null;
        }

        private void takeSummary(long number, RecordSummary summary) {
            if (fits(RecordWeights.add(summary.rest(), size))) {
                take(number, part -> part.take(number, summary));
            }
        }

        /** Returns its argument. The first record that does not fit discards all that were taken. */
        private boolean fits(boolean hasHeap) {
            if (!hasHeap && size.beginsToDiscard()) {
                parts.forEach(part -> part.beginScan(new JournalAttachment(env, journal)));
            }
            return hasHeap;
        }
    }

    /** Reads records of a journal that is open. */
    void read(LongList numbers) {
        for (int from = 0; from < numbers.size(); from += READ_RECORDS) {
            CompletableFuture<Void> read = new CompletableFuture<>();
            journal.read(
                    numbers.stream(from, Math.min(numbers.size(), from + READ_RECORDS))
                            .toArray(),
                    (number, bytes) -> {
                        try {
                            KeptProto record = parse(number, bytes);
                            if (record != null) {
                                take(number, part -> part.take(number, record));
                            }
                        } catch (RuntimeException e) {
                            read.completeExceptionally(e);
                        }
                    },
                    () -> read.complete(null));
            env.join(read);
        }
    }

    private void take(long number, Predicate<PersistentPart> takes) {
        for (PersistentPart part : parts) {
            if (takes.test(part)) {
                return;
            }
        }
        journal.drop(number);
    }

    static @Nullable KeptProto parse(long number, byte[] bytes) {
        try {
            return KeptProto.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Skipped journal record {}, which cannot be parsed: {}", number, e.getMessage());
            return null;
        }
    }
}
