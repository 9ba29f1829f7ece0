package org.rmqtt.api.security;

import java.net.InetAddress;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.overload.ClientSource;

/**
 * A connected client, as plug-ins see it.
 *
 * @param clientId the Client Identifier; the assigned one if the client sent none
 * @param username the user name, or null
 * @param version the protocol version
 * @param superuser whether an authenticator has said that it may do everything
 * @param connection addresses, listener, certificate
 * @param grant what its authenticator has said of it
 * @param password knows the password of its CONNECT again
 */
public record ClientInfo(
        String clientId,
        String username,
        MqttVersion version,
        boolean superuser,
        ConnectionInfo connection,
        Grant grant,
        PasswordDigest password) {
    /** A client without a password, of which no authenticator has said more. */
    public ClientInfo(
            String clientId, String username, MqttVersion version, boolean superuser, ConnectionInfo connection) {
        this(clientId, username, version, superuser, connection, Grant.NONE, PasswordDigest.NONE);
    }

    /** The same client as an authenticator has let it in. */
    public ClientInfo with(AuthDecision.Allow allow) {
        return allow.superuser() == superuser && allow.grant().equals(grant)
                ? this
                : new ClientInfo(clientId, username, version, allow.superuser(), connection, allow.grant(), password);
    }

    /** The same client under another client id. */
    public ClientInfo withClientId(String newClientId) {
        return new ClientInfo(newClientId, username, version, superuser, connection, grant, password);
    }

    /** The same client with limits that replace those of its listener. */
    public ClientInfo withLimits(ClientLimits limits) {
        ConnectionPolicy policy = limits.applyTo(connection.policy());
        if (policy == connection.policy()) {
            return this;
        }
        ConnectionInfo limited = new ConnectionInfo(
                connection.listener(), connection.remote(), connection.local(), connection.certificate(), policy);
        return new ClientInfo(clientId, username, version, superuser, limited, grant, password);
    }

    /** The address of the client, without its port. */
    public InetAddress address() {
        return connection.remote().getAddress();
    }

    /** The addresses that count as the client's host, and that an automatic ban covers. */
    public Network host() {
        InetAddress server = connection.local().getAddress();
        return server == null ? Network.ofHost(address()) : Network.ofHost(address(), server);
    }

    /** The client as fair queues know it. */
    public ClientSource source() {
        return new ClientSource(host(), username == null ? "" : username, clientId);
    }

    /** Whether it has a user name that is its own word, and not that of a certificate. */
    public boolean claimsName() {
        return username != null
                && connection.policy().access().certificateName() == ConnectionPolicy.CertificateName.NONE;
    }
}
