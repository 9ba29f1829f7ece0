package org.rmqtt.core.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.limits.capacity.SlowMarker;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes links wait for a persistent subscriber whose queue their messages have filled, while that queue shrinks. It commits the {@link
 * SlowMarker}, by which every node holds the links' messages for this session. Those in flight by then may exceed the limit. Confined to the
 * session's loop.
 */
final class LinkPacer {
    private static final Logger LOG = LoggerFactory.getLogger(LinkPacer.class);

    /** Links leave the last tenth of the queue to this side's publishers, which do not wait. */
    private static final double PAUSE = 0.9;

    /** Links continue at this part of the limit, or this many messages below the size at which they were paused. */
    private static final double RESUME = 0.8;

    private static final int RESUME_MESSAGES = 100;

    private enum State {
        IDLE,
        PACING,
        /** The subscriber has received nothing for too long. Its next message ends this. */
        STALLED,
        /** It receives less than this side's publishers send, so waiting would not help. */
        OVERLOADED
    }

    private final Session session;
    private State state = State.IDLE;
    private long lingerNanos;
    private boolean isSubmitted;
    private boolean isLogged;

    /** The publishers that wait until the marker is committed; null unless it is being added. */
    private @Nullable List<PendingMessage> publishers;

    // while pacing
    private int pausedAt;
    private int overshoot;
    private int smallestSize;
    private long progressNanos;
    private boolean hasSentSinceProgress;

    LinkPacer(Session session) {
        this.session = session;
    }

    /** Whether a message is from a link, and finds a client's queue nearly full. */
    static boolean isNeededFor(Session session, Message message) {
        return LinkIds.hasCrossed(message.origin())
                && !session.outbound().isFeed()
                && session.outbound().queuePolicy().usage() >= PAUSE;
    }

    private int size() {
        return session.outbound().queue().acknowledgedSize();
    }

    private long now() {
        return session.context().env().nanoTime();
    }

    /** A message for which {@link #isNeededFor} holds is about to be queued. */
    void onLinkMessage(Message message) {
        if (state == State.IDLE) {
            begin(message);
        }
        if (state != State.PACING) {
            return;
        }
        overshoot = Math.min(overshoot + 1, DrainReserve.MAX_MESSAGES);
        smallestSize = size() + 1;
        commit();
        PendingMessage pending = publishers == null ? null : persistence().pending(message);
        if (publishers != null && pending != null) {
            // so that no more than the link's window exceeds the limit
            pending.add();
            publishers.add(pending);
        }
    }

    /** A client that has not connected since this node got its session counts as connected until then. */
    private void begin(Message message) {
        ClientRecord record = session.record();
        Guarded<LinkGate> gate = session.context().services().hooks().linkGate();
        if (gate == null || record == null || record.expirySeconds() == 0) {
            return;
        }
        if (!session.isOnline() && session.client() != null) {
            return;
        }
        long ageMillis =
                session.context().env().currentTimeMillis() - session.history().createdMillis();
        long idleNanos = session.isOnline() ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis));
        lingerNanos = gate.call(each -> each.linger(message.origin()).toNanos(), 0L);
        if (idleNanos < lingerNanos) {
            state = State.PACING;
            pausedAt = size();
            overshoot = 0;
            progressNanos = now() - idleNanos;
            hasSentSinceProgress = false;
        }
    }

    /** Whether a message is queued although the queue is at its limit. */
    boolean mayExceedLimit(Message message) {
        QueueCapacity capacity = session.outbound().capacity();
        int allowance = LinkIds.hasCrossed(message.origin()) ? DrainReserve.MAX_MESSAGES : overshoot;
        return state == State.PACING
                && size() < (long) capacity.maxMessages() + allowance
                && (capacity.maxBytes() == 0
                        || session.outbound().queue().storedBytes() < capacity.maxBytes() + DrainReserve.MAX_BYTES);
    }

    /** A queued message has been sent. */
    void onSent() {
        hasSentSinceProgress = true;
        if (state == State.STALLED) {
            state = State.IDLE;
        } else if (state == State.PACING && size() < smallestSize) {
            smallestSize = size();
            progressNanos = now();
            hasSentSinceProgress = false;
        }
    }

    /** Call it when the queue may have shrunk, and once a second while the session has the marker. */
    void update() {
        double usage = session.outbound().queuePolicy().usage();
        if (state != State.PACING) {
            state = usage < PAUSE ? State.IDLE : state;
        } else if (usage <= RESUME || (usage < PAUSE && size() <= pausedAt - RESUME_MESSAGES)) {
            state = State.IDLE;
        } else if (now() - progressNanos >= lingerNanos) {
            state = hasSentSinceProgress ? State.OVERLOADED : State.STALLED;
            LOG.warn(
                    "Links no longer wait for client {}: its full queue has not shrunk for {} s (linger)",
                    session.clientId(),
                    Duration.ofNanos(lingerNanos).toSeconds());
        }
        commit();
    }

    /** Makes the marker follow the state. */
    private void commit() {
        ClientRecord record = session.record();
        if (isSubmitted
                || record == null
                || session.isEnded()
                || session.residence().isRecovering()) {
            return;
        }
        boolean isSlow = state == State.PACING;
        if (isSlow ? !SlowMarker.isCurrent(record) : session.slowsLinks()) {
            isSubmitted = true;
            publishers = isSlow ? new ArrayList<>() : null;
            // a standalone log would change the routing table amid a delivery
            session.loop().execute(() -> submit(isSlow));
        }
    }

    private void submit(boolean isSlow) {
        if (isSlow && !isLogged) {
            isLogged = true;
            LOG.info("Links are slowed for client {}: its queue is nearly full", session.clientId());
        }
        SessionServices services = session.context().services();
        Command command = SlowMarker.command(
                isSlow, services.node(), session.clientId(), session.epoch(), session.nextCommandNumber());
        services.log().submit(command, reply -> session.loop().execute(() -> committed(reply)));
    }

    /** After a refusal, the next message or the periodic review tries again. */
    private void committed(CommandReply reply) {
        List<PendingMessage> waiting = Objects.requireNonNullElse(publishers, List.of());
        publishers = null;
        isSubmitted = false;
        waiting.forEach(pending -> pending.done(persistence().journal()));
        switch (reply) {
            case CommandReply.Subscribed subscribed -> {
                session.setSubscriptions(subscribed.total());
                if (state != State.PACING) {
                    // a fast subscriber has drained its queue meanwhile
                    commit();
                }
            }
            case CommandReply.Unsubscribed unsubscribed -> session.setSubscriptions(unsubscribed.total());
            default -> {}
        }
    }

    private PersistenceTracker persistence() {
        return session.context().delivery().persistence();
    }
}
