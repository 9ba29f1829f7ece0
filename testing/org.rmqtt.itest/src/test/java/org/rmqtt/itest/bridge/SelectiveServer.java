package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** An MQTT 3.1.1 server with a persistent session that acknowledges all messages but one. Packets must be shorter than 128 bytes. */
final class SelectiveServer implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int MAX_IGNORED = 20;
    private static final int CONNECT = 1;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int PUBREC = 5;
    private static final int PUBREL = 6;
    private static final int PUBCOMP = 7;

    final List<String> accepted = new ArrayList<>();
    final List<Integer> ignoredIds = new ArrayList<>();
    private final ServerSocket server;
    private final String ignored;
    private Socket socket;

    SelectiveServer(ServerSocket server, String ignored) throws IOException {
        this.server = server;
        this.ignored = ignored;
        server.setSoTimeout(TIMEOUT_MILLIS);
    }

    void serveUntil(BooleanSupplier isDone) throws IOException {
        while (!isDone.getAsBoolean()) {
            assertThat(ignoredIds).hasSizeLessThan(MAX_IGNORED);
            if (socket == null) {
                socket = server.accept();
                socket.setSoTimeout(TIMEOUT_MILLIS);
            }
            try {
                servePacket();
            } catch (SocketException e) {
                close();
            }
        }
    }

    private void servePacket() throws IOException {
        InputStream in = socket.getInputStream();
        int header = in.read();
        if (header < 0) {
            close();
            return;
        }
        ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.read()));
        switch (header >> 4) {
            case CONNECT ->
                socket.getOutputStream().write(new byte[] {0x20, 2, (byte) (accepted.isEmpty() ? 0 : 1), 0});
            case PUBLISH -> published((header >> 1) & 3, body);
            case PUBREL -> answer(PUBCOMP, body.getShort());
            default -> {}
        }
    }

    private void published(int qos, ByteBuffer body) throws IOException {
        int id = body.position(Short.BYTES + body.getShort(0)).getShort();
        String payload = ISO_8859_1.decode(body).toString();
        if (payload.equals(ignored)) {
            ignoredIds.add(id);
            if (qos == 2 && ignoredIds.size() == 1) {
                // the late reply to a repeated PUBREL of the identifier's previous message acknowledges nothing
                answer(PUBCOMP, id);
            }
        } else {
            accepted.add(payload);
            answer(qos == 1 ? PUBACK : PUBREC, id);
        }
    }

    private void answer(int type, int id) throws IOException {
        socket.getOutputStream().write(new byte[] {(byte) (type << 4), 2, (byte) (id >> 8), (byte) id});
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
