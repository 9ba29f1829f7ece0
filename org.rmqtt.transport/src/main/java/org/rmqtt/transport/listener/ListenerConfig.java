package org.rmqtt.transport.listener;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/**
 * The keys of a listener, named as in RMQTT; a method {@code max__inflight} stands for the key {@code max_inflight}. It is
 * the form of the web console, and {@link ListenerSettingsParser} reads by it.
 */
@ObjectClassDefinition(
        name = "RMQTT listener",
        description =
                "A listener for MQTT over tcp, tls, ws, wss or quic. Changing addr, kind, enable or a socket option"
                        + " rebinds the socket; other changes apply to new connections. Existing TCP connections stay open.")
@MoreKeys(
        checks = ListenerCheck.class,
        withoutEffect = {
            @MoreKeys.NoEffect(
                    names = {"retain_available", "shared_subscription"},
                    why = "use plugins.disabled_default_startups to disable this for all listeners")
        })
@interface ListenerConfig {
    /** The listener closes its socket and binds again. */
    String ANEW = "anew";

    /** Connections that are there keep what they were accepted with. */
    String NEW = "new connections";

    /** What is spoken: tcp, tls, ws or wss. */
    @AttributeDefinition(
            name = "kind",
            description = "Transport protocol of the listener.",
            options = {
                @Option(label = "tcp", value = "tcp"),
                @Option(label = "tls", value = "tls"),
                @Option(label = "ws", value = "ws"),
                @Option(label = "wss", value = "wss"),
                @Option(label = "quic", value = "quic")
            })
    @Takes(
            words = {"tcp", "tls", "ws", "wss", "quic"},
            change = ANEW)
    String kind() default "tcp";

    /** Name in logs and reports; empty for the part of the PID behind the tilde. */
    @AttributeDefinition(
            name = "name",
            description = "Name of the listener in logs and reports. If empty, the part of the PID after the tilde is"
                    + " used.",
            required = false)
    String name() default "";

    /** Address and port to listen at. */
    @AttributeDefinition(
            name = "addr",
            description = "Address and port to listen on, or `unix:` and the path of a Unix socket. Port 0 selects any "
                    + "free port.")
    @Takes(value = Takes.Form.SOCKET_ADDRESS, change = ANEW)
    String addr() default "0.0.0.0:1883";

    /** The IP versions that are accepted. */
    @AttributeDefinition(
            name = "address_family",
            description = "IP versions that the listener accepts. With `any`, both `0.0.0.0` and `[::]` accept IPv4 "
                    + "and IPv6.")
    @Takes(
            words = {"any", "ipv4", "ipv6"},
            change = ANEW)
    String address__family() default "any";

    /** The permissions of a Unix socket. */
    @AttributeDefinition(
            name = "socket_permissions",
            description = "File permissions of a Unix socket, such as `rw-rw----`. A client needs write permission. If "
                    + "empty, the umask of the broker applies.",
            required = false)
    @Takes(pattern = "([r-][w-][x-]){3}", expected = "permissions such as rw-rw----", change = ANEW)
    String socket__permissions() default "";

    /** Whether the listener listens at all. */
    @AttributeDefinition(name = "enable", description = "Whether the listener is enabled.")
    @Takes(change = ANEW)
    boolean enable() default true;

    /** Connections that the operating system keeps until they are accepted. */
    @AttributeDefinition(
            name = "backlog",
            description = "Maximum number of connections that the operating system queues until they are accepted. "
                    + "The operating system applies its own upper limit.")
    @Takes(from = "1", change = ANEW)
    int backlog() default 4096;

    /** TCP_NODELAY of connections. */
    @AttributeDefinition(
            name = "nodelay",
            description =
                    "Sets TCP_NODELAY on connections. Writes are batched per event loop iteration in either " + "case.")
    @Takes(change = ANEW)
    boolean nodelay() default true;

    /** SO_REUSEADDR of the server socket. */
    @AttributeDefinition(name = "reuseaddr", description = "Sets SO_REUSEADDR on the server socket.")
    @Takes(change = ANEW)
    boolean reuseaddr() default true;

