package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.session.ConnectionHistory.Leaving;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command;

/**
 * Ends the connection of a connected client: decides on its will and session expiry, detaches the session, and sends the broker's
 * DISCONNECT. Confined to the session's loop.
 */
final class DisconnectFlow {
    private final ClientConnection client;
    private final InboundFlow inbound;

    /** A DISCONNECT has discarded the will, and may still wait for earlier packets. */
    private boolean isWillDiscarded;

    DisconnectFlow(ClientConnection client, InboundFlow inbound) {
        this.client = client;
        this.inbound = inbound;
    }

    /** The client has sent DISCONNECT, which takes effect after its earlier packets. */
    void onDisconnect(Disconnect packet) {
        long atConnect = client.sessionExpirySeconds();
        long expiry = client.session().kind() == SessionKind.Client.LINK_SESSION
                ? atConnect
                : packet.properties().number(Property.SESSION_EXPIRY_INTERVAL, atConnect);
        if (client.isV5() && atConnect == 0 && expiry != 0) {
            client.onViolation(
                    ReasonCode.PROTOCOL_ERROR,
                    "DISCONNECT sets a Session Expiry Interval, but CONNECT set it to 0 [MQTT5-3.14.2-2]");
            return;
        }
        boolean withWill = packet.reason() != ReasonCode.SUCCESS;
        ClientInfo info = client.client();
        long capped =
                ConnectCheck.capped(expiry, info.version(), info.connection().policy());
        isWillDiscarded = !withWill;
        // the client's next connection may take the session over while earlier packets are held
        client.session().history().setLeaving(new Leaving(capped, withWill));
        inbound.onLastPacket(() -> {
            leave(withWill, capped, packet.reason(), "the client disconnected");
            client.connection().close(null);
        });
    }

    /** The transport has closed; the cause is null if the client has closed it. */
    void onTransportClosed(@Nullable Throwable cause) {
        String why = cause == null ? "the client closed the connection" : "connection lost: " + cause.getMessage();
        inbound.onTransportClosed(() -> leave(true, client.sessionExpirySeconds(), ReasonCode.UNSPECIFIED_ERROR, why));
    }

    /** The client has violated the protocol. */
    void onViolation(ReasonCode reason, String detail) {
        // a DISCONNECT behind the invalid packet does not count
        isWillDiscarded = false;
        disconnect(reason, detail);
    }

    /** The session has detached already, so there is nothing to tell it or the log. */
    void onSessionLost(ReasonCode reason, String detail) {
        client.disconnected(reason, detail);
        closeWith(reason, detail);
    }

    /** The broker disconnects the client, whose session continues. Does nothing unless it is connected. */
    void disconnect(ReasonCode reason, String detail) {
        assert client.connection().loop().isInside();
        if (client.isConnected()) {
            leave(true, client.sessionExpirySeconds(), reason, detail);
            closeWith(reason, detail);
        }
    }

    /** The same, telling the client to use another server, which the reference names unless it is empty. */
    void redirect(String serverReference) {
        assert client.connection().loop().isInside();
        if (client.isConnected()) {
            leave(true, client.sessionExpirySeconds(), ReasonCode.USE_ANOTHER_SERVER, "redirected to another server");
            PropertySet properties = serverReference.isEmpty()
                    ? PropertySet.NONE
                    : PropertySet.builder()
                            .set(Property.SERVER_REFERENCE, serverReference)
                            .build();
            client.connection().close(client.isV5() ? new Disconnect(ReasonCode.USE_ANOTHER_SERVER, properties) : null);
        }
    }

    private void closeWith(ReasonCode reason, String detail) {
        client.connection().close(client.isV5() ? new Disconnect(reason, ClientConnection.reasonString(detail)) : null);
    }

    /** A session that ends with its connection ends when the log says so, since earlier commands of it may be in flight. */
    private void leave(boolean withWill, long expirySeconds, ReasonCode reason, String detail) {
        boolean sendWill = withWill && !isWillDiscarded && !client.review().isWillDenied();
        Session session = client.session();
        LoopContext context = client.context();
        client.completeRoutedPublishes();
        client.disconnected(reason, detail);
        session.detach(detail);
        if (expirySeconds > 0) {
            context.clientEvents().offline(session);
        }
        session.history().setLeaving(new Leaving(expirySeconds, sendWill));
        Command command = new Command.Disconnected(
                context.services().node(),
                session.clientId(),
                session.epoch(),
                expirySeconds,
                sendWill,
                context.env().currentTimeMillis());
        context.services().log().submit(command, ReplyHandler.NONE);
    }
}
