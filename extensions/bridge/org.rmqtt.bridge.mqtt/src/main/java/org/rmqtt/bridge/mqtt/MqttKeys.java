package org.rmqtt.bridge.mqtt;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.api.config.Takes.Form.DURATION;
import static org.rmqtt.api.config.Takes.Form.SIZE;
import static org.rmqtt.bridge.settings.CommonKeys.ALWAYS;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;
import static org.rmqtt.bridge.settings.CommonKeys.MANY;
import static org.rmqtt.bridge.settings.CommonKeys.ONE;

import java.util.function.Predicate;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.Key;
import org.rmqtt.api.config.MoreKeys.NoEffect;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Inbound;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.CommonKeys.TopicName;
import org.rmqtt.bridge.settings.CommonKeys.TopicTemplate;
import org.rmqtt.bridge.settings.MqttServers;
import org.rmqtt.bridge.settings.Placeholders;

/** The keys of the MQTT bridges. */
public final class MqttKeys {
    private MqttKeys() {}

    @MoreKeys(
            manual = "bridges.md#MQTT",
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "server",
                        required = true,
                        takes = @Takes(check = Servers.class, expected = MqttServers.EXPECTED)),
                @Key(name = "client_id_prefix"),
                @Key(name = "client_id"),
                @Key(name = "username"),
                @Key(name = "password"),
                @Key(name = "root_cert"),
                @Key(name = "public_roots", type = boolean.class, absent = "true"),
                @Key(name = "verify_hostname", type = boolean.class, absent = "true"),
                @Key(name = "min_tls_version", absent = "1.2", takes = @Takes(words = {"1.2", "1.3"})),
                @Key(name = "client_cert"),
                @Key(name = "client_key"),
                @Key(name = "client_key_password"),
                @Key(
                        name = "connect_timeout",
                        absent = "20s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @Key(name = "keepalive", absent = "60s", takes = @Takes(value = DURATION, from = "0", to = "65535s")),
                @Key(name = "mqtt_ver", absent = "v4", takes = @Takes(words = {"v4", "v5", "v3"})),
                @Key(name = "v4.clean_session", type = boolean.class, absent = "false"),
                @Key(name = "v5.clean_start", type = boolean.class, absent = "false"),
                @Key(name = "v5.session_expiry_interval", takes = @Takes(value = DURATION, from = "0", to = ALWAYS)),
                @Key(
                        name = "v5.receive_maximum",
                        type = int.class,
                        absent = "1024",
                        takes = @Takes(from = "0", to = "65535")),
                @Key(
                        name = "v5.maximum_packet_size",
                        absent = "0",
                        takes = @Takes(value = SIZE, from = "0", to = "4GB")),
                @Key(
                        name = "v5.topic_alias_maximum",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = "65535")),
                @Key(
                        name = "v5.last_will.will_delay_interval",
                        absent = "0",
                        takes = @Takes(value = DURATION, from = "0", to = ALWAYS)),
                @Key(
                        name = "v5.last_will.message_expiry_interval",
                        absent = "0",
                        takes = @Takes(value = DURATION, from = "0", to = ALWAYS)),
                @Key(name = "v5.last_will.content_type"),
                @Key(name = "v5.last_will.response_topic"),
                @Key(name = "v5.last_will.correlation_data"),
                @Key(name = "topics", type = String[].class, takes = @Takes(value = CHOICES, check = Line.class)),
                @Key(
                        name = "alpn",
                        type = String[].class,
                        takes =
                                @Takes(
                                        value = CHOICES,
                                        pattern = "[!-~]{1,255}",
                                        expected = "a protocol name such as mqtt")),
                @Key(name = "max_qos", type = int.class, absent = "2", takes = @Takes(from = "0", to = "2")),
                @Key(
                        name = "max_publishes_per_second",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = MANY)),
                @Key(name = "try_private", type = boolean.class, absent = "true"),
                @Key(name = "remap_as_mosquitto", type = boolean.class, absent = "false"),
                @Key(name = "outgoing_retain", type = boolean.class, absent = "true"),
                @Key(name = "notifications", type = boolean.class),
                @Key(
                        name = "notification_topic",
                        takes = @Takes(check = TopicName.class, expected = "a topic without wildcards")),
                @Key(name = "notifications_local_only", type = boolean.class, absent = "false"),
                @Key(name = "sync_retained", type = boolean.class, absent = "true"),
                @Key(name = "message_channel_capacity", type = int.class, takes = @Takes(from = "1", to = MANY)),
                @Key(name = "expiry_interval", absent = "0", takes = @Takes(value = DURATION, from = "0", to = ALWAYS)),
                @Key(
                        name = "v4.last_will.topic",
                        takes = @Takes(check = TopicName.class, expected = "a topic without wildcards")),
                @Key(name = "v4.last_will.message"),
                @Key(name = "v4.last_will.encoding", absent = "plain", takes = @Takes(words = {"plain", "base64"})),
                @Key(name = "v4.last_will.qos", type = int.class, absent = "0", takes = @Takes(from = "0", to = "2")),
                @Key(name = "v4.last_will.retain", type = boolean.class, absent = "false"),
                @Key(
                        name = "v5.last_will.topic",
                        takes = @Takes(check = TopicName.class, expected = "a topic without wildcards")),
                @Key(name = "v5.last_will.message"),
                @Key(name = "v5.last_will.encoding", absent = "plain", takes = @Takes(words = {"plain", "base64"})),
                @Key(name = "v5.last_will.qos", type = int.class, absent = "0", takes = @Takes(from = "0", to = "2")),
                @Key(name = "v5.last_will.retain", type = boolean.class, absent = "false")
            },
            withoutEffect = @NoEffect(names = "concurrent_client_limit", why = ONE))
    interface Connection {}

    /** {@code rmqtt-bridge-egress-mqtt}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "entries.#.remote.topic",
                        absent = "${local.topic}",
                        takes = @Takes(check = TopicTemplate.class)),
                @Key(name = "entries.#.remote.qos", type = int.class, takes = @Takes(from = "0", to = "2")),
                @Key(name = "entries.#.remote.retain", type = boolean.class)
            })
    public interface Egress {}

    /** {@code rmqtt-bridge-ingress-mqtt}. */
    @MoreKeys(
            include = {All.class, Queue.class, Inbound.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "entries.#.remote.topic",
                        required = true,
                        takes = @Takes(check = RemoteFilter.class, expected = "a topic filter")),
                @Key(
                        name = "entries.#.remote.qos",
                        type = int.class,
                        absent = "2",
                        takes = @Takes(from = "0", to = "2")),
                @Key(
                        name = "entries.#.local.topic",
                        absent = "${remote.topic}",
                        takes = @Takes(check = LocalTopic.class))
            })
    public interface Ingress {}

    static final class Servers implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return MqttServers.isValid(text);
        }
    }

    static final class Line implements Predicate<String> {
        @Override
        public boolean test(String text) {
            TopicLine.parse(text);
            return true;
        }
    }

    static final class RemoteFilter implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return TopicFilter.parse(text).isPresent();
        }
    }

    static final class LocalTopic implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.checkTopic(text, "remote.topic");
        }
    }
}
