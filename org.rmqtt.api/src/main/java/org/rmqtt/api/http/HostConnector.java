package org.rmqtt.api.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Opens a TCP connection to whichever address of a host accepts it first, as in Happy Eyeballs (RFC 8305). The next attempt starts
 * when one fails or has been silent for 250 ms, and earlier attempts go on. All methods block.
 */
public final class HostConnector {
    private static final long ATTEMPT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Selector selector;
    private final Deque<InetSocketAddress> untried;
    private final List<SocketChannel> pending = new ArrayList<>();
    private final List<IOException> failures = new ArrayList<>();
    private long nextAttemptNanos = System.nanoTime();

    private HostConnector(Selector selector, List<InetSocketAddress> addresses) {
        this.selector = selector;
        this.untried = new ArrayDeque<>(addresses);
    }

    /** All addresses of a host or a {@link HostAlias}: the resolver's first one, and then IPv4 and IPv6 in turn. */
    public static List<InetSocketAddress> addresses(String host, int port) throws UnknownHostException {
        return interleave(List.of(InetAddress.getAllByName(HostAlias.reveal(host)))).stream()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    static List<InetAddress> interleave(List<InetAddress> addresses) {
        Deque<InetAddress> preferred = new ArrayDeque<>();
        Deque<InetAddress> others = new ArrayDeque<>();
        int length = addresses.get(0).getAddress().length;
        addresses.stream()
                .distinct()
                .forEach(address -> (address.getAddress().length == length ? preferred : others).add(address));
        List<InetAddress> all = new ArrayList<>();
        while (!preferred.isEmpty() || !others.isEmpty()) {
            Optional.ofNullable(preferred.poll()).ifPresent(all::add);
            Optional.ofNullable(others.poll()).ifPresent(all::add);
        }
        return all;
    }

    /**
     * Connects to one of the addresses, and prefers earlier ones.
     *
     * @return a channel in blocking mode
     * @throws SocketTimeoutException if an address is still silent after the timeout
     * @throws IOException the first failure, if all addresses fail
     */
    public static SocketChannel connect(List<InetSocketAddress> addresses, Duration timeout)
            throws IOException, InterruptedException {
        SocketChannel winner;
        try (Selector selector = Selector.open()) {
            winner = new HostConnector(selector, addresses).race(System.nanoTime() + timeout.toNanos());
        }
        winner.configureBlocking(true);
        return winner;
    }

    /**
     * The address to give to a library that opens its own socket. If the host has several, this tests them with a connection that it
     * closes at once.
     *
     * @throws InterruptedIOException with the thread's interrupt status set
     */
    public static InetSocketAddress reachable(String host, int port, Duration timeout) throws IOException {
        List<InetSocketAddress> addresses = addresses(host, port);
        return addresses.size() == 1 ? addresses.get(0) : probe(addresses, timeout);
    }

    static InetSocketAddress probe(List<InetSocketAddress> addresses, Duration timeout) throws IOException {
        try (SocketChannel channel = connect(addresses, timeout)) {
            return (InetSocketAddress) channel.getRemoteAddress();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while connecting");
        }
    }

    private SocketChannel race(long deadlineNanos) throws IOException, InterruptedException {
        try {
            while (!untried.isEmpty() || !pending.isEmpty()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (!untried.isEmpty() && System.nanoTime() - nextAttemptNanos >= 0) {
                    start(untried.remove());
                }
                for (SocketChannel channel : List.copyOf(pending)) {
                    if (isConnected(channel)) {
                        pending.remove(channel);
                        return channel;
                    }
                }
                await(deadlineNanos);
            }
            throw failures.isEmpty() ? new ConnectException("the host has no address") : failures.get(0);
        } finally {
            for (SocketChannel loser : pending) {
                loser.close();
            }
        }
    }

    private void start(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        pending.add(channel);
        nextAttemptNanos = System.nanoTime() + ATTEMPT_DELAY_NANOS;
        try {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
            channel.connect(address);
        } catch (IOException e) {
            failed(channel, e);
        } catch (UnsupportedAddressTypeException e) {
            failed(channel, new ConnectException("IPv6 is disabled on this machine"));
        }
    }

    private boolean isConnected(SocketChannel channel) throws IOException {
        try {
            return channel.finishConnect();
        } catch (IOException e) {
            failed(channel, e);
            return false;
        }
    }

    private void failed(SocketChannel channel, IOException failure) throws IOException {
        pending.remove(channel);
        failures.add(failure);
        nextAttemptNanos = System.nanoTime();
        channel.close();
    }

    /** Waits until an attempt ends or the next one is due. */
    private void await(long deadlineNanos) throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        if (now - deadlineNanos >= 0) {
            throw new SocketTimeoutException("Connect timed out");
        }
        long nanos = untried.isEmpty() ? deadlineNanos - now : Math.min(deadlineNanos - now, nextAttemptNanos - now);
        selector.select(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        selector.selectedKeys().clear();
    }
}