    /** SO_REUSEPORT of the server socket. */
    @AttributeDefinition(
            name = "reuseport",
            description = "Sets SO_REUSEPORT on the server socket. Requires epoll or io_uring.")
    @Takes(change = ANEW)
    boolean reuseport() default false;

    /** SO_KEEPALIVE of connections. */
    @AttributeDefinition(name = "tcp_keepalive", description = "Sets SO_KEEPALIVE on connections.")
    @Takes(change = ANEW)
    boolean tcp__keepalive() default true;

    /** How many event loops the connections of this listener are spread over; 0 for all. */
    @AttributeDefinition(
            name = "workers",
            description = "Number of event loops that serve the connections of this listener; 0 for all loops.")
    @Takes(from = "0", to = "4096", change = NEW)
    int workers() default 0;

    /** Connections at a time; more are closed at once. */
    @AttributeDefinition(
            name = "max_connections",
            description = "Maximum number of concurrent connections. Further connections are closed immediately.")
    @Takes(from = "1", change = NEW)
    int max__connections() default 1_024_000;

    /** Connections at a time from one address. */
    @AttributeDefinition(
            name = "max_connections_per_address",
            description = "Maximum number of concurrent connections from one address or public IPv6 /64 network; 0 for "
                    + "no limit. Further connections wait for a free slot.")
    @Takes(from = "0", change = NEW)
    int max__connections__per__address() default 0;

    /** PUBLISH packets a second of one connection. */
    @AttributeDefinition(
            name = "max_publishes_per_second",
            description = "Maximum number of PUBLISH packets per second on one connection; 0 for no limit. The broker"
                    + " delays the packets that exceed the limit.")
    @Takes(from = "0", change = NEW)
    int max__publishes__per__second() default 0;

    /** Bytes a second of one connection. */
    @AttributeDefinition(
            name = "max_bytes_per_second",
            description = "Maximum number of bytes per second received on one connection; 0 for no limit. The broker "
                    + "stops reading from a connection while it exceeds the limit.")
    @Takes(value = Takes.Form.SIZE_OR_ZERO, from = "64", to = "4GB", change = NEW)
    String max__bytes__per__second() default "0";

    /** CONNECT packets that are processed at once; more wait. */
    @AttributeDefinition(
            name = "max_handshaking_limit",
            description = "Maximum number of CONNECT packets that are processed at once. Further "
                    + "connections wait for their turn, for at most handshake_timeout.")
    @Takes(from = "1", change = NEW)
    int max__handshaking__limit() default 500;

    /** Duration from accept to the accepted CONNECT, TLS and WebSocket included. */
    @AttributeDefinition(
            name = "handshake_timeout",
            description = "Timeout from accepting a connection to accepting its CONNECT, including the TLS and "
                    + "WebSocket handshakes.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1d", change = NEW)
    String handshake__timeout() default "30s";

    /** Whether each connection begins with a PROXY header, version 1 or 2. */
    @AttributeDefinition(
            name = "proxy_protocol",
            description = "Whether each connection must start with a PROXY protocol header, version 1 or 2.")
    @Takes(change = NEW)
    boolean proxy__protocol() default false;

    /** Duration within which the PROXY header must be there. */
    @AttributeDefinition(
            name = "proxy_protocol_timeout",
            description = "Timeout for receiving the PROXY protocol header.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h", change = NEW)
    String proxy__protocol__timeout() default "5s";

    /** Path of the certificate chain, PEM or PKCS#12; for tls and wss. */
    @AttributeDefinition(
            name = "cert",
            description = "Path of the certificate chain, PEM or PKCS#12, for tls, wss and quic listeners. The file "
                    + "is reloaded within about 2 s after it changes.",
            required = false)
    @Takes(change = NEW)
    String cert() default "";

    /** Path of the private key, PEM or PKCS#12; for tls and wss. It may be the file of the certificate. */
    @AttributeDefinition(
            name = "key",
            description = "Path of the private key, PEM or PKCS#12, for tls, wss and quic listeners. It can be the "
                    + "same file as `cert`. The file is reloaded within about 2 s after it changes.",
            required = false)
    @Takes(change = NEW)
    String key() default "";

