package org.rmqtt.core.client;

import java.util.ArrayDeque;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.delivery.Ticket;

/**
 * The acknowledgements to one publisher, in the order in which its messages came [MQTT-4.6.0-2..4]: one that waits for
 * other nodes holds up those behind it. At most as many wait as the client may have under way. Confined to the loop.
 */
final class Acknowledgements {
    private static final int MAX_WAITING = 4096;

    /** What one publisher may put ahead of others in the journal and on the way to replicas. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final int LARGE_BYTES = 16 * 1024;

    private final ClientConnection client;

    private ArrayDeque<Waiting> waiting;
    private long bytes;
    private boolean held;

    private record Waiting(MqttPacket packet, int packetId, Ticket ticket) {
        boolean isReady() {
            return ticket == null || ticket.isDone();
        }
    }

    Acknowledgements(ClientConnection client) {
        this.client = client;
    }

    boolean isEmpty() {
        return waiting == null || waiting.isEmpty();
    }

    /** Whether the acknowledgement of this packet has still to be sent. */
    boolean awaits(int packetId) {
        return waiting != null && waiting.stream().anyMatch(each -> each.packetId() == packetId);
    }

    /** Sends an acknowledgement as soon as its ticket is done and all before it have been sent. */
    void send(MqttPacket packet, int packetId, Ticket ticket) {
        if (ticket == null && isEmpty()) {
            client.connection().send(packet);
            return;
        }
        if (waiting == null) {
            waiting = new ArrayDeque<>();
        }

        waiting.add(new Waiting(packet, packetId, ticket));
        if (ticket != null) {
            ticket.whenDone(this::drain);
        }
        updateHold();
    }

    /**
     * Counts the bytes of a message until its ticket is done. Small messages are bounded by their number. A large one counts for each
     * recipient, because it may be sent to the replica of each.
     */
    void trackBytes(int size, long recipients, Ticket ticket) {
        if (size > MAX_BYTES / MAX_WAITING) {
            long total = size < LARGE_BYTES ? size : size * Math.max(1, recipients);
            bytes += total;
            ticket.whenDone(() -> {
                bytes -= total;
                updateHold();
            });
            updateHold();
        }
    }

    private void drain() {

        while (!waiting.isEmpty() && waiting.peek().isReady()) {
            Waiting next = waiting.poll();
            if (client.isOpen()) {
                client.connection().send(next.packet());
            }
        }
        updateHold();
    }

    private void updateHold() {
        int count = waiting == null ? 0 : waiting.size();
        if (!held && (count >= MAX_WAITING || bytes >= MAX_BYTES)) {
            held = true;
            client.hold(Hold.ACKNOWLEDGEMENT);
            client.context().services().throttled().report(client.client(), ThrottleReason.PUBLISH_VOLUME);
        } else if (held && count < MAX_WAITING / 2 && bytes < MAX_BYTES) {
            held = false;
            client.release(Hold.ACKNOWLEDGEMENT);
        }
    }
}
