package org.rmqtt.mosquitto;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.tls.TlsAlgorithms;

/** Converts one listener. If its access control cannot be carried over, it is written with {@code enable = false}. */
final class ListenerConversion {
    private static final Pattern EXPIRY = Pattern.compile("(\\d{1,9})([hdwmy])");
    private static final Map<String, Integer> HOURS = Map.of("h", 1, "d", 24, "w", 7 * 24, "m", 30 * 24, "y", 365 * 24);
    private static final long MAX_EXPIRY_HOURS = 49_640 * 24;

    private final MosquittoConfig config;
    private final Section listener;
    private final Collection<String> omissions;
    private final TomlText toml = new TomlText();
    private final String host;
    private final long port;
    private final String kind;

    ListenerConversion(MosquittoConfig config, Section listener, Collection<String> omissions) {
        this.config = config;
        this.listener = listener;
        this.omissions = omissions;
        port = listener.number(0, 65_535, "listener", "port").orElse(1883L);
        String bound = listener.get("listener")
                .map(option -> option.word(1))
                .or(() -> listener.get("bind_address").map(option -> option.word(0)))
                .orElse(config.isLocalOnly() ? "127.0.0.1" : "");
        host = bound.isEmpty() ? "0.0.0.0" : bound.contains(":") ? "[" + bound + "]" : bound;
        boolean isWebSocket = listener.get("protocol")
                .filter(option -> option.oneOf("mqtt", "websockets").equals("websockets"))
                .isPresent();
        boolean isTls = listener.get("certfile").isPresent();
        kind = isWebSocket ? (isTls ? "wss" : "ws") : (isTls ? "tls" : "tcp");
    }

    /** Where a client on this machine connects; empty for WebSocket and Unix sockets. */
    Optional<String> url() {
        return port == 0 || kind.startsWith("ws")
                ? Optional.empty()
                : Optional.of(kind + "://" + (host.matches("0.0.0.0|\\[::]") ? "localhost" : host) + ":" + port);
    }

    /**
     * The listener's TOML table.
     *
     * @param number makes its name unique
     * @param files the password and ACL files that apply to the whole broker, by option name
     */
    String convert(int number, Map<String, Option> files) {
        if (port == 0) {
            omissions.add(listener.get("listener", "port").orElseThrow().describe("Unix sockets are not supported"));
            return "";
        }
        toml.set("addr", host + ":" + port);
        access(files);
        if (kind.matches("tls|wss")) {
            tls();
        }
        limits();
        return "\n[listener." + kind + ".imported" + number + "]\n" + toml;
    }

    private void disable(Option option, String why) {
        toml.set("enable", false);
        omissions.add(option.describe(why + "; the listener on port " + port + " is DISABLED"));
    }

    private void access(Map<String, Option> files) {
        Section security = config.securityOf(listener);
        toml.set(
                "allow_anonymous",
                listener.flag("listener_allow_anonymous", security.flag("allow_anonymous", config.isLocalOnly())));
        Stream.of(security.all("plugin", "auth_plugin"), listener.all("plugin_use"), config.global.all("global_plugin"))
                .flatMap(List::stream)
                .forEach(option -> disable(option, "Mosquitto's plug-ins cannot be loaded"));
        config.global.get("clientid_prefixes").ifPresent(option -> disable(option, "not supported"));
        listener.get("psk_hint").ifPresent(option -> disable(option, "TLS-PSK is not supported"));
        listener.get("mount_point").ifPresent(option -> disable(option, "use rmqtt-tenants instead"));
        listener.get("bind_interface").ifPresent(option -> disable(option, "put the interface's address into addr"));
        listener.get("use_username_as_clientid")
                .filter(Option::flag)
                .ifPresent(option -> disable(option, "not supported"));
        files.forEach((name, shared) -> {
            Option own = security.get(name).orElse(null);
            if (own == null) {
                omissions.add(shared.describe("it now also applies to the listener on port " + port));
            } else if (!own.path().equals(shared.path())) {
                disable(own, "all listeners share one such file");
            }
        });
    }

