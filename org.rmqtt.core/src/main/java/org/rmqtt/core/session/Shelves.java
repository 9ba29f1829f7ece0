package org.rmqtt.core.session;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What happens to messages that only the journal has when that comes or goes. One session
 * after the other; not on a loop.
 */
public final class Shelves {
    private static final Logger LOG = LoggerFactory.getLogger(Shelves.class);
    private static final long TIMEOUT_MILLIS = 60_000;

    private Shelves() {}

    /** Brings messages back into memory as long as there is room; whether all are there. */
    public static boolean bringBack(Environment env, Iterable<Session> sessions) {
        boolean[] isAll = {true};
        forEach(env, sessions, (session, done) -> session.outbound().queue().bringBack(fits -> {
            isAll[0] &= fits;
            done.run();
        }));
        return isAll[0];
    }

    /** Whether no session has a message that is only in the journal. */
    public static boolean areEmpty(Environment env, Iterable<Session> sessions) {
        return env.join(SessionViews.unread(sessions).toCompletableFuture()).isEmpty();
    }

    private static void forEach(Environment env, Iterable<Session> sessions, BiConsumer<Session, Runnable> action) {
        CompletableFuture<Collection<Session>> found =
                SessionViews.unread(sessions).toCompletableFuture();
        boolean isInTime = env.await(found, TIMEOUT_MILLIS);
        for (Iterator<Session> each = found.getNow(List.of()).iterator(); isInTime && each.hasNext(); ) {
            Session session = each.next();
            CompletableFuture<Void> done = new CompletableFuture<>();
            session.loop().execute(() -> action.accept(session, () -> done.complete(null)));
            isInTime = env.await(done, TIMEOUT_MILLIS);
        }
        if (!isInTime) {
            LOG.warn("Timed out after {} ms waiting for messages to be read from the journal", TIMEOUT_MILLIS);
        }
    }
}
