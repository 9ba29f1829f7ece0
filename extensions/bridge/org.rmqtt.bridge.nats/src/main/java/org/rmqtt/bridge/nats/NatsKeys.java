package org.rmqtt.bridge.nats;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.api.config.Takes.Form.DURATION;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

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

/** The keys of the NATS bridges. */
public final class NatsKeys {
    private static final String RETRIED = "a bridge always retries";

    private NatsKeys() {}

    @MoreKeys(
            manual = "bridges.md#NATS",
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
                                        expected = "a list of addresses such as nats://host:4222")),
                @Key(name = "producer_name_prefix"),
                @Key(name = "consumer_name_prefix"),
                @Key(name = "no_echo", type = boolean.class, absent = "false"),
                @Key(name = "tls_required", type = boolean.class, absent = "false"),
                @Key(name = "tls_first", type = boolean.class, absent = "false"),
                @Key(name = "retain_servers_order", type = boolean.class, absent = "false"),
                @Key(
                        name = "connection_timeout",
                        absent = "20s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @Key(
                        name = "ping_interval",
                        absent = "10s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @Key(
                        name = "request_timeout",
                        absent = "5s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @Key(name = "root_certificates"),
                @Key(name = "client_cert"),
                @Key(name = "client_key"),
                @Key(name = "client_key_password"),
                @Key(name = "auth.jwt"),
                @Key(name = "auth.jwt_seed"),
                @Key(name = "auth.nkey"),
                @Key(name = "auth.username"),
                @Key(name = "auth.password"),
                @Key(name = "auth.token"),
                @Key(name = "ignore_discovered_servers", type = boolean.class, absent = "false")
            },
            withoutEffect = {
                @NoEffect(names = "max_reconnects", why = RETRIED),
                @NoEffect(names = "retry_on_initial_connect", why = RETRIED),
                @NoEffect(names = "sender_capacity", why = "max_inflight limits the messages in flight"),
                @NoEffect(names = "read_buffer_capacity", why = "the read buffer is fixed at 64 KB")
            })
    interface Connection {}

    /** {@code rmqtt-bridge-egress-nats}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class, Headers.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.topic", required = true, takes = @Takes(check = MessageTemplate.class)),
                @Key(name = "entries.#.remote.jetstream", type = boolean.class)
            })
    public interface Egress {}

    /** {@code rmqtt-bridge-ingress-nats}. */
    @MoreKeys(
            include = {All.class, Inbound.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.topic", required = true),
                @Key(name = "entries.#.remote.group"),
                @Key(
                        name = "entries.#.remote.durable",
                        takes = @Takes(pattern = "[\\w-]+", expected = "a name made of letters, digits, - and _")),
                @Key(
                        name = "entries.#.remote.initial_position",
                        absent = "latest",
                        takes = @Takes(words = {"latest", "earliest"})),
                @Key(
                        name = "entries.#.local.topic",
                        absent = "${remote.topic}",
                        takes = @Takes(check = LocalTopic.class))
            })
    public interface Ingress {}

    static final class Servers implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return ServerUrl.areAll(text, url -> url.scheme().matches("|nats|tls|opentls|wss?"));
        }
    }

    static final class LocalTopic implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.checkTopic(text, "remote.topic", "remote.path", "remote.properties.NAME");
        }
    }
}
