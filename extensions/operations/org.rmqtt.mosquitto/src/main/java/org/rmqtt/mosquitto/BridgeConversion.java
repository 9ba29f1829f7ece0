package org.rmqtt.mosquitto;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.bridge.mqtt.TopicLine;

/** Converts one {@code connection} into a bridge of {@code rmqtt-bridge-egress-mqtt}, whose key {@code topics} covers both directions. */
final class BridgeConversion {
    private static final String WORD = "(\"[^\"]*\"|\\S+)";
    private static final Map<String, String> VERSIONS = Map.of("mqttv31", "v3", "mqttv311", "v4", "mqttv50", "v5");

    private static final int MAX_V3_CLIENT_ID = 23;

    /** That of the new bridge. */
    final String name;

    private final Section bridge;
    private final Option connection;
    private final Output output;
    private final String clientId;
    private final TomlText toml = new TomlText();

    BridgeConversion(Section bridge, Collection<String> usedNames, Set<String> storedClientIds, Output output)
            throws IOException {
        this.bridge = bridge;
        this.output = output;
        connection = bridge.get("connection").orElseThrow();
        String plain = connection.word(0).replaceAll("[/\\\\%;]", "_");
        name = usedNames.contains(plain) ? plain + "-" + (usedNames.size() + 1) : plain;
        Optional<Option> configured = bridge.get("remote_clientid", "clientid");
        clientId = configured.isPresent() ? configured.get().value() : defaultClientId(storedClientIds);
    }

    /** {@code HOSTNAME.CONNECTION}. The stored session has the host name of a container or another machine. */
    private String defaultClientId(Set<String> storedClientIds) throws IOException {
        String suffix = "." + connection.word(0);
        List<String> stored = storedClientIds.stream()
                .filter(id -> id.matches("local\\..+" + Pattern.quote(suffix)))
                .map(id -> id.substring("local.".length()))
                .toList();
        String id = stored.size() == 1 ? stored.get(0) : hostName() + suffix;
        output.notes.add(connection.describe("the client id is now fixed as " + id + "; each site needs its own"));
        return id;
    }

    private static String hostName() throws IOException {
        // the JDK also resolves the name, which may fail
        Path kernel = Path.of("/proc/sys/kernel/hostname");
        return Files.isReadable(kernel)
                ? Files.readAllLines(kernel).get(0)
                : InetAddress.getLocalHost().getHostName();
    }

    /** The client id of the session in which Mosquitto queues the bridge's messages. */
    String localClientId() {
        return bridge.get("local_clientid").map(Option::value).orElse("local." + clientId);
    }

    String convert() {
        String version = bridge.get("bridge_protocol_version")
                .map(option -> VERSIONS.get(option.oneOf("mqttv31", "mqttv311", "mqttv50")))
                .orElse("v4");
        boolean isClean = bridge.flag("cleansession", false);
        List<String> topics = topics();
        toml.set("enable", true)
                .set("name", name)
                .set("server", server())
                .set("mqtt_ver", version)
                .set(version.equals("v5") ? "v5.clean_start" : "v4.clean_session", isClean)
                .set("client_id", clientId)
                .set("topics", topics)
                .set("remap_as_mosquitto", true)
                .set("forward_bridged", true)
                .setIf("username", bridge.get("remote_username", "username").map(Option::value))
                .setIf("password", bridge.get("remote_password", "password").map(Option::value))
                .setIf("try_private", bridge.get("try_private").map(Option::flag))
                .setIf("outgoing_retain", bridge.get("bridge_outgoing_retain").map(Option::flag))
                .setIf(
                        "keepalive",
                        bridge.number(0, 65_535, "keepalive_interval").map(seconds -> seconds + "s"))
                .setIf(
                        "reconnect_interval",
                        bridge.number(0, Integer.MAX_VALUE, "restart_timeout")
                                .map(seconds -> Math.max(1, Math.min(3600, seconds)) + "s"));
        if (version.equals("v5") && !isClean) {
            toml.set("v5.session_expiry_interval", "49640d");
        }
        if (version.equals("v5")) {
            connectProperties();
        }
        notifications();
        tls();
        differences(version, topics.stream().map(TopicLine::parse).toList());
        return "[[bridges]]\n" + toml;
    }

