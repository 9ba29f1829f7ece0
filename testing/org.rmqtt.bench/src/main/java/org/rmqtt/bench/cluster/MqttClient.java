package org.rmqtt.bench.cluster;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.rmqtt.bench.load.Packets;

/** A blocking MQTT 3.1.1 client, as much of one as the figures need. One thread reads, one writes. */
final class MqttClient implements AutoCloseable {
    static final int PUBLISH = Packets.PUBLISH;
    static final int PUBACK = Packets.PUBACK;
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A packet as it came: its type and all after the fixed header. */
    record Packet(int type, int flags, byte[] body) {
        String topic() {
            return new String(body, 2, number(0), StandardCharsets.UTF_8);
        }

        int number(int at) {
            return (body[at] & 0xFF) << 8 | body[at + 1] & 0xFF;
        }
    }

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final DataOutputStream out;
    private int lastId;

    /** Opens the connection and sends nothing. */
    MqttClient(int port) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 65_536));
        out = new DataOutputStream(socket.getOutputStream());
    }

    static MqttClient connected(int port, String clientId) throws IOException {
        MqttClient client = new MqttClient(port);
        try {
            client.connect(clientId);
        } catch (IOException e) {
            client.close();
            throw e;
        }
        return client;
    }

    void timeout(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /** CONNECT with a clean session, and its CONNACK. */
    void connect(String clientId) throws IOException {
        connect(clientId, true);
    }

    /** CONNECT and its CONNACK; whether a session was there. */
    boolean connect(String clientId, boolean isClean) throws IOException {
        sendConnect(clientId, isClean);
        return readConnAck();
    }

    void sendConnect(String clientId, boolean isClean) throws IOException {
        send(isClean ? Packets.connect(clientId) : Packets.connectPersistent(clientId));
    }

    /** Whether a session was there. */
    boolean readConnAck() throws IOException {
        Packet answer = read();
        if (answer.type() != Packets.CONNACK || answer.body()[1] != 0) {
            throw new IOException("CONNECT was refused");
        }
        return answer.body()[0] == 1;
    }

    /** Sends SUBSCRIBE with QoS 1. */
    void sendSubscribe(List<String> filters) throws IOException {
        send(Packets.subscribe(nextId(), 1, filters));
    }

    /** SUBSCRIBE and its SUBACK. */
    void subscribe(String... filters) throws IOException {
        sendSubscribe(List.of(filters));
        readSubAck();
    }

    void readSubAck() throws IOException {
        Packet answer = await(Packets.SUBACK);
        for (int i = 2; i < answer.body().length; i++) {
            if (answer.body()[i] < 0) {
                throw new IOException("SUBSCRIBE was refused");
            }
        }
    }

    /** Sends PUBLISH with QoS 1; the payload is the topic. */
    void publish(String topic) throws IOException {
        publish(topic, topic.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends PUBLISH with QoS 1. */
    void publish(String topic, byte[] text) throws IOException {
        send(Packets.publish(nextId(), Packets.QOS_1, topic, text));
    }

    /** Sends PUBLISH with QoS 1 and RETAIN. */
    void retain(String topic, byte[] payload) throws IOException {
        send(Packets.publish(nextId(), Packets.QOS_1 | Packets.RETAIN, topic, payload));
    }

    /** Reads until a packet of a type comes; acknowledges what is published meanwhile. */
    Packet await(int type) throws IOException {
        while (true) {
            Packet packet = read();
            if (packet.type() == PUBLISH && (packet.flags() & 6) == 2) {
                send(Packets.pubAck(packet.number(2 + packet.number(0))));
            }
            if (packet.type() == type) {
                return packet;
            }
        }
    }

    private int nextId() {
        lastId = lastId == Packets.MAX_PACKET_ID ? 1 : lastId + 1;
        return lastId;
    }

    private Packet read() throws IOException {
        int first = in.readUnsignedByte();
        int length = 0;
        int shift = 0;
        int next;
        do {
            next = in.readUnsignedByte();
            length |= (next & 0x7F) << shift;
            shift += 7;
        } while (next > 0x7F);
        byte[] body = new byte[length];
        in.readFully(body);
        return new Packet(first >> 4, first & 15, body);
    }

    private void send(byte[] packet) throws IOException {
        synchronized (out) {
            out.write(packet);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
