package org.rmqtt.transport.listener;

import static org.rmqtt.api.config.ConfigValues.parseDuration;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.connection.AddressFamily;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.ConnectionPolicy.CertificateName;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.transport.proxy.TrustedProxies;
import org.rmqtt.transport.tls.EcdsaFiles;
import org.rmqtt.transport.tls.RevocationSource;
import org.rmqtt.transport.tls.TlsSettings;
import org.rmqtt.transport.websocket.WebSocketStage;

/**
 * Makes {@link ListenerSettings} of a configuration. What each key takes stands in {@link ListenerConfig}; here is what
 * concerns several keys, or this machine. What is wrong is refused, never bent. Stateless.
 */
final class ListenerSettingsParser {
    /** The largest Remaining Length. Paho Python rejects a CONNACK with a higher Maximum Packet Size. */
    private static final int MAX_PACKET_SIZE = 268_435_455;
    /** The maximum of {@code session_expiry_interval} stands for {@link #NEVER}. */
    private static final Duration MAX_SESSION_EXPIRY = Duration.ofDays(49_640);
    /** MQTT 5.0 section 3.1.2.11.2. */
    private static final Duration NEVER = Duration.ofSeconds(0xFFFF_FFFFL);

    private static final ConfigValues.Rate NO_LIMIT = new ConfigValues.Rate(0, Duration.ofSeconds(1));

    private static final KeySchema KEYS = KeySchema.of(ListenerConfig.class);

    private final String pid;
    private final Settings settings;
    private final ListenerConfig config;

    private ListenerSettingsParser(String pid, Map<String, ?> values) {
        this.pid = pid;
        settings = new Settings(pid);
        requireKnownKeys(pid, values);
        config = settings.as(ListenerConfig.class, withKind(pid, values));
    }

    /**
     * In a container or an embedded broker, no loader has checked the keys. The properties that Config Admin and its agents add
     * have a dot or begin with a colon, and no key of a listener does.
     */
    private static void requireKnownKeys(String pid, Map<String, ?> values) {
        for (String key : values.keySet()) {
            if (!key.contains(".") && !key.startsWith(":") && KEYS.key(key) == null) {
                throw new IllegalArgumentException(pid + ": unknown key " + key);
            }
        }
    }

    /** A listener named {@code tls.external} must not fall back to plain TCP because its configuration has no {@code kind}. */
    private static Map<String, ?> withKind(String pid, Map<String, ?> values) {
        Map<String, Object> all = new HashMap<>(values);
        String prefix = pid.substring(pid.indexOf('~') + 1).split("[^A-Za-z]", 2)[0];
        if (Stream.of(ListenerKind.values()).anyMatch(kind -> kind.name().equalsIgnoreCase(prefix))) {
            all.putIfAbsent("kind", prefix);
        }
        if (!all.containsKey("kind") && !Objects.toString(all.get("cert"), "").isBlank()) {
            throw new IllegalArgumentException(pid + ": cert is set, but kind is not; set it to tls, wss or quic");
        }
        return all;
    }

    /**
     * Reads a configuration.
     *
     * @param pid the PID, for the name of the listener and for what is wrong
     * @throws IllegalArgumentException if a value is not allowed; the message names PID, key, value and what is allowed
     */
    static ListenerSettings parse(String pid, Map<String, ?> values) {
        return new ListenerSettingsParser(pid, values).settings();
    }

    private ListenerSettings settings() {
        ListenerKind kind = ListenerKind.valueOf(config.kind().toUpperCase(Locale.ROOT));
        return new ListenerSettings(
                config.name().isBlank() ? pid.substring(pid.indexOf('~') + 1) : config.name(),
                config.enable(),
                socket(kind),
                new ListenerSettings.Limits(
                        config.max__connections(),
                        config.max__handshaking__limit(),
                        parseDuration(config.handshake__timeout()),
                        config.workers(),
                        config.max__connections__per__address()),
                config.proxy__protocol() && kind != ListenerKind.QUIC
                        ? parseDuration(config.proxy__protocol__timeout())
                        : null,
                kind.isSecure() ? tls(kind) : null,
                config.tls__coalesce__packets(),
                new WebSocketStage.Paths(
                        webSocketPath(), config.ws__health__path().strip()),
                proxies(kind),
                new ConnectionPolicies(
                        policies(!config.allow__anonymous().equals("false")),
                        policies(config.allow__anonymous().equals("true"))));
    }

