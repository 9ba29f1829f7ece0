package org.rmqtt.bridge.mqtt;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Trail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the loop of a bridge with MQTT 3, which cannot carry a message's {@link Trail}: two brokers send to or fetch from each other, or a link
 * between sites returns the messages. Neither an address nor repeated messages prove a loop, so no message is dropped for them: the link reconnects with
 * MQTT 5, and the trail decides. If the other side strips the trail, a {@link LoopProbe} does. Thread-safe.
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
    private final boolean sends;
    private final boolean isClean;
    private final RepeatDetector repeats = new RepeatDetector();
    private final RepeatDetector sentRepeats = new RepeatDetector();
    private volatile State state;
    private volatile long loopedBefore;
    private volatile int refusals;

    /** Two brokers may send to each other, so only an upgrade for repeated messages leads to an alarm. */
    private volatile boolean hasSeenRepeats;

    /** Confined to the bridge's thread. */
    private final LoopProbe probe = new LoopProbe();

    private final boolean isV5;

    LoopGuard(Site site, boolean sends, BooleanSupplier isFetchedFrom) {
        this.site = site;
        this.sends = sends;
        this.isFetchedFrom = isFetchedFrom;
        isClean = Packets.isClean(site.settings(), false);
        isV5 = site.settings().text("mqtt_ver").equals("v5");
        state = isV5 ? State.OFF : State.WATCHING;
    }

    /** On the loop of the connection. */
    void received(String topic, byte[] payload, Inlet inlet) {
        if (state != State.WATCHING || (sends && !site.hasUnmarkedPath())) {
            return;
        }
        int count = repeats.count(topic, payload, System.nanoTime());
        // a clean session misses messages while it reconnects, so that takes better evidence
        if (!sends && isFetchedFrom.getAsBoolean()
                ? count >= FEW_REPEATS
                : count >= MANY_REPEATS && (!isClean || site.hasUnmarkedPath())) {
            upgrade(inlet);
        }
    }

    /**
     * A message is sent for the first time. On the bridge's thread.
     *
     * @param host the server's address with a colon. A third broker may have the address of a link's other side, so that alone proves no loop.
     */
    void sent(Message message, String host) {
        Origin from = message.origin();
        if (state != State.WATCHING || !LinkIds.hasCrossed(from)) {
            return;
        }
        boolean goesBack = from.remoteAddress() != null && from.remoteAddress().startsWith(host);
        // the prefix of a grant lengthens the topic in each round
        String topic = goesBack ? message.topic().substring(message.topic().lastIndexOf('/') + 1) : message.topic();
        if (sentRepeats.count(topic, message.payload(), System.nanoTime()) >= (goesBack ? FEW_REPEATS : MANY_REPEATS)) {
            upgrade(site.inlet());
        }
    }

    /** Whether a new message has to wait, because the server may be a broker that sends to this one. On the bridge's thread. */
    boolean delays(Message message, String host) {
        if (isV5) {
            return false;
        }
        boolean mayGoBack = BridgeClients.hasPublished(message, host);
        if (state == State.WATCHING && (mayGoBack || BridgeClients.hasConnectedFrom(host)) && !isExempt()) {
            state = State.UPGRADED;
            site.inlet()
                    .fail(
                            new IOException(
                                    "a bridge on the server's host sends to this broker; reconnecting with MQTT 5, which prevents loops"));
            return true;
        }
        return mayGoBack && !Trail.isMarked(message) && !isExempt() && probe.delays(message, BrokerTime.millis());
    }

    /** Whether a message comes from a server that is known to return this bridge's messages without their trail. On the bridge's thread. */
    boolean isReturned(Message message, String host) {
        return probe.isConfirmed() && !Trail.isMarked(message) && BridgeClients.hasPublished(message, host);
    }

    private boolean isExempt() {
        return site.settings().flag("forward_bridged");
    }

    private void upgrade(Inlet inlet) {
        hasSeenRepeats = true;
        loopedBefore = site.looped();
        state = State.UPGRADED;
        inlet.fail(new IOException("messages repeat, which may be a loop; reconnecting with MQTT 5 to find out"));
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

    /** On the bridge's thread. */
    String warning() {
        return probe.isConfirmed() || (isUpgraded() && hasSeenRepeats && site.looped() > loopedBefore)
                ? "has stopped a loop: the server gets the same topics from this broker, by a bridge or a link; use one two-way bridge or separate topics"
                : "";
    }
}
