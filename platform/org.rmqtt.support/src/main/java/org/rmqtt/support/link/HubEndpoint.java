package org.rmqtt.support.link;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;

/**
 * How a site reaches this broker.
 *
 * @param server the URL that it dials, or a list of them
 */
record HubEndpoint(String server, HubCertificate.Trust trust) {
    /** In the order of preference. */
    private static final List<String> KINDS = List.of("tls", "wss", "tcp", "ws");

    private static final Map<String, String> KIND_OF_SCHEME = Map.of("ssl", "tls", "mqtts", "tls", "mqtt", "tcp");
    private static final Pattern ADDRESS = Pattern.compile(
            "(?:(?<scheme>[a-zA-Z]+)://)?(?<host>\\[[^]]+]|[^\\s,:/@\\[\\]]+)(?::(?<port>\\d{1,5}))?(?<path>/\\S*)?");

    /** As in the key {@code server}, a comma in a path separates only if a scheme follows it. */
    private static final Pattern BEFORE_SCHEME = Pattern.compile(",\\s*(?=[a-zA-Z]+://)");

    private record Listener(String name, Map<String, Object> keys) {
        String text(String key) {
            return keys.getOrDefault(key, "").toString();
        }

        String kind() {
            return name.substring(0, name.indexOf('.'));
        }

        String host() {
            return text("addr").replaceFirst(":\\d+$", "");
        }

        String port() {
            return text("addr").replaceFirst(".*:", "");
        }

        boolean requiresCertificate() {
            return text("cross_certificate").equals("true");
        }
    }

    /**
     * Completes each address from the listeners and their certificate.
     *
     * @param given a host, {@code host:port} or URL, several with commas between them, or nothing
     * @param ca the certificates to trust, or nothing
     * @param warnings gets what may keep the site from connecting
     */
    static HubEndpoint of(LinkStore store, String given, String ca, List<String> warnings) {
        List<String> found = new ArrayList<>();
        List<String> addresses = split(given);
        // the other nodes have certificates of their own, which are not stored here
        boolean isOwn = addresses.size() == 1 || !store.isClustered();
        List<HubEndpoint> endpoints = addresses.stream()
                .map(each -> complete(store, each, isOwn, ca, found))
                .toList();
        found.stream().distinct().forEach(warnings::add);
        List<HubCertificate.Trust> trusts = endpoints.stream()
                .filter(each -> each.server.matches("(tls|wss)://.*"))
                .map(HubEndpoint::trust)
                .toList();
        return new HubEndpoint(
                endpoints.stream().map(HubEndpoint::server).collect(Collectors.joining(", ")),
                trusts.isEmpty()
                        ? endpoints.get(0).trust
                        : new HubCertificate.Trust(
                                trusts.stream()
                                        .map(HubCertificate.Trust::pem)
                                        .distinct()
                                        .collect(Collectors.joining()),
                                trusts.stream().anyMatch(HubCertificate.Trust::publicRoots)));
    }

    private static List<String> split(String given) {
        List<String> addresses = BEFORE_SCHEME
                .splitAsStream(given)
                .flatMap(part -> ADDRESS.matcher(part).matches() ? Stream.of(part) : Stream.of(part.split(",", -1)))
                .map(String::strip)
                .toList();
        if (!given.isEmpty() && addresses.contains("")) {
            throw new IllegalArgumentException("invalid server address: the list has an empty entry");
        }
        return addresses;
    }

