package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rmqtt.core.session.LoopContext;

/**
 * The connections of one loop. Confined to the loop.
 *
 * <p>Once a second it looks at every connection for Keep Alive and, MQTT 3 only, for messages to be sent again; that is
 * cheaper than a timer for each connection, and a second is exact enough for both.
 */
public final class LoopConnections {
    static final long TICK_MILLIS = 1000;

    private final LoopContext context;
    private final List<ClientConnection> connections = new ArrayList<>();
    private final BackpressureWaits congestionWaits;
    private final BackpressureWaits storageWaits;
    private volatile boolean stopped;
    private Arrival lastTick;
    /** The last tick before the latest pause of this loop; null if there has been none. */
    private Arrival beforePause;

    private long resumedNanos;
    /** When any loop last accepted a client. */
    private volatile Arrival lastAdmission;

    /** The connections of the loop of a context; {@link #start} begins the ticks. */
    public LoopConnections(LoopContext context) {
        this.context = context;
        this.congestionWaits = new BackpressureWaits(context.loop(), PublishBackpressure.CONGESTION_POLL_MILLIS);
        this.storageWaits = new BackpressureWaits(context.loop(), PublishBackpressure.STORAGE_POLL_MILLIS);
        this.lastTick = now();
        this.lastAdmission = lastTick;
    }

    /** Begins to look after connections. */
    public void start() {
        context.loop().schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Ends the ticks; any thread. */
    public void stop() {
        stopped = true;
    }

    LoopContext context() {
        return context;
    }

    BackpressureWaits congestionWaits() {
        return congestionWaits;
    }

    BackpressureWaits storageWaits() {
        return storageWaits;
    }

    void add(ClientConnection connection) {
        assert context.loop().isInside();
        connection.place = connections.size();
        connections.add(connection);
    }

    void remove(ClientConnection connection) {
        assert context.loop().isInside();
        int place = connection.place;
        if (place < 0) {
            return;
        }
        connection.place = -1;
        ClientConnection last = connections.remove(connections.size() - 1);
        if (last != connection) {
            connections.set(place, last);
            last.place = place;
        }
    }

    /** All connections of this loop at this moment. */
    List<ClientConnection> all() {
        return List.copyOf(connections);
    }

    /** Any thread. */
    void admitted(Arrival when) {
        lastAdmission = when;
    }

    /** This moment. */
    Arrival now() {
        return new Arrival(
                context.env().nanoTime(), context.services().cluster().appliedIndex());
    }

    /** When a packet that is read now has arrived. After a pause, it may have been in the socket buffer all the time. */
    Arrival arrival() {
        Arrival now = now();
        return beforePause != null && now.nanos() - resumedNanos < TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS)
                ? beforePause
                : now;
    }

    /** After a pause, no client is read until the node knows which ones have moved to other nodes. */
    void detectPause(long nowNanos) {
        if (lastTick.isStale(nowNanos)) {
            if (context.services().cluster().catchUp()) {
                // a client that connected between the last tick and the pause has made no newer claim
                Arrival admission = lastAdmission;
                long afterTick = admission.nanos() - lastTick.nanos();
                beforePause = afterTick > 0 && afterTick < 2 * TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS)
                        ? admission
                        : lastTick;
                resumedNanos = nowNanos;
                connections.forEach(connection -> connection.hold(Hold.RETURN));
            }
            lastTick = now();
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        long now = context.env().nanoTime();
        detectPause(now);
        lastTick = now();
        long nowMillis = context.env().systemMillis();
        for (int i = connections.size() - 1; i >= 0; i--) {
            connections.get(i).tick(now, nowMillis);
        }
        context.loop().schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
}
