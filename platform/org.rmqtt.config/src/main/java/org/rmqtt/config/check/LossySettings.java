package org.rmqtt.config.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Value;

/** Finds the settings with which an operator has allowed the broker to lose a message that it has acknowledged. */
final class LossySettings {
    /** The largest count and the longest duration, which stand for no limit. */
    private static final Pattern UNLIMITED = Pattern.compile("2147483647|49640d");

    /** The same keys limit the clients of a listener and those of a tenant. */
    private static final String OF_CLIENTS = "(.*client_limits\\.)?";

    private static final String OF_TABLE = "\\w+\\.\\d+\\.";
    private static final String OF_QUEUE = "(" + OF_TABLE + ")?queue\\.";

    /** The policy with which a limit refuses publishers instead of dropping messages. */
    private enum Policy {
        NONE,
        OF_SESSIONS,
        OF_TABLE
    }

    private record Rule(String keys, Predicate<String> loses, Policy policy, String effect) {
        Rule(String keys, Predicate<String> loses, String effect) {
            this(keys, loses, Policy.NONE, effect);
        }
    }

    private static final Predicate<String> FINITE = UNLIMITED.asMatchPredicate().negate();
    private static final Predicate<String> POSITIVE = FINITE.and(value -> value.matches(".*[1-9].*"));
    private static final String FULL = "a full queue drops messages";

    /** This bundle names no plug-in, so a key is recognized by its name. */
    private static final List<Rule> RULES = List.of(
            new Rule(OF_CLIENTS + "max_mqueue_len", FINITE, Policy.OF_SESSIONS, FULL),
            new Rule("max_mqueue_bytes|(.*\\.)?max_queued_bytes", POSITIVE, Policy.OF_SESSIONS, FULL),
            new Rule(
                    OF_QUEUE + "max_(messages|size)|" + OF_TABLE + "message_channel_capacity",
                    POSITIVE,
                    Policy.OF_TABLE,
                    FULL),
            new Rule("queues\\.\\d+\\.when_full", "drop_oldest"::equals, FULL),
            new Rule(
                    OF_CLIENTS + "message_expiry_interval|" + OF_TABLE + "expiry_interval|" + OF_QUEUE + "max_age",
                    POSITIVE,
                    "undelivered messages expire"),
            new Rule(
                    OF_CLIENTS + "session_expiry_interval|" + OF_TABLE + "v5\\.session_expiry_interval",
                    FINITE,
                    "an offline session expires with its messages"),
            new Rule(
                    OF_CLIENTS + "max_session_expiry_interval",
                    POSITIVE,
                    "an offline session expires earlier than its client has asked"),
            new Rule(
                    "store_full\\.session_expiry_interval",
                    POSITIVE,
                    "a full store deletes offline sessions with their messages"),
            new Rule(
                    "delayed_publish_immediate",
                    "true"::equals,
                    "a delayed message over the limit is published before it is due"),
            new Rule("queue_capacity|retry_max_elapsed_time", POSITIVE, "undelivered events are dropped"),
            new Rule("max_retained_messages", POSITIVE, "further messages are not retained"),
            new Rule("max_payload_size", value -> !value.equals("256MB"), "a larger message is not retained"),
            new Rule("retained_message_ttl", POSITIVE, "retained messages expire"),
            new Rule(OF_TABLE + "dead_letters\\.max_\\w+", FINITE, "dead letters are deleted"),
            new Rule("storage\\.ram\\.(cache_\\w+|queue_max)", POSITIVE, "a full store drops messages"),
            new Rule("storage\\.type", "ram"::equals, "its messages are lost at a restart"),
            new Rule(
                    OF_CLIENTS + "max_qos_allowed|" + OF_TABLE + "(max_qos|entries\\.\\d+\\.(local|remote)\\.qos)",
                    "0"::equals,
                    "messages are forwarded with QoS 0"),
            new Rule(
                    OF_TABLE + "(v4\\.clean_session|v5\\.clean_start)",
                    "true"::equals,
                    "the server discards the bridge's session at each connect"),
            new Rule(
                    OF_TABLE + "entries\\.\\d+\\.remote\\.(jetstream|options\\.durable)",
                    "false"::equals,
                    "delivery is at most once"),
            new Rule("min_replicas", value -> value.matches("[01]"), "a failover can lose acknowledged messages"),
            new Rule("subscribe_ack", "local"::equals, "a new subscription can miss messages from other nodes"),
            new Rule("on_stop", "keep"::equals, "the clients of a node that has left miss the cluster's messages"),
            new Rule(
                    "on_absent_session", "begin"::equals, "a new session replaces one that is on an unreachable node"));

