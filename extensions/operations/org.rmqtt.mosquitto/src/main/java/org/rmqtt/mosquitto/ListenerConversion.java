package org.rmqtt.mosquitto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.tls.TlsAlgorithms;

/** Converts one listener. If its access control cannot be carried over, it is written with {@code enable = false}. */
final class ListenerConversion {
    private static final Pattern EXPIRY = Pattern.compile("(\\d{1,9})([shdwmy])");
    private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|.*:.*");
    private static final int HOUR = 3600;
    private static final int DAY = 24 * HOUR;
    private static final Map<String, Integer> SECONDS =
            Map.of("s", 1, "h", HOUR, "d", DAY, "w", 7 * DAY, "m", 30 * DAY, "y", 365 * DAY);
    private static final long MAX_PACKET_SIZE_OF_2_1 = 2_000_000;

    static final long MAX_EXPIRY_SECONDS = 49_640L * DAY;

    private final MosquittoConfig config;
    private final Section listener;
    private final Output output;
    private final TomlText toml = new TomlText();
    private final String bound;
    private final String host;
    private final Optional<String> family;
    private final Optional<Path> socketFile;
    private final long port;
    private final String kind;

    /** Mosquitto 2.0 leaves WebSocket sockets to that library, which ignores the IP version of an address. */
    private final boolean usesLibwebsockets;

    ListenerConversion(MosquittoConfig config, Section listener, Output output) {
        this.config = config;
        this.listener = listener;
        this.output = output;
        port = portOf(listener);
        bound = listener.get("listener")
                .map(option -> option.word(1))
                .or(() -> listener.get("bind_address").map(option -> option.word(0)))
                .orElse(config.isLocalOnly() ? "127.0.0.1" : "");
        socketFile = port == 0 && !bound.isEmpty() ? Optional.of(socketFile(bound)) : Optional.empty();
        boolean isWebSocket = listener.get("protocol")
                .filter(option -> option.oneOf("mqtt", "websockets").equals("websockets"))
                .isPresent();
        boolean isTls =
                listener.get("certfile").isPresent() && listener.get("keyfile").isPresent();
        kind = isWebSocket ? (isTls ? "wss" : "ws") : (isTls ? "tls" : "tcp");
        // two listeners on one port cannot both be dual-stack
        usesLibwebsockets = isWebSocket && !config.requires21() && !sharesPort();
        boolean isUnbound =
                bound.isEmpty() || (usesLibwebsockets && familyOf(bound).isPresent());
        family = listener.get("socket_domain")
                .map(option -> option.oneOf("ipv4", "ipv6"))
                .or(() -> isUnbound ? Optional.empty() : familyOf(bound));
        String wildcard = family.equals(Optional.of("ipv6")) ? "[::]" : "0.0.0.0";
        host = isUnbound ? wildcard : bound.contains(":") ? "[" + bound + "]" : bound;
    }

    private boolean sharesPort() {
        return config.activeListeners().stream()
                        .filter(each -> portOf(each) == port)
                        .count()
                > 1;
    }

    private static long portOf(Section listener) {
        return listener.number(0, 65_535, "listener", "port").orElse(1883L);
    }

    /** In Mosquitto, a wildcard address accepts only its own IP version. */
    private static Optional<String> familyOf(String host) {
        if (host.equals("0.0.0.0")) {
            return Optional.of("ipv4");
        }
        return host.matches("[0:]*:[0:]*") ? Optional.of("ipv6") : Optional.empty();
    }

    /** A relative path is assumed to be next to the configuration. */
    private Path socketFile(String path) {
        return listener.get("listener", "port")
                .orElseThrow()
                .main()
                .toAbsolutePath()
                .resolveSibling(path)
                .normalize();
    }

