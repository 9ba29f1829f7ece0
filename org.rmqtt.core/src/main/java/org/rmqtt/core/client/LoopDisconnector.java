package org.rmqtt.core.client;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.session.LoopContext;

/** Disconnects all clients of a loop. */
public final class LoopDisconnector {
    private static final long FINISH_NANOS = 300_000_000;
    private static final long POLL_MILLIS = 2;

    private LoopDisconnector() {}

    /**
     * Disconnects everybody with a reason; sessions that outlive their connection stay. Any thread.
     *
     * @param done called on the loop when every client has been told
     */
    public static void closeAll(LoopConnections connections, ReasonCode reason, Runnable done) {
        close(connections, any -> true, reason, done);
    }

    /** The same for a shutdown, without the connections of the broker's own sessions. */
    public static void closeExternal(LoopConnections connections, Runnable done) {
        close(connections, each -> !each.connection().info().isInner(), ReasonCode.SERVER_SHUTTING_DOWN, done);
    }

    private static void close(
            LoopConnections connections, Predicate<ClientConnection> which, ReasonCode reason, Runnable done) {
        connections.context().loop().execute(() -> {
            for (ClientConnection connection :
                    connections.all().stream().filter(which).toList()) {
                connection
                        .disconnects()
                        .disconnect(
                                reason,
                                reason == ReasonCode.SERVER_SHUTTING_DOWN
                                        ? "the broker is shutting down"
                                        : "this node is out of service");
            }
            connections.context().loop().execute(done);
        });
    }

    /**
     * Lets everybody {@linkplain ClientConnection#finish finish}. Any thread.
     *
     * @param done called on the loop when that is done, or has taken too long
     */
    public static void finishAll(LoopConnections connections, Runnable done) {
        LoopContext context = connections.context();
        context.loop()
                .execute(() -> finish(connections.all(), context, context.env().nanoTime() + FINISH_NANOS, done));
    }

    private static void finish(List<ClientConnection> some, LoopContext context, long deadline, Runnable done) {
        List<ClientConnection> busy =
                some.stream().filter(each -> each.isOpen() && !each.finish()).toList();
        if (busy.isEmpty() || context.env().nanoTime() - deadline > 0) {
            done.run();
        } else {
            context.loop().schedule(() -> finish(busy, context, deadline, done), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
