package org.rmqtt.itest.robustness;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.rmqtt.test.support.Await;

/** An MQTT 3.1.1 client that pipelines millions of numbered QoS 1 messages on the topic {@link #TOPIC}. */
final class BulkClient implements AutoCloseable {
    static final String TOPIC = "t";

    /** The broker's {@code max_inflight} must be at least this. */
    static final int WINDOW = 2048;

    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x2002_0000;
    private static final int SESSION_PRESENT = 0x100;
    private static final int PUBLISH = 0x32;
    private static final int DUP = 0x08;
    private static final int PUBACK = 0x4002;
    private static final int PUBLISH_BYTES = 2 + TOPIC.length() + 2 + Long.BYTES;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    BulkClient(int port, String clientId, boolean isClean) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));

        out.write(CONNECT);
        out.write(12 + clientId.length());
        out.writeUTF("MQTT");
        out.write(new byte[] {4, (byte) (isClean ? 2 : 0), 0, 0});
        out.writeUTF(clientId);
        out.flush();
        assertThat(in.readInt()).as("CONNACK").isEqualTo(isClean ? CONNACK : CONNACK | SESSION_PRESENT);
    }

    /** Publishes the numbers from one up to another, exclusive, and returns when all are acknowledged. */
    void publish(int from, int to) throws IOException {
        int sent = from;
        for (int acknowledged = from; acknowledged < to; acknowledged++) {
            if (sent - acknowledged <= WINDOW / 2) {
                for (; sent < Math.min(to, acknowledged + WINDOW); sent++) {
                    out.write(PUBLISH);
                    out.write(PUBLISH_BYTES);
                    out.write(new byte[] {0, (byte) TOPIC.length()});
                    out.write(TOPIC.getBytes(US_ASCII));
                    out.writeShort(sent % 0xFFFF + 1);
                    out.writeLong(sent);
                }
                out.flush();
            }
            if (in.readInt() >>> Short.SIZE != PUBACK) {
                throw new AssertionError("no PUBACK for message " + acknowledged);
            }
        }
    }

    /** Receives and acknowledges so many messages, which must be the numbers from 0 on. */
    void drain(int count) throws IOException {
        for (int expected = 0; expected < count; expected++) {
            int first = in.readUnsignedByte();
            in.skipNBytes(1 + 2 + TOPIC.length());
            int packetId = in.readUnsignedShort();
            long number = in.readLong();
            if ((first & ~DUP) != PUBLISH || number != expected) {
                throw new AssertionError("packet " + first + " with message " + number + " instead of " + expected);
            }

            out.writeShort(PUBACK);
            out.writeShort(packetId);
            if (expected % (WINDOW / 4) == 0) {
                out.flush();
            }
        }
        out.flush();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
