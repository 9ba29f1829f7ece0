package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.delivery.PacedTasks;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.metrics.Counter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flow control for the packets of a connected client. They take effect in order: during a {@link Hold}, its next request and everything
 * behind that wait in {@link HeldPackets}. Only pings overtake. Confined to the session's loop.
 *
 * <p>Timeouts count the loop's ticks, one per second, so a pause of the process does not expire them.
 */
final class InboundFlow {
    private static final Logger LOG = LoggerFactory.getLogger(InboundFlow.class);

    /** These limit reading itself. No packet of the client could end them. */
    private static final int PAUSES_SOCKET = Hold.bits(Hold.BUDGET, Hold.BYTE_RATE, Hold.UNWRITABLE);

    /** These end by themselves, so they have no timeout. */
    private static final int PACING = Hold.bits(Hold.BUDGET, Hold.BYTE_RATE, Hold.PUBLISH_RATE);

    /** A request has not taken effect yet. */
    private static final int UNDECIDED =
            Hold.bits(Hold.ANSWER, Hold.AUTO_SUBSCRIPTION, Hold.COMMANDS, Hold.FILTERS, Hold.FULL_QUEUE);

    /** A will could overtake the client's messages. */
    private static final int DELAYS_WILL = Hold.bits(Hold.COPIES, Hold.RETURN);

    /** These last until somebody consumes, which may never happen. */
    private static final int INDEFINITE = Hold.bits(Hold.FULL_QUEUE, Hold.STORAGE, Hold.UNWRITABLE);

    /** Clients use PINGRESP to learn that their earlier packets are processed, so it does not overtake a short hold. */
    private static final long PING_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The weight of the packets that are answered while the connection is unwritable. */
    private static final int MAX_UNWRITABLE_BYTES = 32 << 10;

    /** A site that waits for its subscribers may not read for long, while it has a window of messages to send and then only pings. */
    private static final int LINK_REPLY_BYTES = 4;

    /** At least one full second. */
    private static final int STALL_TICKS = 2;

    /** A subscription may wait for a quorum, or for a full disk that the client's later packets would drain. */
    private static final int SUBACK_TICKS = 3;

    private static final int GRACE_TICKS = 5;
    private static final int TIMEOUT_TICKS = 30;

    private enum State {
        READING,
        /** No more packets can be held, so the socket is not read. */
        FULL,
        /** The client's last packet waits for its earlier ones. */
        ENDING,
        /** The client has closed the connection without DISCONNECT, which waits for its messages. */
        LOST,
        CLOSED
    }

    private final ClientConnection client;
    private State state = State.READING;
    private int holds;

    /** Null while nothing waits. */
    private @Nullable HeldPackets held;

    /** Ends the connection; set in ENDING and LOST. */
    private @Nullable Runnable end;

    /** When the unanswered PINGREQ is due, if there is one. */
    private long pingDueNanos;

    private boolean hasPing;
    private boolean hasPingTimer;

    /** In FULL, the size of the next packet; 0 if it is unknown. */
    private int nextSize;

    private int unwritableBytes;
    private int stalledTicks;
    private int ticksInState;
    private boolean isPaused;
    private boolean isScheduled;

    /** The client can receive nothing any more. The transport may still have packets of it. */
    private boolean isBroken;

    private boolean wasHeld;

    InboundFlow(ClientConnection client) {
        this.client = client;
    }

    // ---- holds

    boolean has(Hold reason) {
        return (holds & reason.bit()) != 0;
    }

    void hold(Hold reason) {
        holds |= reason.bit();
        wasHeld = true;
        updateSocket();
    }

    /** Held packets follow in a later task, so the caller can first finish the one that has waited. */
    void release(Hold reason) {
        if (!has(reason)) {
            return;
        }
        holds &= ~reason.bit();
        if ((holds & ~PACING) == 0) {
            stalledTicks = 0;
        }
        if (held != null && !isScheduled) {
            isScheduled = true;
            client.context().loop().execute(this::proceed);
        }
        updateSocket();
    }

    /** Whether the client's packets may be unread. */
    boolean isPaused() {
        return isPaused;
    }

    /** Whether the client's silence says nothing about the client. */
    boolean suspendsKeepAlive() {
        return state != State.READING || (isPaused && !has(Hold.UNWRITABLE));
    }

    /** Whether messages may have been waiting since the last call, for something that ends without a consumer. */
    boolean pollBacklog() {
        boolean hasBacklog = wasHeld || isPaused || (held != null && held.publishes() > 0);
        wasHeld = false;
        return hasBacklog && state != State.CLOSED && (holds & INDEFINITE) == 0 && stalledTicks < STALL_TICKS;
    }

    private void updateSocket() {
        if (state == State.CLOSED || client.isTransportClosed()) {
            return;
        }
        boolean pauses = state != State.READING
                || (holds & PAUSES_SOCKET) != 0
                // it holds all clients at once, and usually for a few round trips
                || (has(Hold.RETURN) && stalledTicks < STALL_TICKS)
                || (holds != 0 && isInner());
        if (pauses) {
            isPaused = true;
            client.connection().pauseReading();
        } else if (isPaused) {
            isPaused = false;
            client.resumeReading();
        }
    }

