package org.rmqtt.core.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.state.ClientRecord;

/**
 * Spaces out the CONNECTs that read or move all subscriptions of a large session. That is one step, so a reconnect loop
 * would keep the applier of every node busy. The first CONNECT does not wait. Thread-safe.
 */
final class LargeSessionPacer {
    private static final long MIN_COST = 2048;

    /** The pause is about five times as long as the work. */
    private static final long COST_PER_MILLI = 200;

    private static final long MAX_PAUSE_MILLIS = 2000;
    private static final long POLL_MILLIS = 50;

    /** The client ids of the large sessions that have just had a CONNECT. */
    private final Set<String> paused = ConcurrentHashMap.newKeySet();

    /** Continues on the connection's loop when the session may be claimed; never if the connection ends while it waits. */
    void pace(ClientConnection client, ClientInfo info, boolean readsSubscriptions, Runnable then) {
        ClientRecord record = client.context().delivery().routing().client(info.clientId());
        long cost = record == null || info.connection().isInner() ? 0 : record.subscriptionCost();
        SessionLoop loop = client.connection().loop();
        boolean moves = record != null && !client.context().services().node().equals(record.owner());
        if (cost < MIN_COST || !(moves || readsSubscriptions)) {
            then.run();
        } else if (paused.add(info.clientId())) {
            loop.schedule(
                    () -> paused.remove(info.clientId()),
                    Math.min(cost / COST_PER_MILLI, MAX_PAUSE_MILLIS),
                    TimeUnit.MILLISECONDS);
            then.run();
        } else {
            client.context().services().throttled().report(info, ThrottleReason.LOG_COMMANDS);
            loop.schedule(() -> retry(client, info, readsSubscriptions, then), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void retry(ClientConnection client, ClientInfo info, boolean readsSubscriptions, Runnable then) {
        if (client.connection().isAbandoned()) {
            client.connection().close(null);
        } else if (client.isOpen()) {
            pace(client, info, readsSubscriptions, then);
        }
    }
}
