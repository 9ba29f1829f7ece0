package org.rmqtt.api.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The address of a host and port that clients use until it fails, if they cannot try several themselves. One probe at a time finds
 * it, on a thread of its own. Thread-safe.
 */
final class PreferredAddress {
    private static final int MAX_HOSTS = 256;

    /** Guarded by itself. */
    private static final Map<String, PreferredAddress> HOSTS = new HashMap<>();

    /** Completes with nothing if no address is known to work. */
    private CompletableFuture<Optional<InetSocketAddress>> choice = CompletableFuture.completedFuture(Optional.empty());

    /** A probe tries these last, oldest failure first: an address may accept connections and serve none. */
    private final List<InetSocketAddress> failed = new ArrayList<>();

    static PreferredAddress of(String host, int port) {
        synchronized (HOSTS) {
            String key = host + ":" + port;
            if (HOSTS.size() >= MAX_HOSTS && !HOSTS.containsKey(key)) {
                HOSTS.clear();
            }
            return HOSTS.computeIfAbsent(key, any -> new PreferredAddress());
        }
    }

    /** One of the host's current addresses; the first one if none accepts a connection. It never fails. */
    synchronized CompletableFuture<InetSocketAddress> choose(List<InetSocketAddress> addresses, Duration timeout) {
        if (choice.isDone() && choice.join().filter(addresses::contains).isEmpty()) {
            failed.retainAll(addresses);
            List<InetSocketAddress> ordered = new ArrayList<>(addresses);
            ordered.removeAll(failed);
            ordered.addAll(failed);
            choice = CompletableFuture.supplyAsync(() -> probe(ordered, timeout), PreferredAddress::start);
        }
        return choice.thenApply(found -> found.orElse(addresses.get(0)));
    }

    synchronized void failed(InetSocketAddress address) {
        if (choice.isDone() && choice.join().equals(Optional.of(address))) {
            choice = CompletableFuture.completedFuture(Optional.empty());
            failed.remove(address);
            failed.add(address);
        }
    }

    private static Optional<InetSocketAddress> probe(List<InetSocketAddress> addresses, Duration timeout) {
        try {
            return Optional.of(HostConnector.probe(addresses, timeout));
        } catch (IOException | RuntimeException e) {
            // the client's own attempt reports the error
            return Optional.empty();
        }
    }

    private static void start(Runnable probe) {
        Thread thread = new Thread(probe, "rmqtt-address-probe");
        thread.setDaemon(true);
        thread.start();
    }
}