    private void tls() {
        toml.setIf("cert", listener.get("certfile").map(Option::path))
                .setIf("key", listener.get("keyfile").map(Option::path));
        Optional<Path> authorities = listener.get("cafile").map(Option::path);
        listener.get("require_certificate").filter(Option::flag).ifPresent(required -> {
            toml.set("cross_certificate", true)
                    .setIf("client_ca_certs", authorities)
                    .setIf("client_crl", listener.get("crlfile").map(Option::path));
            boolean usesName = listener.flag("use_identity_as_username", false);
            toml.set("cert_cn_as_username", usesName);
            listener.get("use_subject_as_username")
                    .filter(option -> option.flag() && !usesName)
                    .ifPresent(option -> {
                        toml.set("cert_subject_dn_as_username", true);
                        disable(option, "subjects are written as \"O=Example, CN=name\" here, so review the ACL file");
                    });
            if (authorities.isEmpty()) {
                disable(required, "set client_ca_certs to a file with the CA certificates");
            }
        });
        listener.get("tls_version").ifPresent(minimum -> {
            if (minimum.oneOf("tlsv1.3", "tlsv1.2", "tlsv1.1", "tlsv1").equals("tlsv1.3")) {
                toml.set("tls_versions", List.of("1.3"));
            } else if (!minimum.word(0).equals("tlsv1.2")) {
                omissions.add(minimum.describe("only TLS 1.2 and 1.3 are supported"));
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
                omissions.add(options.get(0).describe("TLS 1.2 is off until ciphers also lists a TLS 1.2 suite"));
            }
        } catch (IllegalArgumentException e) {
            omissions.add(options.get(0).describe(e.getMessage() + "; the default suites apply"));
        }
    }

    /** Mosquitto's defaults are written out where they differ from this broker's. */
    private void limits() {
        Section global = config.global;
        long inflight = global.number(0, 65_535, "max_inflight_messages").orElse(20L);
        long queued =
                global.number(-1, Integer.MAX_VALUE, "max_queued_messages").orElse(1000L);
        toml.set("max_inflight", inflight == 0 ? 65_535 : inflight)
                .set("max_mqueue_len", queued <= 0 ? Integer.MAX_VALUE : queued)
                .set("max_packet_size", packetSize())
                .set("message_expiry_interval", "0")
                .set("message_retry_interval", "0")
                .set(
                        "session_expiry_interval",
                        global.get("persistent_client_expiration")
                                .map(ListenerConversion::expiry)
                                .orElse(MAX_EXPIRY_HOURS / 24 + "d"))
                .setIf(
                        "max_keepalive",
                        global.number(0, 65_535, "max_keepalive").filter(seconds -> seconds > 0))
                .setIf("nodelay", global.get("set_tcp_nodelay").map(Option::flag))
                .setIf(
                        "max_connections",
                        listener.number(-1, Integer.MAX_VALUE, "max_connections")
                                .filter(count -> count > 0))
                .setIf("max_qos_allowed", listener.number(0, 2, "max_qos", "maximum_qos"))
                .setIf("max_topic_aliases", listener.number(0, 65_535, "max_topic_alias"));
    }

    private long packetSize() {
        Optional<Option> payload =
                config.global.get("message_size_limit").filter(option -> option.number(0, Integer.MAX_VALUE) > 0);
        payload.ifPresent(option -> omissions.add(
                option.describe("approximated by max_packet_size, with 1 KB for the topic and properties")));
        return Stream.concat(
                        payload.map(option -> option.number(0, Integer.MAX_VALUE) + 1024).stream(),
                        config.global.number(0, Integer.MAX_VALUE, "max_packet_size").stream())
                .filter(bytes -> bytes > 0)
                .map(bytes -> Math.max(64, bytes))
                .min(Long::compare)
                .orElse(0L);
    }

    private static String expiry(Option option) {
        Matcher duration = EXPIRY.matcher(option.word(0));
        if (!duration.matches()) {
            throw option.invalid("expected a number followed by h, d, w, m or y");
        }
        long hours = Long.parseLong(duration.group(1)) * HOURS.get(duration.group(2));
        return (hours == 0 ? MAX_EXPIRY_HOURS : Math.min(MAX_EXPIRY_HOURS, hours)) + "h";
    }
}