    private static HubEndpoint complete(
            LinkStore store, String given, boolean isOwn, String ca, List<String> warnings) {
        Matcher address = ADDRESS.matcher(given.isEmpty() ? "any" : given);
        if (!address.matches()) {
            throw new IllegalArgumentException(
                    "invalid server address: expected a host, host:port, or a URL such as tls://hub.example.com:8883,"
                            + " or several with commas between them");
        }
        String scheme = Optional.ofNullable(address.group("scheme")).orElse("").toLowerCase(Locale.ROOT);
        String port = address.group("port");
        Optional<Listener> listener = listener(store, KIND_OF_SCHEME.getOrDefault(scheme, scheme), port);
        if (listener.isEmpty() && scheme.isEmpty()) {
            throw new IllegalArgumentException("this broker has no tls, wss, tcp or ws listener; add one");
        }
        String kind = listener.map(Listener::kind).orElse(KIND_OF_SCHEME.getOrDefault(scheme, scheme));
        boolean isSecure = kind.matches("tls|wss");
        Optional<HubCertificate> certificate = listener.filter(any -> isSecure)
                .flatMap(each -> HubCertificate.read(store, each.text("cert"), warnings));
        String host = given.isEmpty() ? defaultHost(listener.orElseThrow(), certificate) : address.group("host");
        String path = Optional.ofNullable(address.group("path"))
                .orElse(
                        kind.startsWith("ws")
                                ? listener.map(each -> each.text("ws_path")).orElse("")
                                : "");
        String server = kind + "://" + host
                + Optional.ofNullable(port)
                        .or(() -> listener.map(Listener::port))
                        .map(number -> ":" + number)
                        .orElse("")
                + path;

        certificate
                .filter(each -> isOwn && !each.isValidFor(host))
                .ifPresent(each -> warnings.add(host
                        + " is not among the names of the certificate (" + String.join(", ", each.names())
                        + "), so the site will refuse it. Use one of them, or add the name: rmqttd cert renew DIR NAME --host "
                        + host));
        if (given.isEmpty() && isLoopback(host)) {
            warnings.add(
                    "only a site on this machine can reach " + server + "; for any other, edit server in its file");
        }
        if (!isSecure) {
            warnings.add(server + " has no TLS, so the secret and the messages cross the network unencrypted");
        }
        listener.filter(Listener::requiresCertificate)
                .ifPresent(each -> warnings.add("the listener " + each.name
                        + " requires a client certificate; add client_cert and client_key to the site's file"));
        HubCertificate.Trust trust = ca.isEmpty()
                ? certificate.map(each -> each.trust(warnings)).orElse(HubCertificate.Trust.PUBLIC)
                : HubCertificate.Trust.only(ca);
        return new HubEndpoint(server, trust);
    }

    /** The best listener for a site; {@code kind} may be empty. */
    private static Optional<Listener> listener(LinkStore store, String kind, @Nullable String port) {
        String prefix = LinkStore.LISTENER_PID + "~";
        return store.properties().entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .map(each -> new Listener(each.getKey().substring(prefix.length()), each.getValue()))
                .filter(each ->
                        KINDS.contains(each.kind()) && !each.text("enable").equals("false"))
                .filter(each -> !each.text("addr").matches("unix:.*\\D.*"))
                .filter(each -> kind.isEmpty() || kind.equals(each.kind()))
                .min(Comparator.comparing((Listener each) -> !each.port().equals(port))
                        .thenComparing(each -> isLoopback(each.host()))
                        .thenComparing(Listener::requiresCertificate)
                        .thenComparingInt(each -> KINDS.indexOf(each.kind()))
                        .thenComparing(Listener::name));
    }

    private static String defaultHost(Listener listener, Optional<HubCertificate> certificate) {
        Optional<String> bound = Optional.of(listener.host()).filter(host -> !host.matches("|0\\.0\\.0\\.0|\\[::]"));
        return certificate.stream()
                .flatMap(each -> each.names().stream())
                .filter(name -> !name.startsWith("*"))
                .min(Comparator.comparing(name -> isLoopback(name) != isLoopback(listener.host())))
                .map(name -> name.contains(":") ? "[" + name + "]" : name)
                .or(() -> bound)
                .orElseGet(HubEndpoint::machineName);
    }

    private static String machineName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private static boolean isLoopback(String host) {
        return host.matches("localhost|127(\\.\\d+){3}|\\[?[0:]*:1]?");
    }
}
