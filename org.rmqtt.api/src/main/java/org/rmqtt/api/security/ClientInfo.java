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
 * @param username the user name, or null. It may be only the client's claim: grant access by {@link #verifiedUsername}
 * @param version the protocol version
 * @param superuser whether an authenticator has said that it may do everything
 * @param connection addresses, listener, certificate
 * @param grant what its authenticator has said of it
 * @param password knows the password of its CONNECT again
 * @param isUsernameVerified false if the client was admitted without a check of its user name
 */
public record ClientInfo(
        String clientId,
        String username,
        MqttVersion version,
        boolean superuser,
        ConnectionInfo connection,
        Grant grant,
        PasswordDigest password,
        boolean isUsernameVerified) {
    /** A client whose user name, if it has one, is verified. */
    public ClientInfo(
            String clientId,
            String username,
            MqttVersion version,
            boolean superuser,
            ConnectionInfo connection,
            Grant grant,
            PasswordDigest password) {
        this(clientId, username, version, superuser, connection, grant, password, true);
    }

    /** A client without a password, of which no authenticator has said more. */
    public ClientInfo(
            String clientId, String username, MqttVersion version, boolean superuser, ConnectionInfo connection) {
        this(clientId, username, version, superuser, connection, Grant.NONE, PasswordDigest.NONE);
    }

    /** The same client as an authenticator has let it in. */
    public ClientInfo with(AuthDecision.Allow allow) {
        String name = allow.username() == null ? username : allow.username();
        ClientInfo admitted = new ClientInfo(
                clientId,
                name,
                version,
                allow.superuser(),
                connection,
                allow.grant(),
                password,
                allow.isUsernameVerified());
        return admitted.equals(this) ? this : admitted;
    }

    /** The decision that leaves this admitted client as it is. */
    public AuthDecision.Allow admission() {
        return new AuthDecision.Allow(superuser, grant, null, isUsernameVerified);
    }

    /** The user name if an authenticator or a certificate vouches for it, and null otherwise. It is never empty. */
    public String verifiedUsername() {
        return isUsernameVerified && username != null && !username.isEmpty() ? username : null;
    }

    /** The same client under another client id. */
    public ClientInfo withClientId(String newClientId) {
        return new ClientInfo(
                newClientId, username, version, superuser, connection, grant, password, isUsernameVerified);
    }

    /** The same client with limits that replace those of its listener. */
    public ClientInfo withLimits(ClientLimits limits) {
        ConnectionPolicy policy = limits.applyTo(connection.policy());
        if (policy == connection.policy()) {
            return this;
        }
        ConnectionInfo limited = connection.withPolicy(policy);
        return new ClientInfo(clientId, username, version, superuser, limited, grant, password, isUsernameVerified);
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
