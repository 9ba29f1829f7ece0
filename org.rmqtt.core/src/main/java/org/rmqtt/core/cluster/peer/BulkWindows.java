package org.rmqtt.core.cluster.peer;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.state.Command.NodeRef;

/** The {@link BulkWindow} of one loop for each incarnation of another node. Confined to the loop. */
final class BulkWindows {
    private final PeerHub hub;
    private final SessionLoop loop;
    private final Map<NodeRef, BulkWindow> windows = new HashMap<>();

    BulkWindows(PeerHub hub, SessionLoop loop) {
        this.hub = hub;
        this.loop = loop;
    }

    BulkWindow of(long node) {
        NodeRef peer = hub.peer(node);
        if (peer != null) {
            return windows.computeIfAbsent(peer, unused -> create());
        }
        BulkWindow closed = create();
        closed.close();
        return closed;
    }

    private BulkWindow create() {
        return new BulkWindow(
                hub.env(), hub.bulkRate(), (task, nanos) -> loop.schedule(task, nanos, TimeUnit.NANOSECONDS));
    }

    void closeIf(Predicate<NodeRef> hasGone) {
        windows.forEach((peer, window) -> {
            if (hasGone.test(peer)) {
                window.close();
            }
        });
        windows.values().removeIf(BulkWindow::isClosed);
    }
}
