package org.rmqtt.http.api.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names of machines and addresses, as people read them. Nothing here asks a name server. */
public final class Hosts {
    /** The host name of this machine. */
    public static final String OWN_NAME = ownName();

    private Hosts() {}

    private static String ownName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            return Stream.of("COMPUTERNAME", "HOSTNAME")
                    .map(System::getenv)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("localhost");
        }
    }

    /** The JDK reports a socket that is bound to 0.0.0.0 as the IPv6 wildcard. Other IPv6 addresses are written as in RFC 5952. */
    static String format(InetSocketAddress address) {
        String host = address.getAddress().isAnyLocalAddress()
                ? "0.0.0.0"
                : address.getAddress().getHostAddress();
        String compact = Pattern.compile("\\b0(:0)+\\b")
                .matcher(host)
                .results()
                .max(Comparator.comparingInt(zeros -> zeros.group().length()))
                .map(zeros -> (host.substring(0, zeros.start()) + "::" + host.substring(zeros.end()))
                        .replaceFirst(":{3,}", "::"))
                .orElse(host);
        return (host.contains(":") ? "[" + compact + "]" : host) + ":" + address.getPort();
    }
}
