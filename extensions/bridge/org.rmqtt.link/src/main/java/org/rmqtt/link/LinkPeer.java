package org.rmqtt.link;

import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;

/**
 * An authenticated connection of a dialing side.
 *
 * @param client has its mounted client id
 * @param grant does not change while the connection lasts, apart from keys that the connection does not depend on
 */
record LinkPeer(ClientInfo client, Connect connect, Table grant) {

    String name() {
        return grant.text("name");
    }

    boolean isControl() {
        return GrantGate.isControl(Tenant.localView(client).clientId());
    }

    /** The mounted client id of the link's data connection. */
    String sessionId() {
        String id = client.clientId();
        Tenant tenant = Tenant.of(id);
        String local = LinkIds.PREFIX + name();
        return tenant == null ? local : tenant.mountClientId(local);
    }

    TopicMapping mapping() {
        return new TopicMapping(Tenant.of(client.clientId()), grant.text("prefix"));
    }
}
