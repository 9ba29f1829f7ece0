package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.kind.SessionKind;

/**
 * The QoS 1 and 2 messages that have been sent to a client: the receive window, acknowledgements and retransmission. Confined to
 * the session's loop.
 */
public final class InflightMessages {
    /** After so many commits, the next QoS 2 message is {@linkplain #reserve reserved}. */
    private static final int MAX_COMMIT_WAITS = 2;

    private final Outbound outbound;
    private final OutboundWindow window = new OutboundWindow();

    // these live as long as the connection
    private boolean v5;
    private int quota;
    private volatile char capacity;
    private long retryMillis;
    private boolean isFinishing;

    /** Null until the first message. */
    private AckTimers timers;

    /** Null while few messages are in flight. */
    private PingHeadroom headroom;

    /** Null until a message times out. */
    private RetryBackoff backoff;

    /** At most so many entries were dropped after the last commit that {@link #mayStartQos2} has requested. It saturates. */
    private char uncommittedDrops;

    private byte commitWaits;
    private boolean isAwaitingCommit;

    /** What has still to be sent again on this connection; null if there is nothing. */
    private ArrayDeque<Inflight> resend;

    /** Null unless the session was recovered after a restore. */
    private PacketIdRelease idRelease;

    InflightMessages(Outbound outbound) {
        this.outbound = outbound;
    }

    private Session session() {
        return outbound.session();
    }

    OutboundWindow window() {
        return window;
    }

    AckTimers timers() {
        if (timers == null) {
            timers = new AckTimers();
        }
        return timers;
    }

    /** Begins a check for timeouts; returns the messages that the client has to answer, in order. */
    List<Inflight> updateTimers() {
        List<Inflight> awaited = window.inOrder();
        awaited.removeIf(inflight -> inflight.position == 0);
        timers().update(awaited, outbound.connection()::sendProgress);
        return awaited;
    }

    int nextPacketId() {
        return window.nextId(maxPacketId());
    }

    /** 65,535, except in the simulator. */
    private int maxPacketId() {
        return Math.max(capacity, session().context().env().batchLimit(OutboundWindow.IDS));
    }

    /** Nobody knows which packet identifiers the client still holds. */
    void randomizePacketIds() {
        window.beginAnywhere(session().context().env(), maxPacketId());
    }

    /** The session has been recovered. After a restore, its client may be ahead of it. */
    void recovered() {
        JournalAttachment journal =
                session().context().delivery().persistence().journal().node().current();
        long restored = journal == null ? 0 : journal.restoredMillis();
        if (restored == 0 || session().context().env().systemMillis() - restored >= PacketIdRelease.PERIOD.toMillis()) {
            return;
        }
        if (session().unreleased().size() > 0) {
            session().inbox().received().markRestored();
        }
        if (session().kind() == SessionKind.Client.ORDINARY) {
            idRelease = new PacketIdRelease(session().loop(), this::releaseUnused, outbound::drain);
            // after another restart, the new messages must not count as sent within the window of the backup
            persistSent();
        }
    }

    private boolean releaseUnused(int packetId) {
        if (window.get(packetId) != null) {
            return false;
        }
        outbound.connection().send(new PubRel(packetId));
        return true;
    }

    /** Whether the client has forgotten a packet identifier that is not in flight; if not, the queue is drained again when it has. */
    boolean isReleased(int packetId) {
        // a PUBREL would duplicate a queued message that the client has received before a restart
        return idRelease == null
                || session().inbox().hasUnloadedInflight()
                || idRelease.isReleased(packetId, capacity, maxPacketId());
    }

    /** Whether the window has room for one more message. */
    boolean hasRoom() {
        return quota > 0
                && !isFinishing
                && (headroom == null || window.size() < PingHeadroom.MIN_WINDOW || !headroom.blocksRefill());
    }

    /** Once a second: updates the {@link PingHeadroom}. CONNECT counts as a PINGREQ. */
    public void prepareForPing(int secondsSincePing) {
        int keepAlive = session().history().keepAliveSeconds();
        if (headroom == null
                && window.size() > PingHeadroom.MIN_WINDOW
                && keepAlive > 0
                && keepAlive <= PingHeadroom.MAX_KEEP_ALIVE_SECONDS) {
            headroom = new PingHeadroom(timers());
        } else if (window.size() == 0) {
            headroom = null;
        }
        if (headroom != null) {
            headroom.tick(keepAlive, secondsSincePing, quota <= 0);
            outbound.drain();
        }
    }