    private void connectProperties() {
        toml.setIf(
                        "v5.session_expiry_interval",
                        bridge.number(0, 0xFFFF_FFFFL, "bridge_session_expiry_interval")
                                .map(seconds -> Math.min(ListenerConversion.MAX_EXPIRY_SECONDS, seconds) + "s"))
                .setIf("v5.receive_maximum", bridge.number(1, 65_535, "bridge_receive_maximum"))
                .setIf("v5.topic_alias_maximum", bridge.number(0, 65_535, "bridge_max_topic_alias"));
    }

    /** Mosquitto unsubscribes from the remote filter of each {@code out} line, which cancels an earlier line with that filter. */
    private List<String> topics() {
        boolean unsubscribes = bridge.flag("bridge_attempt_unsubscribe", true);
        Map<String, TopicLine> lastByFilter = new HashMap<>();
        for (Option option : bridge.all("topic")) {
            TopicLine line = TopicLine.parse(topic(option));
            lastByFilter.put(line.remotePrefix() + line.pattern(), line);
        }
        List<String> topics = new ArrayList<>();
        for (Option option : bridge.all("topic")) {
            String text = topic(option);
            TopicLine line = TopicLine.parse(text);
            if (!unsubscribes
                    || !line.isIn()
                    || lastByFilter.get(line.remotePrefix() + line.pattern()).isIn()) {
                topics.add(text);
                continue;
            }
            output.notes.add(option.describe("fetches nothing, because Mosquitto unsubscribes for a later out line"));
            if (line.isOut()) {
                topics.add(text.replaceFirst("(?i)\\sboth\\b", " out"));
            }
        }
        return topics;
    }

    private void disable(Option option, String why) {
        toml.set("enable", false);
        output.omissions.add(option.describe(why + "; the bridge is DISABLED"));
    }

    private void notifications() {
        Optional<Option> configured = bridge.get("notification_topic");
        String topic = configured.map(Option::value).orElse("$SYS/broker/connection/" + clientId + "/state");
        boolean isLocalOnly = bridge.flag("notifications_local_only", false);
        if (!bridge.flag("notifications", true)) {
            return;
        }
        if (!Topics.isValidName(topic)) {
            throw configured.orElse(connection).invalid("the notification topic contains a wildcard");
        }
        toml.set("notification_topic", topic).set("notifications_local_only", isLocalOnly);
    }

    private void tls() {
        Optional<Option> file = bridge.get("bridge_cafile");
        Optional<Option> directory = bridge.get("bridge_capath");
        Optional<Path> authorities = output.authorities(file, directory, "bridge-" + name + "-ca.pem");
        boolean usesPublicRoots = bridge.flag("bridge_tls_use_os_certs", false);
        toml.setIf("root_cert", authorities)
                .setIf("client_cert", bridge.get("bridge_certfile").map(Option::path))
                .setIf("client_key", bridge.get("bridge_keyfile").map(Option::path))
                .setIf("alpn", bridge.get("bridge_alpn").map(option -> List.of(option.word(0))));
        file.or(() -> directory).filter(option -> !usesPublicRoots).ifPresent(option -> {
            toml.set("public_roots", false);
            if (authorities.isEmpty()) {
                disable(option, option.path() + " has no CA certificates");
            }
        });
        bridge.get("bridge_insecure").filter(Option::flag).ifPresent(option -> {
            toml.set("verify_hostname", false);
            if (usesPublicRoots) {
                output.omissions.add(option.describe("with public CAs, the host name is always verified"));
            }
        });
        bridge.get("bridge_tls_version")
                .filter(option -> option.word(0).equals("tlsv1.3"))
                .ifPresent(option -> toml.set("min_tls_version", "1.3"));
        bridge.all("bridge_certfile", "bridge_keyfile").stream()
                .filter(option -> Files.notExists(option.path()))
                .forEach(option -> disable(option, option.path() + " does not exist"));
        bridge.get("bridge_psk").ifPresent(option -> disable(option, "TLS-PSK is not supported"));
        bridge.get("bridge_require_ocsp")
                .filter(Option::flag)
                .ifPresent(option -> disable(option, "OCSP is not supported"));
    }

