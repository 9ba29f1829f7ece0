package org.rmqtt.core.retain;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * Reads evicted retained messages from the journal, with a bound on the bytes that all readers together have in flight. Each reader
 * waits for one batch at a time, which bounds the queue. Thread-safe.
 */
public final class RetainedReader {
    static final long MAX_BYTES_IN_FLIGHT = 4 << 20;

    private static final int BATCH_MESSAGES = 256;
    private static final int BATCH_BYTES = 512 * 1024;

    /** How long a thread that may block waits for one batch. */
    private static final long READ_TIMEOUT_MILLIS = 30_000;

    private final Object lock;
    private final Environment env;
    private final RetainedPayloads payloads;
    private final Consumer<List<RetainedSlot>> onLost;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private final Set<Batch> reading = new LinkedHashSet<>();
    private long bytesInFlight;

    private static final class Batch {
        final List<RetainedSlot> slots;
        final boolean isCached;
        final Executor executor;
        final CompletableFuture<Map<String, Message>> result = new CompletableFuture<>();

        /** For each slot, the record that is read, or 0. */
        final long[] records;

        final Map<String, Message> found = new HashMap<>();
        long bytes;

        Batch(List<RetainedSlot> slots, boolean isCached, Executor executor) {
            this.slots = slots;
            this.isCached = isCached;
            this.executor = executor;
            this.records = new long[slots.size()];
        }
    }

    /** {@code onLost} gets the slots whose records the journal does not have, under the lock. */
    RetainedReader(Object lock, Environment env, RetainedPayloads payloads, Consumer<List<RetainedSlot>> onLost) {
        this.lock = lock;
        this.env = env;
        this.payloads = payloads;
        this.onLost = onLost;
    }

    /** The slots from an index on that one {@link #read} should ask for; at least one. */
    public static List<RetainedSlot> batch(List<RetainedSlot> slots, int from) {
        int to = from;
        for (long bytes = 0; to < slots.size() && to - from < BATCH_MESSAGES && bytes < BATCH_BYTES; to++) {
            bytes += slots.get(to).weight();
        }
        return slots.subList(from, to);
    }

    /**
     * Gives a sink the messages of some slots, on the calling thread, until it returns false. Blocks while it reads.
     *
     * @throws IllegalStateException if the journal is needed and does not answer
     */
    public void forEachBlocking(List<RetainedSlot> slots, Predicate<Message> sink) {
        for (int next = 0; next < slots.size(); ) {
            List<RetainedSlot> batch = batch(slots, next);
            next += batch.size();
            CompletableFuture<Map<String, Message>> read = read(batch, false, Runnable::run);
            if ((!read.isDone() && !env.await(read, READ_TIMEOUT_MILLIS)) || read.isCompletedExceptionally()) {
                throw unavailable();
            }
            Map<String, Message> found = read.getNow(Map.of());
            for (RetainedSlot slot : batch) {
                Message message = found.get(slot.topic());
                if (message != null && !sink.test(message)) {
                    return;
                }
            }
        }
    }

    /**
     * Fetches the messages of a {@link #batch} of slots; never waits. A caller asks for one batch at a time.
     *
     * @param isCached whether messages that are read from the journal are put into the cache
     * @param executor completes the result, unless that is complete on return
     * @return the messages by topic, without those that are removed, and possibly without those that are replaced meanwhile; fails with
     *     an {@link IllegalStateException} if the journal is needed and is not there
     */
    public CompletableFuture<Map<String, Message>> read(List<RetainedSlot> slots, boolean isCached, Executor executor) {
        Map<String, Message> resident = resident(slots);
        if (resident != null) {
            return CompletableFuture.completedFuture(resident);
        }
        Batch batch = new Batch(List.copyOf(slots), isCached, executor);
        synchronized (lock) {
            if (payloads.journal() == null) {
                return CompletableFuture.failedFuture(unavailable());
            }
            waiting.add(batch);
        }
        dispatch();
        return batch.result;
    }

