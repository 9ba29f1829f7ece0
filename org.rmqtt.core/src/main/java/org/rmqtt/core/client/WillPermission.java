package org.rmqtt.core.client;

import java.util.function.Consumer;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionNotes;
import org.rmqtt.core.session.WillAuthorization;
import org.rmqtt.state.Subscription;

/**
 * The permission of one connection to publish its will. It outlives the connection, because the rules may change during the Will Delay.
 * While the client is connected, a denial is noted in the shared state, for the node that publishes the will after a failure.
 * Confined to the session's loop.
 */
final class WillPermission implements WillAuthorization {
    private final Session session;
    private final NodeAccess nodeAccess;
    private final Authorization.Request request;

    /** The topic as it is stored, which may be mounted or delayed. */
    private final String storedTopic;

    /** The version of the authorizers that have given the verdict. */
    private int version;

    private boolean isDenied;

    /** For a will that this version of the authorizers has allowed. */
    WillPermission(Session session, NodeAccess nodeAccess, Authorization.Request request, Will will, int version) {
        this.session = session;
        this.nodeAccess = nodeAccess;
        this.request = request;
        this.storedTopic = will.topic();
        this.version = version;
    }

    boolean isDenied() {
        return isDenied;
    }

    /** Records a new verdict for the connected client. */
    void reviewed(ClientConnection client, boolean isAllowed, int newVersion) {
        version = newVersion;
        if (isAllowed && isDenied) {
            isDenied = false;
            SessionNotes.remove(session, Subscription.DENIED_WILL, () -> client.isOpen() && !isDenied);
        } else if (!isAllowed && !isDenied) {
            isDenied = true;
            SessionNotes.add(
                    session,
                    Subscription.DENIED_WILL,
                    Subscription.deniedWillId(storedTopic),
                    () -> client.isOpen() && isDenied);
        }
    }

    /** Asks the authorizers only if they have changed. If they cannot decide, the last verdict stands. */
    @Override
    public void authorize(Will will, Consumer<Boolean> isAllowed) {
        int current = session.context().services().hooks().authorizers().version();
        if (!will.topic().equals(storedTopic)) {
            isAllowed.accept(true);
            return;
        }
        if (isDenied || version == current) {
            isAllowed.accept(!isDenied);
            return;
        }
        Authorization authorization = nodeAccess.authorization(session.loop(), session.client());
        Consumer<Permission> decided = permission -> {
            authorization.close();
            if (permission.isCertain() && permission.allowed()) {
                version = current;
            }
            isAllowed.accept(permission.allowed() || !permission.isCertain());
        };
        Permission permission = authorization.decide(request, decided);
        if (permission != null) {
            decided.accept(permission);
        }
    }
}
