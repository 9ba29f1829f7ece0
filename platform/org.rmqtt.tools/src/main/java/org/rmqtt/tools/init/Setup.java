package org.rmqtt.tools.init;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the user has asked for. An invalid value causes an {@link IllegalArgumentException}.
 *
 * @param hosts the names and addresses that clients connect to
 * @param cert the server's certificate chain; empty to have one issued
 * @param nodes the hosts of a cluster; empty for a single node
 * @param installDir where the broker will find the files
 * @param acmeUrl the directory URL of an ACME CA whose terms the user has accepted; empty for none
 * @param evictsSessions whether a full store deletes the sessions that have been offline longest, instead of refusing publishers
 */
public record Setup(
        List<String> hosts,
        String user,
        Optional<Path> cert,
        Optional<Path> key,
        String alarmUrl,
        List<String> nodes,
        Path installDir,
        Optional<String> acmeUrl,
        boolean evictsSessions) {
    private static final String HOST = "[A-Za-z0-9][A-Za-z0-9.-]{0,252}|([0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}";
    private static final String DNS_NAME = "([A-Za-z0-9][A-Za-z0-9-]*\\.)*[A-Za-z][A-Za-z0-9-]*";
    private static final String USER = "\\w[\\w.@-]{0,63}";

    /** The file to which {@code rmqtt-acme} writes the certificate and its key. */
    public static final String ACME_FILE = "acme.pem";

    /** A node's second certificate, for clients that support ECDSA. */
    public static final String ECDSA_FILE = "server-ecdsa.pem";

    static final String ECDSA_KEY_FILE = "server-ecdsa.key";

    /** Checks the values. */
    public Setup {
        if (acmeUrl.isPresent()) {
            require(acmeUrl.get().matches("https://\\S+"), "--acme-url: expected an https:// URL");
            require(cert.isEmpty(), "--acme and --cert exclude each other");
            require(!hosts.isEmpty(), "--acme requires --host with the public DNS names");
            hosts.forEach(host -> require(host.matches(DNS_NAME), "--acme requires DNS names, but --host has " + host));
        }
        require(!hosts.isEmpty() || !nodes.isEmpty(), "--host is empty");
        Stream.concat(hosts.stream(), nodes.stream()).forEach(Setup::requireHost);
        require(nodes.stream().map(Setup::canonical).distinct().count() == nodes.size(), "--nodes names a host twice");
        require(user.matches(USER), "--user: expected up to 64 letters, digits and the characters _.@-");
        require(cert.isPresent() == key.isPresent(), "--cert and --key must be given together");
        Stream.concat(cert.stream(), key.stream())
                .forEach(file ->
                        require(Files.isRegularFile(file) && Files.isReadable(file), file + " is not a readable file"));
        require(alarmUrl.matches("(https?|file)://\\S+"), "--alarm-url: expected an http://, https:// or file:// URL");
    }

    /** Refuses what is neither a host name nor an IP address. */
    public static void requireHost(String host) {
        require(host.matches(HOST), host + " is not a host name or an IP address");
    }

    /** The same string for all spellings of a host name or an address. Resolves no name. */
    public static String canonical(String host) {
        try {
            return host.contains(":")
                    ? InetAddress.getAllByName("[" + host + "]")[0].getHostAddress()
                    : host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        } catch (UnknownHostException e) {
            return host;
        }
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** The names for the certificate of the node with this index. The first one is for clients. */
    List<String> names(int node) {
        return Stream.of(hosts, nodes.isEmpty() ? nodes : List.of(nodes.get(node)), List.of("localhost", "127.0.0.1"))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }
}
