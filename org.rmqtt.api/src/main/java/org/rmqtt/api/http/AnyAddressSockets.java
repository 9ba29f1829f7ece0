package org.rmqtt.api.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;

/**
 * For libraries that connect only to the first address of a name, such as JDBC drivers. Its unconnected sockets go to an address
 * of that name that accepts connections, and to the same one until a connect fails. Thread-safe.
 */
public final class AnyAddressSockets extends SocketFactory {
    private static final Duration DEFAULT_PROBE_TIMEOUT = Duration.ofSeconds(30);

    /** A library creates it by its class name. */
    public AnyAddressSockets() {}

    @Override
    public Socket createSocket() {
        return new AnyAddressSocket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return new Socket(
                HostConnector.reachable(host, port, DEFAULT_PROBE_TIMEOUT).getAddress(), port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return new Socket(
                HostConnector.reachable(host, port, DEFAULT_PROBE_TIMEOUT).getAddress(), port, local, localPort);
    }

    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
        return new Socket(address, port);
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress local, int localPort) throws IOException {
        return new Socket(address, port, local, localPort);
    }

    private static final class AnyAddressSocket extends Socket {
        @Override
        public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
            if (endpoint instanceof InetSocketAddress named && !named.isUnresolved()) {
                connect(named.getHostString(), named.getPort(), timeoutMillis);
            } else {
                super.connect(endpoint, timeoutMillis);
            }
        }

        private void connect(String host, int port, int timeoutMillis) throws IOException {
            List<InetSocketAddress> addresses = HostConnector.addresses(host, port);
            if (addresses.size() == 1) {
                super.connect(addresses.get(0), timeoutMillis);
                return;
            }
            PreferredAddress preferred = PreferredAddress.of(host, port);
            InetSocketAddress address = preferred
                    .choose(addresses, timeoutMillis == 0 ? DEFAULT_PROBE_TIMEOUT : Duration.ofMillis(timeoutMillis))
                    .join();
            try {
                super.connect(address, timeoutMillis);
            } catch (IOException e) {
                preferred.failed(address);
                throw e;
            }
        }
    }
}
