package org.rmqtt.core.client;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.core.log.ProposalWindow;
import org.rmqtt.core.session.LoopContext;

/** The contexts of all loops; takes in connections. */
public final class LoopContexts implements ConnectionGate {
    private final LoopContext[] all;
    private final LoopConnections[] connections;
    private final ConnectBatcher[] batchers;
    private final ConnectLimits limits;
    private final NodeAccess access;
    private final AdmissionWatch admissions = new AdmissionWatch();
    private final LargeSessionPacer largeSessions = new LargeSessionPacer();
    private final ProposalWindow proposals;
    private final HeldPacketBudget heldPacketBudget;
    private volatile IntPredicate busy = handshakes -> false;

    /** The connections in the order of their loops. */
    public LoopContexts(List<LoopConnections> connections, ConnectLimits limits, NodeAccess access) {
        this.access = access;
        this.all = connections.stream().map(LoopConnections::context).toArray(LoopContext[]::new);
        this.connections = connections.toArray(LoopConnections[]::new);
        this.batchers = Stream.of(all)
                .map(context -> new ConnectBatcher(context.loop(), all.length, context.env()::nanoTime))
                .toArray(ConnectBatcher[]::new);
        this.limits = limits;
        this.heldPacketBudget = new HeldPacketBudget(all[0].env().maxHeapBytes());
        this.proposals = new ProposalWindow(all[0].env().batchLimit(ProposalWindow.CAPACITY));
    }

    @Override
    public ConnectionHandler open(Connection connection) {
        return new ClientConnection(connection, this);
    }

    @Override
    public ThrottleReporter throttleReporter() {
        return all[0].services().throttled();
    }

    /** Sets who decides {@link #isBusy}. */
    public void setBusyCheck(BusyCheck check) {
        busy = check::isBusy;
    }

    @Override
    public boolean isBusy(int handshakes) {
        return busy.test(handshakes);
    }

    LoopContext of(SessionLoop loop) {
        return all[loop.index()];
    }

    LoopConnections connections(SessionLoop loop) {
        return connections[loop.index()];
    }

    ConnectBatcher batcher(SessionLoop loop) {
        return batchers[loop.index()];
    }

    ProposalWindow proposals() {
        return proposals;
    }

    HeldPacketBudget heldPacketBudget() {
        return heldPacketBudget;
    }

    LargeSessionPacer largeSessions() {
        return largeSessions;
    }

    ConnectLimits limits() {
        return limits;
    }

    /** Who may do what. */
    public NodeAccess access() {
        return access;
    }

    /** The outcomes of CONNECT packets. */
    public AdmissionWatch admissions() {
        return admissions;
    }

    /** A client has been accepted on a loop. */
    void admitted(SessionLoop loop) {
        admissions.accepted();
        Arrival now = connections(loop).now();
        for (LoopConnections each : connections) {
            each.admitted(now);
        }
    }
}