    /** Where a client on this machine connects; empty for WebSocket on a port. */
    Optional<String> url() {
        if (socketFile.isPresent()) {
            return socketFile.map(file -> "unix:" + file);
        }
        return port == 0 || kind.startsWith("ws")
                ? Optional.empty()
                : Optional.of(kind + "://" + (host.matches("0.0.0.0|\\[::]") ? "localhost" : host) + ":" + port);
    }

    /**
     * The listener's TOML table.
     *
     * @param number makes its name unique
     */
    String convert(int number, AccessConversion access) throws IOException {
        address();
        toml.set("allow_anonymous", allowAnonymous());
        access.add(listener, kind + ".imported" + number, port, this::disable);
        listener.get("psk_hint").ifPresent(option -> disable(option, "TLS-PSK is not supported"));
        listener.get("bind_interface").ifPresent(option -> disable(option, "put the interface's address into addr"));
        protocols();
        boolean hasTlsProxy = proxy();
        if (kind.matches("tls|wss")) {
            tls(number);
        } else if (!hasTlsProxy) {
            listener.all(
                            "certfile",
                            "keyfile",
                            "cafile",
                            "capath",
                            "require_certificate",
                            "use_identity_as_username",
                            "use_subject_as_username")
                    .forEach(option -> output.notes.add(
                            option.describe("no effect, as in Mosquitto: TLS needs certfile and keyfile")));
        }
        toml.set("session_takeover", "any");
        limits();
        return "\n[listener." + kind + ".imported" + number + "]\n" + toml;
    }

    /** Mosquitto's default admits anonymous clients only while it serves only this machine, so it must not outlast a new address. */
    private Object allowAnonymous() {
        return listener.get("listener_allow_anonymous", "allow_anonymous")
                .or(() -> config.securityOf(listener).get("allow_anonymous"))
                .<Object>map(Option::flag)
                .orElse(config.isLocalOnly() ? "local" : false);
    }

    private void address() {
        if (port != 0) {
            toml.set("addr", host + ":" + port).setIf("address_family", family);
            addressDifference()
                    .ifPresent(difference -> output.notes.add(listener.get("listener", "bind_address", "port")
                            .map(line -> line.describe(difference))
                            .orElse(difference)));
            return;
        }
        Option line = listener.get("listener", "port").orElseThrow();
        Path file = socketFile.orElseThrow(() -> line.invalid("port 0 needs the path of a Unix socket"));
        toml.set("addr", "unix:" + file);
        output.notes.add(line.describe("the broker must be able to create " + file
                + "; if its clients run as other users, set socket_permissions"));
    }

    /** How the addresses on which the listener accepts clients differ from Mosquitto's. */
    private Optional<String> addressDifference() {
        if (config.isLocalOnly() && listener.get("listener", "bind_address").isEmpty()) {
            return Optional.of("the listener binds only 127.0.0.1, and Mosquitto also ::1");
        }
        if (!bound.isEmpty() && !IP_ADDRESS.matcher(bound).matches()) {
            return Optional.of("the listener binds only the first address of " + bound
                    + ", and Mosquitto all of them; if clients need another, such as ::1, give each address its own"
                    + " listener line and import again");
        }
        if (!usesLibwebsockets || family.equals(Optional.of("ipv4"))) {
            return Optional.empty();
        }
        if (host.matches("0\\.0\\.0\\.0|\\[::]")) {
            return family.isPresent()
                    ? Optional.of(
                            "the listener accepts only IPv6; the WebSocket listeners of Mosquitto 2.0 ignore socket_domain ipv6")
                    : familyOf(bound)
                            .map(any ->
                                    "the listener accepts IPv4 and IPv6, as the WebSocket listeners of Mosquitto 2.0 do;"
                                            + " to restrict it, set address_family");
        }
        return bound.contains(":")
                ? Optional.empty()
                : Optional.of(
                        "the listener binds only " + bound + "; without socket_domain ipv4, the WebSocket listeners of"
                                + " Mosquitto 2.0 may bind all addresses");
    }

