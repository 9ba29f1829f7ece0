package org.rmqtt.bridge.settings;

import static org.rmqtt.api.config.Takes.Form.DURATION;
import static org.rmqtt.api.config.Takes.Form.SIZE;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.Key;
import org.rmqtt.api.config.MoreKeys.NoEffect;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.expression.Expression;

/** The keys that several kinds of bridge have. docs/reference/bridges.md says what they mean. */
public final class CommonKeys {
    public static final String BRIDGE = "bridges.#.";
    public static final String MANY = "2147483647";
    public static final String ALWAYS = "49640d";
    public static final String ONE = "a bridge uses one connection, to preserve message order";

    private CommonKeys() {}

    @MoreKeys(
            withoutEffect =
                    @NoEffect(
                            names = {"task_concurrency_limit", "task_queue_capacity"},
                            why = "each bridge has its own queue and in-flight window"))
    interface Tasks {}

    @MoreKeys(
            include = Tasks.class,
            expandsVariables = true,
            checks = {UniqueNames.class, TlsFilesCheck.class},
            manual = "bridges.md#Keys of all bridges",
            prefix = BRIDGE,
            keys = {
                @Key(name = "enable", type = boolean.class, absent = "false"),
                @Key(
                        name = "name",
                        absent = "default",
                        takes =
                                @Takes(
                                        pattern = "(?!\\.+$)[^/\\\\%;\\p{Cc}]{1,128}",
                                        expected = "at most 128 characters, without / \\ % and ;")),
                @Key(name = "paused", type = boolean.class, absent = "false"),
                @Key(name = "on_every_node", type = boolean.class, absent = "false"),
                @Key(
                        name = "reconnect_interval",
                        absent = "5s",
                        takes = @Takes(value = DURATION, from = "10ms", to = "1h")),
                @Key(name = "timeout", absent = "15s", takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @Key(
                        name = "min_bytes_per_second",
                        absent = "2KB",
                        takes = @Takes(value = SIZE, from = "100", to = "1GB")),
                @Key(
                        name = "dead_letter_topic",
                        takes = @Takes(check = TopicName.class, expected = "a topic without wildcards")),
                @Key(name = "dead_letters.max_messages", type = int.class, takes = @Takes(from = "0", to = MANY)),
                @Key(name = "dead_letters.max_size", takes = @Takes(value = SIZE, from = "1KB", to = "1000GB")),
                @Key(name = "dead_letters.max_age", takes = @Takes(value = DURATION, from = "1s", to = ALWAYS))
            })
    public interface All {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @Key(name = "queue.max_messages", type = int.class, takes = @Takes(from = "1", to = MANY)),
                @Key(name = "queue.max_size", takes = @Takes(value = SIZE, from = "1KB", to = "1000GB")),
                @Key(
                        name = "queue.when_full",
                        absent = "drop_oldest",
                        takes = @Takes(words = {"drop_oldest", "reject"})),
                @Key(name = "queue.max_age", takes = @Takes(value = DURATION, from = "1s", to = ALWAYS)),
                @Key(
                        name = "max_inflight",
                        type = int.class,
                        absent = "4096",
                        takes = @Takes(from = "1", to = "32768")),
                @Key(name = "forward_bridged", type = boolean.class, absent = "false")
            })
    public interface Queue {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "entries.#.local.topic_filter",
                        required = true,
                        takes = @Takes(check = LocalFilter.class, expected = "a topic filter without $share")),
                @Key(name = "entries.#.local.when", takes = @Takes(check = Condition.class))
            })
    public interface Selection {}

    @MoreKeys(
            include = Selection.class,
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.payload", takes = @Takes(check = Value.class)),
                @Key(
                        name = "entries.#.remote.skip_levels",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = "65535")),
                @Key(name = "entries.#.remote.schema", absent = "raw", takes = @Takes(words = {"raw", "json"}))
            })
    public interface Outbound {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @Key(name = "expiry_interval", absent = "0", takes = @Takes(value = DURATION, from = "0", to = ALWAYS)),
                @Key(name = "entries.#.remote.when", takes = @Takes(check = Condition.class)),
                @Key(name = "entries.#.local.payload", takes = @Takes(check = Value.class)),
                @Key(name = "entries.#.local.qos", type = int.class, takes = @Takes(from = "0", to = "2")),
                @Key(name = "entries.#.local.retain", type = boolean.class),
                @Key(name = "entries.#.local.allow_empty_forward", type = boolean.class, absent = "true")
            })
    public interface Inbound {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @Key(name = "entries.#.remote.forward_all_from", type = boolean.class, absent = "false"),
                @Key(name = "entries.#.remote.forward_all_publish", type = boolean.class, absent = "false"),
                @Key(name = "entries.#.remote.properties.*", takes = @Takes(check = MessageTemplate.class))
            })
    public interface Headers {}

    static final class UniqueNames implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            Set<String> names = new HashSet<>();
            List<Finding> findings = new ArrayList<>();
            for (Table bridge : settings.tables("bridges")) {
                if (bridge.flag("enable") && !names.add(bridge.text("name"))) {
                    findings.add(Finding.invalid(
                            bridge.path() + (bridge.has("name") ? "name" : "enable"),
                            bridge.path() + "name: duplicate bridge name " + bridge.text("name")));
                }
            }
            return findings;
        }
    }

    public static final class TopicName implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Topics.isValidName(text);
        }
    }

    public static final class TopicTemplate implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.checkTopic(text, Placeholders.OF_MESSAGE);
        }
    }

    static final class LocalFilter implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Topics.isValidFilter(text) && !text.startsWith("$share/");
        }
    }

    public static final class MessageTemplate implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return Placeholders.check(text, Placeholders.OF_MESSAGE);
        }
    }

    static final class Condition implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return compiles(text, true);
        }
    }

    public static final class Value implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return compiles(text, false);
        }
    }

    /** The tables of the bridges that are enabled. */
    public static List<Table> enabled(Table settings) {
        return settings.tables("bridges").stream()
                .filter(bridge -> bridge.flag("enable"))
                .toList();
    }

    private static boolean compiles(String text, boolean isCondition) {
        try {
            return (isCondition ? Expression.condition(text) : new Expression(text)) != null;
        } catch (NoClassDefFoundError e) {
            throw new IllegalArgumentException(
                    "expressions need org.rmqtt.expression, which the embedded broker does not include", e);
        }
    }
}