    private ListenerSettings.Socket socket(ListenerKind kind) {
        if (kind == ListenerKind.QUIC) {
            // the options of TCP mean nothing, and a shared port would split the packets of a client that moves
            return new ListenerSettings.Socket(
                    kind, ipAddress(), 1, false, false, false, false, parseDuration(config.idle__timeout()));
        }
        return new ListenerSettings.Socket(
                kind,
                address(),
                config.backlog(),
                config.nodelay(),
                config.tcp__keepalive(),
                config.reuseaddr(),
                config.reuseport(),
                null);
    }

    private BindAddress address() {
        return ValueType.SocketAddress.unixPath(config.addr())
                .<BindAddress>map(
                        path -> new BindAddress.Unix(Path.of(path).toAbsolutePath(), config.socket__permissions()))
                .orElseGet(this::ipAddress);
    }

    private BindAddress ipAddress() {
        String addr = config.addr();
        if (ValueType.SocketAddress.unixPath(addr).isPresent()) {
            throw settings.bad("addr", addr, "it must be a host with a port, because QUIC needs UDP");
        }
        int colon = addr.lastIndexOf(':');
        String host = addr.substring(0, colon).replaceAll("[\\[\\]]", "");
        AddressFamily family = AddressFamily.of(config.address__family());
        try {
            InetAddress address = family.resolve(host)
                    .orElseThrow(() -> settings.bad(
                            "addr",
                            addr,
                            "it must match address_family = " + config.address__family()
                                    + "; the wildcard addresses are 0.0.0.0 for IPv4 and [::] for IPv6"));
            return new BindAddress.Ip(
                    new InetSocketAddress(address, Integer.parseInt(addr.substring(colon + 1))), family);
        } catch (UnknownHostException e) {
            throw settings.bad("addr", addr, "it must be an address of this host, and " + host + " cannot be resolved");
        }
    }

    private TrustedProxies proxies(ListenerKind kind) {
        return new TrustedProxies(Stream.of(config.trusted__proxies())
                .filter(network -> kind.isWebSocket() && !network.isEmpty())
                .map(Network::parse)
                .toList());
    }

    private String webSocketPath() {
        String path = config.ws__path().strip();
        if (!path.isEmpty() && !path.startsWith("/")) {
            throw settings.bad("ws_path", path, "it must begin with /, or be empty for every path");
        }
        return path;
    }

    private TlsSettings tls(ListenerKind kind) {
        return new TlsSettings(
                file("cert", config.cert()),
                file("key", config.key()),
                config.key__password(),
                config.client__ca__certs().isBlank() ? null : Path.of(config.client__ca__certs()),
                revocations(),
                config.cross__certificate(),
                config.collect__cert__info(),
                kind == ListenerKind.QUIC || config.ticket__secret__file().isBlank()
                        ? null
                        : Path.of(config.ticket__secret__file()),
                TlsAlgorithms.of(List.of(config.tls__versions()), List.of(config.ciphers())),
                // the QUIC library does not tell what a client offers
                kind == ListenerKind.QUIC ? null : ecdsa());
    }

    private EcdsaFiles ecdsa() {
        if (config.ecdsa__cert().isBlank()) {
            return null;
        }
        Path certificate = Path.of(config.ecdsa__cert());
        return new EcdsaFiles(certificate, config.ecdsa__key().isBlank() ? certificate : Path.of(config.ecdsa__key()));
    }

