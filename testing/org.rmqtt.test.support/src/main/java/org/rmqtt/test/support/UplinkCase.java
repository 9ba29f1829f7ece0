package org.rmqtt.test.support;

import java.util.SplittableRandom;

/**
 * A generated link and backlog for an MQTT bridge, with the bounds that the manual states. The simulation and the test with sockets share it.
 *
 * @param hasRejection whether the server rejects one more message, in the middle of the backlog
 */
public record UplinkCase(
        long seed, int kbit, int roundTripMillis, boolean isV5, int qos, int payloadBytes, boolean hasRejection) {
    /** The server's Receive Maximum: Mosquitto's default. */
    public static final int RECEIVE_MAXIMUM = 20;

    public static final double MAX_TRAFFIC = 1.2;
    public static final double MIN_UTILIZATION = 0.7;

    private static final int QOS2_WINDOW_OF_MQTT3 = 16;
    private static final int MAX_INFLIGHT = 4096;

    /** An MQTT 3 server rejects by disconnecting, and the bridge needs this many round trips to be sure of the message. */
    private static final int ROUND_TRIPS_PER_REJECTION = 40;

    /** Draws a case. */
    public static UplinkCase of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int kbit = any(random, 32, 32, 64, 128, 512);
        int qos = random.nextInt(3);
        return new UplinkCase(
                seed,
                kbit,
                any(random, 20, 100, 600, 3000, 3000),
                random.nextBoolean(),
                qos,
                any(random, 2 * kbit, 2000, 30_000, 600_000),
                qos > 0 && random.nextInt(3) == 0);
    }

    private static int any(SplittableRandom random, int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** The size of the backlog: about two minutes of work. */
    public int messages() {
        return Math.max(hasRejection ? 2 : 1, (int) (120 * messagesPerSecond()));
    }

    /** About the size of a PUBLISH with a short topic, and of its PUBREL. MQTT 5.0 adds the property against loops. */
    private int packetBytes() {
        return payloadBytes + 12 + 3 * qos + (isV5 ? 40 : 0);
    }

    /** What the link or the window allows, whichever is less. */
    private double messagesPerSecond() {
        int window = isV5 ? RECEIVE_MAXIMUM : qos == 2 ? QOS2_WINDOW_OF_MQTT3 : MAX_INFLIGHT;
        double ofLink = kbit * 125.0 / packetBytes();
        return qos == 0 ? ofLink : Math.min(ofLink, 1000.0 * window / (qos * roundTripMillis));
    }

    /** The bytes that were sent, as a multiple of the backlog. */
    public double traffic(long bytes) {
        return (double) bytes / messages() / packetBytes();
    }

    /** The share of the possible throughput, given the time from the connect to the last message. */
    public double utilization(double seconds) {
        return messages() / messagesPerSecond() / seconds;
    }

    /** The time that the bound on the utilization leaves out. */
    public double reconnectSeconds() {
        return hasRejection && !isV5 ? ROUND_TRIPS_PER_REJECTION * roundTripMillis / 1000.0 : 0;
    }
}
