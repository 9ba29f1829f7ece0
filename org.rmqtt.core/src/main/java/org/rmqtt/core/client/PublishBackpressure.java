package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainedMessages;

/** Stops reading from a publisher while the journal, the memory, another loop or another node cannot keep up. On the session's loop. */
final class PublishBackpressure {
    private static final long CONGESTION_POLL_MILLIS = 1;
    private static final long STORAGE_POLL_MILLIS = 100;
    private static final long QUEUE_POLL_MILLIS = 20;
    private static final long MEMORY_POLL_MILLIS = 5;

    /** A publisher waits at most one second for memory, since others may never release it. */
    private static final int MAX_MEMORY_POLLS = 200;

    private PublishBackpressure() {}

    /** Pauses until the journal has space. */
    static void awaitStorage(ClientConnection client) {
        client.hold(Hold.STORAGE);
        pollStorage(client, 0);
    }

    /** Pauses until the journal has space, and for a limited time until memory is free. */
    static void awaitMemory(ClientConnection client) {
        client.hold(Hold.STORAGE);
        pollStorage(client, MAX_MEMORY_POLLS);
    }

    private static void pollStorage(ClientConnection client, int memoryPolls) {
        later(client, memoryPolls > 0 ? MEMORY_POLL_MILLIS : STORAGE_POLL_MILLIS, () -> {
            PersistenceTracker persistence = client.context().delivery().persistence();
            if (persistence.hasRoom() && (memoryPolls == 0 || !persistence.isCrowded())) {
                client.release(Hold.STORAGE);
            } else {
                pollStorage(client, Math.max(0, memoryPolls - 1));
            }
        });
    }

    /** Pauses while retained messages outrun the journal, or while it is full and the message needs space. */
    static void paceRetained(ClientConnection client, boolean needsSpace) {
        pollRetained(client, needsSpace, false);
    }

    private static void pollRetained(ClientConnection client, boolean needsSpace, boolean isPaused) {
        RetainedMessages retained = client.context().services().retained();
        boolean isFull = needsSpace && retained.isUnwritable();
        if (client.isOpen() && (isFull || retained.isBacklogged())) {
            client.hold(Hold.STORAGE);
            later(
                    client,
                    isFull ? STORAGE_POLL_MILLIS : MEMORY_POLL_MILLIS,
                    () -> pollRetained(client, needsSpace, true));
        } else if (isPaused) {
            client.release(Hold.STORAGE);
        }
    }

    /** Pauses until no full queue rejects a topic, and then runs an action; never if the connection ends first. */
    static void awaitQueue(ClientConnection client, String topic, Runnable then) {
        client.hold(Hold.FULL_QUEUE);
        later(client, QUEUE_POLL_MILLIS, () -> {
            if (!client.isOpen()) {
                return;
            }
            if (client.context().delivery().isRejected(topic)) {
                awaitQueue(client, topic, then);
            } else {
                client.release(Hold.FULL_QUEUE);
                then.run();
            }
        });
    }

    /** Pauses until another loop or node has caught up. */
    static void awaitCongestion(ClientConnection client, Congestion congestion, Acknowledgements pending) {
        client.context().counters().add(Counter.HANDOVER_CONGESTED);
        client.hold(Hold.CONGESTION);
        pollCongestion(client, congestion, pending);
    }

    private static void pollCongestion(ClientConnection client, Congestion congestion, Acknowledgements pending) {
        later(client, CONGESTION_POLL_MILLIS, () -> {
            if (congestion.holds(!pending.isEmpty())) {
                pollCongestion(client, congestion, pending);
            } else {
                client.release(Hold.CONGESTION);
            }
        });
    }

    private static void later(ClientConnection client, long millis, Runnable task) {
        client.context().loop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }
}
