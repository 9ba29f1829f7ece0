package org.rmqtt.core.broadcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.state.Command;
import org.rmqtt.state.InnerIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a queue holds when its node has become a member of a cluster with a log. It goes on queueing until the other node is one too,
 * and is then emptied over the lanes of that cluster. On the thread of the package.
 */
final class Leftovers {
    private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);
    private static final long LOOK_MILLIS = 20;

    private final OwnNode host;
    private final LoopContexts gate;
    private final long peer;
    private final BooleanSupplier isWanted;
    private final Runnable whenJoined;
    private final String clientId;

    Leftovers(OwnNode host, LoopContexts gate, long peer, BooleanSupplier isWanted, Runnable whenJoined) {
        this.whenJoined = whenJoined;
        this.host = host;
        this.gate = gate;
        this.peer = peer;
        this.isWanted = isWanted;
        clientId = InnerIds.link(host.id(), peer);
    }

    void look() {
        if (!isWanted.getAsBoolean() || host.cluster().stateMachine().client(clientId) == null) {
            return;
        }
        if (host.cluster().hasJoined(peer)) {
            whenJoined.run();
            host.client(clientId).thenAccept(this::empty);
        } else {
            later();
        }
    }

    private void later() {
        host.thread().schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void empty(Command.Import queue) {
        Duration age = Duration.ofSeconds(queue.expirySeconds());
        PeerLink link = new PeerLink(
                host,
                gate,
                peer,
                new Broadcast.Terms("", age, false, Integer.MAX_VALUE, queue.maxQueue(), Long.MAX_VALUE, age),
                this::carry);
        link.opened()
                .thenCompose(open -> link.change(List.of(), OwnNode.filters(queue)))
                .thenCompose(quiet -> {
                    link.flow(true);
                    return link.flush();
                })
                .thenAccept(isEmpty -> {
                    if (isEmpty) {
                        link.end();
                        LOG.info("Delivered the remaining broadcast cluster backlog to node {}", peer);
                    } else {
                        link.release();
                        later();
                    }
                });
    }

    /** One frame at a time; on the loop of the link. */
    private boolean carry(PeerLink link, PeerLink.Frame frame, boolean isOldest) {
        if (!isWanted.getAsBoolean() || !host.cluster().hasJoined(peer)) {
            link.release();
            return false;
        }
        if (!isOldest) {
            return false;
        }
        LoopDelivery delivery = host.nodeDelivery().on(link.loop());
        PeerHub hub = host.cluster().hub();
        Ticket ticket = Ticket.relayed();
        ticket.add();
        ticket.whenDone(() -> link.acknowledge(frame.number, false));
        for (PeerLink.Item item : frame.items) {
            if (item.group() == 0) {
                hub.lanes(link.loop()).forward(item.message(), peer, hub.applied(), ticket, true);
            } else {
                Inflow.toGroup(host, delivery, item.message(), item.group(), ticket);
            }
        }
        Inflow.settleBehindLoops(host, delivery, ticket);
        return true;
    }
}
