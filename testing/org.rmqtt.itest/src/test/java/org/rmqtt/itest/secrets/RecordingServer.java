package org.rmqtt.itest.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Records what the broker sends to a server, and speaks just enough of each protocol to be sent the credentials. It then fails the
 * request, because error messages are the likeliest to disclose them. Only an HTTP request for a path below {@code /ok} succeeds.
 */
final class RecordingServer implements AutoCloseable {
    private static final String NATS_GREETING =
            "INFO {\"server_id\":\"a\",\"auth_required\":true,\"max_payload\":1024}\r\n";
    private static final String POSTGRESQL_PASSWORD_REQUEST = "R\0\0\0\10\0\0\0\3";
    private static final Pattern BASIC = Pattern.compile("Basic ([A-Za-z0-9+/=]+)\r\n");

    private final ServerSocket listener;
    private final boolean isNats;
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    RecordingServer(boolean isNats) {
        this.isNats = isNats;
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "recording-server");
        thread.setDaemon(true);
        thread.start();
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Everything so far, with Basic credentials decoded. */
    String received() {
        return BASIC.matcher(String.join("\n", received))
                .replaceAll(basic ->
                        new String(Base64.getDecoder().decode(basic.group(1)), ISO_8859_1).replaceAll("\\W", " "));
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                start(() -> serve(socket));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.getOutputStream().write((isNats ? NATS_GREETING : "").getBytes(ISO_8859_1));
            StringBuilder text = new StringBuilder();
            byte[] buffer = new byte[1 << 16];
            for (int count = socket.getInputStream().read(buffer);
                    count > 0;
                    count = socket.getInputStream().read(buffer)) {
                String chunk = new String(buffer, 0, count, ISO_8859_1);
                received.add(text.append(chunk).toString());
                if (!socket.isOutputShutdown()) {
                    reply(socket, chunk);
                }
            }
        } catch (IOException e) {
            // the broker has closed the connection
        }
    }

    private static void reply(Socket socket, String chunk) throws IOException {
        if (chunk.contains("\0user\0")) {
            socket.getOutputStream().write(POSTGRESQL_PASSWORD_REQUEST.getBytes(ISO_8859_1));
            return;
        }
        if (chunk.contains(" HTTP/1.1\r\n")) {
            String status = chunk.startsWith("POST /ok") ? "200 OK" : "500 Failed";
            socket.getOutputStream()
                    .write(("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                            .getBytes(ISO_8859_1));
        }
        socket.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
