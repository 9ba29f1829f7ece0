package org.rmqtt.bridge.mqtt;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Trail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the loop of two brokers that fetch from each other with MQTT 3, which cannot carry a message's {@link Trail}. Repeated messages
 * alone prove no loop, so none is dropped for that: the link reconnects with MQTT 5, and the trail decides. Thread-safe.
 */
final class LoopGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LoopGuard.class);

    /** Enough to suspect a loop if another broker's bridge is known to fetch from this one. */
    private static final int FEW_REPEATS = 3;

    private static final int MANY_REPEATS = 50;

    /** A server that is restarting refuses a connection too. */
    private static final int MAX_REFUSALS = 3;

    private enum State {
        WATCHING,
        UPGRADED,
        OFF
    }

    private final Site site;
    private final BooleanSupplier isFetchedFrom;
    private final boolean isClean;
    private final RepeatDetector repeats = new RepeatDetector();
    private volatile State state;
    private volatile long loopedBefore;
    private volatile int refusals;

    /** A link that sends is guarded by {@link Sending}. */
    LoopGuard(Site site, boolean sends, BooleanSupplier isFetchedFrom) {
        this.site = site;
        this.isFetchedFrom = isFetchedFrom;
        isClean = Packets.isClean(site.settings(), false);
        state = sends || site.settings().text("mqtt_ver").equals("v5") ? State.OFF : State.WATCHING;
    }

    /** On the loop of the connection. */
    void received(String topic, byte[] payload, Inlet inlet) {
        if (state != State.WATCHING) {
            return;
        }
        int count = repeats.count(topic, payload, System.nanoTime());
        // a clean session misses messages while it reconnects, so that takes better evidence
        if (isFetchedFrom.getAsBoolean() ? count >= FEW_REPEATS : count >= MANY_REPEATS && !isClean) {
            loopedBefore = site.looped();
            state = State.UPGRADED;
            inlet.fail(new IOException("messages repeat, which may be a loop; reconnecting with MQTT 5 to find out"));
        }
    }

    boolean isUpgraded() {
        return state == State.UPGRADED;
    }

    /** The server has not accepted a CONNECT of MQTT 5. */
    void refused() {
        if (isUpgraded() && ++refusals < MAX_REFUSALS) {
            state = State.WATCHING;
        } else if (isUpgraded()) {
            state = State.OFF;
            LOG.warn(
                    "Bridge {} cannot check for a loop: the server refuses MQTT 5; make sure that it does not subscribe to the same topics on this broker",
                    site.name());
        }
    }

    String warning() {
        return isUpgraded() && site.looped() > loopedBefore
                ? "has stopped a loop: the server subscribes to the same topics on this broker; use one two-way bridge or separate topics"
                : "";
    }
}