    private void disable(Option option, String why) {
        toml.set("enable", false);
        output.omissions.add(option.describe(
                why + "; the listener on " + socketFile.map(Path::toString).orElse("port " + port) + " is DISABLED"));
    }

    private void protocols() {
        listener.get("accept_protocol_versions")
                .filter(option -> !List.of(option.value().split("[,\\s]+")).containsAll(List.of("3", "4", "5")))
                .ifPresent(option ->
                        output.omissions.add(option.describe("the listener accepts MQTT 3.1, 3.1.1 and 5.0")));
        listener.get("websockets_origin")
                .filter(option -> kind.startsWith("ws"))
                .ifPresent(option -> disable(option, "the Origin header is not checked; check it in a reverse proxy"));
    }

    /** Returns whether access depends on what a proxy reports about its TLS connection, which this broker does not read. */
    private boolean proxy() {
        long version = listener.number(1, 2, "enable_proxy_protocol").orElse(0L);
        listener.get("enable_proxy_protocol").ifPresent(option -> {
            toml.set("proxy_protocol", true);
            output.notes.add(option.describe("the listener accepts both versions of the PROXY protocol"));
        });
        listener.all("proxy_protocol_v2_require_tls");
        if (version != 2) {
            return false;
        }
        List<Option> required = Stream.of(
                        "proxy_protocol_v2_require_tls", "require_certificate", "use_identity_as_username")
                .flatMap(name -> listener.get(name).filter(Option::flag).stream())
                .toList();
        required.forEach(option ->
                disable(option, "the TLS fields of a PROXY header are not checked; terminate TLS in the broker"));
        return !required.isEmpty();
    }

    private void tls(int number) {
        listener.get("disable_client_cert_date_checks")
                .filter(Option::flag)
                .ifPresent(option -> output.omissions.add(option.describe("expired client certificates are rejected")));
        toml.set("cert", new CertificateChain(listener, output).file("listener" + number + "-fullchain.pem"))
                .setIf("key", listener.get("keyfile").map(Option::path));
        listener.all("dhparamfile");
        Optional<Option> caFile = listener.get("cafile");
        Optional<Option> caPath = listener.get("capath");
        Optional<Option> revoked = listener.get("crlfile");
        // without a certificate, such a listener admits no one
        if (listener.flag("use_identity_as_username", false)) {
            toml.set("cert_cn_as_username", true);
            listener.all("use_subject_as_username");
        } else if (listener.flag("use_subject_as_username", false)) {
            toml.set("cert_subject_dn_as_username", true);
        }
        listener.get("require_certificate").filter(Option::flag).ifPresent(required -> {
            Optional<Path> authorities = output.authorities(caFile, caPath, "listener" + number + "-ca.pem");
            toml.set("cross_certificate", true)
                    .setIf("client_ca_certs", authorities)
                    .setIf("client_crl", revoked.map(Option::path));
            if (authorities.isEmpty()) {
                disable(required, "set client_ca_certs to a file with the CA certificates");
            }
        });
        listener.all("certfile", "keyfile", "crlfile").stream()
                .filter(option -> Files.notExists(option.path()))
                .forEach(option -> disable(option, option.path() + " does not exist"));
        listener.get("tls_version").ifPresent(minimum -> {
            if (minimum.oneOf("tlsv1.3", "tlsv1.2", "tlsv1.1", "tlsv1").equals("tlsv1.3")) {
                toml.set("tls_versions", List.of("1.3"));
            } else if (!minimum.word(0).equals("tlsv1.2")) {
                output.omissions.add(minimum.describe("only TLS 1.2 and 1.3 are supported"));
            }
        });
        ciphers();
    }

    private void ciphers() {
        List<Option> options = listener.all("ciphers", "ciphers_tls1.3");
        if (options.isEmpty()) {
            return;
        }
        try {
            TlsAlgorithms algorithms = TlsAlgorithms.of(
                    List.of(), options.stream().map(Option::value).toList());
            toml.set("ciphers", algorithms.ciphers());
            if (algorithms.versions().size() == 1) {
                output.omissions.add(
                        options.get(0).describe("TLS 1.2 is off until ciphers also lists a TLS 1.2 suite"));
            }
        } catch (IllegalArgumentException e) {
            output.omissions.add(options.get(0).describe(e.getMessage() + "; the default suites apply"));
        }
    }

