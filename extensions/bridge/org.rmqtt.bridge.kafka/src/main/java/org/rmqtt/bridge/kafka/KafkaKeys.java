package org.rmqtt.bridge.kafka;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;
import static org.rmqtt.bridge.settings.CommonKeys.MANY;
import static org.rmqtt.bridge.settings.CommonKeys.ONE;

import java.util.function.Predicate;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.Key;
import org.rmqtt.api.config.MoreKeys.NoEffect;
import org.rmqtt.api.config.Takes;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Headers;
import org.rmqtt.bridge.settings.CommonKeys.Inbound;
import org.rmqtt.bridge.settings.CommonKeys.MessageTemplate;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.Placeholders;
import org.rmqtt.bridge.settings.ServerUrl;

/** The keys of the Kafka bridges. */
public final class KafkaKeys {
    private KafkaKeys() {}

    @MoreKeys(
            manual = "bridges.md#Kafka",
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "servers",
                        type = String[].class,
                        required = true,
                        takes =
                                @Takes(
                                        value = CHOICES,
                                        check = Servers.class,
                                        expected = "a list of addresses such as host:9092")),
                @Key(name = "client_id_prefix"),
                @Key(name = "properties.*")
            },
            withoutEffect = @NoEffect(names = "concurrent_client_limit", why = ONE))
    interface Connection {}

    /** {@code rmqtt-bridge-egress-kafka}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class, Headers.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.forward_all_from", type = boolean.class, absent = "true"),
                @Key(name = "entries.#.remote.forward_all_publish", type = boolean.class, absent = "true"),
                @Key(name = "entries.#.remote.forward_user_properties", type = boolean.class, absent = "true"),
                @Key(name = "entries.#.remote.topic", required = true, takes = @Takes(check = MessageTemplate.class)),
                @Key(
                        name = "entries.#.remote.key",
                        absent = "${clientid}",
                        takes = @Takes(check = MessageTemplate.class)),
                @Key(
                        name = "entries.#.remote.partition",
                        type = int.class,
                        absent = "-1",
                        takes = @Takes(from = "-1", to = MANY))
            },
            withoutEffect =
                    @NoEffect(
                            names = "entries.#.remote.queue_timeout",
                            why = "messages wait in the bridge's queue, which queue.max_age limits"))
    public interface Egress {}

    /** {@code rmqtt-bridge-ingress-kafka}. */
    @MoreKeys(
            include = {All.class, Inbound.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.topic", required = true),
                @Key(name = "entries.#.remote.group_id", required = true),
                @Key(
                        name = "entries.#.remote.start_partition",
                        type = int.class,
                        absent = "-1",
                        takes = @Takes(from = "-1", to = "100000")),
                @Key(
                        name = "entries.#.remote.stop_partition",
                        type = int.class,
                        absent = "-1",
                        takes = @Takes(from = "-1", to = "100000")),
                @Key(
                        name = "entries.#.remote.offset",
                        absent = "stored",
                        takes =
                                @Takes(
                                        pattern = "(?i)beginning|end|stored|invalid|-?\\d{1,18}",
                                        expected = "beginning, end, stored or a number")),
                @Key(
                        name = "entries.#.local.topic",
                        absent = "${remote.topic}",
                        takes = @Takes(check = LocalTopic.class))
            })
    public interface Ingress {}

    static final class Servers implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return ServerUrl.areAll(text, url -> url.path().isEmpty());
        }
    }

    static final class LocalTopic implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.checkTopic(text, "kafka.key", "remote.topic", "remote.properties.NAME");
        }
    }
}