    /** A plug-in's connection has a queue of its own. */
    private boolean isInner() {
        return client.connection().info().isInner();
    }

    private void moveTo(State next) {
        assert state != State.CLOSED;
        state = next;
        ticksInState = 0;
        updateSocket();
    }

    // ---- packets

    void onPacket(MqttPacket packet) {
        if ((held == null && isUnblocked(packet)) || isInner()) {
            process(packet);
        } else {
            onPacketWhileHeld(packet);
        }
    }

    /** Whether the packet whose turn has come may be processed. */
    private boolean isUnblocked(MqttPacket next) {
        if (holds == 0 && next instanceof Publish) {
            client.subscribes().beforePublish();
        }
        return holds == 0;
    }

    private void process(MqttPacket packet) {
        client.process(packet);
        if ((holds & UNDECIDED) != 0 && packet instanceof Publish publish && state != State.CLOSED) {
            held().setUndecided(publish);
            if (has(Hold.FULL_QUEUE)) {
                checkMemory();
            }
        }
        if (!client.connection().isWritable()) {
            limitReplies(packet);
        }
    }

    private HeldPackets held() {
        if (held == null) {
            held = new HeldPackets(client.heldPacketBudget());
        }
        return held;
    }

    private void onPacketWhileHeld(MqttPacket packet) {
        HeldPackets queue = held();
        queue.reserve(0);
        if (packet instanceof Disconnect
                || (queue.isEmpty() && isDueAcknowledgement(packet))
                || isOfOtherDirection(packet)) {
            process(packet);
            return;
        }
        client.charge(Steps.PACKET, ThrottleReason.PACKET_FLOOD);
        if (packet instanceof PingReq) {
            delayPing();
        } else {
            queue.add(packet);
            client.session().outbound().inflightMessages().onHeld(packet);
            pauseUnlessRoom(0);
            checkMemory();
        }
    }

    /** The two directions of a link have separate queues, so what it acknowledges does not depend on what it has published. */
    private boolean isOfOtherDirection(MqttPacket packet) {
        return client.link() != null
                && (packet instanceof PubAck || packet instanceof PubRec || packet instanceof PubComp);
    }

    /** An acknowledgement waits for earlier packets, but not for a hold. */
    private boolean isDueAcknowledgement(MqttPacket packet) {
        return !held().hasUndecided()
                && (packet instanceof PubAck
                        || packet instanceof PubRec
                        || packet instanceof PubRel
                        || packet instanceof PubComp);
    }

    /** A packet has begun to arrive. If it cannot be held, its rest stays in the socket. */
    void onLargePacket(int size) {
        if ((holds != 0 || held != null) && state == State.READING) {
            pauseUnlessRoom(size);
            held().reserve(state == State.READING ? size : 0);
        }
    }

    private boolean hasRoom(int size) {
        return held().hasRoom(size, has(Hold.FULL_QUEUE) || stalledTicks >= STALL_TICKS);
    }

    private void pauseUnlessRoom(int size) {
        if (!hasRoom(size)) {
            nextSize = size;
            moveTo(State.FULL);
        }
    }

    private void checkMemory() {
        if (held().isOverdrawn()) {
            disconnect("not enough memory to hold its packets during backpressure");
        }
    }

    private void delayPing() {
        answerPing();
        hasPing = true;
        pingDueNanos = client.context().env().nanoTime() + PING_DELAY_NANOS;
        if (!hasPingTimer) {
            answerPingWhenDue();
        }
    }

    private void answerPingWhenDue() {
        long left = pingDueNanos - client.context().env().nanoTime();
        hasPingTimer = hasPing && left > 0;
        if (hasPingTimer) {
            client.context().loop().schedule(this::answerPingWhenDue, left, TimeUnit.NANOSECONDS);
        } else {
            answerPing();
        }
    }

    private void answerPing() {
        if (hasPing) {
            hasPing = false;
            process(PingReq.INSTANCE);
        }
    }

    /** Bounds the output of a client that sends and does not read. */
    private void limitReplies(MqttPacket packet) {
        if (!(packet instanceof PubAck || packet instanceof PubComp) && !isBroken) {
            long bytes = client.link() == null ? Weight.ofPacket(packet) : LINK_REPLY_BYTES;
            unwritableBytes = (int) Math.min(MAX_UNWRITABLE_BYTES, unwritableBytes + bytes);
            if (unwritableBytes == MAX_UNWRITABLE_BYTES) {
                hold(Hold.UNWRITABLE);
            }
        }
    }

    /** The client has read its replies. That counts even if a backlog of messages fills the connection again at once. */
    void onWritable() {
        unwritableBytes = 0;
        release(Hold.UNWRITABLE);
    }

    private void proceed() {
        isScheduled = false;
        try {
            processHeld();
        } catch (RuntimeException e) {
            LOG.error("Client {} at {} was disconnected after an internal error", client.name(), client.remote(), e);
            client.disconnects().disconnect(ReasonCode.UNSPECIFIED_ERROR, "internal error");
        }
    }

