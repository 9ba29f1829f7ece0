package org.rmqtt.core.retain;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;

/** Streams the messages of many slots to a sink, in order, with one batch in memory at a time. */
public final class RetainedScan {
    private final RetainedMessages retained;
    private final List<RetainedSlot> slots;
    private final Predicate<Message> sink;
    private final CompletableFuture<Integer> done = new CompletableFuture<>();
    private int next;

    private RetainedScan(RetainedMessages retained, List<RetainedSlot> slots, Predicate<Message> sink) {
        this.retained = retained;
        this.slots = slots;
        this.sink = sink;
    }

    /**
     * Starts a scan, which leaves the cache as it is. A message that is removed meanwhile is skipped.
     *
     * @param sink returns whether it wants more; it runs on the calling thread or on that of the journal, and must not block
     * @return completes with the number of slots that were passed, or fails as {@link RetainedReader#read} does; cancelling it
     *     ends the scan
     */
    public static CompletableFuture<Integer> of(
            RetainedMessages retained, List<RetainedSlot> slots, Predicate<Message> sink) {
        RetainedScan scan = new RetainedScan(retained, slots, sink);
        scan.proceed();
        return scan.done;
    }

    private void proceed() {
        while (next < slots.size() && !done.isDone()) {
            List<RetainedSlot> batch = RetainedReader.batch(slots, next);
            CompletableFuture<Void> step = retained.reader()
                    .read(batch, false, Runnable::run)
                    .thenAccept(found -> pass(batch, found))
                    .exceptionally(this::fail);
            if (!step.isDone()) {
                step.thenRun(this::proceed).exceptionally(this::fail);
                return;
            }
        }
        done.complete(next);
    }

    private void pass(List<RetainedSlot> batch, Map<String, Message> found) {
        for (int i = 0; i < batch.size() && !done.isDone(); i++) {
            Message message = found.get(batch.get(i).topic());
            next++;
            if (message != null && !sink.test(message)) {
                done.complete(next);
            }
        }
    }

    private @Nullable Void fail(Throwable failure) {
        done.completeExceptionally(failure);
        return null;
    }
}
