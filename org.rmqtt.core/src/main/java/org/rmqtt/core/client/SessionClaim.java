package org.rmqtt.core.client;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.log.ProposalWindow;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.session.ConnectionHistory;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the client id of one CONNECT in the log, finds or creates its session, and moves the connection to that session's loop. A granted
 * claim is final: if the connection closes meanwhile, the session goes offline. Confined to the connection's loop.
 */
final class SessionClaim {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectFlow.class);

    static final Refusal LOG_UNAVAILABLE =
            new Refusal(ReasonCode.SERVER_UNAVAILABLE, "the broker cannot accept the session now");
    static final Refusal LEFT_BEHIND = new Refusal(
            ReasonCode.SERVER_UNAVAILABLE, "the session belongs to the cluster that this node has just left");
    private static final Refusal SUPERSEDED =
            new Refusal(ReasonCode.SERVER_BUSY, "superseded by a newer connection with the same client id");

    private final ConnectFlow flow;
    private final ClientConnection client;
    private final Connection connection;
    private final LoopContexts contexts;
    private final Arrival arrival;

    /** See {@link Command.Claim#seenIndex}. */
    private long seenIndex;

    /** The generation of the log that the claim was last submitted to. */
    private volatile int generation;

    /** Of the state budget, while the claim is in flight. */
    private long reservedBytes;

    /** Set while the claim waits for its turn. */
    private ProposalWindow.@Nullable Permit awaited;

    private CommandReply.@Nullable Claimed granted;
    private @Nullable Session session;
    private boolean wasLeftBehind;
    private boolean isRetry;
    private boolean awaitsRecovery;
    private boolean isOnProbation;

    /** Created when the CONNECT arrives. */
    SessionClaim(ConnectFlow flow, ClientConnection client, LoopContexts contexts) {
        this.flow = flow;
        this.client = client;
        this.connection = client.connection();
        this.contexts = contexts;
        this.arrival = contexts.connections(connection.loop()).arrival();
        this.seenIndex = arrival.appliedIndex();
    }

    /** Whether the client resumes a session that has stayed in a cluster which this node has left. */
    boolean checkLeftBehind() {
        wasLeftBehind = services().cluster().isLeftBehind(flow.name());
        return flow.resumes() && wasLeftBehind && services().registry().get(flow.name()) == null;
    }

    boolean isGranted() {
        return granted != null;
    }

    private boolean isLeftBehindMeanwhile() {
        return flow.resumes() && !wasLeftBehind && services().cluster().isLeftBehind(flow.name());
    }

    /** A transfer in a broadcast cluster claims the session itself. However long it has taken, that is no newer connection. */
    void onFetched(long startNanos) {
        if (!arrival.isStale(startNanos)) {
            seenIndex = services().cluster().appliedIndex();
        }
    }

    /** Submits the claim in its turn. The reservation in the state budget is released with the reply. */
    void submit(ClientInfo info, long reserved) {
        reservedBytes = reserved;
        if (granted != null) {
            resubmit();
            return;
        }
        Command.Claim claim = flow.claimCommand(fence());
        ProposalWindow.Permit permit = contexts.proposals()
                .permit(client.context().delivery().routing().costOf(claim));
        if (permit.acquire(info, () -> connection.loop().execute(this::onTurn))) {
            propose(claim, permit::release);
        } else {
            awaited = permit;
        }
    }

    private void onTurn() {
        ProposalWindow.Permit permit = awaited;
        if (flow.isClosed() || connection.isAbandoned()) {
            cancel();
            connection.close(null);
        } else if (permit != null) {
            awaited = null;
            propose(flow.claimCommand(fence()), permit::release);
        }
    }

    private void cancel() {
        if (awaited != null) {
            awaited.release();
            awaited = null;
            releaseReservation();
        }
    }

    private void releaseReservation() {
        client.memory().state().release(reservedBytes);
        reservedBytes = 0;
    }

    /** A claim that has had its turn is not queued again: it may have taken effect, and then must not be cancelled. */
    private void resubmit() {
        propose(flow.claimCommand(fence()), () -> {});
    }

    private void propose(Command.Claim claim, Runnable applied) {
        SessionLoop loop = connection.loop();
        services().log().submit(claim, new ReplyHandler() {
            @Override
            public void onReply(CommandReply reply) {
                loop.execute(() -> onClaimReply(reply));
                applied.run();
            }

            @Override
            public void onApplied() {
                applied.run();
            }

            // a claim that has waited for the next log is valid there, and must not be made twice
            @Override
            public void onSubmitted(int itsGeneration) {
                generation = itsGeneration;
            }

            @Override
            public boolean isWithdrawn() {
                return isLeftBehindMeanwhile();
            }
        });
    }

    /** A client that has closed its connection overrides no other claim: no claim has an index as low as 1. */
    private long fence() {
        if (connection.info().isInner()) {
            return 0;
        }
        return granted == null && connection.isAbandoned() ? 1 : seenIndex;
    }

    private void onClaimReply(CommandReply reply) {
        releaseReservation();
        Reason refusal = reply instanceof CommandReply.Refused refused ? refused.reason() : null;
        if (reply instanceof CommandReply.Claimed claim) {
            granted = claim;
            seenIndex = claim.epoch();
            // the will of the previous connection is published before CONNACK, MQTT 5.0 section 3.1.4
            services()
                    .wills()
                    .whenPublished(
                            flow.name(),
                            claim.epoch(),
                            connection.loop(),
                            services().cluster().handoverMillis(),
                            this::findSession);
        } else if (refusal == Reason.NODE_NOT_UP && !isRetry) {
            // this node has lost its place in the cluster, and has closed the log until it has another one
            isRetry = true;
            resubmit();
        } else if (refusal == Reason.OTHER_IDENTITY) {
            flow.onOtherIdentity();
        } else if (refusal == Reason.CONTESTED) {
            onContested();
        } else if (isLeftBehindMeanwhile()) {
            flow.refuse(LEFT_BEHIND);
        } else {
            LOG.atWarn()
                    .addKeyValue(ClientConnection.CLIENT_ID, flow.name())
                    .log("Failed to claim the session of client {} at {}: {}", flow.name(), client.remote(), reply);
            flow.refuse(LOG_UNAVAILABLE);
        }
    }

    /** Another connection has claimed the client id meanwhile. This one takes over only if its client is surely still waiting. */
    private void onContested() {
        Arrival now = contexts.connections(connection.loop()).now();
        if (flow.isClosed() || connection.isAbandoned() || arrival.isStale(now.nanos())) {
            flow.refuse(SUPERSEDED);
        } else {
            seenIndex = now.appliedIndex();
            resubmit();
        }
    }

    /** Finds or creates the session of the claim, and moves to its loop. */
    @SuppressWarnings("ReferenceEquality")
    private void findSession() {
        CommandReply.Claimed claim = Objects.requireNonNull(granted);
        SessionRegistry registry = services().registry();
        Session existing = claim.sessionPresent() ? registry.get(flow.name()) : null;
        if (existing == null
                && claim.epoch() >= BrokerState.FIRST_STANDALONE_INDEX
                && services().node().incarnation() < BrokerState.FIRST_STANDALONE_INDEX) {
            // the node has joined a cluster, which has imported the standalone claim without a session;
            // a session with that epoch would outrank all later claims
            flow.refuseIfWillImported();
            resubmit();
            return;
        }
        boolean isOfLogBefore =
                existing == null && claim.sessionPresent() && services().log().generation() != generation;
        if (isOfLogBefore || services().cluster().inboxes().hasMoved(flow.name(), claim.epoch())) {
            // an empty session here would be a second one
            flow.refuse(new Refusal(ReasonCode.SERVER_BUSY, "the session moved to another node during CONNECT"));
            return;
        }
        Session claimed;
        if (existing == null) {
            Session fresh = new Session(flow.name(), client.context(), claim.epoch());
            Session displaced = registry.replace(fresh);
            if (displaced == fresh) {
                flow.refuse(SUPERSEDED);
                return;
            }
            if (displaced != null) {
                String why = "the session was replaced by a clean start";
                // its own loop would report that after the events of the new session
                services().presence().terminated(displaced, why);
                displaced.loop().execute(() -> displaced.end(ReasonCode.SESSION_TAKEN_OVER, why));
            }
            // checked only now: the applier ends a session that has lost its claim only if it finds it in the registry
            if (services().log().generation() == generation
                    && services().cluster().inboxes().isDisowned(flow.name())) {
                fresh.discard();
                flow.refuse(SUPERSEDED);
                return;
            }
            claimed = fresh;
        } else {
            claimed = existing;
        }
        session = claimed;
        if (claimed.loop() == connection.loop()) {
            attach();
        } else if (flow.isClosed()) {
            claimed.loop().execute(this::attach);
        } else {
            connection.moveTo(claimed.loop(), this::attach);
        }
    }

    /** On the session's loop. */
    private void attach() {
        CommandReply.Claimed claim = Objects.requireNonNull(granted);
        Session claimed = Objects.requireNonNull(session);
        isOnProbation = false;
        client.moved();
        if (claimed.epoch() > claim.epoch()) {
            flow.refuse(SUPERSEDED);
            return;
        }
        if (claimed.isEnded()) {
            // the claim resumes a session that began after this one and has not taken its place yet
            if (flow.isClosed()) {
                abandon(flow.expirySeconds());
            } else {
                findSession();
            }
            return;
        }
        if (isLeftBehindMeanwhile()) {
            // the node has left its cluster meanwhile: an empty session here would replace the real one on rejoining
            abandon(0);
            if (!claimed.isOnline()) {
                claimed.discard();
            }
            flow.refuse(LEFT_BEHIND);
            return;
        }
        if (services().log().generation() != generation) {
            // the log was exchanged while the claim was on its way
            if (Math.max(claim.epoch(), services().node().incarnation()) < BrokerState.FIRST_STANDALONE_INDEX) {
                // the node was declared down meanwhile, and the cluster has published the will
                flow.dropWill();
            }
            flow.admit();
            return;
        }
        claimed.takeOver(claim.epoch());
        if (claimed.residence().isRecovering()) {
            awaitRecovery(claimed);
            return;
        }
        SiteAdmission site = flow.site();
        if (site != null) {
            site.onClaimed(claimed);
        }
        if (flow.isClosed()) {
            abandon(flow.expirySeconds());
            return;
        }
        long probationMillis = site == null ? 0 : site.takeProbation().toMillis();
        if (probationMillis > 0) {
            isOnProbation = true;
            connection.loop().schedule(() -> endProbation(claim.epoch()), probationMillis, TimeUnit.MILLISECONDS);
            return;
        }
        if (flow.hasWill() && client.context().delivery().routing().isSuperseded(flow.name(), claim.epoch())) {
            // the will may have been published already, and no message of the connection may follow it
            abandon(flow.expirySeconds());
            flow.refuse(SUPERSEDED);
            return;
        }
        flow.accept(claimed, claim);
    }

    private void endProbation(long epoch) {
        if (isOnProbation && client.context().delivery().routing().isSuperseded(flow.name(), epoch)) {
            flow.refuse(SUPERSEDED);
        } else if (isOnProbation) {
            attach();
        }
    }

    /** Another node still sends the session. A connection that cannot wait leaves it offline. */
    private void awaitRecovery(Session claimed) {
        if (awaitsRecovery) {
            return;
        }
        awaitsRecovery = true;
        claimed.whenRecovered(() -> {
            if (awaitsRecovery) {
                awaitsRecovery = false;
                attach();
            }
        });
        connection
                .loop()
                .schedule(this::onRecoveryTimeout, services().cluster().handoverMillis(), TimeUnit.MILLISECONDS);
    }

    private void onRecoveryTimeout() {
        if (awaitsRecovery) {
            awaitsRecovery = false;
            abandon(flow.expirySeconds());
            flow.refuse(new Refusal(ReasonCode.SERVER_BUSY, "session transfer from another node timed out"));
        }
    }

    /** Marks the claimed session as offline, without a connection ever having been attached. */
    void abandon(long expiry) {
        long epoch = Objects.requireNonNull(granted).epoch();
        if (Objects.requireNonNull(session).epoch() == epoch) {
            session.history().setLeaving(new ConnectionHistory.Leaving(expiry, false));
        }
        long now = client.context().env().currentTimeMillis();
        services()
                .log()
                .submit(
                        new Command.Disconnected(services().node(), flow.name(), epoch, expiry, false, now),
                        ReplyHandler.NONE);
    }

    /** The connection has closed before CONNACK. */
    void onClosed() {
        cancel();
        if (session != null) {
            attach();
        }
    }

    private SessionServices services() {
        return client.context().services();
    }
}