    /** Path of a second certificate chain, for clients that support ECDSA; empty for none. */
    @AttributeDefinition(
            name = "ecdsa_cert",
            description =
                    "Path of a second certificate chain with an ECDSA P-256 key, for tls and wss listeners. Clients "
                            + "that support it get it instead of `cert`. It must have the CA and the names of `cert`.",
            required = false)
    @Takes(change = NEW)
    String ecdsa__cert() default "";

    /** Path of the private key of the second certificate; empty if it is in the file of that certificate. */
    @AttributeDefinition(
            name = "ecdsa_key",
            description =
                    "Path of the private key of `ecdsa_cert`; empty if it is in that file. `key_password` applies "
                            + "to it too.",
            required = false)
    @Takes(change = NEW)
    String ecdsa__key() default "";

    /** Password of the private key or of the PKCS#12 file. */
    @AttributeDefinition(
            name = "key_password",
            description = "Password of the private key or of the PKCS#12 file; empty for none. It is never logged or "
                    + "written back to the configuration file.",
            type = AttributeType.PASSWORD,
            required = false)
    @Takes(change = NEW)
    String key__password() default "";

    /** Path of the authorities of clients' certificates, PEM; empty for those of the own chain. */
    @AttributeDefinition(
            name = "client_ca_certs",
            description = "Path of a PEM file with the CA certificates that may issue client certificates. If empty, "
                    + "the listener's own certificate chain is used, which must not be from a public CA.",
            required = false)
    @Takes(change = NEW)
    String client__ca__certs() default "";

    /** A file or URL with revocation lists for the certificates of clients; empty for none. */
    @AttributeDefinition(
            name = "client_crl",
            description = "File or URL with certificate revocation lists (CRLs) for client certificates; empty for "
                    + "none. Requires `cross_certificate`.",
            required = false)
    @Takes
    String client__crl() default "";

    /** RMQTT's name for {@code client_crl}. It is no alias, because a container passes the keys on as they are written. */
    @AttributeDefinition(
            name = "crl",
            description = "RMQTT's name for `client_crl`. Set only one of them.",
            required = false)
    @Takes
    String crl() default "";

