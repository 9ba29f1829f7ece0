package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.ValueType;

/** The sections of {@code rmqtt.toml} that no component of this project reads. The others are in {@link PluginCatalog}. */
public final class Catalog {
    /** The factory PID of listeners. */
    public static final String LISTENER_PID = "org.rmqtt.transport.listener";

    /** The PID of the section {@code plugins}. */
    public static final String PLUGINS_PID = "org.rmqtt.plugins";

    /** The PID of the HTTP server. */
    public static final String HTTP_PID = "org.apache.felix.http";

    /** The kinds of listener that this broker has. */
    public static final List<String> LISTENER_KINDS = List.of("tcp", "tls", "ws", "wss", "quic");

    static final Map<String, Section> SECTIONS = Map.of(
            "http",
            section(
                    HTTP_PID,
                    Stream.of(new DeclaredKey("laddr", new ValueType.Address(), null, "")),
                    Stream.of("cert", "key", "key_password")
                            .map(name -> new DeclaredKey(name, new ValueType.Text(), null, ""))),
            "task",
            section(
                    "",
                    ignored(
                            "there is no global task executor; each queue has its own limit",
                            "exec_workers exec_queue_max"),
                    Stream.of()),
            "rpc",
            section(
                    "",
                    ignored(
                            "node-to-node addresses are configured in the cluster plug-in",
                            "server_addr reuseaddr reuseport"),
                    ignored(
                            "use the node_grpc_* keys of the cluster plug-in",
                            "server_workers batch_size client_concurrency_limit client_timeout")),
            "circuit_breaker",
            section(
                    "",
                    ignored(
                            "there is no global circuit breaker",
                            "failure_rate_threshold sliding_window_type sliding_window_size sliding_window_duration"
                                    + " minimum_number_of_calls wait_duration_in_open slow_call_duration_threshold"
                                    + " slow_call_rate_threshold"),
                    Stream.of()));

    private Catalog() {}

    /** Whether the loader computes a property, so that no source can set it. */
    public static boolean isDerived(String pid, String property) {
        return pid.startsWith(LISTENER_PID)
                ? property.equals("kind") || property.equals("name")
                : pid.equals("org.rmqtt.log") && property.equals("node");
    }

    private static Section section(String pid, Stream<DeclaredKey> keys, Stream<DeclaredKey> more) {
        KeySchema schema = KeySchema.of(Stream.concat(keys, more).toList());
        return new Section(pid, schema, schema);
    }

    private static Stream<DeclaredKey> ignored(String why, String names) {
        return Stream.of(names.split(" ")).map(name -> DeclaredKey.ignored(name, why));
    }
}
