package org.rmqtt.itest.bridge;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/** Forwards Kafka's protocol, and corrupts the first Produce request, so that the server answers it with a retriable error. */
final class KafkaProxy implements AutoCloseable {
    private static final short PRODUCE = 0;

    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean hasCorrupted = new AtomicBoolean();
    private final ServerSocket listener;

    KafkaProxy(int port, int serverPort) throws IOException {
        listener = new ServerSocket(port, 0, loopback);
        untilClosed(listener, () -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(loopback, serverPort);
                untilClosed(server, () -> forwardRequests(client, server));
                untilClosed(client, () -> server.getInputStream().transferTo(client.getOutputStream()));
            }
        });
    }

    boolean hasCorrupted() {
        return hasCorrupted.get();
    }

    private void untilClosed(Closeable socket, Callable<?> task) {
        threads.execute(() -> {
            try (socket) {
                task.call();
            } catch (Exception closed) {
                // the other side of the connection sees the close
            }
        });
    }

    private Void forwardRequests(Socket client, Socket server) throws IOException {
        DataInputStream in = new DataInputStream(client.getInputStream());
        while (true) {
            int size = in.readInt();
            ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
            in.readFully(frame.array(), Integer.BYTES, size);
            if (frame.getShort(Integer.BYTES) == PRODUCE && hasCorrupted.compareAndSet(false, true)) {
                // with a large record, the middle of the request is covered by the batch's checksum
                frame.put(size / 2, (byte) ~frame.get(size / 2));
            }
            server.getOutputStream().write(frame.array());
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
