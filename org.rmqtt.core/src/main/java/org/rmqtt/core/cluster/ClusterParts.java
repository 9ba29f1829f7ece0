package org.rmqtt.core.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;

/**
 * What a cluster needs of the broker.
 *
 * @param homes the loop for the session of a client that comes without a connection
 * @param finishClients lets nobody in any more, and waits a moment for the answers to what is under way
 * @param closeClients disconnects all clients
 * @param admitClients undoes {@code finishClients}
 * @param publishers lets the clients not be read for a while
 */
public record ClusterParts(
        ClusterClock env,
        long nodeId,
        List<SessionLoop> loops,
        LogSwitch log,
        Routing routing,
        NodeDelivery nodeDelivery,
        SessionRegistry registry,
        Function<String, LoopContext> homes,
        ObligationRunner obligations,
        RetainedMessages retained,
        DelayedMessages delayed,
        ClusterSide side,
        Counters counters,
        Supplier<CompletableFuture<Void>> finishClients,
        Function<ReasonCode, CompletableFuture<Void>> closeClients,
        Runnable admitClients,
        PublisherHold publishers) {
    /** Makes sessions without a connection. */
    public Function<String, Session> shells() {
        return clientId -> new Session(clientId, homes.apply(clientId), 0);
    }
}