    /** A key of a bridge's entry that loses messages while it is not set, in the plug-ins that declare it. */
    private record Omission(String key, String effect) {}

    private static final List<Omission> OMISSIONS = List.of(
            new Omission("remote.jetstream", "delivery is at most once unless a JetStream stream covers the subject"),
            new Omission("remote.durable", "delivery is at most once; messages are lost while the bridge is offline"));

    private final Loaded loaded;
    private final boolean sessionsReject;
    private final List<String> findings = new ArrayList<>();

    private LossySettings(Loaded loaded) {
        this.loaded = loaded;
        sessionsReject =
                Configured.of(loaded, "org.rmqtt.mqtt").text("mqueue_when_full").equals("reject");
    }

    /** One sentence for each setting of the node, an enabled listener or a started plug-in, with the place that sets it. */
    static List<String> find(Loaded loaded, Set<String> started, BiPredicate<String, String> declares) {
        LossySettings search = new LossySettings(loaded);
        search.inspect("org.rmqtt.mqtt", "mqtt.");
        for (Configured listener : Configured.enabledListeners(loaded)) {
            search.inspect(Catalog.LISTENER_PID + "~" + listener.text("name"), listener.listenerName() + ".");
        }
        for (String plugin : started) {
            search.inspect(KeyCatalog.pid(plugin), plugin + ": ");
            OMISSIONS.stream()
                    .filter(omission -> declares.test(plugin, "bridges.0.entries.0." + omission.key))
                    .forEach(omission -> search.inspectEntries(plugin, omission));
        }
        return search.findings;
    }

    private void inspect(String pid, String prefix) {
        Configured settings = Configured.of(loaded, pid);
        new TreeMap<>(loaded.values().getOrDefault(pid, Map.of())).forEach((key, value) -> {
            if (value.source() != Value.Source.DEFAULT
                    && settings.has(key)
                    && !settings.text(inSameTable(key, "enable")).equals("false")) {
                RULES.stream()
                        .filter(rule -> key.matches(rule.keys) && rule.loses.test(settings.text(key)))
                        .filter(rule -> !rejects(rule.policy, settings, key) && !isRedisReplica(settings, key))
                        .forEach(rule -> findings.add(prefix + key + " is " + settings.text(key) + " (" + place(value)
                                + "): " + rule.effect));
            }
        });
    }

    /** Every entry has {@code remote.topic}, which gives its place. */
    private void inspectEntries(String plugin, Omission omission) {
        Configured settings = Configured.plugin(loaded, plugin);
        new TreeMap<>(loaded.values().getOrDefault(KeyCatalog.pid(plugin), Map.of())).forEach((key, value) -> {
            String omitted = key.replace("remote.topic", omission.key);
            if (key.matches(OF_TABLE + "entries\\.\\d+\\.remote\\.topic")
                    && settings.isTrue(key.replaceFirst("entries\\..*", "enable"))
                    && !settings.has(omitted)) {
                findings.add(plugin + ": " + omitted + " is not set (" + place(value) + "): " + omission.effect);
            }
        });
    }

    private boolean rejects(Policy policy, Configured settings, String key) {
        return switch (policy) {
            case NONE -> false;
            case OF_SESSIONS -> sessionsReject;
            case OF_TABLE -> settings.text(inSameTable(key, "queue.when_full")).equals("reject");
        };
    }

    /** A cluster counts the primary as a replica, and Redis does not. */
    private static boolean isRedisReplica(Configured settings, String key) {
        return key.equals("min_replicas") && settings.has("storage.type") && settings.limits(key);
    }

    private static String inSameTable(String key, String other) {
        return TablePath.of(key).map(path -> path.sibling(other)).orElse(other);
    }

    private static String place(Value value) {
        return value.location().isEmpty() ? value.source().toString() : value.location();
    }
}