    /** The work budget ends the loop, with a hold. */
    private void processHeld() {
        HeldPackets queue = held;
        if (queue == null) {
            return;
        }
        if ((holds & UNDECIDED) == 0) {
            queue.setUndecided(null);
        }
        client.detectPause();
        while (!queue.isEmpty()
                && state != State.CLOSED
                && (isUnblocked(queue.first()) || (!has(Hold.BUDGET) && isDueAcknowledgement(queue.first())))) {
            MqttPacket packet = queue.remove();
            if (client.connection() instanceof HeldPacketObserver observer) {
                observer.onDequeued(packet);
            }
            process(packet);
        }
        if (queue.isEmpty() && (holds & UNDECIDED) == 0) {
            answerPing();
        }
        if (state == State.ENDING || state == State.LOST) {
            endIfDrained();
        } else if ((state == State.READING || state == State.FULL) && holds == 0) {
            queue.close();
            held = null;
            moveTo(State.READING);
        } else if (state == State.FULL && hasRoom(nextSize)) {
            moveTo(State.READING);
        }
    }

    // ---- the end of the connection

    /** The client has sent DISCONNECT or an invalid packet. The action ends the connection, after the earlier requests. */
    void onLastPacket(Runnable action) {
        endAfterHeld(State.ENDING, action);
    }

    /** Replies are discarded from now on, so they hold up nothing. */
    void onBroken() {
        isBroken = true;
        onWritable();
    }

    /** The transport has closed. The action ends the connection, unless the client's last packet does. */
    void onTransportClosed(Runnable action) {
        onBroken();
        endAfterHeld(State.LOST, action);
    }

    private void endAfterHeld(State ending, Runnable action) {
        if ((holds == 0 && held == null) || isInner()) {
            action.run();
        } else if (end == null) {
            end = action;
            moveTo(ending);
            endIfDrained();
        }
    }

    private void endIfDrained() {
        HeldPackets queue = held();
        // a lost connection does not wait for a decision about its subscriptions
        boolean hasRequests =
                (holds & UNDECIDED) == 0 ? !queue.isEmpty() : state != State.LOST || queue.publishes() > 0;
        if (!hasRequests && (holds & DELAYS_WILL) == 0) {
            finish();
        }
    }

    private boolean isOverdue() {
        return stalledTicks >= ((holds & INDEFINITE) != 0 ? GRACE_TICKS : TIMEOUT_TICKS);
    }

    private void finish() {
        answerPing();
        if (end != null) {
            end.run();
        } else {
            client.disconnects().disconnect(ReasonCode.UNSPECIFIED_ERROR, "connection lost during backpressure");
        }
    }

    /** The connection has ended. No message that is discarded here has been acknowledged, and no acknowledgement has counted. */
    void close() {
        state = State.CLOSED;
        end = null;
        hasPing = false;
        if (held != null) {
            // a message that waits for a plug-in is still published
            if (!has(Hold.FULL_QUEUE)) {
                held.setUndecided(null);
            }
            client.context().counters().add(Counter.BACKPRESSURE_DISCARDED, held.publishes());
            held.close();
            held = null;
            if (client.connection() instanceof HeldPacketObserver observer) {
                observer.onDetached();
            }
        }
    }

    private void disconnect(String detail) {
        client.context().counters().add(Counter.BACKPRESSURE_DISCONNECTED);
        client.expel(ReasonCode.QUOTA_EXCEEDED, detail);
    }

    // ---- timeouts

    /** Once a second; {@code keepAliveNanos} is how long the client may be silent, or 0. */
    void tick(long keepAliveNanos) {
        if (holds == 0 && held == null) {
            return;
        }
        stalledTicks = (holds & ~PACING) != 0 ? stalledTicks + 1 : 0;
        ticksInState++;
        if (stalledTicks >= SUBACK_TICKS) {
            release(Hold.SUBACK);
        }
        if ((end != null || isBroken) && isOverdue()) {
            // the connections of a whole fleet may be due at once
            PacedTasks paced = client.context().delivery().paced();
            client.context().loop().execute(() -> paced.execute(client.client(), this::finish));
        } else if (state == State.FULL) {
            tickFull(keepAliveNanos);
        } else {
            updateSocket();
        }
    }

    private void tickFull(long keepAliveNanos) {
        int ticks = Math.min(stalledTicks, ticksInState);
        if (hasRoom(nextSize)) {
            moveTo(State.READING);
        } else if (client.link() != null && has(Hold.FULL_QUEUE)) {
            // that wait has its own timeout, and its heartbeats detect a close
            ticksInState = 0;
        } else if (ticks >= TIMEOUT_TICKS && keepAliveNanos > 0 && TimeUnit.SECONDS.toNanos(ticks) > keepAliveNanos) {
            disconnect("backpressure timeout: its packets were blocked for longer than its Keep Alive");
        } else if (ticks > 0 && ticks % GRACE_TICKS == 0 && client.connection().isWritable()) {
            // a FIN cannot pass unread data, but a closed socket answers any packet with a reset
            client.connection().send(PingResp.INSTANCE);
        }
    }
}
