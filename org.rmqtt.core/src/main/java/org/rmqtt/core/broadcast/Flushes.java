package org.rmqtt.core.broadcast;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.wire.RequestProto;

/** Lets all nodes that answer empty their queues; sessions that move at the same time share a round. On the thread of the package. */
final class Flushes {
    private final Mesh mesh;
    private CompletableFuture<?> current = CompletableFuture.completedFuture(null);

    /** The round that has not begun yet, or null. */
    private CompletableFuture<Map<Long, List<Long>>> next;

    Flushes(Mesh mesh) {
        this.mesh = mesh;
    }

    /** A round that begins after this call. It gives, for each node that has answered, those that it has not reached. */
    CompletableFuture<Map<Long, List<Long>>> next() {
        if (next == null) {
            next = current.thenComposeAsync(done -> round(), mesh.host.thread());
        }
        return next;
    }

    private CompletableFuture<Map<Long, List<Long>>> round() {
        current = next.exceptionally(failure -> null);
        next = null;
        Map<Long, List<Long>> missed = new HashMap<>();
        return OwnNode.all(mesh.peers()
                        .filter(PeerNode::isQuick)
                        .map(peer -> peer.ask(PeerNode.request(RequestProto.Kind.FLUSH))
                                .thenAccept(answer ->
                                        missed.put(peer.id, answer == null ? null : answer.getUnflushedList()))))
                .thenCombineAsync(
                        mesh.flush(),
                        (done, own) -> {
                            missed.put(mesh.host.id(), own);
                            return missed;
                        },
                        mesh.host.thread());
    }
}