    /** How many messages the connection may have in flight; 0 without one. Any thread. */
    int capacity() {
        return capacity;
    }

    boolean isFinishing() {
        return isFinishing;
    }

    boolean isResending() {
        return resend != null;
    }

    /** The in-flight messages that this connection has not got yet, the oldest first. */
    List<Inflight> awaitingResend() {
        return resend == null
                ? List.of()
                : resend.stream()
                        .filter(each -> window.get(each.packetId) == each)
                        .toList();
    }

    /** How many messages could be in flight now, and so wait only for their commit. */
    int unusedWindow() {
        return outbound.maySendAtOnce() ? quota : 0;
    }

    /** A message has been sent for the first time. */
    void add(Inflight inflight) {
        timers().sent(inflight);
        window.add(inflight);
        outbound.memory().sent(inflight);
        charge(inflight);
    }

    /** A message counts until its last acknowledgement, also if only its PUBREL is sent [MQTT5-3.3.4-9]. */
    private void charge(Inflight inflight) {
        inflight.counts = true;
        quota--;
    }

    /** Queued entries have been dropped from the inbox. */
    void entriesDropped(int count) {
        window.skip(count);
        countDrops(count);
    }

    private void countDrops(int count) {
        uncommittedDrops = (char) Math.min(Character.MAX_VALUE, (long) uncommittedDrops + count);
        if (!outbound.isFeed() && session().inbox().hasUnloadedInflight()) {
            session().loop().execute(this::releaseDropped);
        }
    }

    /** Sends PUBREL for dropped QoS 2 messages that the client may have received before a restart. */
    private void releaseDropped() {
        Inbox inbox = session().inbox();
        inbox.takeDroppedInflight().forEach((record, packetId) -> {
            if (window.makePlace(packetId)) {
                Inflight inflight = OutboundContent.inflightOf(inbox.released(packetId, record));
                inflight.state = InflightState.RELEASED;
                inflight.isReleasing = true;
                window.add(inflight);
                inbox.whenCommitted(() -> released(inflight));
            }
        });
    }

    /**
     * Whether recovery would find the next queued entry in flight; if not, the queue is drained again after a commit.
     *
     * <p>Recovery takes the oldest entries for in flight, as many as the window holds, and a replica may still have entries that were
     * dropped here. A QoS 2 message that it took for queued could be dropped without PUBREL. The client would then hold the packet
     * identifier for ever, and discard the next message that has it.
     */
    boolean mayStartQos2() {
        assert quota > 0 && resend == null;
        if (isAwaitingCommit || isStarved()) {
            return false;
        }
        if (uncommittedDrops >= quota) {
            uncommittedDrops = 0;
            if (!session().inbox().isCommitted()) {
                commitWaits++;
                isAwaitingCommit = true;
                session().inbox().whenCommitted(() -> {
                    isAwaitingCommit = false;
                    outbound.drain();
                });
                return false;
            }
        }
        commitWaits = 0;
        return true;
    }

    /** Whether the queue overflows or expires faster than the inbox commits, so that {@link #mayStartQos2} may never hold. */
    boolean isStarved() {
        return commitWaits == MAX_COMMIT_WAITS
                && !isAwaitingCommit
                && uncommittedDrops >= quota
                && !session().inbox().isCommitted();
    }

    /** Puts a QoS 2 message in flight, where nothing drops it, and sends it after the next commit. */
    void reserve(Inflight inflight) {
        assert isStarved() && resend == null;
        commitWaits = 0;
        uncommittedDrops = 0;
        window.add(inflight);
        outbound.memory().sent(inflight);
        resend = new ArrayDeque<>(List.of(inflight));
        inflight.isReserved = true;
        inflight.isUnsent = true;
        session().inbox().whenCommitted(() -> {
            inflight.isReserved = false;
            outbound.drain();
        });
    }

    // ---- the connection comes and goes

