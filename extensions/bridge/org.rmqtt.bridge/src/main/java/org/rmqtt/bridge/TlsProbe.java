package org.rmqtt.bridge;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.bridge.settings.ServerUrl;

/** Finds out whether a server that does not answer a plaintext connection speaks TLS. Confined to the thread that opens the link. */
final class TlsProbe {
    private static final int TIMEOUT_MILLIS = 1000;
    private static final long VALID_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int ALERT = 0x15;
    private static final int HANDSHAKE = 0x16;
    private static final int VERSION = 3;

    /** The server that the result is for; null if there is none. */
    private @Nullable ServerUrl probed;

    private boolean speaksTls;
    private long probedNanos;

    /** A server that accepts the connection is probed at most once in five minutes. */
    boolean speaksTls(ServerUrl server, int defaultPort) {
        if (server.equals(probed) && System.nanoTime() - probedNanos < VALID_NANOS) {
            return speaksTls;
        }
        probed = null;
        try (SocketChannel channel = HostConnector.connect(
                HostConnector.addresses(server.host(), server.port(defaultPort)), Duration.ofMillis(TIMEOUT_MILLIS))) {
            Socket socket = channel.socket();
            speaksTls = false;
            probed = server;
            probedNanos = System.nanoTime();
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(clientHello());
            byte[] header = socket.getInputStream().readNBytes(2);
            speaksTls = header.length == 2 && (header[0] == ALERT || header[0] == HANDSHAKE) && header[1] == VERSION;
            return speaksTls;
        } catch (IOException | NoSuchAlgorithmException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static byte[] clientHello() throws IOException, NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }
}
