package org.rmqtt.transport.proxy;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.http.RequestOrigin;
import org.rmqtt.api.security.Network;

/**
 * Finds the client of an HTTP request that may have passed reverse proxies. Each proxy appends the address of its peer, so a header is
 * read from the right, up to the first address that is not trusted. The client itself has written whatever precedes that. Immutable.
 */
public record TrustedProxies(List<Network> networks) {
    /** The address of a client that a proxy does not name. */
    public static final InetAddress UNKNOWN = Network.parse("0.0.0.0").address();

    private static final Pattern NODE =
            Pattern.compile("(?:\\[([\\p{XDigit}:.]+)]|([\\d.]+))(?::[\\w.-]+)?|([\\p{XDigit}:.]+)");
    private static final Pattern PAIR = Pattern.compile("([\\w-]+)=(?:\"([^\"\\\\]*)\"|([^\"\\s]*))");

    /** Whether a peer is one of the proxies. */
    public boolean contains(InetAddress peer) {
        return networks.stream().anyMatch(network -> network.contains(peer));
    }

    /**
     * The client's address, or {@link #UNKNOWN}. It is empty if the two headers name different clients: most proxies write one of them
     * and pass the other on, so either may be forged.
     */
    public Optional<InetAddress> client(InetAddress peer, HttpHeaders headers) {
        if (!contains(peer)) {
            // a remote peer keeps its address, or it could escape a ban with a header
            return Optional.of(peer.isLoopbackAddress() && RequestOrigin.isForwarded(headers::get) ? UNKNOWN : peer);
        }
        List<InetAddress> named = Stream.concat(
                        client(peer, headers.getAll("X-Forwarded-For"), String::strip).stream(),
                        client(peer, headers.getAll("Forwarded"), TrustedProxies::forParameter).stream())
                .distinct()
                .toList();
        if (named.isEmpty()) {
            return Optional.of(peer.isLoopbackAddress() ? UNKNOWN : peer);
        }
        return named.size() == 1 ? Optional.of(named.get(0)) : Optional.empty();
    }

    /** Splits at every comma, so that a quote which the client has left open cannot hide what a proxy has appended. */
    private Optional<InetAddress> client(InetAddress peer, List<String> lines, UnaryOperator<String> nodeOf) {
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        String[] hops = String.join(",", lines).split(",", -1);
        InetAddress client = peer;
        for (int i = hops.length - 1; i >= 0 && contains(client); i--) {
            InetAddress hop = address(nodeOf.apply(hops[i]));
            if (hop.isLoopbackAddress() && !client.isLoopbackAddress()) {
                // that is the proxy's machine, not this one
                break;
            }
            client = hop;
            if (hop.equals(UNKNOWN)) {
                break;
            }
        }
        return Optional.of(client);
    }

    /** The only {@code for} parameter of a well-formed element (RFC 7239), or an empty string. */
    private static String forParameter(String element) {
        List<Matcher> pairs = Stream.of(element.split(";", -1))
                .filter(pair -> !pair.isBlank())
                .map(pair -> PAIR.matcher(pair.strip()))
                .toList();
        if (!pairs.stream().allMatch(Matcher::matches)) {
            return "";
        }
        List<String> nodes = pairs.stream()
                .filter(pair -> pair.group(1).equalsIgnoreCase("for"))
                .map(pair -> Objects.requireNonNullElse(pair.group(2), pair.group(3)))
                .toList();
        return nodes.size() == 1 ? nodes.get(0) : "";
    }

    /** Drops the port. No name is looked up. */
    private static InetAddress address(String node) {
        Matcher form = NODE.matcher(node);
        if (!form.matches()) {
            return UNKNOWN;
        }
        return Stream.of(form.group(1), form.group(2), form.group(3))
                .filter(Objects::nonNull)
                .findFirst()
                .map(NetUtil::createInetAddressFromIpAddressString)
                .orElse(UNKNOWN);
    }
}
