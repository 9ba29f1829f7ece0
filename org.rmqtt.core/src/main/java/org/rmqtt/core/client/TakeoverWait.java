package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.session.Session;

/**
 * Lets the previous connection of a client id finish the messages that it has sent, before a CONNECT takes its session over. A client
 * that publishes, closes and reconnects at once would otherwise cut off its own messages.
 */
final class TakeoverWait {
    /** Shorter than the age at which a CONNECT overrides no other. */
    private static final long MAX_MILLIS = 2000;

    private static final long POLL_MILLIS = 10;

    private final SessionLoop nextLoop;

    /** Null when the wait is over, so that its timer retains no connection. */
    private volatile @Nullable Runnable continuation;

    private TakeoverWait(ClientConnection next, Runnable then) {
        this.nextLoop = next.connection().loop();
        this.continuation = () -> {
            if (next.isOpen()) {
                then.run();
            }
        };
    }

    /** Continues on the loop of the new connection; never if that closes first. */
    static void await(ClientConnection next, String clientId, Runnable then) {
        Session session = next.context().services().registry().get(clientId);
        if (session != null
                && !next.connection().info().isInner()
                && session.connection() instanceof ClientConnection previous) {
            TakeoverWait wait = new TakeoverWait(next, then);
            wait.nextLoop.schedule(wait::end, MAX_MILLIS, TimeUnit.MILLISECONDS);
            session.loop().execute(() -> wait.poll(previous, session.loop()));
        } else {
            then.run();
        }
    }

    /** The previous connection has caught up if it is not held during one whole poll for input. */
    private void poll(ClientConnection previous, SessionLoop loop) {
        previous.pollBacklog();
        loop.afterInput(() -> {
            if (previous.pollBacklog() && continuation != null) {
                loop.schedule(() -> poll(previous, loop), POLL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                nextLoop.execute(this::end);
            }
        });
    }

    private void end() {
        Runnable due = continuation;
        continuation = null;
        if (due != null) {
            due.run();
        }
    }
}
