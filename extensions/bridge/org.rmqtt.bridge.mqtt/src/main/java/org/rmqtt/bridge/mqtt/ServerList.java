package org.rmqtt.bridge.mqtt;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.MqttServers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers of the key {@code server}, and the failover between them and their addresses. It stays with a server until an attempt to
 * connect to it fails. An attempt lasts from {@link #connect} to {@link #endAttempt}, and all its connections go to one address.
 * Confined to the thread of the bridge.
 */
public final class ServerList {
    private static final Logger LOG = LoggerFactory.getLogger(ServerList.class);

    private final Site site;
    private final List<String> servers;
    private int index;

    /** The addresses of the current server that have accepted a TCP connection, but no MQTT connection. They are tried last. */
    private final List<InetSocketAddress> failed = new ArrayList<>();

    /** Null between attempts. */
    private @Nullable InetSocketAddress address;

    private boolean isLastAddress;
    private boolean hasSucceeded;

    /** The server that has last accepted a connection, or else the first. */
    private int acceptedIndex;

    /** The servers in the settings of a bridge. */
    public ServerList(Site site) {
        this.site = site;
        this.servers = MqttServers.split(site.settings().text("server"));
    }

    /** The server of the current attempt, as it is configured. */
    String current() {
        return servers.get(index);
    }

    Transport transport() {
        return Transport.of(current());
    }

    /** Opens a TCP connection, to the next server that accepts one if this begins an attempt. It fails with the first server's error. */
    SocketChannel connect() throws IOException, InterruptedException {
        Duration timeout = site.settings().duration("connect_timeout");
        if (address != null) {
            return HostConnector.connect(List.of(address), timeout);
        }
        List<IOException> failures = new ArrayList<>();
        while (failures.size() < servers.size()) {
            try {
                return beginAttempt(timeout);
            } catch (IOException e) {
                failures.add(e);
                next();
            }
        }
        throw failures.get(0);
    }

    private SocketChannel beginAttempt(Duration timeout) throws IOException, InterruptedException {
        Transport transport = transport();
        List<InetSocketAddress> addresses =
                HostConnector.addresses(transport.server().host(), transport.port()).stream()
                        .sorted(Comparator.comparing(failed::contains))
                        .toList();
        SocketChannel socket = HostConnector.connect(addresses, timeout);
        address = (InetSocketAddress) socket.getRemoteAddress();
        failed.retainAll(addresses);
        isLastAddress = failed.contains(address) || failed.size() + 1 >= addresses.size();
        hasSucceeded = false;
        return socket;
    }

    private void next() {
        index = (index + 1) % servers.size();
        failed.clear();
    }

    /** The server has accepted all connections of the attempt, so the next attempt begins with it. */
    public void succeeded() {
        hasSucceeded = true;
        failed.clear();
        if (acceptedIndex != index) {
            LOG.warn("Bridge {} failed over from {} to {}", site.name(), describe(acceptedIndex), describe(index));
            acceptedIndex = index;
        }
    }

    /** Without the path, whose query may be a credential. */
    private String describe(int server) {
        Transport transport = Transport.of(servers.get(server));
        return transport.server().bracketedHost() + ":" + transport.port();
    }

    /** The connections are closed. Unless the attempt has succeeded, the next one goes to another address or server. */
    public void endAttempt() {
        if (address != null && !hasSucceeded) {
            failed.add(address);
            if (isLastAddress) {
                next();
            }
        }
        address = null;
    }
}
