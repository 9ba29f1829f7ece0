package org.rmqtt.mosquitto;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.rmqtt.bridge.mqtt.TopicLine;

/** Converts one {@code connection} into a bridge of {@code rmqtt-bridge-egress-mqtt}, whose key {@code topics} covers both directions. */
final class BridgeConversion {
    private static final Map<String, String> VERSIONS = Map.of("mqttv31", "v3", "mqttv311", "v4", "mqttv50", "v5");

    private BridgeConversion() {}

    static String convert(Section bridge, Collection<String> omissions) {
        Option connection = bridge.get("connection").orElseThrow();
        String version = bridge.get("bridge_protocol_version")
                .map(option -> VERSIONS.get(option.oneOf("mqttv31", "mqttv311", "mqttv50")))
                .orElse("v4");
        boolean isClean = bridge.flag("cleansession", false);
        TomlText toml = new TomlText()
                .set("enable", true)
                .set("name", connection.word(0).replaceAll("[/\\\\%;]", "_"))
                .set("server", server(bridge, connection, omissions))
                .set("mqtt_ver", version)
                .set(version.equals("v5") ? "v5.clean_start" : "v4.clean_session", isClean)
                .set(
                        "topics",
                        bridge.all("topic").stream()
                                .map(BridgeConversion::topic)
                                .toList())
                .set("expiry_interval", "0")
                .setIf("client_id", bridge.get("remote_clientid", "clientid").map(Option::value))
                .setIf("username", bridge.get("remote_username", "username").map(Option::value))
                .setIf("password", bridge.get("remote_password", "password").map(Option::value))
                .setIf("root_cert", bridge.get("bridge_cafile").map(Option::path))
                .setIf("client_cert", bridge.get("bridge_certfile").map(Option::path))
                .setIf("client_key", bridge.get("bridge_keyfile").map(Option::path))
                .setIf("alpn", bridge.get("bridge_alpn").map(option -> List.of(option.word(0))))
                .setIf("try_private", bridge.get("try_private").map(Option::flag))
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
        bridge.get("bridge_psk").ifPresent(option -> {
            toml.set("enable", false);
            omissions.add(option.describe("TLS-PSK is not supported; the bridge is DISABLED"));
        });
        if (bridge.flag("notifications", true)) {
            omissions.add(bridge.get("notifications")
                    .orElse(connection)
                    .describe("no notifications are published; GET /api/v1/bridges shows the state"));
        }
        bridge.get("bridge_insecure")
                .filter(Option::flag)
                .ifPresent(option -> omissions.add(option.describe("the server's host name is always verified")));
        bridge.get("start_type")
                .filter(option -> !option.word(0).equals("automatic"))
                .ifPresent(option -> omissions.add(option.describe("the bridge always stays connected")));
        return "[[bridges]]\n" + toml;
    }

    private static String server(Section bridge, Option connection, Collection<String> omissions) {
        Option address =
                bridge.get("address", "addresses").orElseThrow(() -> connection.invalid("the bridge has no address"));
        if (!address.word(1).isEmpty()) {
            omissions.add(address.describe("only the first address is used"));
        }
        bridge.get("bridge_capath")
                .ifPresent(option ->
                        omissions.add(option.describe("public CAs are trusted; set root_cert for a private one")));
        boolean isTls = bridge.flag("bridge_tls_use_os_certs", false)
                || bridge.get("bridge_cafile", "bridge_capath", "bridge_psk").isPresent();
        // Mosquitto writes an IPv6 address without brackets, and always with a port
        String first = address.word(0).contains(":") ? address.word(0) : address.word(0) + ":1883";
        return (isTls ? "tls://" : "tcp://") + first.replaceFirst("^([^\\[]*:.*):(\\d+)$", "[$1]:$2");
    }

    private static String topic(Option option) {
        // a prefix cannot contain a wildcard, so a # after the pattern starts a comment
        String line = option.value().split("\\s+#", 2)[0];
        try {
            TopicLine.parse(line);
        } catch (IllegalArgumentException e) {
            throw option.invalid(e.getMessage());
        }
        return line;
    }
}