    void attach(ConnectionPolicy.Delivery policy, boolean isV5, int receiveMaximum) {
        v5 = isV5;
        isFinishing = false;
        quota = Math.min(receiveMaximum, policy.maxInflight());
        capacity = (char) quota;
        retryMillis = v5 ? 0 : policy.retryInterval().toMillis();
        resend = window.size() == 0 ? null : new ArrayDeque<>(window.inOrder());
        if (resend != null) {
            resend.forEach(inflight -> {
                inflight.counts = false;
                inflight.position = 0;
                inflight.doublings = 0;
            });
        }
    }

    void detach() {
        capacity = 0;
        timers = null;
        headroom = null;
        backoff = null;
        resend = null;
        if (idRelease != null) {
            idRelease.onDisconnected();
        }
    }

    /** The connection is about to end: nothing more is sent that needs an answer. Returns whether all answers have arrived. */
    public boolean finish() {
        isFinishing = true;
        return window.size() == 0;
    }

    /** Persists which messages the client may have received. */
    void persistSent() {
        if (!session().inbox().isPersistent()) {
            return;
        }
        if (outbound.connection() != null) {
            session().inbox().attached(window.size() + quota);
            // no part of the window counts until this record is committed
            uncommittedDrops = Character.MAX_VALUE;
            commitWaits = 0;
            return;
        }
        // a released message has no entry by which recovery could find it
        List<Inflight> sent = window.inOrder();
        sent.removeIf(inflight -> inflight.state == InflightState.RELEASED);
        session().inbox().detached(sent.isEmpty() ? 0 : sent.get(sent.size() - 1).packetId, sent.size());
    }

    // ---- retransmission

    /** Sends again what was in flight when the last connection ended; true when nothing is left to send. */
    boolean resend() {
        for (Inflight next = resend.peek(); next != null; next = resend.peek()) {
            if (window.get(next.packetId) != next) {
                resend.poll();
            } else if (next.state == InflightState.RELEASED) {
                resend.poll();
                charge(next);
                sendPubRel(next);
            } else if (isExpired(next)) {
                resend.poll();
                remove(next);
                SharedCopies.settled(session(), next.share);
                reportExpired(next);
            } else if (!next.isReserved
                    && outbound.mayWrite(next.qos)
                    && (next.stored == null || next.stored.maySend(outbound::drain))) {
                resend.poll();
                resend(next);
            } else {
                return false;
            }
        }
        resend = null;
        return true;
    }

    /** A QoS 2 exchange that has begun must be completed [MQTT5-4.3.3-7]. */
    private boolean isExpired(Inflight inflight) {
        return inflight.qos == QoS.AT_LEAST_ONCE
                && outbound.isExpired(
                        inflight.message, session().context().env().currentTimeMillis());
    }

    private void reportExpired(Inflight inflight) {
        events().dropped(session(), inflight.message, DropReason.EXPIRED);
        outbound.queuePolicy().dropped(1);
    }

    private void resend(Inflight inflight) {
        boolean isWithheld = outbound.isWithheld(inflight.message);
        Message shown = isWithheld ? null : outbound.shown(inflight.message);
        if (repeat(inflight, shown)) {
            timers().sent(inflight);
            charge(inflight);
            return;
        }
        InboxEntry entry = inflight.stored;
        if (isWithheld && entry != null && SharedCopies.mayPassOn(inflight)) {
            inflight.stored = null;
            remove(inflight);
            outbound.passOnWithheld(entry);
            return;
        }
        remove(inflight);
        if (inflight.qos == QoS.EXACTLY_ONCE && session().kind().isSiteLink()) {
            // the other side may have it, and would take the next message with this identifier for a repeat
            outbound.connection().send(new PubRel(inflight.packetId));
        }
        if (isWithheld && inflight.qos == QoS.AT_LEAST_ONCE) {
            SharedCopies.withheld(session(), inflight.message, inflight.qos, inflight.share);
        } else {
            SharedCopies.settled(session(), inflight.share);
            events().dropped(session(), inflight.message, shown == null ? DropReason.REFUSED : DropReason.TOO_LARGE);
            outbound.queuePolicy().dropped(1);
        }
    }

