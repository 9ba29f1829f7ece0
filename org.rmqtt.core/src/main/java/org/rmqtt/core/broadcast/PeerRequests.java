package org.rmqtt.core.broadcast;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.cluster.flow.ProgressClock;
import org.rmqtt.wire.RequestProto;

/** Sends the requests to one node, and decides when they time out. Confined to the thread of the package. */
final class PeerRequests {
    /** About how large a request or a response may be. It must cross a slow link well within {@code node_down_timeout}. */
    static final int CHUNK_BYTES = 128 * 1024;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Mesh mesh;
    private final long node;
    private final BulkWindow window;
    private final ProgressClock progress;

    PeerRequests(Mesh mesh, long node) {
        this.mesh = mesh;
        this.node = node;
        this.progress = new ProgressClock(mesh.host.env());
        this.window = new BulkWindow(mesh.host.env(), mesh.bulkRate, (task, nanos) -> {
            var unused = schedule(task, nanos);
        });
    }

    private Future<?> schedule(Runnable task, long nanos) {
        return mesh.host.thread().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    /** Without a timeout. */
    CompletableFuture<byte[]> send(RequestProto request) {
        long sentNanos = mesh.host.env().nanoTime();
        return mesh.network
                .ask(
                        node,
                        Broadcast.PLUGIN,
                        request.toBuilder()
                                .setConnectionNumber(
                                        mesh.host.connectionNumbers().now())
                                .build()
                                .toByteArray())
                .toCompletableFuture()
                .thenApply(response -> {
                    progress.onProgress(sentNanos);
                    return response;
                });
    }

    /** Fails when no earlier request has been answered for {@code node_down_timeout}, unless the caller keeps waiting. */
    CompletableFuture<byte[]> send(RequestProto request, BooleanSupplier keepsWaiting) {
        CompletableFuture<byte[]> response = send(request);
        watch(response, mesh.host.env().nanoTime(), keepsWaiting);
        return response;
    }

    private void watch(CompletableFuture<byte[]> response, long sentNanos, BooleanSupplier keepsWaiting) {
        long left = mesh.terms().downTimeout().toNanos() - progress.stalledNanos(sentNanos);
        if (left <= 0 && !keepsWaiting.getAsBoolean()) {
            response.completeExceptionally(new TimeoutException());
        } else if (!response.isDone()) {
            Future<?> timer = schedule(() -> watch(response, sentNanos, keepsWaiting), left > 0 ? left : POLL_NANOS);
            var unused = response.whenComplete((bytes, failure) -> timer.cancel(false));
        }
    }

    /** Runs an exchange of about this size when the bulk window has room for it. */
    <T> CompletableFuture<T> paced(int bytes, Supplier<CompletableFuture<T>> exchange) {
        CompletableFuture<Runnable> turn = new CompletableFuture<>();
        window.whenReady(() -> turn.complete(window.onSent(bytes)));
        return turn.thenCompose(
                release -> exchange.get().whenCompleteAsync((result, failure) -> release.run(), mesh.host.thread()));
    }
}