    /** How often that URL is read. */
    @AttributeDefinition(
            name = "client_crl_refresh",
            description = "Interval at which the URL in `client_crl` is downloaded again.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
    String client__crl__refresh() default "5m";

    /** Path of a secret with which all nodes resume each other's TLS sessions; empty for none. */
    @AttributeDefinition(
            name = "ticket_secret_file",
            description = "Path of a file with a shared secret that lets nodes resume each other's TLS sessions, for "
                    + "tls and wss listeners; empty for none.",
            required = false)
    @Takes(change = NEW)
    String ticket__secret__file() default "";

    /** The TLS versions that are offered. */
    @AttributeDefinition(
            name = "tls_versions",
            description = "TLS versions offered by tls and wss listeners: a list of `1.2` and `1.3`. If empty, both "
                    + "are offered.",
            required = false)
    @Takes(change = NEW)
    String[] tls__versions() default {};

    /** The cipher suites that are offered. */
    @AttributeDefinition(
            name = "ciphers",
            description = "Cipher suites offered by tls and wss listeners, as IANA or OpenSSL names. If empty, the "
                    + "defaults of the TLS library are used.",
            required = false)
    @Takes(change = NEW)
    String[] ciphers() default {};

    /** Whether a TLS record may hold several packets. */
    @AttributeDefinition(
            name = "tls_coalesce_packets",
            description = "Whether tls and wss listeners put several MQTT packets into one TLS record. This saves CPU "
                    + "time and bandwidth, but stalls clients that read one packet per socket event, such as Home "
                    + "Assistant.")
    @Takes(change = NEW)
    boolean tls__coalesce__packets() default false;

    /** Whether a client must show a certificate. */
    @AttributeDefinition(
            name = "cross_certificate",
            description = "Whether clients must present a certificate (mutual TLS).")
    @Takes(change = NEW)
    boolean cross__certificate() default false;

    /** The common name of the client's certificate becomes the user name. */
    @AttributeDefinition(
            name = "cert_cn_as_username",
            description = "Whether the first common name (CN) of the client certificate is used as the user name. Use"
                    + " it with `cross_certificate`, because a client without such a certificate has no user name.")
    @Takes(change = NEW)
    boolean cert__cn__as__username() default false;

    /** The subject of the client's certificate becomes the user name. */
    @AttributeDefinition(
            name = "cert_subject_dn_as_username",
            description = "Whether the full subject DN of the client certificate is used as the user name, in "
                    + "certificate order: `C=DE, O=Example, CN=device-7 + serialNumber=42`. Values are not "
                    + "escaped. Takes precedence over `cert_cn_as_username`.")
    @Takes(change = NEW)
    boolean cert__subject__dn__as__username() default false;

    /** The SPIFFE ID of the client's certificate becomes the user name. */
    @AttributeDefinition(
            name = "cert_spiffe_as_username",
            description = "Whether the SPIFFE ID of the client certificate is used as the user name. It must be the "
                    + "certificate's only URI name. Takes precedence over `cert_subject_dn_as_username` and "
                    + "`cert_cn_as_username`, which apply to a certificate without one.")
    @Takes(change = NEW)
    boolean cert__spiffe__as__username() default false;

    /** Which part of the SPIFFE ID becomes the user name. */
    @AttributeDefinition(
            name = "cert_spiffe_username_format",
            description = "The part of the SPIFFE ID that is the user name: `uri` gives "
                    + "`spiffe://example.org/device/pump-7`, `path` gives `/device/pump-7`, and `name` gives `pump-7`.",
            options = {
                @Option(label = "uri", value = "uri"),
                @Option(label = "path", value = "path"),
                @Option(label = "name", value = "name")
            })
    @Takes(
            words = {"uri", "path", "name"},
            change = NEW)
    String cert__spiffe__username__format() default "uri";

    /** Whether details of clients' certificates are kept with the connection. */
    @AttributeDefinition(
            name = "collect_cert_info",
            description = "Whether the serial number, issuer and validity period of the client certificate are stored"
                    + " with the connection.")
    @Takes(change = NEW)
    boolean collect__cert__info() default false;

    /** Unacknowledged QoS 1 and 2 messages towards a client at a time, 1 to 65535. */
    @AttributeDefinition(
            name = "max_inflight",
            description = "Maximum number of unacknowledged QoS 1 and 2 messages in flight to one client. It is also "
                    + "the Receive Maximum in CONNACK, up to 32767.")
    @Takes(from = "1", to = "65535", change = NEW)
    int max__inflight() default 64;

    /** Messages that wait for a client behind them. */
    @AttributeDefinition(
            name = "max_mqueue_len",
            description = "Maximum number of messages queued for one client in addition to those in flight. The "
                    + "default means no limit. With 0, nothing is queued and a warning is logged. At the limit, a new "
                    + "QoS 0 message is dropped; a new QoS 1 or 2 message evicts the oldest QoS 0 message, or else the "
                    + "oldest message, although that was acknowledged. The first drop for each client is logged.")
    @Takes(from = "0", change = NEW)
    int max__mqueue__len() default Integer.MAX_VALUE;

    /** Messages and period at which the queue is emptied, such as 1000,1s; empty for no limit. */
    @AttributeDefinition(
            name = "mqueue_rate_limit",
            description = "Maximum rate at which messages leave a client's queue, as `count,period`, such as "
                    + "`1000,1s`; empty for no limit. The period can be 1ms to 1d.",
            required = false)
    @Takes(value = Takes.Form.RATE, change = NEW)
    String mqueue__rate__limit() default "";

    /** Length of a client identifier in characters. */
    @AttributeDefinition(
            name = "max_clientid_len",
            description = "Maximum length of a client id in characters. A longer client id is rejected with reason "
                    + "code 0x85 (Client Identifier not valid).")
    @Takes(from = "1", change = NEW)
    int max__clientid__len() default 65_535;

    /** The highest QoS granted and taken, 0 to 2. */
    @AttributeDefinition(
            name = "max_qos_allowed",
            description = "Highest QoS that is granted to subscriptions and accepted in PUBLISH. A client that "
                    + "publishes with a higher QoS is disconnected with reason code 0x9B (QoS not supported).")
    @Takes(from = "0", to = "2", change = NEW)
    int max__qos__allowed() default 2;

    /** Levels of a topic name or filter; 0 for no limit. */
    @AttributeDefinition(
            name = "max_topic_levels",
            description = "Maximum number of levels in a topic name or topic filter; 0 for no limit. Longer ones are "
                    + "rejected with 0x90 (Topic Name invalid) or 0x8F (Topic Filter invalid).")
    @Takes(from = "0", change = NEW)
    int max__topic__levels() default 0;

    /** Duration that an MQTT 3 session is kept after its connection. */
    @AttributeDefinition(
            name = "session_expiry_interval",
            description = "Session expiry for MQTT 3 clients with Clean Session 0: how long the session is retained "
                    + "after the connection closes. The default, which is also the maximum, means never.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d", change = NEW)
    String session__expiry__interval() default "49640d";

    /** The longest duration that an MQTT 5.0 client gets; 0 for no limit. */
    @AttributeDefinition(
            name = "max_session_expiry_interval",
            description = "Maximum Session Expiry Interval granted to an MQTT 5.0 client; 0 for no limit.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d", change = NEW)
    String max__session__expiry__interval() default "0s";

    /** Duration after which an MQTT 3 message is sent again; 0 for never. */
    @AttributeDefinition(
            name = "message_retry_interval",
            description = "Time without progress after which a message is resent to an MQTT 3 client; 0 for never."
                    + " It doubles with each retry, and is checked once per second.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1d", change = NEW)
    String message__retry__interval() default "0";

    /** Lifetime of a message that has none of its own; 0 for no end. */
    @AttributeDefinition(
            name = "message_expiry_interval",
            description = "Expiry (TTL) of a queued message that has no Message Expiry Interval of its own; 0 for no "
                    + "expiry. It does not apply to the retained message of a topic.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d", change = NEW)
    String message__expiry__interval() default "0";

    /** Subscriptions of a client; 0 for no limit. */
    @AttributeDefinition(
            name = "max_subscriptions",
            description = "Maximum number of subscriptions per client; 0 for no limit. Further subscriptions are "
                    + "rejected with 0x97 (Quota exceeded).")
    @Takes(from = "0", change = NEW)
    int max__subscriptions() default 0;

    /** Topic aliases that a client may use, 0 to 65535. */
    @AttributeDefinition(
            name = "max_topic_aliases",
            description =
                    "Maximum number of topic aliases that a client may use. It is sent to the client in " + "CONNACK.")
    @Takes(from = "0", to = "65535", change = NEW)
    int max__topic__aliases() default 32;

    /** The largest packet from a client, in bytes or with KB or MB; 0 for no limit. */
    @AttributeDefinition(
            name = "max_packet_size",
            description = "Maximum size of a packet from a client; 0 for no limit. It is sent to the client in "
                    + "CONNACK. The MQTT protocol limit of 256 MB always applies.")
    @Takes(value = Takes.Form.SIZE_OR_ZERO, from = "64", to = "4GB", change = NEW)
    String max__packet__size() default "2MB";

    /** Whether a client may connect without user name. */
    @AttributeDefinition(
            name = "allow_anonymous",
            description = "Whether clients may connect without a user name, or with credentials that no authenticator"
                    + " knows. With `local`, only clients on the broker's machine may, and not through a proxy or from a "
                    + "web page of another site. The shipped configuration sets `local`.",
            options = {
                @Option(label = "false", value = "false"),
                @Option(label = "local", value = "local"),
                @Option(label = "true", value = "true")
            })
    @Takes(
            words = {"false", "local", "true"},
            change = NEW)
    String allow__anonymous() default "false";

    /** The least Keep Alive in seconds. */
    @AttributeDefinition(
            name = "min_keepalive",
            description = "Minimum Keep Alive in seconds; must not exceed `max_keepalive`. An MQTT 3 client below it "
                    + "is rejected. An MQTT 5.0 client is told to use this value.")
    @Takes(from = "0", to = "65535", change = NEW)
    int min__keepalive() default 0;

    /** The greatest Keep Alive in seconds. */
    @AttributeDefinition(
            name = "max_keepalive",
            description = "Maximum Keep Alive in seconds. An MQTT 3 client above it is rejected. An MQTT 5.0 client "
                    + "is told to use this value.")
    @Takes(from = "0", to = "65535", change = NEW)
    int max__keepalive() default 65_535;

    /** Whether a client may switch Keep Alive off. */
    @AttributeDefinition(
            name = "allow_zero_keepalive",
            description = "Whether a client may disable Keep Alive by setting it to 0.")
    @Takes(change = NEW)
    boolean allow__zero__keepalive() default true;

    /** A client is gone after Keep Alive times this value times 2, 0.5 to 10. */
    @AttributeDefinition(
            name = "keepalive_backoff",
            description = "Factor for the Keep Alive timeout. A client is disconnected after it has sent nothing for "
                    + "Keep Alive times this value times 2.")
    @Takes(from = "0.5", to = "10", change = NEW)
    double keepalive__backoff() default 0.75;

    /** Whether $limit and $exclusive filters are understood. */
    @AttributeDefinition(
            name = "limit_subscription",
            description = "Whether `$limit/{n}/...` and `$exclusive/...` subscriptions are enabled. If not, they are "
                    + "ordinary topic filters.")
    @Takes(change = NEW)
    boolean limit__subscription() default true;

    /** Whether $delayed topics are understood. */
    @AttributeDefinition(
            name = "delayed_publish",
            description = "Whether delayed publishing with `$delayed/{seconds}/...` topics is enabled, including for "
                    + "will messages. If false, `$delayed/` is an ordinary topic prefix.")
    @Takes(change = NEW)
    boolean delayed__publish() default true;

    /** Whether topics may have control characters and non-characters, which many clients do not take. */
    @AttributeDefinition(
            name = "allow_control_characters",
            description = "Whether topics, client ids, user names and message properties may contain control "
                    + "characters (U+0001 to U+001F, U+007F to U+009F) and Unicode non-characters. Many clients "
                    + "close their connection when they receive one. If not allowed, a client that uses one is "
                    + "refused or disconnected.")
    @Takes(change = NEW)
    boolean allow__control__characters() default false;

    /** What a client gets that uses the client id of another identity's session. */
    @AttributeDefinition(
            name = "session_takeover",
            description = "What happens when a client connects with the client id of a session that belongs to "
                    + "another identity. With `authorized`, the client takes over the session if it is authorized"
                    + " for all its subscriptions, and is otherwise rejected. With `refuse`, it is always "
                    + "rejected. With `any`, it always takes over the session.")
    @Takes(
            words = {"authorized", "refuse", "any"},
            change = NEW)
    String session__takeover() default "authorized";

    /** The only path of a ws or wss listener on which there is MQTT, such as /mqtt; empty for every path. */
    @AttributeDefinition(
            name = "ws_path",
            description = "The only HTTP path on which a ws or wss listener serves MQTT, such as `/mqtt`. Requests "
                    + "for other paths get status 404. If empty, every path is accepted.",
            required = false)
    @Takes(change = NEW)
    String ws__path() default "";

    /** The path that answers a load balancer's probe. */
    @AttributeDefinition(
            name = "ws_health_path",
            description = "HTTP path on which a ws or wss listener answers a load balancer's health check with status "
                    + "200, such as `/health`; empty for none.",
            required = false)
    @Takes(pattern = "/[^?\\s]*", expected = "a path such as /health", change = NEW)
    String ws__health__path() default "";

    /** The proxies whose HTTP headers name the client. */
    @AttributeDefinition(
            name = "trusted_proxies",
            description = "IP addresses and networks of the reverse proxies from which a ws or wss listener accepts "
                    + "the client address in `X-Forwarded-For` or `Forwarded`.",
            required = false)
    @Takes(check = IsNetwork.class, change = NEW)
    String[] trusted__proxies() default {};

    /** When a silent QUIC connection ends. */
    @AttributeDefinition(
            name = "idle_timeout",
            description =
                    "Idle timeout of a quic listener: a connection on which nothing is received for this long "
                            + "is closed, unless its Keep Alive timeout is longer. Changing it closes the existing connections.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d", change = ANEW)
    String idle__timeout() default "90s";
}