    /** Mosquitto's defaults are written out where they differ from this broker's, except for those that drop messages. */
    private void limits() {
        Section global = config.global;
        long inflight = global.number(0, 65_535, "max_inflight_messages").orElse(20L);
        Optional<String> sessionExpiry =
                global.get("persistent_client_expiration").map(ListenerConversion::expiry);
        if (global.get("max_queued_messages").isEmpty()) {
            output.notes.add("queues are limited only by the disk quota; Mosquitto drops messages beyond 1,000");
        }
        toml.set("max_inflight", inflight == 0 ? 65_535 : inflight)
                .setIf("max_mqueue_len", maxQueuedMessages(global))
                .set("max_packet_size", packetSize())
                .setIf("session_expiry_interval", sessionExpiry)
                .setIf("max_session_expiry_interval", sessionExpiry)
                .setIf(
                        "max_keepalive",
                        global.number(0, 65_535, "max_keepalive").filter(seconds -> seconds > 0))
                .setIf("nodelay", global.get("set_tcp_nodelay").map(Option::flag))
                .setIf("max_connections", maxConnections())
                .setIf("max_qos_allowed", listener.number(0, 2, "max_qos", "maximum_qos"))
                .setIf("max_topic_aliases", listener.number(0, 65_535, "max_topic_alias"));
    }

    private Optional<Long> maxConnections() {
        Optional<Long> total = config.global
                .number(-1, Integer.MAX_VALUE, "global_max_connections")
                .filter(count -> count > 0);
        if (total.isPresent() && config.activeListeners().size() > 1) {
            output.notes.add(config.global
                    .get("global_max_connections")
                    .orElseThrow()
                    .describe("limits each listener, not their sum"));
        }
        return Stream.concat(total.stream(), listener.number(-1, Integer.MAX_VALUE, "max_connections").stream())
                .filter(count -> count > 0)
                .min(Long::compare);
    }

    /** Empty for no limit. */
    static Optional<Integer> maxQueuedMessages(Section global) {
        return global.number(-1, Integer.MAX_VALUE, "max_queued_messages")
                .filter(count -> count > 0)
                .map(Long::intValue);
    }

    private long packetSize() {
        Optional<Long> configured = config.global.number(0, Integer.MAX_VALUE, "max_packet_size");
        if (configured.isEmpty()) {
            output.notes.add(
                    config.requires21()
                            ? "max_packet_size is " + MAX_PACKET_SIZE_OF_2_1 + " bytes, the default of Mosquitto 2.1"
                            : "max_packet_size is unlimited, as in Mosquitto 2.0; the default of 2.1 is "
                                    + MAX_PACKET_SIZE_OF_2_1 + " bytes");
        }
        long bytes = configured.orElse(config.requires21() ? MAX_PACKET_SIZE_OF_2_1 : 0);
        return bytes == 0 ? 0 : Math.max(64, bytes);
    }

    private static String expiry(Option option) {
        long seconds = expirySeconds(option);
        return seconds % HOUR == 0 ? seconds / HOUR + "h" : seconds + "s";
    }

    /** The value of {@code persistent_client_expiration}. */
    static long expirySeconds(Option option) {
        Matcher duration = EXPIRY.matcher(option.word(0));
        if (!duration.matches()) {
            throw option.invalid("expected a number followed by s, h, d, w, m or y");
        }
        long seconds = Long.parseLong(duration.group(1)) * SECONDS.get(duration.group(2));
        return seconds == 0 ? MAX_EXPIRY_SECONDS : Math.min(MAX_EXPIRY_SECONDS, seconds);
    }
}
