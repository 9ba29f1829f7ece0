package org.rmqtt.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.bridge.BridgeControl.View;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.link.AbsentFilters.Absence;
import org.rmqtt.link.AbsentFilters.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an incoming message waits for an absent filter, on either side of a link. A link awaits the filters that a start or the
 * loss of a node has left without a subscriber, and those that were still in effect without one when it connected. Thread-safe.
 */
final class SubscriberWaits {

    private static final Logger LOG = LoggerFactory.getLogger(SubscriberWaits.class);

    /** The broker asks about a waiting message more often than this. */
    private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final class Inflow {
        final LongAdder unrouted = new LongAdder();
        volatile long lingerNanos;
        volatile long connectedNanos;
        volatile long waitedNanos;

        Inflow(long nowNanos) {
            connectedNanos = nowNanos - LocalFilters.LINGER_NANOS;
            waitedNanos = nowNanos - WAITING_NANOS;
        }

        boolean awaits(Absence absence, long nowNanos) {
            return nowNanos - absence.sinceNanos() < lingerNanos
                    && (absence.isOutage() || absence.sinceNanos() - connectedNanos <= 0);
        }
    }

    private final LongSupplier clock;
    private final Runnable requestUpdate;
    private volatile Map<String, Inflow> byName = Map.of();
    private volatile Snapshot absent = Snapshot.EMPTY;
    private volatile long updatedNanos;
    private volatile long lastConnectNanos;

    /** The action makes another thread call {@link #update} soon. */
    SubscriberWaits(LongSupplier clock, Runnable requestUpdate) {
        this.clock = clock;
        this.requestUpdate = requestUpdate;
        this.lastConnectNanos = clock.getAsLong();
        this.updatedNanos = lastConnectNanos - 1;
    }

    /** Sets the links and grants, with how long each waits. */
    synchronized void configure(Map<String, Duration> lingers) {
        Map<String, Inflow> next = new HashMap<>();
        lingers.forEach((name, linger) -> {
            Inflow inflow = Objects.requireNonNullElseGet(byName.get(name), () -> new Inflow(clock.getAsLong()));
            inflow.lingerNanos = linger.toNanos();
            next.put(name, inflow);
        });
        byName = next;
    }

    /** A link's data connection is about to bring its first message. */
    void connected(String name) {
        Inflow inflow = byName.get(name);
        if (inflow != null) {
            synchronized (this) {
                lastConnectNanos = clock.getAsLong();
                inflow.connectedNanos = lastConnectNanos;
            }
            requestUpdate.run();
        }
    }

    /** Updates the filters, on the thread that they are confined to. */
    void update(AbsentFilters filters) {
        long now;
        boolean hasNewConnection;
        synchronized (this) {
            now = clock.getAsLong();
            hasNewConnection = now - lastConnectNanos < LocalFilters.LINGER_NANOS;
        }
        long maxLinger = byName.values().stream()
                .mapToLong(inflow -> inflow.lingerNanos)
                .max()
                .orElse(0);
        if (filters.update(maxLinger)) {
            absent = hasNewConnection || filters.hasOutage() ? filters.snapshot() : Snapshot.EMPTY;
            updatedNanos = now;
        }
    }

    /** Whether a message of a link must wait. It costs three reads while no filter is absent. */
    boolean awaitsSubscriber(Message message) {
        long updated = updatedNanos;
        Snapshot current = absent;
        if (current.isEmpty() && updated - lastConnectNanos >= 0) {
            return false;
        }
        Inflow inflow = inflowOf(message.origin());
        if (inflow == null) {
            return false;
        }
        if (updated - inflow.connectedNanos < 0) {
            return true;
        }
        long now = clock.getAsLong();
        String filter = current.find(message.topic(), absence -> inflow.awaits(absence, now));
        if (filter == null) {
            return false;
        }
        if (now - inflow.waitedNanos >= WAITING_NANOS) {
            LOG.info(
                    "Link {} waits for a subscriber of {} to return, for at most {} s (linger)",
                    nameOf(message.origin()),
                    filter,
                    TimeUnit.NANOSECONDS.toSeconds(inflow.lingerNanos));
        }
        inflow.waitedNanos = now;
        return true;
    }

    Duration linger(Origin origin) {
        Inflow inflow = inflowOf(origin);
        return Duration.ofNanos(inflow == null ? 0 : inflow.lingerNanos);
    }

    void countUnrouted(Origin origin) {
        Inflow inflow = inflowOf(origin);
        if (inflow != null) {
            inflow.unrouted.increment();
        }
    }

    private @Nullable Inflow inflowOf(Origin origin) {
        return byName.get(nameOf(origin));
    }

    private static String nameOf(Origin origin) {
        String id = Objects.requireNonNullElse(origin.clientId(), "");
        int prefix = id.indexOf(LinkIds.PREFIX);
        return prefix < 0 ? "" : id.substring(prefix + LinkIds.PREFIX.length());
    }

    /** A link's row with the metrics of its incoming messages. */
    View withMetrics(View view) {
        Inflow inflow = byName.get(view.name());
        Map<String, Long> counters = new LinkedHashMap<>(view.counters());
        Map<String, Long> gauges = new LinkedHashMap<>(view.gauges());
        counters.put("unrouted", inflow == null ? 0 : inflow.unrouted.sum());
        gauges.put(
                "awaiting_subscribers",
                inflow != null && clock.getAsLong() - inflow.waitedNanos < WAITING_NANOS ? 1L : 0L);
        return new View(
                view.plugin(),
                view.name(),
                view.pauseKey(),
                view.server(),
                view.state(),
                view.lastError(),
                view.lastErrorMillis(),
                counters,
                gauges);
    }
}