    /** Null if a message must be read. */
    private static @Nullable Map<String, Message> resident(List<RetainedSlot> slots) {
        Map<String, Message> found = new HashMap<>();
        for (RetainedSlot slot : slots) {
            Message message = slot.cached();
            if (message != null) {
                found.put(slot.topic(), message);
            } else if (!slot.isRemoved()) {
                return null;
            }
        }
        return found;
    }

    private static IllegalStateException unavailable() {
        return new IllegalStateException("retained messages cannot be read while the session storage is unavailable");
    }

    private void dispatch() {
        while (true) {
            Batch batch;
            Journal journal;
            synchronized (lock) {
                journal = payloads.journal();
                if (journal == null || waiting.isEmpty() || bytesInFlight >= MAX_BYTES_IN_FLIGHT) {
                    return;
                }
                batch = waiting.remove();
                begin(batch);
            }
            start(journal, batch);
        }
    }

    private void begin(Batch batch) {
        for (int i = 0; i < batch.records.length; i++) {
            RetainedSlot slot = batch.slots.get(i);
            Message message = slot.cached();
            if (message != null) {
                batch.found.put(slot.topic(), message);
            } else {
                batch.records[i] = slot.record;
            }
            batch.bytes += slot.weight();
        }
        bytesInFlight += batch.bytes;
        reading.add(batch);
    }

    private void start(Journal journal, Batch batch) {
        long[] numbers = Arrays.stream(batch.records)
                .filter(record -> record != 0)
                .sorted()
                .toArray();
        Map<Long, Message> read = new HashMap<>();
        try {
            journal.read(numbers, (number, bytes) -> decode(number, bytes, read), () -> finish(batch, read));
        } catch (RejectedExecutionException closed) {
            synchronized (lock) {
                if (!reading.remove(batch)) {
                    return;
                }
                bytesInFlight -= batch.bytes;
            }
            fail(batch);
        }
    }

    private static void decode(long number, byte[] bytes, Map<Long, Message> read) {
        try {
            read.put(number, WireMessages.decode(KeptProto.parseFrom(bytes).getRetained()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
            // reported as lost, like a record that is missing
            read.remove(number);
        }
    }

    private void finish(Batch batch, Map<Long, Message> read) {
        synchronized (lock) {
            if (!reading.remove(batch)) {
                return;
            }
            List<RetainedSlot> lost = new ArrayList<>();
            for (int i = 0; i < batch.records.length; i++) {
                if (batch.records[i] != 0 && !resolve(batch, i, read.get(batch.records[i]))) {
                    lost.add(batch.slots.get(i));
                }
            }
            if (!lost.isEmpty()) {
                onLost.accept(lost);
            }
        }
        batch.executor.execute(() -> {
            batch.result.complete(batch.found);
            synchronized (lock) {
                bytesInFlight -= batch.bytes;
            }
            dispatch();
        });
    }

    /** False if the slot still depends on its record, and that is missing. */
    private boolean resolve(Batch batch, int index, @Nullable Message read) {
        RetainedSlot slot = batch.slots.get(index);
        Message cached = slot.cached();
        if (cached != null) {
            batch.found.put(slot.topic(), cached);
        } else if (slot.record == batch.records[index]) {
            if (read == null || !slot.holds(read)) {
                return false;
            }
            batch.found.put(slot.topic(), read);
            if (batch.isCached) {
                payloads.offer(slot, read);
            }
        }
        return true;
    }

    /** Fails all reads; called without the lock after the journal has been detached, since it may never answer them. */
    void abort() {
        List<Batch> aborted;
        synchronized (lock) {
            aborted = new ArrayList<>(reading);
            reading.forEach(batch -> bytesInFlight -= batch.bytes);
            reading.clear();
            aborted.addAll(waiting);
            waiting.clear();
        }
        aborted.forEach(RetainedReader::fail);
    }

    private static void fail(Batch batch) {
        batch.executor.execute(() -> batch.result.completeExceptionally(unavailable()));
    }
}
