package org.rmqtt.bridge.mqtt;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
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

    /** What {@link #connect} has thrown last because no server accepted a connection. */
    private @Nullable IOException connectFailure;

    private boolean isLastAddress;
    private boolean hasSucceeded;

    /** The server that has last accepted a connection, or else the first. */
    private int acceptedIndex;

    /** The last error of each server that has failed since an attempt succeeded, by its index. */
    private final Map<Integer, String> errors = new TreeMap<>();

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
                errors.put(index, attribute(Words.of(e)));
                next();
            }
        }
        connectFailure = failures.get(0);
        throw connectFailure;
    }

    /** The failure of an attempt that has not ended yet. With several servers, it has the name and the last error of each that has failed. */
    public String describe(Throwable failure) {
        if (address != null) {
            errors.put(index, attribute(Words.of(failure)));
        } else if (!failure.equals(connectFailure)) {
            return Words.of(failure);
        }
        return String.join("; ", errors.values());
    }

    /** Prefixes an error with the current server, if there are several. */
    String attribute(String error) {
        return servers.size() == 1 ? error : name(index) + ": " + error;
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
        errors.clear();
        failed.clear();
        if (acceptedIndex != index) {
            LOG.warn("Bridge {} failed over from {} to {}", site.name(), name(acceptedIndex), name(index));
            acceptedIndex = index;
        }
    }

    /** Without the path, whose query may be a credential. */
    private String name(int server) {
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