    private void differences(String version, List<TopicLine> lines) {
        // neither broker applies its access rules to its own bridges
        bridge.all("local_username", "local_password");
        bridge.all("local_cleansession", "round_robin", "idle_timeout", "threshold", "bridge_reload_type");
        // these have no effect before MQTT 5.0
        bridge.all("bridge_session_expiry_interval", "bridge_receive_maximum", "bridge_max_topic_alias");
        output.notes.add("during an outage, a bridge queues its messages, also with QoS 0 or cleansession");
        output.notes.add("a bridge sends the retained messages when it starts, not after every reconnect");
        bridge.get("start_type")
                .filter(option -> !option.word(0).equals("automatic"))
                .ifPresent(option -> output.omissions.add(option.describe("the bridge always stays connected")));
        if (version.equals("v3") && clientId.length() > MAX_V3_CLIENT_ID) {
            output.omissions.add(connection.describe(
                    "MQTT 3.1 allows 23 characters, so a hash replaces the client id; use mqttv311 to keep it"));
        }
        if (version.equals("v5")
                && (overlap(lines.stream().filter(TopicLine::isOut).map(line -> line.localPrefix() + line.pattern()))
                        || overlap(lines.stream()
                                .filter(TopicLine::isIn)
                                .map(line -> line.remotePrefix() + line.pattern())))) {
            output.notes.add(
                    connection.describe("a message that matches several topic lines crosses once, not once for each"));
        }
    }

    private static boolean overlap(Stream<String> filters) {
        List<String> all = filters.distinct().toList();
        return all.stream()
                .anyMatch(one -> all.stream()
                        .anyMatch(other ->
                                !one.equals(other) && Topics.common(one, other).isPresent()));
    }

    private String server() {
        Option address =
                bridge.get("address", "addresses").orElseThrow(() -> connection.invalid("the bridge has no address"));
        if (!address.word(1).isEmpty() && !bridge.flag("round_robin", false)) {
            output.omissions.add(
                    address.describe(
                            "after a failover the bridge stays with its server, as with round_robin true, and does not return to the first"));
        }
        boolean isTls = bridge.flag("bridge_tls_use_os_certs", false)
                || bridge.get("bridge_cafile", "bridge_capath", "bridge_psk").isPresent();
        return Stream.iterate(0, index -> index == 0 || !address.word(index).isEmpty(), index -> index + 1)
                .map(index -> (isTls ? "tls://" : "tcp://") + hostAndPort(address.word(index)))
                .collect(Collectors.joining(", "));
    }

    /** Mosquitto writes an IPv6 address without brackets, and always with a port. */
    private static String hostAndPort(String address) {
        return address.contains(":") ? address.replaceFirst("^([^\\[]*:.*):(\\d+)$", "[$1]:$2") : address + ":1883";
    }

    private static String topic(Option option) {
        // a prefix cannot contain a wildcard, so a # after the pattern starts a comment
        String line = option.value().split("\\s+#", 2)[0];
        try {
            TopicLine.parse(line);
        } catch (IllegalArgumentException e) {
            throw option.invalid(e.getMessage());
        }
        // Mosquitto's default is QoS 0, and that of a bridge here is the message's
        return line.matches(WORD) ? line + " out 0" : line.matches(WORD + "\\s+" + WORD) ? line + " 0" : line;
    }
}
