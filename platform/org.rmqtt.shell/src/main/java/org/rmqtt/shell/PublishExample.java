package org.rmqtt.shell;

import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import org.rmqtt.api.connection.ListenerInfo;

/** The {@code mosquitto_pub} command with which a new user can try its password. */
final class PublishExample {
    private PublishExample() {}

    /** Lines that each begin with a line feed, for the open TCP or TLS listener that fits best; empty if there is none. */
    static String of(List<ListenerInfo> listeners, String name, String password) {
        record Endpoint(String kind, InetSocketAddress address) {}
        return listeners.stream()
                .filter(listener -> listener.kind().matches("tcp|tls"))
                .map(listener -> new Endpoint(listener.kind(), listener.boundAddress()))
                .filter(endpoint -> endpoint.address() != null)
                .min(Comparator.comparing((Endpoint endpoint) ->
                                endpoint.address().getAddress().isLoopbackAddress())
                        .thenComparing(Endpoint::kind)
                        .thenComparingInt(endpoint -> endpoint.address().getPort()))
                .map(endpoint -> lines(endpoint.kind().equals("tls"), endpoint.address(), name, password))
                .orElse("");
    }

    private static String lines(boolean isTls, InetSocketAddress address, String name, String password) {
        boolean isWildcard = address.getAddress().isAnyLocalAddress();
        return "\nPublish a message"
                + (isTls ? ", with the CA's certificate in ca.pem" : "")
                + (isWildcard ? ". From another machine, replace localhost with the broker's address" : "")
                + ":\n  mosquitto_pub -h " + (isWildcard ? "localhost" : address.getHostString())
                + " -p " + address.getPort() + (isTls ? " --cafile ca.pem" : "")
                + " -u " + shellWord(name) + " -P " + password + " -t hello -m hi -q 1";
    }

    private static String shellWord(String text) {
        return text.matches("[\\w.@/-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