    private RevocationSource revocations() {
        String key = config.client__crl().isBlank() ? "crl" : "client_crl";
        List<String> locations = Stream.of(config.client__crl(), config.crl())
                .map(String::strip)
                .filter(location -> !location.isEmpty())
                .distinct()
                .toList();
        if (locations.isEmpty()) {
            return null;
        }
        if (locations.size() > 1) {
            throw new IllegalArgumentException(
                    "crl is another name of client_crl, but their values differ: set only one");
        }
        if (!config.cross__certificate()) {
            throw new IllegalArgumentException(
                    key + " requires cross_certificate = true: without it, clients present no certificates");
        }
        return new RevocationSource(locations.getFirst(), ConfigValues.parseDuration(config.client__crl__refresh()));
    }

    private Path file(String key, String file) {
        if (file.isBlank()) {
            throw settings.bad(
                    key,
                    file,
                    "it must be the path of a PEM or PKCS#12 file, because the listener is of kind tls, wss or quic");
        }
        return Path.of(file);
    }

    private List<ConnectionPolicy> policies(boolean allowsAnonymous) {
        return certificateNames().stream()
                .map(name -> new ConnectionPolicy(
                        access(allowsAnonymous, name), keepAlive(), delivery(), sessionLimits(), expiry()))
                .toList();
    }

    /** In RMQTT's order of precedence. */
    private List<CertificateName> certificateNames() {
        List<CertificateName> names = new ArrayList<>();
        if (config.cert__spiffe__as__username()) {
            names.add(CertificateName.valueOf(
                    "SPIFFE_" + config.cert__spiffe__username__format().toUpperCase(Locale.ROOT)));
        }
        if (config.cert__subject__dn__as__username()) {
            names.add(CertificateName.SUBJECT_DN);
        }
        if (config.cert__cn__as__username()) {
            names.add(CertificateName.COMMON_NAME);
        }
        return names.isEmpty() ? List.of(CertificateName.NONE) : names;
    }

    private ConnectionPolicy.Access access(boolean allowsAnonymous, CertificateName name) {
        return new ConnectionPolicy.Access(
                allowsAnonymous,
                name,
                config.limit__subscription(),
                config.delayed__publish(),
                config.allow__control__characters(),
                ConnectionPolicy.SessionTakeover.valueOf(
                        config.session__takeover().toUpperCase(Locale.ROOT)));
    }

    private ConnectionPolicy.KeepAlive keepAlive() {
        int least = config.min__keepalive();
        return new ConnectionPolicy.KeepAlive(
                least,
                settings.within("max_keepalive", config.max__keepalive(), least, 65_535),
                config.allow__zero__keepalive(),
                config.keepalive__backoff());
    }

    private ConnectionPolicy.Delivery delivery() {
        String rate = config.mqueue__rate__limit();
        ConfigValues.Rate limit = rate.isEmpty() ? NO_LIMIT : ConfigValues.parseRate(rate);
        if (limit.count() == Integer.MAX_VALUE) {
            limit = NO_LIMIT;
        }
        return new ConnectionPolicy.Delivery(
                config.max__inflight(),
                config.max__mqueue__len(),
                limit.count(),
                limit.period(),
                parseDuration(config.message__retry__interval()));
    }

    private ConnectionPolicy.Limits sessionLimits() {
        return new ConnectionPolicy.Limits(
                config.max__clientid__len(),
                QoS.of(config.max__qos__allowed()),
                config.max__topic__levels(),
                config.max__subscriptions(),
                config.max__topic__aliases(),
                packetSize(),
                config.max__publishes__per__second(),
                ConfigValues.parseSize(config.max__bytes__per__second()));
    }

    private int packetSize() {
        long size = ConfigValues.parseSize(config.max__packet__size());
        return size == 0 ? MAX_PACKET_SIZE : (int) Math.min(size, MAX_PACKET_SIZE);
    }

    private ConnectionPolicy.Expiry expiry() {
        Duration session = parseDuration(config.session__expiry__interval());
        return new ConnectionPolicy.Expiry(
                session.equals(MAX_SESSION_EXPIRY) ? NEVER : session,
                parseDuration(config.max__session__expiry__interval()),
                parseDuration(config.message__expiry__interval()));
    }
}
