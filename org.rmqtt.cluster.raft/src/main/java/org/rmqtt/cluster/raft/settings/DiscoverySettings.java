package org.rmqtt.cluster.raft.settings;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.tls.SecretTls;

/**
 * The {@code discovery} keys, checked.
 *
 * @param seeds unresolved addresses of node ports
 * @param expect how many nodes found a new cluster; 0 if this node only joins
 * @param host the host that both ports bind and advertise; empty to bind all interfaces and detect the address
 * @param nodePort the node port
 * @param raftPort the Raft port
 * @param removeAfter how long a member may be unreachable before it is removed; zero for no limit
 * @param minMembers the size below which no member is removed
 */
public record DiscoverySettings(
        List<InetSocketAddress> seeds,
        int expect,
        String host,
        int nodePort,
        int raftPort,
        Duration removeAfter,
        int minMembers) {
    static final String NEEDS_SECRET = "discovery requires a secret of at least " + SecretTls.MIN_LENGTH
            + " characters, and cannot be combined with tls.certificate or insecure";

    private static final Pattern SEED = Pattern.compile("(?:([\\w.-]+)|\\[([\\p{XDigit}:.]+)])(?::([1-9]\\d{0,4}))?");

    static List<InetSocketAddress> seeds(List<String> entries, int defaultPort) {
        return entries.stream()
                .flatMap(entry -> Stream.of(entry.split("[\\s,]+")))
                .filter(seed -> !seed.isEmpty())
                .map(seed -> seed(seed, defaultPort))
                .toList();
    }

    private static InetSocketAddress seed(String text, int defaultPort) {
        Matcher parts = SEED.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    text + " is not a valid seed; expected host or host:port, with an IPv6 address in brackets");
        }
        return InetSocketAddress.createUnresolved(
                parts.group(1) == null ? parts.group(2) : parts.group(1),
                parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3)));
    }

    /** Formats {@code host:port}. */
    public static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    String bind(int port) {
        return address(host.isEmpty() ? "0.0.0.0" : host, port);
    }
}
