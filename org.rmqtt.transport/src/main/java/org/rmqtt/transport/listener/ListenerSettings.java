package org.rmqtt.transport.listener;

import java.time.Duration;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.transport.proxy.TrustedProxies;
import org.rmqtt.transport.tls.TlsSettings;
import org.rmqtt.transport.websocket.WebSocketStage;

/**
 * The checked settings of one listener. Immutable.
 *
 * @param name the name, such as {@code tcp.external}
 * @param enabled whether it listens at all
 * @param socket what needs a new server socket when it changes
 * @param limits how many connections, and how long one may take to say who it is
 * @param proxyTimeout how long to wait for a PROXY header; null if connections have none
 * @param tls the certificate; null for tcp and ws
 * @param coalescesTlsPackets whether a TLS record may hold several packets
 * @param webSocketPaths the HTTP paths of ws and wss
 * @param proxies those whose HTTP headers name the client; none for other kinds than ws and wss
 * @param policies what the listener allows to sessions
 */
record ListenerSettings(
        String name,
        boolean enabled,
        Socket socket,
        Limits limits,
        Duration proxyTimeout,
        TlsSettings tls,
        boolean coalescesTlsPackets,
        WebSocketStage.Paths webSocketPaths,
        TrustedProxies proxies,
        ConnectionPolicies policies) {

    /** The policy for a remote client without a certificate. */
    ConnectionPolicy policy() {
        return policies.remote().getFirst();
    }

    /**
     * The server socket.
     *
     * @param kind what is spoken on it
     * @param address where it listens
     * @param backlog connections that the operating system keeps until they are accepted
     * @param nodelay TCP_NODELAY of its connections
     * @param keepAlive SO_KEEPALIVE of its connections
     * @param reuseAddress SO_REUSEADDR
     * @param reusePort SO_REUSEPORT
     * @param idleTimeout after which a silent QUIC connection ends; null for other kinds
     */
    record Socket(
            ListenerKind kind,
            BindAddress address,
            int backlog,
            boolean nodelay,
            boolean keepAlive,
            boolean reuseAddress,
            boolean reusePort,
            Duration idleTimeout) {}

    /**
     * The limits of the accept loop.
     *
     * @param maxConnections connections at a time
     * @param maxHandshaking connections at a time whose CONNECT has not been accepted
     * @param handshakeTimeout from accept to the accepted CONNECT
     * @param workers how many loops the connections are spread over; 0 for all
     * @param maxPerAddress connections at a time from one host; 0 for no limit
     */
    record Limits(int maxConnections, int maxHandshaking, Duration handshakeTimeout, int workers, int maxPerAddress) {}
}
