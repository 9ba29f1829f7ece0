package org.rmqtt.core.recovery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.rmqtt.core.env.Environment;
import org.rmqtt.wire.KeptProto;

/**
 * Hands the records of a journal to somebody on a thread of its own, in their order, while the next ones are read. What that thread has
 * done is visible after {@link #finish}.
 */
final class RecordPipeline implements AutoCloseable {
    private static final int RECORDS = 1000;

    /** What is read ahead, in groups of records. */
    private static final int MOST_AHEAD = 8;

    /** Takes a record. */
    @FunctionalInterface
    interface Taker {
        /** A record with its number. */
        void take(long number, KeptProto record);
    }

    private record Numbered(long number, KeptProto record) {}

    private final Taker taker;
    private final Environment env;
    private final ExecutorService thread;
    private final Queue<CompletableFuture<Void>> ahead = new ArrayDeque<>();
    private CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    private List<Numbered> next = new ArrayList<>(RECORDS);

    RecordPipeline(Environment env, Taker taker) {
        this.env = env;
        this.thread = env.newExecutor("rmqtt-restore", 1);
        this.taker = taker;
    }

    void add(long number, KeptProto record) {
        next.add(new Numbered(number, record));
        if (next.size() == RECORDS) {
            handOver();
        }
    }

    private void handOver() {
        List<Numbered> group = next;
        next = new ArrayList<>(RECORDS);
        if (ahead.size() == MOST_AHEAD) {
            env.await(ahead.remove(), Long.MAX_VALUE);
        }
        // after a failure nothing more is taken
        done = done.thenRunAsync(() -> group.forEach(each -> taker.take(each.number(), each.record())), thread);
        ahead.add(done);
    }

    /** Returns when all records are taken; throws what the taker has thrown. */
    void finish() {
        handOver();
        env.join(done);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
