package org.rmqtt.link;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Table;
import org.rmqtt.bridge.mqtt.MqttKeys;
import org.rmqtt.bridge.mqtt.TopicLine;
import org.rmqtt.bridge.settings.CommonKeys;

/** Expresses a link as the two-way MQTT bridge that carries it. */
final class BridgeSettings {

    private static final List<String> SAME_KEYS = List.of(
            "name",
            "server",
            "username",
            "password",
            "paused",
            "root_cert",
            "root_cert_pem",
            "public_roots",
            "client_cert",
            "client_key",
            "client_key_password",
            "keepalive",
            "connect_timeout",
            "timeout",
            "reconnect_interval",
            "max_inflight",
            "queue.max_messages",
            "queue.max_size",
            "queue.max_age",
            "queue.when_full");

    /** The keys of a bridge, and those that only a link has. */
    @MoreKeys(include = MqttKeys.Egress.class, prefix = "bridges.#.", keys = @MoreKeys.Key(name = "root_cert_pem"))
    interface Keys {}

    private static final Table BASE = KeySchema.of(Keys.class)
            .read(Map.of("bridges.0.enable", false))
            .usable()
            .tables("bridges")
            .get(0)
            .with("mqtt_ver", "v5")
            // the grant shortens it
            .with("v5.session_expiry_interval", CommonKeys.ALWAYS)
            .with("sync_retained", false)
            .with("forward_bridged", true)
            // a message that matches several lines is sent once
            .with("remap_as_mosquitto", true);

    private BridgeSettings() {}

    static Table of(Table link) {
        Table bridge = BASE.with(
                "topics",
                Stream.of("in", "out")
                        .flatMap(way -> link.texts(way).stream().map(filter -> "\"" + filter + "\" " + way + " 2"))
                        .toArray(String[]::new));
        for (String key : SAME_KEYS) {
            if (!link.text(key).isEmpty()) {
                bridge = bridge.with(key, link.text(key));
            }
        }
        return bridge;
    }

    /** The link's {@code in} or {@code out}. */
    static List<String> topics(Table bridge, boolean isIn) {
        return bridge.texts("topics").stream()
                .map(TopicLine::parse)
                .filter(line -> line.isIn() == isIn)
                .map(TopicLine::pattern)
                .toList();
    }
}