    /** MQTT 3 only: retransmits what has seen no progress for the retry interval. To be called once in each period. */
    public void retry(long periodMillis) {
        assert session().loop().isInside();
        if (retryMillis == 0 || window.size() == 0 || outbound.connection() == null || resend != null) {
            backoff = null;
            return;
        }
        boolean isReadPaused = session().connection().isReadPaused();
        List<Inflight> due = new ArrayList<>();
        for (Inflight inflight : updateTimers()) {
            if (inflight.ofQueue == null && isDue(inflight, timers.advance(inflight, periodMillis, isReadPaused))) {
                due.add(inflight);
            }
        }
        if (!due.isEmpty()) {
            retransmit(due);
        }
    }

    /** A copy of a message that is still in the send buffer would only queue up behind it. */
    private boolean isDue(Inflight inflight, long idleMillis) {
        long interval = backoff == null
                ? retryMillis
                : backoff.intervalMillis(retryMillis, inflight, timers.isPassedOver(inflight));
        return idleMillis >= interval && timers.hasArrived(inflight);
    }

    private void retransmit(List<Inflight> due) {
        if (backoff == null) {
            backoff = new RetryBackoff(session().context().env());
        }
        Connection connection = outbound.connection();
        boolean isSilent = false;
        for (int i = 0; i < due.size() && connection.isWritable(); i++) {
            Inflight inflight = due.get(i);
            isSilent |= !timers.isPassedOver(inflight);
            backoff.retransmitted(inflight);
            timers.retransmitted(inflight);
            if (inflight.state == InflightState.RELEASED) {
                sendPubRel(inflight);
            } else if (isExpired(inflight)) {
                reportExpired(inflight);
                complete(inflight, false);
            } else {
                repeat(inflight, outbound.shown(inflight.message));
            }
        }
        if (isSilent) {
            backoff.clientWasSilent();
        }
    }

    /** False if the message is too large for the client, or withheld, which null stands for. */
    private boolean repeat(Inflight inflight, Message shown) {
        // [MQTT5-4.3.3-2]; only a delivery that has begun may continue after the message has expired
        boolean dup = !inflight.isUnsent
                || inflight.message.isExpired(session().context().env().currentTimeMillis());
        inflight.isUnsent = false;
        return shown != null
                && outbound.connection()
                        .publish(
                                shown,
                                null,
                                inflight.qos,
                                inflight.retain,
                                dup,
                                inflight.packetId,
                                inflight.subscriptionIds);
    }

    /** A packet waits behind earlier ones. If it is an acknowledgement, its message does not time out meanwhile. */
    public void onHeld(MqttPacket packet) {
        Inflight answered = switch (packet) {
            case PubAck ack -> window.get(ack.packetId());
            case PubRec rec -> window.get(rec.packetId());
            case PubComp comp -> window.get(comp.packetId());
            default -> null;
        };
        if (answered != null) {
            timers().acknowledged(answered);
        }
    }

    // ---- acknowledgements; false if the message with that identifier awaits another packet type

    /** The client has a QoS 1 message. */
    public boolean onPubAck(PubAck packet) {
        Inflight inflight = window.get(packet.packetId());
        if (inflight == null) {
            timers().duplicateAcknowledged();
            return true;
        }
        if (inflight.qos != QoS.AT_LEAST_ONCE) {
            return false;
        }
        timers().acknowledged(inflight);
        if (!packet.reason().isError()) {
            DrainReserves.repay(session(), inflight);
        }
        if (inflight.ofQueue != null) {
            outbound.queueDeliveries()
                    .answered(inflight.ofQueue, packet.reason().isError() ? Outcome.REJECTED : Outcome.ACKNOWLEDGED);
        }
        complete(inflight, true);
        return true;
    }

    /** The client has a QoS 2 message, or refuses it. */
    public boolean onPubRec(PubRec packet) {
        Inflight inflight = window.get(packet.packetId());
        if (inflight == null) {
            timers().duplicateAcknowledged();
            // an error ends the flow, whatever it was [MQTT5-4.3.3-4]
            if (!packet.reason().isError()) {
                outbound.connection()
                        .send(new PubRel(
                                packet.packetId(), v5 ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND : ReasonCode.SUCCESS));
            }
        } else if (inflight.qos != QoS.EXACTLY_ONCE) {
            return false;
        } else if (packet.reason().isError()) {
            timers().acknowledged(inflight);
            complete(inflight, true);
        } else {
            if (inflight.state == InflightState.SENT) {
                timers().acknowledged(inflight);
                DrainReserves.repay(session(), inflight);
                inflight.state = InflightState.RELEASED;
                events().acked(session(), inflight);
                release(inflight);
            } else {
                timers().duplicateAcknowledged();
            }
            sendPubRel(inflight);
        }
        return true;
    }

