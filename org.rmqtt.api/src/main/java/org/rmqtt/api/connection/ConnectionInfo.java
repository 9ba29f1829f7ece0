package org.rmqtt.api.connection;

import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * What is known of a connection before its first packet.
 *
 * @param listener the name of the listener, such as {@code tcp.external}
 * @param remote the address of the client; the one that a PROXY header or a trusted proxy names, if any
 * @param local the address that the client connected to
 * @param certificate the client's certificate, or null if it showed none
 * @param policy the settings of the listener when the connection was accepted
 * @param isRelayed whether the peer acts for someone else: it is a proxy, or a browser that shows a page of another site
 */
public record ConnectionInfo(
        String listener,
        InetSocketAddress remote,
        InetSocketAddress local,
        ClientCertificate certificate,
        ConnectionPolicy policy,
        boolean isRelayed) {

    /** The listener of the feeds and publishers of plug-ins, which have no socket. */
    public static final String INNER = "inner";

    /** Only the certificate may be null. */
    public ConnectionInfo {
        Objects.requireNonNull(listener, "listener");
        Objects.requireNonNull(remote, "remote");
        Objects.requireNonNull(local, "local");
        Objects.requireNonNull(policy, "policy");
    }

    /** A connection that is not relayed. */
    public ConnectionInfo(
            String listener,
            InetSocketAddress remote,
            InetSocketAddress local,
            ClientCertificate certificate,
            ConnectionPolicy policy) {
        this(listener, remote, local, certificate, policy, false);
    }

    /** The same connection with another policy. */
    public ConnectionInfo withPolicy(ConnectionPolicy newPolicy) {
        return new ConnectionInfo(listener, remote, local, certificate, newPolicy, isRelayed);
    }

    /** Whether the client is a program on the broker's own machine. A loopback address alone does not show that. */
    public boolean isLocal() {
        return !isRelayed && remote.getAddress() != null && remote.getAddress().isLoopbackAddress();
    }

    /** The client's address as {@code ip:port}. */
    public String remoteText() {
        return remote.getAddress() == null
                ? remote.getHostString() + ":" + remote.getPort()
                : remote.getAddress().getHostAddress() + ":" + remote.getPort();
    }

    /** Whether it is a plug-in that is connected. */
    public boolean isInner() {
        return listener.equals(INNER);
    }
}
