package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.ValueType;

/**
 * The keys of {@code rmqtt.toml} and of the core's other files: RMQTT's names, and a few of our own. Plug-ins bring theirs, see {@link
 * PluginCatalog}.
 */
public final class Catalog {
    private static final ValueType TEXT = new ValueType.Text();
    private static final ValueType BOOL = new ValueType.Flag();
    private static final ValueType LIFETIME = new ValueType.Duration("0", "49640d");
    private static final ValueType COUNT = new ValueType.Limit(0);
    private static final ValueType POSITIVE = new ValueType.Limit(1);

    /** The factory PID of listeners. */
    public static final String LISTENER_PID = "org.rmqtt.transport.listener";

    /** The kinds of listener that this broker has. */
    public static final List<String> LISTENER_KINDS = List.of("tcp", "tls", "ws", "wss", "quic");

    private static final String NO_TASKS = "there is no global task executor; each queue has its own limit";
    private static final String NO_BUSY = "overload is handled by listener limits, bounded queues and backpressure";
    private static final String NO_RPC = "node-to-node addresses are configured in the cluster plug-in";
    private static final String NO_RPC_TUNING = "use the node_grpc_* keys of the cluster plug-in";
    private static final String FOR_THE_NODE =
            "use plugins.disabled_default_startups to disable this for all listeners";
    private static final String NO_BREAKER = "there is no global circuit breaker";

    private static final Map<String, Section> MAIN = Map.of(
            "node",
            new Section(
                    "org.rmqtt.node",
                    Key.of("id", new ValueType.Whole(1, Integer.MAX_VALUE)),
                    Key.of("loops", new ValueType.Whole(0, 64)),
                    Key.of("io", new ValueType.OneOf("auto", "epoll", "io_uring", "nio")),
                    Key.without("cookie", "RMQTT does not use it either"),
                    Key.without("busy.check_enable", NO_BUSY),
                    Key.without("busy.update_interval", NO_BUSY),
                    Key.without("busy.loadavg", NO_BUSY),
                    Key.without("busy.cpuloadavg", NO_BUSY),
                    Key.without("busy.handshaking", NO_BUSY)),
            "log",
            new Section(
                    "org.rmqtt.log",
                    Key.of("to", new ValueType.OneOf("off", "file", "console", "both")),
                    Key.of("level", new ValueType.OneOf("trace", "debug", "info", "warn", "error", "off")),
                    Key.of("dir", TEXT),
                    Key.of("file", TEXT),
                    Key.of("format", new ValueType.OneOf("text", "json")),
                    Key.of("levels", new ValueType.Texts()),
                    Key.of("trace_clients", new ValueType.Texts()),
                    Key.of("trace_topics", new ValueType.Texts())),
            "plugins",
            new Section(
                    "org.rmqtt.plugins",
                    Key.of("dir", TEXT),
                    Key.of("default_startups", new ValueType.Texts()),
                    Key.of("disabled_default_startups", new ValueType.Texts()),
                    Key.of("node_local_keys", new ValueType.Texts()),
                    Key.of("boot_timeout", new ValueType.Duration("0", "1h")),
                    Key.of("allow_upload", BOOL),
                    Key.of("max_upload_size", new ValueType.Size("1KB", "256MB", false))),
            "mqtt",
            new Section(
                    "org.rmqtt.mqtt",
                    Key.of("delayed_publish_max", COUNT),
                    Key.of("delayed_publish_immediate", BOOL),
                    Key.of("max_sessions", COUNT),
                    Key.of("mqueue_store_qos0", BOOL),
                    Key.of("max_will_size", new ValueType.Size("64", "3MB", false)),
                    Key.of("max_memory_percent", new ValueType.Whole(1, 90))),
            "shell",
            new Section("org.rmqtt.shell", Key.of("enable", BOOL)),
            "console",
            new Section("org.rmqtt.console", Key.of("user", TEXT), Key.of("password", TEXT)),
            "http",
            new Section(
                    "org.apache.felix.http",
                    Key.of("laddr", new ValueType.Address()),
                    Key.of("cert", TEXT),
                    Key.of("key", TEXT),
                    Key.of("key_password", TEXT)),
            "task",
            new Section("", Key.without("exec_workers", NO_TASKS), Key.without("exec_queue_max", NO_TASKS)),
            "rpc",
            new Section(
                    "",
                    Key.without("server_addr", NO_RPC),
                    Key.without("server_workers", NO_RPC_TUNING),
                    Key.without("batch_size", NO_RPC_TUNING),
                    Key.without("client_concurrency_limit", NO_RPC_TUNING),
                    Key.without("client_timeout", NO_RPC_TUNING),
                    Key.without("reuseaddr", NO_RPC),
                    Key.without("reuseport", NO_RPC)),
            "circuit_breaker",
            new Section(
                    "",
                    Key.without("failure_rate_threshold", NO_BREAKER),
                    Key.without("sliding_window_type", NO_BREAKER),
                    Key.without("sliding_window_size", NO_BREAKER),
                    Key.without("sliding_window_duration", NO_BREAKER),
                    Key.without("minimum_number_of_calls", NO_BREAKER),
                    Key.without("wait_duration_in_open", NO_BREAKER),
                    Key.without("slow_call_duration_threshold", NO_BREAKER),
                    Key.without("slow_call_rate_threshold", NO_BREAKER)));

