package org.rmqtt.mosquitto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.support.toml.FileText;

/** A {@code mosquitto.conf} with its included files, divided into sections as mosquitto.conf(5) describes. */
final class MosquittoConfig {
    private static final int MAX_BYTES = 16 << 20;

    /** These belong to a listener with {@code per_listener_settings}, and otherwise to the broker. */
    private static final Set<String> SECURITY = names("""
        acl_file allow_anonymous allow_zero_length_clientid auth_plugin auth_plugin_deny_special_chars auto_id_prefix
        password_file plugin psk_file""");

    private static final Set<String> LISTENER = names("""
        bind_interface cafile capath certfile ciphers ciphers_tls1.3 crlfile dhparamfile http_dir keyfile listener
        listener_allow_anonymous max_connections max_qos max_topic_alias maximum_qos mount_point plugin_use protocol
        psk_hint require_certificate socket_domain tls_engine tls_engine_kpass_sha1 tls_keyform tls_version
        use_identity_as_username use_subject_as_username use_username_as_clientid
        accept_protocol_versions disable_client_cert_date_checks enable_proxy_protocol listener_auto_id_prefix
        max_topic_alias_broker proxy_protocol_v2_require_tls websockets_origin""");

    private static final Set<String> BRIDGE = names("""
        address addresses bridge_alpn bridge_attempt_unsubscribe bridge_bind_address bridge_cafile bridge_capath
        bridge_certfile bridge_identity bridge_insecure bridge_keyfile bridge_max_packet_size bridge_outgoing_retain
        bridge_protocol_version bridge_psk bridge_require_ocsp bridge_tls_use_os_certs bridge_tls_version cleansession
        clientid connection idle_timeout keepalive_interval local_cleansession local_clientid local_password
        local_username notification_topic notifications notifications_local_only password remote_clientid
        remote_password remote_username restart_timeout round_robin start_type threshold topic try_private username
        bridge_ciphers bridge_ciphers_tls1.3 bridge_max_topic_alias bridge_receive_maximum bridge_reload_type
        bridge_session_expiry_interval bridge_tcp_keepalive bridge_tcp_user_timeout""");

    private static final Set<String> GLOBAL = names("""
        allow_duplicate_messages autosave_interval autosave_on_changes check_retain_source clientid_prefixes
        connection_messages global_plugin log_dest log_facility log_timestamp log_timestamp_format log_type
        max_inflight_bytes max_inflight_messages max_keepalive max_packet_size max_queued_bytes max_queued_messages
        memory_limit message_size_limit per_listener_settings persistence persistence_file persistence_location
        persistent_client_expiration pid_file plugin_load queue_qos0_messages retain_available retained_persistence
        retry_interval set_tcp_nodelay sys_interval upgrade_outgoing_qos user websockets_headers_size
        websockets_log_level
        enable_control_api global_max_clients global_max_connections packet_buffer_size retain_expiry_interval""");

    /** Mosquitto 2.0 does not start with one of these. */
    private static final Set<String> SINCE_2_1 = names("""
        accept_protocol_versions bridge_ciphers bridge_ciphers_tls1.3 bridge_max_topic_alias bridge_receive_maximum
        bridge_reload_type bridge_session_expiry_interval bridge_tcp_keepalive bridge_tcp_user_timeout
        bridge_tls_use_os_certs disable_client_cert_date_checks enable_control_api enable_proxy_protocol
        global_max_clients global_max_connections global_plugin listener_allow_anonymous listener_auto_id_prefix
        max_topic_alias_broker packet_buffer_size plugin_load plugin_use proxy_protocol_v2_require_tls
        retain_expiry_interval websockets_origin""");

    final Section global = new Section();

    /** The first one is Mosquitto's default listener, which {@code port} and {@code bind_address} configure. */
    final List<Section> listeners = new ArrayList<>(List.of(new Section()));

    final List<Section> bridges = new ArrayList<>();
    final List<Option> unknown = new ArrayList<>();

    /** By the lines that load or use them. */
    private final Map<Option, Plugin> plugins = new LinkedHashMap<>();

    private final Path main;

    /** As in Mosquitto, each file starts with the default listener, and an included one does not change that of the main file. */
    private Section listener = listeners.get(0);

    private Section plugin = new Section();
    private boolean isPerListener;
    private boolean hasDefaultListener;
    private boolean requires21;

    MosquittoConfig(Path file) throws IOException {
        main = file;
        read(file, true);
    }

    private static Set<String> names(String text) {
        return Set.of(text.split("\\s+"));
    }

    /** Whether no listener is configured, so that Mosquitto serves only this machine. */
    boolean isLocalOnly() {
        return !hasDefaultListener && listeners.size() == 1;
    }

    List<Section> activeListeners() {
        return listeners.subList(hasDefaultListener || isLocalOnly() ? 0 : 1, listeners.size());
    }

    Section securityOf(Section listener) {
        return isPerListener ? listener : global;
    }

    Stream<Section> sections() {
        return Stream.of(
                        List.of(global),
                        listeners,
                        bridges,
                        plugins().map(Plugin::options).toList())
                .flatMap(Collection::stream);
    }

    /** Whether the file has something that Mosquitto 2.0 lacks, so that the defaults of 2.1 apply. */
    boolean requires21() {
        return requires21;
    }

    Stream<Plugin> plugins() {
        return plugins.values().stream().distinct();
    }

    Stream<Plugin> plugins(Plugin.Kind kind) {
        return plugins().filter(each -> each.kind() == kind);
    }

