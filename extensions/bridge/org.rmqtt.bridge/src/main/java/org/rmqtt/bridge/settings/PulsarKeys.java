package org.rmqtt.bridge.settings;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.api.config.Takes.Form.DURATION;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;
import static org.rmqtt.bridge.settings.CommonKeys.MANY;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.Key;
import org.rmqtt.api.config.MoreKeys.NoEffect;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Headers;
import org.rmqtt.bridge.settings.CommonKeys.Inbound;
import org.rmqtt.bridge.settings.CommonKeys.MessageTemplate;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;

/**
 * The keys of the Pulsar bridges. They are declared in this bundle because the optional jar of the previous release declares none, and
 * uses this class.
 */
public final class PulsarKeys {
    private PulsarKeys() {}

    @MoreKeys(
            manual = "bridges.md#Pulsar",
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "servers",
                        required = true,
                        takes = @Takes(check = Servers.class, expected = "a URL such as pulsar://host:6650")),
                @Key(name = "producer_name_prefix"),
                @Key(name = "consumer_name_prefix"),
                @Key(name = "auth.name", absent = "none", takes = @Takes(words = {"none", "token", "oauth2"})),
                @Key(name = "auth.data"),
                @Key(name = "cert_chain_file"),
                @Key(name = "allow_insecure_connection", type = boolean.class, absent = "false"),
                @Key(name = "tls_hostname_verification_enabled", type = boolean.class, absent = "true"),
                @Key(name = "entries.#.remote.options.metadata.*", takes = @Takes(check = MessageTemplate.class))
            })
    interface Connection {}

    /** {@code rmqtt-bridge-egress-pulsar}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class, Headers.class, Connection.class},
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.topic", required = true, takes = @Takes(check = MessageTemplate.class)),
                @Key(
                        name = "entries.#.remote.partition_key",
                        absent = "${clientid}",
                        takes = @Takes(check = MessageTemplate.class)),
                @Key(
                        name = "entries.#.remote.ordering_key",
                        absent = "none",
                        takes = @Takes(words = {"none", "clientid", "uuid", "random"})),
                @Key(
                        name = "entries.#.remote.ordering_key.type",
                        absent = "none",
                        takes = @Takes(words = {"none", "clientid", "uuid", "random"})),
                @Key(
                        name = "entries.#.remote.ordering_key.len",
                        type = int.class,
                        absent = "10",
                        takes = @Takes(from = "1", to = "1024")),
                @Key(name = "entries.#.remote.replicate_to", type = String[].class, takes = @Takes(CHOICES)),
                @Key(
                        name = "entries.#.remote.options.compression",
                        absent = "none",
                        takes = @Takes(words = {"none", "lz4", "zlib", "zstd", "snappy"})),
                @Key(
                        name = "entries.#.remote.options.access_mode",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = "3"))
            },
            withoutEffect =
                    @NoEffect(
                            names = "entries.#.remote.schema_version",
                            why = "the client uses the schema version that the server reports"))
    public interface Egress {}

    /** {@code rmqtt-bridge-ingress-pulsar}. */
    @MoreKeys(
            include = {All.class, Inbound.class, Connection.class},
            checks = EntriesHaveTopics.class,
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.topic", type = String[].class, takes = @Takes(CHOICES)),
                @Key(name = "entries.#.remote.topics", type = String[].class, takes = @Takes(CHOICES)),
                @Key(name = "entries.#.remote.topic_regex", takes = @Takes(check = Regex.class)),
                @Key(name = "entries.#.remote.subscription"),
                @Key(
                        name = "entries.#.remote.subscription_type",
                        absent = "exclusive",
                        takes = @Takes(words = {"exclusive", "shared", "failover", "key_shared"})),
                @Key(name = "entries.#.remote.lookup_namespace", absent = "public/default"),
                @Key(
                        name = "entries.#.remote.topic_refresh_interval",
                        absent = "30s",
                        takes = @Takes(value = DURATION, from = "1s", to = "1d")),
                @Key(
                        name = "entries.#.remote.batch_size",
                        type = int.class,
                        absent = "1000",
                        takes = @Takes(from = "1", to = "100000")),
                @Key(
                        name = "entries.#.remote.dead_letter_policy.max_redeliver_count",
                        type = int.class,
                        absent = "10",
                        takes = @Takes(from = "1", to = MANY)),
                @Key(name = "entries.#.remote.dead_letter_policy.dead_letter_topic"),
                @Key(
                        name = "entries.#.remote.unacked_message_resend_delay",
                        takes = @Takes(value = DURATION, from = "1s", to = "1d")),
                @Key(
                        name = "entries.#.remote.options.priority_level",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = MANY)),
                @Key(name = "entries.#.remote.options.durable", type = boolean.class, absent = "true"),
                @Key(name = "entries.#.remote.options.read_compacted", type = boolean.class, absent = "false"),
                @Key(
                        name = "entries.#.remote.options.initial_position",
                        absent = "latest",
                        takes = @Takes(words = {"latest", "earliest"})),
                @Key(
                        name = "entries.#.remote.payload_format",
                        absent = "bytes",
                        takes = @Takes(words = {"bytes", "json"})),
                @Key(name = "entries.#.remote.payload_path"),
                @Key(
                        name = "entries.#.local.topic",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = LocalTopic.class)),
                @Key(
                        name = "entries.#.local.topics",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = LocalTopic.class))
            },
            withoutEffect =
                    @NoEffect(names = "entries.#.remote.consumer_id", why = "the client assigns consumer IDs itself"))
    public interface Ingress {}

    static final class EntriesHaveTopics implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            List<Finding> findings = new ArrayList<>();
            for (Table bridge : settings.tables("bridges")) {
                if (bridge.flag("enable")) {
                    for (Table entry : bridge.tables("entries")) {
                        entry.require("remote.topic", "remote.topics", "remote.topic_regex")
                                .ifPresent(findings::add);
                        entry.require("local.topic", "local.topics").ifPresent(findings::add);
                    }
                }
            }
            return findings;
        }
    }

    static final class Servers implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return text.matches("(?i)(pulsar(\\+ssl)?|https?)://.+")
                    && ServerUrl.areAll(text.replace(';', ','), url -> true);
        }
    }

    static final class Regex implements Predicate<String> {
        @Override
        public boolean test(String text) {
            Pattern.compile(text);
            return true;
        }
    }

    static final class LocalTopic implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.checkTopic(text, "remote.topic", "remote.properties.NAME", "remote.payload.NAME");
        }
    }
}
