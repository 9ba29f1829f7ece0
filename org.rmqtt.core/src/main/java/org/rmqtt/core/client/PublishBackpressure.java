package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.DrainReserves;

/**
 * Stops reading from a publisher while the journal, the memory, another loop or another node cannot keep up. A publisher may first
 * exceed the limit by a small allowance, so a light one is not paused for the load of others. Confined to the session's loop.
 */
final class PublishBackpressure {
    static final long CONGESTION_POLL_MILLIS = 1;
    static final long STORAGE_POLL_MILLIS = 5;

    private static final long QUEUE_POLL_MILLIS = 20;

    /** Others may never release the memory. */
    private static final long MAX_MEMORY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int ALLOWANCE_BYTES = 32 * 1024;
    private static final int MIN_MESSAGE_BYTES = 1024;

    /** A publisher that has exceeded its allowance gets none for this long, which leaves the loop's reserve to others. */
    private static final long PENALTY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientConnection client;
    private final LoopConnections loop;
    private int borrowed;
    private long penaltyEndNanos;

    PublishBackpressure(ClientConnection client, LoopConnections loop) {
        this.client = client;
        this.loop = loop;
        this.penaltyEndNanos = client.context().env().nanoTime();
    }

    /** Waits until the journal has space. */
    void awaitStorage(Message message) {
        PersistenceTracker persistence = client.context().delivery().persistence();
        awaitJournal(message, persistence.isUnwritable(), () -> !persistence.hasRoom());
    }

    /** Waits until the journal has space, and for a limited time until memory is free. */
    void awaitMemory(Message message) {
        PersistenceTracker persistence = client.context().delivery().persistence();
        Environment env = client.context().env();
        long since = env.nanoTime();
        awaitJournal(
                message,
                false,
                () -> !persistence.hasRoom()
                        || (persistence.isCrowded() && env.nanoTime() - since < MAX_MEMORY_WAIT_NANOS));
    }

    /** Waits while retained messages outrun the journal, or while it is full and the message needs space. */
    void paceRetained(Message message, boolean needsSpace) {
        RetainedMessages retained = client.context().services().retained();
        boolean isFull = needsSpace && retained.isUnwritable();
        if (isFull || retained.isBacklogged()) {
            awaitJournal(message, isFull, () -> (needsSpace && retained.isUnwritable()) || retained.isBacklogged());
        }
    }

    private void awaitJournal(Message message, boolean isFull, BooleanSupplier isCongested) {
        // what it sends next is checked again, so this message stands in for it
        BooleanSupplier mustWait = () -> isCongested.getAsBoolean() && !drainsFullStorage(message);
        if (isFull ? !drainsFullStorage(message) : !borrow(Weight.of(message), loop.storageWaits(), isCongested)) {
            pause(Hold.STORAGE, loop.storageWaits(), mustWait);
        }
    }

    private boolean drainsFullStorage(Message message) {
        return message.qos() != QoS.AT_MOST_ONCE
                && client.context().delivery().persistence().isUnwritable()
                && DrainReserves.check(client.session(), message, true) != DrainReserves.Verdict.BACKPRESSURE;
    }

    /** Waits until another loop or node has caught up. The allowance covers less than a round of steps. */
    void awaitCongestion(Message message, long steps, Congestion congestion, Acknowledgements pending) {
        BooleanSupplier isCongested = () -> congestion.holds(!pending.isEmpty());
        long stepsAsBytes =
                steps * ALLOWANCE_BYTES / client.context().delivery().budget().roundSteps();
        if (stepsAsBytes >= ALLOWANCE_BYTES
                || !borrow(Math.max(Weight.of(message), (int) stepsAsBytes), loop.congestionWaits(), isCongested)) {
            client.context().counters().add(Counter.HANDOVER_CONGESTED);
            pause(Hold.CONGESTION, loop.congestionWaits(), isCongested);
        }
    }

    /** Pauses until this node has the routes of its cluster, and then runs an action; never if the connection ends first. */
    void awaitRoutes(Runnable then) {
        ClusterSide cluster = client.context().services().cluster();
        client.hold(Hold.FULL_QUEUE);
        loop.storageWaits()
                .await(
                        // after a rejoin, the client's earlier messages must first reach the sessions that have moved
                        () -> client.isOpen() && (!cluster.hasAllRoutes() || client.isHeld(Hold.RETURN)), () -> {
                            if (client.isOpen()) {
                                client.release(Hold.FULL_QUEUE);
                                then.run();
                            }
                        });
    }

    /** Pauses until no full queue or node rejects a message, and then runs an action; never if the connection ends first. */
    void awaitCapacity(BooleanSupplier isRejected, Runnable then) {
        client.hold(Hold.FULL_QUEUE);
        client.context()
                .loop()
                .schedule(() -> pollCapacity(isRejected, then), QUEUE_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void pollCapacity(BooleanSupplier isRejected, Runnable then) {
        if (!client.isOpen()) {
            return;
        }
        if (isRejected.getAsBoolean()) {
            awaitCapacity(isRejected, then);
        } else {
            client.release(Hold.FULL_QUEUE);
            then.run();
        }
    }

    private boolean borrow(int size, BackpressureWaits waits, BooleanSupplier isCongested) {
        long now = client.context().env().nanoTime();
        if (now - penaltyEndNanos < 0) {
            return false;
        }
        int bytes = Math.max(MIN_MESSAGE_BYTES, size);
        if (borrowed + bytes > ALLOWANCE_BYTES) {
            penaltyEndNanos = now + PENALTY_NANOS;
            client.context().services().throttled().report(client.client(), ThrottleReason.PUBLISH_VOLUME);
            return false;
        }
        boolean isLent = waits.lend(bytes, isCongested, () -> borrowed -= bytes);
        borrowed += isLent ? bytes : 0;
        return isLent;
    }

    private void pause(Hold reason, BackpressureWaits waits, BooleanSupplier isCongested) {
        client.hold(reason);
        waits.await(() -> client.isOpen() && isCongested.getAsBoolean(), () -> client.release(reason));
    }
}
