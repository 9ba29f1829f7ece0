package org.rmqtt.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Queue;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.embedded.Rmqtt;

/**
 * A blocking MQTT 5.0 client for tests, with a clean session and QoS 1. Each method waits for the broker's response and
 * returns its reason code, so that a test needs no callback and no sleep.
 *
 * <pre>{@code
 * try (Rmqtt broker = Rmqtt.builder().with(plugin).start();
 *         TestClient client = new TestClient(broker)) {
 *     assertEquals(ReasonCode.SUCCESS, client.connect("sensor"));
 *     assertEquals(ReasonCode.NOT_AUTHORIZED, client.publish("admin/reset", "now"));
 * }
 * }</pre>
 *
 * <p>A method throws {@link UncheckedIOException} if the broker closes the connection, or is silent for 60 seconds. Not
 * thread-safe.
 */
public final class TestClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int CONNECT = 1;
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBSCRIBE = 8;
    private static final int SUBACK = 9;
    private static final int DISCONNECT = 14;

    /** Only one request is in flight at a time, so all can use the same identifier. */
    private static final int PACKET_ID = 1;

    /** Of the messages that arrived while a response was awaited. */
    private static final int MAX_QUEUED_MESSAGES = 10_000;

    private static final int MAX_QUEUED_BYTES = 64 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private final Queue<Received> queued = new ArrayDeque<>();
    private long queuedBytes;

    /**
     * A message from the broker.
     *
     * @param topic its topic name
     * @param payload its payload
     * @param retain its RETAIN flag
     */
    public record Received(String topic, byte[] payload, boolean retain) {
        /** The payload as UTF-8. */
        public String text() {
            return new String(payload, UTF_8);
        }

        private int size() {
            return topic.length() + payload.length;
        }
    }

    /** Opens a TCP connection to the broker. Call {@code connect} next. */
    public TestClient(Rmqtt broker) {
        URI uri = URI.create(broker.uri());
        try {
            socket = new Socket(uri.getHost(), uri.getPort());
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            throw failure("Connecting to " + uri, e);
        }
    }

    /** Connects anonymously, and returns the reason code of CONNACK. */
    public ReasonCode connect(String clientId) {
        return connect(connectPacket(0, clientId));
    }

    /** Connects with a user name and a password, and returns the reason code of CONNACK. */
    public ReasonCode connect(String clientId, String username, String password) {
        return connect(connectPacket(0xC0, clientId).string(username).string(password));
    }

    private static PacketBuilder connectPacket(int credentialFlags, String clientId) {
        int cleanStart = 0x02;
        int keepAliveSeconds = 3600;
        return new PacketBuilder(CONNECT, 0)
                .string("MQTT")
                .oneByte(5)
                .oneByte(credentialFlags | cleanStart)
                .twoBytes(keepAliveSeconds)
                .noProperties()
                .string(clientId);
    }

    private ReasonCode connect(PacketBuilder connect) {
        try {
            DataInputStream connAck = request(connect, CONNACK);
            connAck.skipNBytes(1);
            return reasonCode(connAck);
        } catch (IOException e) {
            throw failure("CONNECT", e);
        }
    }

    /** Subscribes, and returns the reason code of SUBACK: {@link ReasonCode#GRANTED_QOS_1} on success. */
    public ReasonCode subscribe(String filter) {
        PacketBuilder subscribe = new PacketBuilder(SUBSCRIBE, 0b0010)
                .twoBytes(PACKET_ID)
                .noProperties()
                .string(filter)
                .oneByte(1);
        try {
            DataInputStream subAck = request(subscribe, SUBACK);
            subAck.skipNBytes(2);
            subAck.skipNBytes(variableByteInteger(subAck));
            return reasonCode(subAck);
        } catch (IOException e) {
            throw failure("SUBSCRIBE to " + filter, e);
        }
    }

    /** Publishes a string as UTF-8 without RETAIN, and returns the reason code of PUBACK. */
    public ReasonCode publish(String topic, String payload) {
        return publish(topic, payload.getBytes(UTF_8), false);
    }

    /** Publishes, and returns the reason code of PUBACK. */
    public ReasonCode publish(String topic, byte[] payload, boolean retain) {
        PacketBuilder publish = new PacketBuilder(PUBLISH, retain ? 0b0011 : 0b0010)
                .string(topic)
                .twoBytes(PACKET_ID)
                .noProperties()
                .payload(payload);
        try {
            DataInputStream pubAck = request(publish, PUBACK);
            pubAck.skipNBytes(2);
            return reasonCode(pubAck);
        } catch (IOException e) {
            throw failure("PUBLISH to " + topic, e);
        }
    }

    /**
     * Waits for the next message. To prove that a message is not delivered, publish another one after it and expect that.
     */
    public Received receive() {
        try {
            while (queued.isEmpty()) {
                read(PUBLISH);
            }
        } catch (IOException e) {
            throw failure("Waiting for a message", e);
        }
        Received message = queued.remove();
        queuedBytes -= message.size();
        return message;
    }

    /** Closes the connection. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw failure("Closing the connection", e);
        }
    }

    private DataInputStream request(PacketBuilder packet, int responseType) throws IOException {
        socket.getOutputStream().write(packet.build());
        DataInputStream response = null;
        while (response == null) {
            response = read(responseType);
        }
        return response;
    }

    /** Reads one packet and returns its body, or null if it was a message, which is queued. */
    private DataInputStream read(int expectedType) throws IOException {
        int firstByte = in.read();
        if (firstByte < 0) {
            throw new IOException("the broker closed the connection");
        }
        byte[] bytes = new byte[variableByteInteger(in)];
        in.readFully(bytes);
        DataInputStream body = new DataInputStream(new ByteArrayInputStream(bytes));
        int type = firstByte >> 4;
        if (type == PUBLISH) {
            queue(firstByte, body);
            return null;
        }
        if (type == DISCONNECT) {
            throw new IOException("the broker sent DISCONNECT with " + reasonCode(body));
        }
        if (type != expectedType) {
            throw new IOException("the broker sent an unexpected packet of type " + type);
        }
        return body;
    }

    private void queue(int firstByte, DataInputStream publish) throws IOException {
        if (queued.size() >= MAX_QUEUED_MESSAGES || queuedBytes >= MAX_QUEUED_BYTES) {
            throw new IOException(queued.size() + " messages are queued; call receive()");
        }
        String topic = new String(publish.readNBytes(publish.readUnsignedShort()), UTF_8);
        if ((firstByte & 0b0110) != 0) {
            PacketBuilder pubAck = new PacketBuilder(PUBACK, 0).twoBytes(publish.readUnsignedShort());
            socket.getOutputStream().write(pubAck.build());
        }
        publish.skipNBytes(variableByteInteger(publish));
        Received message = new Received(topic, publish.readAllBytes(), (firstByte & 1) != 0);
        queued.add(message);
        queuedBytes += message.size();
    }

    /** PUBACK and DISCONNECT may omit the code for success. */
    private static ReasonCode reasonCode(DataInputStream body) throws IOException {
        return ReasonCode.of(Math.max(0, body.read()));
    }

    private static int variableByteInteger(DataInputStream in) throws IOException {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            int digit = in.readUnsignedByte();
            value |= (digit & 0x7F) << shift;
            if (digit < 0x80) {
                return value;
            }
        }
    }

    private static UncheckedIOException failure(String action, IOException cause) {
        return new UncheckedIOException(action + " failed: " + cause.getMessage(), cause);
    }
}
