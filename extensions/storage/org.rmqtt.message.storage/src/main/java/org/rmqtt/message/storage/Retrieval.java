package org.rmqtt.message.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.mqtt.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers subscriptions with stored messages, and reads the evicted ones for one at a time. Confined to the thread of the store. */
final class Retrieval {
    private static final Logger LOG = LoggerFactory.getLogger(Retrieval.class);

    /** Further subscriptions get only the messages that are in memory, as while Redis is unreachable. */
    private static final int MAX_WAITING = 1000;

    private record Request(List<Stored> found, long maxReadBytes, CompletableFuture<List<Message>> answer) {}

    private final Archive archive;
    private final Executor thread;

    /** The first one is being read. */
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private final LongAdder given = new LongAdder();
    private final LongAdder skipped = new LongAdder();

    Retrieval(Archive archive, Executor thread) {
        this.archive = archive;
        this.thread = thread;
    }

    /** How many messages subscriptions have got; any thread. */
    long given() {
        return given.sum();
    }

    /** How many matching messages they have not got, because those were not read; any thread. */
    long skipped() {
        return skipped.sum();
    }

    /** Completes an answer with the newest of some messages, as far back as no more than {@code maxReadBytes} must be read. */
    void answer(List<Stored> found, long maxReadBytes, CompletableFuture<List<Message>> answer) {
        Request request = new Request(found, maxReadBytes, answer);
        if (requests.size() >= MAX_WAITING || found.stream().allMatch(each -> each.message != null)) {
            complete(request, found, Map.of());
            return;
        }
        requests.add(request);
        if (requests.size() == 1) {
            read(request);
        }
    }

    private void read(Request request) {
        List<Stored> found = request.found;
        int from = found.size();
        for (long bytes = 0;
                from > 0 && (bytes < request.maxReadBytes || found.get(from - 1).message != null);
                from--) {
            bytes += found.get(from - 1).message == null ? found.get(from - 1).bytes() : 0;
        }
        List<Stored> wanted = found.subList(from, found.size());
        // those in memory may be evicted before the others have come
        Map<Long, Message> resident = new HashMap<>();
        wanted.stream().filter(each -> each.message != null).forEach(each -> resident.put(each.record, each.message));
        long[] records = wanted.stream()
                .filter(each -> each.message == null)
                .mapToLong(each -> each.record)
                .toArray();
        archive.read(
                records,
                read -> thread.execute(() -> {
                    resident.putAll(read);
                    complete(requests.remove(), wanted, resident);
                    if (!requests.isEmpty()) {
                        read(requests.element());
                    }
                }));
    }

    private void complete(Request request, List<Stored> wanted, Map<Long, Message> byRecord) {
        List<Message> messages = new ArrayList<>(wanted.size());
        for (Stored each : wanted) {
            Message message = each.message == null ? byRecord.get(each.record) : each.message;
            if (message != null) {
                messages.add(message);
            }
        }
        int missing = request.found.size() - messages.size();
        if (missing > 0 && skipped.sum() == 0) {
            LOG.warn(
                    "A subscription did not get {} stored messages: they exceed the read limit, were evicted, or could not be"
                            + " read. Further ones are counted in message.storage.skipped",
                    missing);
        }
        skipped.add(missing);
        given.add(messages.size());
        request.answer.complete(messages);
    }
}
