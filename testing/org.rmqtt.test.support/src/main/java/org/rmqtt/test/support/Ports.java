package org.rmqtt.test.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * Ports for the servers of tests. Each test JVM reserves a range below the ephemeral ports, so that neither another test nor an outgoing
 * connection uses a port while its server is down.
 */
public final class Ports {
    private static final int FIRST = 20_000;
    private static final int LIMIT = 32_000;
    private static final int RANGE = 750;

    /** Bound to the first port of the range until this JVM exits. */
    private static final ServerSocket RESERVATION = reserveRange();

    private static int next;

    private Ports() {}

    /** A free port. Consecutive calls usually return consecutive ports. */
    public static synchronized int free() {
        for (int attempt = 1; attempt < RANGE; attempt++) {
            try (ServerSocket socket = new ServerSocket()) {
                if (bind(socket, RESERVATION.getLocalPort() + 1 + next++ % (RANGE - 1))) {
                    return socket.getLocalPort();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        throw new IllegalStateException("No free port in the range that starts at " + RESERVATION.getLocalPort());
    }

    private static ServerSocket reserveRange() {
        try {
            for (int port = FIRST; port < LIMIT; port += RANGE) {
                ServerSocket socket = new ServerSocket();
                if (bind(socket, port)) {
                    return socket;
                }
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new IllegalStateException("All port ranges from " + FIRST + " to " + LIMIT + " are reserved");
    }

    @SuppressWarnings("AddressSelection") // a literal has only one address
    private static boolean bind(ServerSocket socket, int port) throws IOException {
        try {
            socket.bind(new InetSocketAddress("127.0.0.1", port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
