package org.rmqtt.core.limits.space;

import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceOwner.Data;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.kind.SessionKind;

/**
 * The two owners of an item.
 *
 * @param account the client's user, or its address if it is anonymous; null if it has neither, as a plug-in
 */
public record Owners(SpaceOwner client, @Nullable SpaceOwner account) {
    /** Of a session. */
    public static Owners of(ClientInfo client) {
        boolean hasAddress = !client.connection().isInner()
                && !client.connection().listener().isEmpty();
        return of(
                Data.SESSIONS,
                client.clientId(),
                client.username(),
                hasAddress ? client.connection().remoteText() : null);
    }

    /** Of a message. */
    public static Owners of(Data data, Origin origin) {
        return of(data, Objects.requireNonNullElse(origin.clientId(), ""), origin.username(), origin.remoteAddress());
    }

    private static Owners of(Data data, String clientId, @Nullable String user, @Nullable String remote) {
        SpaceOwner client = new SpaceOwner(data, SpaceOwner.Type.CLIENT, clientId);
        boolean hasUser = user != null && !user.isEmpty();
        String name = hasUser ? user : remote == null ? null : remote.substring(0, hostLength(remote));
        if (name == null || name.isEmpty() || SessionKind.of(clientId).isInternal()) {
            return new Owners(client, null);
        }
        Tenant tenant = Tenant.of(clientId);
        return new Owners(
                client,
                new SpaceOwner(
                        data,
                        hasUser ? SpaceOwner.Type.USER : SpaceOwner.Type.ADDRESS,
                        tenant == null ? name : tenant.mountClientId(name)));
    }

    private static int hostLength(String remote) {
        int colon = remote.lastIndexOf(':');
        return colon < 0 ? remote.length() : colon;
    }

    /** Whether an owner is one of the two. */
    public boolean contains(SpaceOwner owner) {
        return owner.equals(client) || owner.equals(account);
    }

    /** Stands in for an owner where its name would take too much memory; 0 for none. Similar names collide too often in {@link String#hashCode}. */
    public static int hash(@Nullable SpaceOwner owner) {
        if (owner == null) {
            return 0;
        }
        long hash = owner.type().name().length();
        for (int i = 0; i < owner.name().length(); i++) {
            hash = (hash * 31 + owner.name().charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> Integer.SIZE) | 1;
    }
}