    /** The plug-ins that the broker's section or that of a listener names, in their order. */
    List<Plugin> pluginsOf(Section scope) {
        return scope.all("global_plugin", "plugin", "auth_plugin", "plugin_use").stream()
                .map(plugins::get)
                .toList();
    }

    /** Where Mosquitto persists its sessions; empty if it does not. */
    Optional<Path> persistenceFile() {
        String name = global.get("persistence_file").map(Option::value).orElse("mosquitto.db");
        String location = global.get("persistence_location")
                .map(option -> option.value() + "/")
                .orElse("");
        return global.get("persistence", "retained_persistence")
                .filter(Option::flag)
                .map(option -> option.resolve(location + name))
                .or(() -> plugins(Plugin.Kind.PERSIST_SQLITE).findFirst().map(sqlite -> sqliteFile(sqlite, location)));
    }

    /** The plug-in prefers {@code persistence_location} to its own option. */
    private static Path sqliteFile(Plugin sqlite, String location) {
        Path located = sqlite.line().resolve(location + "mosquitto.sqlite3");
        return sqlite.options()
                .get("plugin_opt_db_file", "auth_opt_db_file")
                .filter(option -> location.isEmpty() || Files.notExists(located))
                .map(Option::path)
                .orElse(located);
    }

    private void read(Path file, boolean isMain) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is not a readable file");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " is larger than 16 MB");
        }
        List<String> lines = FileText.of(Files.readAllBytes(file))
                .text()
                .lines()
                .map(String::strip)
                .toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split("\\s+", 2);
            if (!parts[0].matches("[\\w.-]{1,100}") || parts.length < 2 || line.indexOf(0) >= 0) {
                throw new IOException(file + ":" + (i + 1) + ": expected an option, a space and a value");
            }
            Option option = new Option(main, file, i + 1, parts[0], parts[1]);
            if (FileText.isForeign(line)) {
                throw option.invalid("the value is not valid UTF-8");
            }
            if (!option.name().equals("include_dir")) {
                add(option);
            } else if (isMain) {
                Section current = listener;
                include(option);
                listener = current;
            }
        }
    }

    private void include(Option directory) throws IOException {
        if (!Files.isDirectory(directory.path()) || !Files.isReadable(directory.path())) {
            throw directory.invalid(directory.path() + " is not a readable directory");
        }
        try (Stream<Path> files = Files.list(directory.path())) {
            for (Path file : files.filter(each -> each.toString().endsWith(".conf"))
                    .sorted(Comparator.comparing(MosquittoConfig::sortKey, Arrays::compare))
                    .toList()) {
                listener = listeners.get(0);
                read(file, false);
            }
        }
    }

    /** Mosquitto's order is A, a, B, b. */
    private static int[] sortKey(Path file) {
        return file.getFileName()
                .toString()
                .chars()
                .map(c -> 2 * Character.toLowerCase(c) + (Character.isLowerCase(c) ? 1 : 0))
                .toArray();
    }

    /** The following {@code plugin_opt_} lines belong to this plug-in. */
    private void select(Option line, Plugin selected) {
        plugins.put(line, selected);
        plugin = selected.options();
        requires21 |= selected.kind() != Plugin.Kind.DYNAMIC_SECURITY && selected.kind() != Plugin.Kind.UNKNOWN;
    }

    private void add(Option option) {
        String name = option.name();
        requires21 |= SINCE_2_1.contains(name)
                || (name + " " + option.word(0)).matches("protocol http_api|persistent_client_expiration \\d+s");
        if (name.equals("listener")) {
            listener = new Section();
            listeners.add(listener);
        } else if (name.matches("(auth_|global_)?plugin|plugin_load")) {
            select(option, Plugin.of(option));
        } else if (name.equals("plugin_use")) {
            select(
                    option,
                    plugins()
                            .filter(each -> each.line().name().equals("plugin_load")
                                    && each.line().word(0).equals(option.word(0)))
                            .findFirst()
                            .orElseThrow(() -> option.invalid("no earlier plugin_load has this name")));
        } else if (name.equals("connection")) {
            bridges.add(new Section());
        }
        boolean isOfDefault = listener == listeners.get(0);
        if (name.equals("per_listener_settings")) {
            if (option.flag() != isPerListener
                    && global.unconverted().anyMatch(each -> SECURITY.contains(each.name()))) {
                throw option.invalid("it must precede all other security settings");
            }
            isPerListener |= option.flag();
        } else if (name.matches("port|bind_address")) {
            hasDefaultListener = true;
            listeners.get(0).add(option);
        } else if (name.matches("(auth|plugin)_opt_.*")) {
            plugin.add(option);
        } else if (SECURITY.contains(name)) {
            hasDefaultListener |= isPerListener && isOfDefault && name.matches("password_file|psk_file|(auth_)?plugin");
            securityOf(listener).add(option);
        } else if (LISTENER.contains(name)) {
            hasDefaultListener |= isOfDefault
                    && !(name + " " + option.word(0))
                            .matches("max_connections -1|protocol mqtt|max_topic_alias .*|.* false");
            listener.add(option);
        } else if (BRIDGE.contains(name)) {
            if (bridges.isEmpty()) {
                throw option.invalid("a bridge option must follow a connection line");
            }
            bridges.get(bridges.size() - 1).add(option);
        } else if (GLOBAL.contains(name)) {
            global.add(option);
        } else {
            unknown.add(option);
        }
    }
}
