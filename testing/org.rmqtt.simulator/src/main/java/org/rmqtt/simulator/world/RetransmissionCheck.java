package org.rmqtt.simulator.world;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a broker retransmits PUBLISH packets in the order in which it has sent them [MQTT-4.6.0-1], and not at all on a connection
 * whose client makes progress. It sees the packets of one client, including the QoS 2 duplicates that do not reach the application.
 */
final class RetransmissionCheck {
    private final String clientId;
    private final Coverage coverage;

    /** The last packet with each identifier. */
    private final Map<Integer, Arrival> arrivals = new HashMap<>();

    /** For each earlier connection, the last of its packets that the current one has repeated. */
    private final Map<Integer, Arrival> lastRepeated = new HashMap<>();

    private int connection;
    private int position;
    private boolean allowsRetries;

    private record Arrival(String text, int connection, int position) {}

    RetransmissionCheck(String clientId, Coverage coverage) {
        this.clientId = clientId;
        this.coverage = coverage;
    }

    /** The client may leave messages unanswered. */
    void allowRetries() {
        allowsRetries = true;
    }

    void onConnected() {
        connection++;
        lastRepeated.clear();
    }

    /** A packet with QoS 1 or 2 has arrived. */
    void onPublish(int packetId, String text, boolean dup) {
        Arrival original = arrivals.get(packetId);
        if (original != null && dup && original.text().equals(text)) {
            if (original.connection() == connection) {
                if (!allowsRetries) {
                    throw new AssertionError(
                            "needless retry: %s got '%s' twice on one connection".formatted(clientId, text));
                }
                return;
            }
            checkOrder(original);
        } else if (original != null && original.connection() == connection) {
            coverage.add(Coverage.PACKET_ID_WRAP);
        }
        arrivals.put(packetId, new Arrival(text, connection, ++position));
    }

    private void checkOrder(Arrival original) {
        Arrival previous = lastRepeated.put(original.connection(), original);
        if (previous != null) {
            coverage.add(Coverage.RETRANSMISSIONS);
            if (previous.position() > original.position()) {
                throw new AssertionError("retransmission order: %s got '%s' again after '%s'"
                        .formatted(clientId, original.text(), previous.text()));
            }
        }
    }
}
