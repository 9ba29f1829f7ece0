package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.Futures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What happens to messages that only the journal has when that comes or goes. Not on a loop. */
public final class Shelves {
    private static final Logger LOG = LoggerFactory.getLogger(Shelves.class);
    private static final long TIMEOUT_MILLIS = 60_000;

    // Short queues are read in batches. Each queue checks the memory budget before its read, so a batch may exceed it
    // by its size.
    private static final int BATCH_SESSIONS = 128;
    private static final long BATCH_BYTES = 256 * 1024;

    private record Unread(Session session, long bytes) {}

    private Shelves() {}

    /** Brings messages back into memory as long as there is room; whether all are there. */
    public static boolean bringBack(Environment env, Iterable<Session> sessions) {
        Queue<Unread> found = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> done = SessionViews.forEach(sessions, session -> {
            ClientQueue queue = session.outbound().queue();
            if (queue.hasUnread()) {
                found.add(new Unread(session, queue.storedBytes()));
            }
        });
        AtomicBoolean isAll = new AtomicBoolean(true);
        while (env.await(done, TIMEOUT_MILLIS)) {
            if (found.isEmpty()) {
                return isAll.get();
            }
            done = Futures.forAll(
                    takeBatch(found),
                    (session, next) -> session.loop()
                            .execute(() -> session.outbound().queue().bringBack(fits -> {
                                isAll.compareAndSet(true, fits);
                                next.run();
                            })));
        }
        LOG.warn("Timed out after {} ms waiting for messages to be read from the journal", TIMEOUT_MILLIS);
        return isAll.get();
    }

    /** A queue that exceeds the size of a batch is read alone. */
    private static List<Session> takeBatch(Queue<Unread> found) {
        List<Session> batch = new ArrayList<>();
        long bytes = 0;
        for (Unread next = found.peek(); next != null && batch.size() < BATCH_SESSIONS; next = found.peek()) {
            bytes += next.bytes();
            if (bytes > BATCH_BYTES && !batch.isEmpty()) {
                break;
            }
            batch.add(found.remove().session());
        }
        return batch;
    }

    /** Whether no session has a message that is only in the journal. */
    public static boolean areEmpty(Environment env, Iterable<Session> sessions) {
        return env.join(SessionViews.unread(sessions).toCompletableFuture()).isEmpty();
    }
}
