package org.rmqtt.link;

import java.util.List;
import java.util.Optional;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;

/**
 * An authenticated connection of a dialing side.
 *
 * @param client has its mounted client id
 * @param grant does not change while the connection lasts, apart from keys that the connection does not depend on
 * @param control the last level of the client id of a data connection's control connection; empty for a control connection
 */
record LinkPeer(ClientInfo client, Connect connect, Table grant, SiteIdentity site, String control) {
    /** Empty if the CONNECT lacks a User Property that the protocol requires. */
    static Optional<LinkPeer> of(ClientInfo client, Connect connect, Table grant) {
        List<UserProperty> properties = connect.properties().userProperties();
        String control = properties.stream()
                .filter(property -> property.name().equals(RetainedLinkStage.CONTROL))
                .map(UserProperty::value)
                .findFirst()
                .orElse("");
        return SiteIdentity.of(properties)
                .map(site -> new LinkPeer(client, connect, grant, site, control))
                .filter(peer -> Features.areListed(properties) && (peer.isControl() || !control.isEmpty()));
    }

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