    /** PUBREL makes the client forget the packet identifier, so it is sent only when the PUBREC is committed. */
    private void sendPubRel(Inflight inflight) {
        if (!inflight.isReleasing) {
            if (inflight.position == 0) {
                timers().sent(inflight);
            }
            outbound.connection().send(new PubRel(inflight.packetId));
        }
    }

    /** The PUBREC of a message is committed. */
    void released(Inflight inflight) {
        inflight.isReleasing = false;
        if (outbound.connection() != null && window.get(inflight.packetId) == inflight) {
            sendPubRel(inflight);
        }
    }

    /** The client has released a QoS 2 message. */
    public boolean onPubComp(PubComp packet) {
        Inflight inflight = window.get(packet.packetId());
        boolean completes = inflight != null && inflight.state == InflightState.RELEASED;
        if (!completes && idRelease != null && idRelease.onPubComp(packet.packetId(), maxPacketId())) {
            return true;
        }
        if (inflight == null) {
            timers().duplicateAcknowledged();
            return true;
        }
        if (!completes) {
            return false;
        }
        timers().acknowledged(inflight);
        complete(inflight, false);
        return true;
    }

    /** Drops all messages in flight, and returns how many there were. */
    int forgetAll() {
        List<Inflight> sent = window.inOrder();
        sent.forEach(inflight -> complete(inflight, false));
        return sent.size();
    }

    /**
     * Drops the messages that an offline client has not acknowledged, and returns how many there were. The client may hold the packet identifier
     * of a QoS 2 message, so that exchange continues with PUBREL.
     */
    int purge() {
        if (outbound.connection() != null) {
            return 0;
        }
        List<Inflight> sent = window.inOrder();
        sent.removeIf(inflight -> inflight.state == InflightState.RELEASED);
        for (Inflight inflight : sent) {
            if (inflight.qos == QoS.EXACTLY_ONCE) {
                release(inflight);
            } else {
                complete(inflight, false);
            }
        }
        persistSent();
        return sent.size();
    }

    /** Deletes the entries of the inbox that are not in flight, none of which is in memory. */
    void purgeEvicted(int count) {
        List<InboxEntry> sent = window.inOrder().stream()
                .map(inflight -> inflight.stored)
                .filter(Objects::nonNull)
                .toList();
        entriesDropped(count);
        // some may have been in flight before a restart, and get their PUBREL once they are dropped
        session().inbox().purge(sent, () -> countDrops(0));
    }

    /** Only the packet identifier of a QoS 2 message stays. */
    private void release(Inflight inflight) {
        inflight.state = InflightState.RELEASED;
        outbound.memory().settled(inflight);
        inflight.message = null;
        if (inflight.stored != null) {
            inflight.isReleasing = true;
            inflight.stored.received(() -> released(inflight));
        }
    }

    private void complete(Inflight inflight, boolean isAcknowledged) {
        remove(inflight);
        if (inflight.qos == QoS.AT_LEAST_ONCE) {
            SharedCopies.settled(session(), inflight.share);
        }
        if (inflight.counts) {
            quota++;
        }
        if (isAcknowledged) {
            events().acked(session(), inflight);
        }
        if (resend != null || outbound.hasBacklog()) {
            outbound.drain();
        }
    }

    /** Removes a message from the window and from the inbox. */
    void remove(Inflight inflight) {
        window.remove(inflight);
        if (inflight.ofQueue != null) {
            outbound.queueDeliveries().removed(inflight.ofQueue);
        }
        outbound.memory().settled(inflight);
        if (inflight.stored != null) {
            countDrops(inflight.state == InflightState.RELEASED ? 0 : 1);
            if (window.mayBeLapped(inflight, maxPacketId())) {
                // recovery finds nothing in flight from a repeated identifier on, so QoS 2 waits for this drop
                uncommittedDrops = Character.MAX_VALUE;
            }
            inflight.stored.settle();
        }
    }

    private ClientEvents events() {
        return session().context().clientEvents();
    }
}
