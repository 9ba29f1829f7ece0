package org.rmqtt.cluster.raft.discovery;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.cluster.raft.settings.DiscoverySettings;

/** Resolves the seeds once a second on a thread of its own, so that a slow DNS server delays nothing else. Thread-safe. */
final class SeedResolver implements AutoCloseable {
    /**
     * The result of one pass.
     *
     * @param addresses {@code ip:port} of each node that the seeds name
     * @param unresolved the names that did not resolve
     */
    record Seeds(List<String> addresses, List<String> unresolved) {}

    private final ScheduledExecutorService thread;
    private volatile Seeds latest = new Seeds(List.of(), List.of());

    SeedResolver(List<InetSocketAddress> seeds, ThreadFactory threads) {
        thread = Executors.newSingleThreadScheduledExecutor(threads);
        thread.scheduleWithFixedDelay(() -> latest = resolve(seeds), 0, 1, TimeUnit.SECONDS);
    }

    Seeds latest() {
        return latest;
    }

    private static Seeds resolve(List<InetSocketAddress> seeds) {
        List<String> addresses = new ArrayList<>();
        List<String> unresolved = new ArrayList<>();
        for (InetSocketAddress seed : seeds) {
            try {
                InetAddress[] all = InetAddress.getAllByName(seed.getHostString());
                // one address family, so that a dual-stack node counts once
                Stream.of(all)
                        .filter(each -> each.getClass() == all[0].getClass())
                        .forEach(each ->
                                addresses.add(DiscoverySettings.address(each.getHostAddress(), seed.getPort())));
            } catch (UnknownHostException e) {
                unresolved.add(seed.getHostString());
            }
        }
        return new Seeds(addresses, unresolved);
    }

    /** The local IP address from which the first of some {@code ip:port} addresses is reached; loopback only if there is no other. */
    static Optional<String> localHost(Collection<String> addresses) {
        return addresses.stream()
                .filter(address -> address.matches("([\\d.]+|\\[.*]):\\d+"))
                .flatMap(address -> sourceFor(address).stream())
                .min(Comparator.comparing(InetAddress::isLoopbackAddress))
                .map(InetAddress::getHostAddress);
    }

    /** Connecting a UDP socket only consults the routing table. */
    private static Optional<InetAddress> sourceFor(String address) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(address.substring(0, address.lastIndexOf(':')), 9));
            return Optional.of(socket.getLocalAddress()).filter(local -> !local.isAnyLocalAddress());
        } catch (IOException noRoute) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
