package org.rmqtt.cluster.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.cluster.grpc.Node.settings;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.Ports;

/** A large frame fills the link, so that probes get no answer. */
@Tag("long")
class SlowLinkTest {
    private static final int BUFFER_BYTES = 16 * 1024;
    /** They take longer than the interval and the deadline of a probe together. */
    private static final int PROGRESS_REPORTS = 45;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(16);
    private final Semaphore buffers = new Semaphore(0);
    private volatile CompletableFuture<Void> wide = CompletableFuture.completedFuture(null);

    private Void proxy(ServerSocket server, int port) throws IOException {
        while (!server.isClosed()) {
            Socket client = server.accept();
            Socket target = new Socket(InetAddress.getLoopbackAddress(), port);
            var unusedUp = threads.submit(() -> forward(client, target));
            var unusedDown = threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
        }
        return null;
    }

    /** While the link is narrow, the connection that has carried much data trickles, and the others stall. */
    private Void forward(Socket from, Socket to) throws Exception {
        try (from;
                to) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long total = 0;
            for (int read = 0; read >= 0; read = from.getInputStream().read(buffer)) {
                total += read;
                if (total < BUFFER_BYTES) {
                    wide.get();
                } else if (!wide.isDone()) {
                    buffers.acquire();
                }
                to.getOutputStream().write(buffer, 0, read);
            }
        }
        return null;
    }

    @Test
    void bothEndsSeeProgressAndTheLaneStaysOpen() throws IOException {
        String first = "127.0.0.1:" + Ports.free();
        int port = Ports.free();
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                Node two = new Node(settings(2, Map.of(1L, first, 2L, "127.0.0.1:" + port)));
                Node one = new Node(settings(1, Map.of(1L, first, 2L, "127.0.0.1:" + server.getLocalPort())))) {
            var unused = threads.submit(() -> proxy(server, port));
            until("the lane is open", () -> one.network.send(2, 0, new byte[BUFFER_BYTES]));
            until("the first frame has arrived", () -> two.frames.size() == 1);

            wide = new CompletableFuture<>();
            assertThat(one.network.send(2, 0, new byte[16 << 20])).isTrue();
            var unusedClock = threads.scheduleWithFixedDelay(buffers::release, 0, 50, TimeUnit.MILLISECONDS);
            until(
                    "progress is reported",
                    () -> one.sendProgress.get() >= PROGRESS_REPORTS || one.events.contains("lost 2/0"));
            wide.complete(null);

            assertThat(one.events).doesNotContain("lost 2/0");
            assertThat(two.receiveProgress).hasPositiveValue();
            until("the large frame has arrived", () -> two.frames.size() == 2);
        } finally {
            threads.shutdownNow();
        }
    }
}
