package org.rmqtt.itest.compare;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * What a seed decides. Any 27 consecutive seeds combine each kind of client with each configuration.
 *
 * @param level the protocol level: 4 for MQTT 3.1.1, or 5
 * @param isPersistent whether sessions outlast their connections
 */
record Workload(
        long seed,
        ClientKind kind,
        Configuration configuration,
        Transport transport,
        Link link,
        int level,
        int qos,
        boolean isPersistent,
        int payloadBytes) {
    private static final List<Integer> PAYLOAD_BYTES = List.of(10, 10, 200, 200, 5000, 70_000);
    private static final int MIN_MESSAGES = 20;

    enum Transport {
        TCP,
        TLS,
        WEBSOCKET
    }

    /** The network between the clients and the broker, and how much a workload sends over it. */
    enum Link {
        FAST(0, Long.MAX_VALUE, 1500, 2_000_000),
        NARROW(10, 250_000, 500, 500_000),
        DISTANT(100, Long.MAX_VALUE, 200, 1_000_000);

        final Duration roundTrip;
        final long bytesPerSecond;
        private final int maxMessages;
        private final int maxBytes;

        Link(int roundTripMillis, long bytesPerSecond, int maxMessages, int maxBytes) {
            this.roundTrip = Duration.ofMillis(roundTripMillis);
            this.bytesPerSecond = bytesPerSecond;
            this.maxMessages = maxMessages;
            this.maxBytes = maxBytes;
        }
    }

    static Workload of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        ClientKind kind = pick(ClientKind.values(), seed);
        return new Workload(
                seed,
                kind,
                pick(Configuration.values(), Math.floorDiv(seed, ClientKind.values().length)),
                pick(Transport.values(), random.nextInt()),
                pick(Link.values(), random.nextInt()),
                random.nextInt(4, 6),
                random.nextInt(kind.minQos, 3),
                random.nextBoolean() || kind.resumesSession(),
                Math.min(kind.maxPayloadBytes, PAYLOAD_BYTES.get(random.nextInt(PAYLOAD_BYTES.size()))));
    }

    private static <T> T pick(T[] values, long number) {
        return values[Math.floorMod(number, values.length)];
    }

    /** As many messages as the link carries in a few seconds. */
    int messages() {
        return Math.max(MIN_MESSAGES, Math.min(link.maxMessages, link.maxBytes / payloadBytes));
    }

    /** The number, padded with spaces. */
    String payload(int number) {
        String digits = Integer.toString(number);
        return digits + " ".repeat(Math.max(0, payloadBytes - digits.length()));
    }

    @Override
    public String toString() {
        return "seed %d: %s, %s, %s, %s, MQTT %s, QoS %d, %s, %d bytes"
                .formatted(
                        seed,
                        kind,
                        configuration,
                        transport,
                        link,
                        level == 5 ? "5.0" : "3.1.1",
                        qos,
                        isPersistent ? "persistent" : "clean",
                        payloadBytes);
    }
}
