package org.rmqtt.core.client;

import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.connection.ConnectionPolicy.SessionTakeover;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.session.SessionFetcher;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.Ownership;
import org.rmqtt.wire.LastConnectProto;

/**
 * Applies {@code session_takeover} to one CONNECT. Its first claim asks the log to refuse it if another identity owns the session. That
 * changes nothing, and brings this node's state up to date. Only then are the session's subscriptions authorized, and a second claim takes
 * it over. Confined to the connection's loop.
 */
final class OwnerCheck {
    private static final String FOREIGN = "the client id belongs to another identity";
    private static final Refusal REFUSED = new Refusal(ReasonCode.NOT_AUTHORIZED, FOREIGN);
    private static final Refusal NOT_AUTHORIZED = new Refusal(
            ReasonCode.NOT_AUTHORIZED, FOREIGN + ", and this client is not authorized for all of its subscriptions");
    private static final Refusal HAS_P2P =
            new Refusal(ReasonCode.NOT_AUTHORIZED, FOREIGN + ", and only that one may receive its p2p messages");
    private static final Refusal CHANGING =
            new Refusal(ReasonCode.SERVER_BUSY, FOREIGN + ", whose session changed during CONNECT");

    /** The owner may subscribe or reconnect during each check. */
    private static final int MAX_CHECKS = 3;

    private final ConnectFlow flow;
    private final ClientConnection client;
    private final ClientInfo info;
    private final long identity;

    /** The user name before an authenticator has replaced it. */
    private final @Nullable String connectUsername;

    private int checks;

    /** The session for whose subscriptions the client is authorized. */
    private @Nullable Version authorized;

    private record Version(long epoch, long routesIndex) {
        Version(ClientRecord record) {
            this(record.epoch(), record.routesIndex());
        }
    }

    OwnerCheck(ConnectFlow flow, ClientConnection client, ClientInfo info, @Nullable String connectUsername) {
        this.flow = flow;
        this.client = client;
        this.info = info;
        this.connectUsername = connectUsername;
        this.identity = info.connection().isInner() ? 0 : SessionIdentity.of(info);
    }

    private SessionTakeover policy() {
        return info.connection().policy().access().sessionTakeover();
    }

    private @Nullable ClientRecord record() {
        return client.context().delivery().routing().client(info.clientId());
    }

    /** For a claim that is submitted now. The log refuses it if another one comes in between. */
    Claimant claimant() {
        if (info.connection().isInner()) {
            return Claimant.NONE;
        }
        ClientRecord record = record();
        if (record != null && isUnverifiedOwner(record.ownership(), record.lastConnect())) {
            // the stored identity stays, so that the owner is also recognized after a rollback
            return flow.resumes() ? Claimant.NONE : new Claimant(identity, Claimant.Takeover.INHERIT);
        }
        if (policy() == SessionTakeover.ANY) {
            return new Claimant(identity, Claimant.Takeover.SHARE);
        }
        boolean mayInherit = record != null && authorized != null && authorized.equals(new Version(record));
        return new Claimant(identity, mayInherit ? Claimant.Takeover.INHERIT : Claimant.Takeover.REFUSE);
    }

    /**
     * Earlier releases have derived the owner from the user name of CONNECT, verified or not. The same name on the same listener resumes such
     * a session, until a client with a verified identity has connected to it.
     */
    private boolean isUnverifiedOwner(Ownership ownership, LastConnect lastConnect) {
        if (!isForeign(ownership) || !lastConnect.isKnown()) {
            return false;
        }
        LastConnectProto last = lastConnect.proto();
        return !last.getOwnerVerified()
                && last.getListener().equals(info.connection().listener())
                && ownership.holder() == SessionIdentity.withUsername(info, connectUsername);
    }

    private boolean isForeign(Ownership ownership) {
        return ownership.holder() != 0 && ownership.holder() != identity;
    }

    /** The log has refused the claim. Runs {@code claimAgain} if the client may take the session over, and refuses it otherwise. */
    void onOtherIdentity(LargeSessionPacer pacer, Runnable claimAgain) {
        if (refusesAnyTakeover()) {
            return;
        }
        if (++checks > MAX_CHECKS) {
            flow.refuse(CHANGING);
            return;
        }
        pacer.pace(client, info, true, () -> {
            ClientRecord record = record();
            Version checked = record == null ? null : new Version(record);
            SubscriptionCheck.run(client, check -> {
                if (passes(check)) {
                    authorized = checked;
                    flow.inherits(check);
                    claimAgain.run();
                }
            });
        });
    }

    /** In a broadcast cluster, fetching a session disconnects its client, so the other node's session is checked first. */
    void checkOtherNodes(SessionFetcher fetcher, Runnable then) {
        if (policy() == SessionTakeover.ANY) {
            then.run();
            return;
        }
        PluginAnswers.orNow(
                client.connection().loop(), fetcher.describe(info.clientId()), session -> onDescribed(session, then));
    }

    private void onDescribed(Optional<Command.Import> described, Runnable then) {
        if (flow.isClosed()) {
            return;
        }
        Command.Import session = described.orElse(null);
        if (session == null
                || !isForeign(session.ownership())
                || isUnverifiedOwner(session.ownership(), session.lastConnect())) {
            then.run();
        } else if (!refusesAnyTakeover()) {
            SubscriptionCheck.run(client, subscriptionsOf(session), check -> {
                if (passes(check)) {
                    then.run();
                }
            });
        }
    }

    private static List<RouteView> subscriptionsOf(Command.Import session) {
        return session.filters().stream()
                .map(each -> new RouteView(
                        each.filter().filter(),
                        each.filter().text(),
                        session.clientId(),
                        session.origin().id(),
                        session.online(),
                        each.options()))
                .toList();
    }

    /** Refuses the client if no subscription matters. With p2p messaging, each session has an implicit one that only its owner may have. */
    private boolean refusesAnyTakeover() {
        if (policy() == SessionTakeover.REFUSE) {
            flow.refuse(REFUSED);
            return true;
        }
        if (!client.context().services().hooks().addressings().isEmpty()) {
            flow.refuse(HAS_P2P);
            return true;
        }
        return false;
    }

    /** Refuses the client unless it is authorized for all subscriptions. */
    private boolean passes(SubscriptionCheck check) {
        Refusal refusal = check.allowsAll() ? null : NOT_AUTHORIZED;
        if (refusal == null && !check.isCertain()) {
            refusal = SubscriptionCheck.UNAVAILABLE;
        }
        if (refusal != null) {
            flow.refuse(refusal);
        }
        return refusal == null;
    }
}
