package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.wire.LastConnectProto;

/** Builds what an operator sees of a session. Called on the session's loop. */
final class ClientViews {
    private ClientViews() {}

    /** Null once the session has ended, and while its first CONNECT on this node is in progress. */
    static @Nullable ClientView of(Session session) {
        if (session.isEnded()) {
            return null;
        }
        ClientInfo client = session.client();
        if (client == null) {
            return ofRestored(session);
        }
        SessionConnection connection = session.connection();
        ConnectionHistory history = session.history();
        ConnectionHistory.Leaving leaving = history.leaving();
        long expirySeconds = leaving == null ? 0 : leaving.expirySeconds();
        Outbound outbound = session.outbound();
        return new ClientView(
                client,
                connection != null,
                history.cleanStart(),
                history.sessionPresent(),
                history.keepAliveSeconds(),
                connection == null ? expirySeconds : connection.sessionExpirySeconds(),
                history.createdMillis(),
                history.connectedMillis(),
                connection == null ? history.disconnectedMillis() : 0,
                connection == null ? history.disconnectedReason() : null,
                subscriptions(session),
                outbound.queued(),
                outbound.maxQueued(),
                outbound.inflight(),
                connection == null ? 0 : client.connection().policy().delivery().maxInflight());
    }

    /** A link's session has notes that only the shared state counts. */
    private static int subscriptions(Session session) {
        ClientRecord record = session.kind().isSiteLink() ? session.record() : null;
        return record == null ? session.subscriptions() - session.rewrites() : record.subscriptionCount();
    }

    /** After a restart or a move, only the shared state knows the client. */
    private static @Nullable ClientView ofRestored(Session session) {
        ClientRecord record = session.record();
        if (record == null || record.isOnline()) {
            return null;
        }
        LastConnectProto last = record.lastConnect().proto();
        Outbound outbound = session.outbound();
        return new ClientView(
                LastConnects.client(session.clientId(), last),
                false,
                last.getCleanStart(),
                last.getSessionPresent(),
                last.getKeepAliveSeconds(),
                record.expirySeconds(),
                session.history().createdMillis(),
                last.getConnectedSeconds() * 1000,
                record.timeMillis() / 1000 * 1000,
                "unknown",
                record.subscriptionCount(),
                outbound.queued(),
                outbound.maxQueued(),
                outbound.inflight(),
                0);
    }
}