    private static final Section LISTENER = new Section(
            LISTENER_PID,
            Key.of("addr", new ValueType.Address()),
            Key.of("enable", BOOL),
            Key.of("workers", new ValueType.Whole(0, 4096)),
            Key.of("backlog", POSITIVE),
            Key.of("nodelay", BOOL),
            Key.of("reuseaddr", BOOL),
            Key.of("reuseport", BOOL),
            Key.of("tcp_keepalive", BOOL),
            Key.of("max_connections", POSITIVE),
            Key.of("max_connections_per_address", COUNT),
            Key.of("max_publishes_per_second", COUNT),
            Key.of("max_bytes_per_second", new ValueType.Size("64", "4GB", true)),
            Key.of("max_handshaking_limit", POSITIVE),
            Key.of("handshake_timeout", new ValueType.Duration("1ms", "1d")),
            Key.of("proxy_protocol", BOOL),
            Key.of("proxy_protocol_timeout", new ValueType.Duration("1ms", "1h")),
            Key.of("cert", TEXT),
            Key.of("key", TEXT),
            Key.of("key_password", TEXT),
            Key.of("client_ca_certs", TEXT),
            Key.of("client_crl", TEXT),
            Key.of("client_crl_refresh", new ValueType.Duration("1s", "1d")),
            Key.of("ticket_secret_file", TEXT),
            Key.of("tls_versions", new ValueType.Texts()),
            Key.of("ciphers", new ValueType.Texts()),
            Key.of("cross_certificate", BOOL),
            Key.of("cert_cn_as_username", BOOL),
            Key.of("cert_subject_dn_as_username", BOOL),
            Key.of("collect_cert_info", BOOL),
            Key.of("max_packet_size", new ValueType.Size("64", "4GB", true)),
            Key.of("max_inflight", new ValueType.Whole(1, 65_535)),
            Key.of("max_mqueue_len", COUNT),
            Key.of("mqueue_rate_limit", new ValueType.Rate()),
            Key.of("max_clientid_len", POSITIVE),
            Key.of("max_qos_allowed", new ValueType.Whole(0, 2)),
            Key.of("max_topic_levels", COUNT),
            Key.of("session_expiry_interval", LIFETIME),
            Key.of("max_session_expiry_interval", LIFETIME),
            Key.of("message_retry_interval", new ValueType.Duration("0", "1d")),
            Key.of("message_expiry_interval", LIFETIME),
            Key.of("max_subscriptions", COUNT),
            Key.of("max_topic_aliases", new ValueType.Whole(0, 65_535)),
            Key.of("allow_anonymous", BOOL),
            Key.of("allow_zero_keepalive", BOOL),
            Key.of("min_keepalive", new ValueType.Whole(0, 65_535)),
            Key.of("max_keepalive", new ValueType.Whole(0, 65_535)),
            Key.of("keepalive_backoff", new ValueType.Decimal(0.5, 10)),
            Key.of("limit_subscription", BOOL),
            Key.of("delayed_publish", BOOL),
            Key.of("allow_control_characters", BOOL),
            Key.of("session_takeover", new ValueType.OneOf("authorized", "refuse", "any")),
            Key.of("ws_path", TEXT),
            Key.without("retain_available", FOR_THE_NODE),
            Key.without("shared_subscription", FOR_THE_NODE),
            Key.of("idle_timeout", new ValueType.Duration("1s", "1d")));

    private static final String NO_STORE = "retained messages are persisted in the store of rmqtt-session-storage";

    private static final Map<String, Section> OF_THE_CORE = Map.of(
            "rmqtt-retainer",
            new Section(
                    "org.rmqtt.retainer",
                    Key.of("max_retained_messages", COUNT),
                    Key.of("max_payload_size", new ValueType.Size("0", "256MB", false)),
                    Key.of("retained_message_ttl", LIFETIME),
                    Key.of("storage.type", new ValueType.OneOf("disk", "sled", "ram", "redis")),
                    Key.without("batch_messages_limit", "messages are sent as fast as the client accepts them"),
                    Key.without("backend_timeout", NO_STORE),
                    Key.without("storage.sled.*", NO_STORE),
                    Key.without("storage.redis.*", NO_STORE)),
            "rmqtt-shared-subscription",
            new Section(
                    "org.rmqtt.shared.subscription",
                    Key.of(
                            "strategy",
                            new ValueType.OneOf(
                                    "random",
                                    "round_robin",
                                    "round_robin_per_group",
                                    "sticky",
                                    "local",
                                    "hash_clientid",
                                    "hash_topic")),
                    Key.of("sticky_cache_size", POSITIVE)));

    /** Defaults and descriptions are those of the components' settings interfaces. */
    private static final class Key {
        static DeclaredKey of(String name, ValueType type) {
            return new DeclaredKey(name, type, null, "");
        }

        static DeclaredKey without(String name, String why) {
            return DeclaredKey.ignored(name, why);
        }
    }

    private Catalog() {}

    /** The sections of {@code rmqtt.toml} by the first part of their keys, listeners left out. */
    public static Map<String, Section> main() {
        return MAIN;
    }

    /** The keys of a listener. */
    public static Section listener() {
        return LISTENER;
    }

    /** The keys of what RMQTT has as a plug-in and is a part of the core here, or null. */
    static Section ofTheCore(String plugin) {
        return OF_THE_CORE.get(plugin);
    }
}
