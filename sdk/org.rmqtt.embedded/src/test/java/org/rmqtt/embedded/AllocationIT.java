package org.rmqtt.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the bytes that the broker's threads allocate per operation, from the socket to the socket. The limits are about 10 % above what
 * Java 17 allocates without escape analysis. Raise one only for a cost that is worth its throughput.
 */
class AllocationIT {
    /** The cheapest round counts, which excludes class loading, growing tables, timers and fragmented reads. */
    private static final int ROUNDS = 12;

    /** From Java 25 on, Netty uses Unsafe only with a flag, which {@code rmqttd} sets and the tests do not. */
    private static final int BYTES_WITHOUT_UNSAFE = Runtime.version().feature() >= 25 ? 135 : 0;

    private static final int BROKERS = 8;
    private static final int BATCH = 64;
    private static final int PAYLOAD = 64;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int ACK_BYTES = 4;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Set<Thread> otherThreads = Thread.getAllStackTraces().keySet();
    private final List<Socket> clients = new ArrayList<>();
    private Rmqtt broker = start();
    private int lastFilter;

    /** Does {@link #BATCH} operations, and waits for their results. */
    private interface Round {
        void run() throws IOException;
    }

    private static Rmqtt start() {
        return Rmqtt.builder()
                .listener("tcp", Map.of("max_inflight", 2 * BATCH))
                .start();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        clients.clear();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 200", "1, 1, 375", "0, 20, 450"})
    void aPublishAndItsDeliveries(int qos, int subscribers, long maxBytes) throws IOException {
        List<Socket> receivers = new ArrayList<>();
        for (int i = 0; i < subscribers; i++) {
            Socket receiver = connect();
            exchange(receiver, subscribe(qos, List.of("bench/pair")), ACK_BYTES + 1);
            receivers.add(receiver);
        }
        Socket publisher = connect();
        byte[] messages = batch(i -> publish(qos, i + 1));

        assertAllocatesAtMost(maxBytes, () -> {
            exchange(publisher, messages, qos * BATCH * ACK_BYTES);
            for (Socket receiver : receivers) {
                ByteBuffer received = read(receiver, messages.length);
                if (qos > 0) {
                    int size = messages.length / BATCH;
                    receiver.getOutputStream()
                            .write(batch(i -> pubAck(received.getShort((i + 1) * size - PAYLOAD - 2))));
                    // PINGRESP shows that the broker has processed them
                    exchange(receiver, new byte[] {(byte) 0xC0, 0}, 2);
                }
            }
        });
    }

    @Test
    void aSubscribeWithOneNewFilter() throws IOException {
        assertSubscribingAllocatesAtMost(2250, () -> batch(i -> subscribe(0, newFilters(1))), BATCH * (ACK_BYTES + 1));
    }

    @Test
    void eachNewFilterOfALargeSubscribe() throws IOException {
        assertSubscribingAllocatesAtMost(500, () -> subscribe(0, newFilters(BATCH)), ACK_BYTES + BATCH);
    }

    @Test
    void aConnect() throws IOException {
        assertAllocatesAtMost(11_000, () -> {
            for (int i = 0; i < BATCH; i++) {
                connect();
            }
        });
    }

    /**
     * Repeats the measurement on new brokers. Only the first rounds of each are cheap: after them, segments of the filter tree grow in
     * every round, and the random hash seed decides how many.
     */
    private void assertSubscribingAllocatesAtMost(long maxBytes, Supplier<byte[]> request, int replyBytes)
            throws IOException {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < BROKERS; i++) {
            stop();
            broker = start();
            Socket client = connect();
            least = Math.min(least, cheapest(() -> exchange(client, request.get(), replyBytes)));
        }
        assertWithinLimit(least, maxBytes);
    }

    private void assertAllocatesAtMost(long maxBytes, Round round) throws IOException {
        assertWithinLimit(cheapest(round), maxBytes);
    }

    private long cheapest(Round round) throws IOException {
        round.run();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS; i++) {
            least = Math.min(least, bytesPerOperation(round));
        }
        return least;
    }

    private static void assertWithinLimit(long bytes, long maxBytes) {
        assertThat(bytes).as("allocated bytes per operation").isBetween(1L, maxBytes + BYTES_WITHOUT_UNSAFE);
    }

    private long bytesPerOperation(Round round) throws IOException {
        long[] threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !otherThreads.contains(thread))
                .mapToLong(Thread::threadId)
                .toArray();
        long[] before = allocated(threads);
        round.run();
        long[] after = allocated(threads);
        long bytes = 0;
        for (int i = 0; i < threads.length; i++) {
            // a thread of an earlier broker reports -1 once it has terminated
            bytes += Math.max(0, after[i] - before[i]);
        }
        return bytes / BATCH;
    }

    private long[] allocated(long[] threads) throws IOException {
        // the loop has finished the round when it answers this
        exchange(clients.get(0), new byte[] {(byte) 0xC0, 0}, 2);
        return THREADS.getThreadAllocatedBytes(threads);
    }

    private Socket connect() throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), broker.port());
        clients.add(client);
        client.setSoTimeout(TIMEOUT_MILLIS);
        client.setTcpNoDelay(true);
        ByteBuffer body = string(ByteBuffer.allocate(64), "MQTT").put(new byte[] {4, 2, 0, 0});
        exchange(client, packet(0x10, string(body, "client-" + clients.size())), ACK_BYTES);
        return client;
    }

    private List<String> newFilters(int count) {
        List<String> filters = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            filters.add("filters/" + ++lastFilter + "/+/speed");
        }
        return filters;
    }

    private static void exchange(Socket client, byte[] request, int replyBytes) throws IOException {
        client.getOutputStream().write(request);
        read(client, replyBytes);
    }

    private static ByteBuffer read(Socket client, int bytes) throws IOException {
        byte[] received = client.getInputStream().readNBytes(bytes);
        assertThat(received).hasSize(bytes);
        return ByteBuffer.wrap(received);
    }

    private static byte[] batch(IntFunction<byte[]> packet) {
        ByteBuffer all = ByteBuffer.allocate(BATCH * 128);
        for (int i = 0; i < BATCH; i++) {
            all.put(packet.apply(i));
        }
        return Arrays.copyOf(all.array(), all.position());
    }

    private static byte[] subscribe(int qos, List<String> filters) {
        ByteBuffer body = ByteBuffer.allocate(64 * filters.size()).putShort((short) 1);
        filters.forEach(filter -> string(body, filter).put((byte) qos));
        return packet(0x82, body);
    }

    private static byte[] publish(int qos, int packetId) {
        ByteBuffer body = string(ByteBuffer.allocate(2 * PAYLOAD), "bench/pair");
        if (qos > 0) {
            body.putShort((short) packetId);
        }
        return packet(0x30 | qos << 1, body.put(new byte[PAYLOAD]));
    }

    private static byte[] pubAck(short packetId) {
        return packet(0x40, ByteBuffer.allocate(2).putShort(packetId));
    }

    private static ByteBuffer string(ByteBuffer body, String text) {
        return body.putShort((short) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** The body has less than 16 KB. */
    private static byte[] packet(int header, ByteBuffer body) {
        int length = body.position();
        ByteBuffer packet = ByteBuffer.allocate(length + (length < 128 ? 2 : 3)).put((byte) header);
        if (length < 128) {
            packet.put((byte) length);
        } else {
            packet.put((byte) (length | 0x80)).put((byte) (length >> 7));
        }
        return packet.put(body.flip()).array();
    }
}
