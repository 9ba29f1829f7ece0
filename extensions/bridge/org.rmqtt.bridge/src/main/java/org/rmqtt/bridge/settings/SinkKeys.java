package org.rmqtt.bridge.settings;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.MessageTemplate;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.CommonKeys.Selection;
import org.rmqtt.bridge.settings.CommonKeys.Value;

/**
 * The keys of the SQL, InfluxDB and HTTP bridges, and of {@code rmqtt-republish}.
 *
 * @deprecated Retained, unchanged, for plug-ins of the level 4 build. The shipped bridges declare their own keys.
 */
@Deprecated
public final class SinkKeys {
    private static final String TABLE = "[\\p{L}\\w-]{1,63}(\\.[\\p{L}\\w-]{1,63})?";
    private static final String TABLE_FORM = "a name such as readings or plant.readings";
    private static final String ASCII = "[ -~]+";

    private SinkKeys() {}

    /** {@code rmqtt-bridge-egress-sql}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class},
            manual = "databases.md#PostgreSQL and MariaDB",
            checks = SqlCheck.class,
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "url",
                        required = true,
                        takes =
                                @Takes(
                                        pattern = "jdbc:(postgresql|mariadb)://[^@/?;]+/[^?;]+(\\?.*)?",
                                        expected =
                                                "jdbc:postgresql://host:port/database or jdbc:mariadb://host:port/database")),
                @MoreKeys.Key(name = "username"),
                @MoreKeys.Key(name = "password"),
                @MoreKeys.Key(
                        name = "position_table",
                        absent = "rmqtt_positions",
                        takes = @Takes(pattern = TABLE, expected = TABLE_FORM)),
                @MoreKeys.Key(
                        name = "entries.#.remote.table",
                        absent = "mqtt_messages",
                        takes = @Takes(pattern = TABLE, expected = TABLE_FORM)),
                @MoreKeys.Key(name = "entries.#.remote.columns.*", takes = @Takes(check = Value.class)),
                @MoreKeys.Key(name = "entries.#.remote.key", type = String[].class, takes = @Takes(CHOICES))
            })
    public interface Sql {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "url",
                        required = true,
                        takes = @Takes(check = Url.class, expected = "an http or https URL without credentials")),
                @MoreKeys.Key(name = "username"),
                @MoreKeys.Key(name = "password"),
                @MoreKeys.Key(name = "token", takes = @Takes(pattern = ASCII, expected = "printable ASCII")),
                @MoreKeys.Key(name = "root_cert")
            })
    interface Endpoint {}

    /** {@code rmqtt-bridge-egress-influxdb}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class, Endpoint.class},
            manual = "databases.md#InfluxDB",
            checks = InfluxCheck.class,
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(name = "database"),
                @MoreKeys.Key(name = "retention_policy"),
                @MoreKeys.Key(name = "org"),
                @MoreKeys.Key(name = "bucket"),
                @MoreKeys.Key(
                        name = "entries.#.remote.measurement",
                        absent = "mqtt",
                        takes = @Takes(check = MessageTemplate.class)),
                @MoreKeys.Key(name = "entries.#.remote.tags.*", takes = @Takes(check = Value.class)),
                @MoreKeys.Key(name = "entries.#.remote.fields.*", takes = @Takes(check = Value.class)),
                @MoreKeys.Key(name = "entries.#.remote.time", takes = @Takes(check = Value.class))
            })
    public interface Influx {}

    /** {@code rmqtt-bridge-egress-http}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class, Endpoint.class},
            manual = "bridges.md#HTTP",
            checks = HttpCheck.class,
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(name = "headers.*", takes = @Takes(pattern = ASCII, expected = "printable ASCII")),
                @MoreKeys.Key(
                        name = "batch_size",
                        type = int.class,
                        absent = "100",
                        takes = @Takes(from = "1", to = "32768")),
                @MoreKeys.Key(name = "entries.#.remote.payload", takes = @Takes(check = Value.class))
            })
    public interface Http {}

    /** {@code rmqtt-republish}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class},
            manual = "expressions.md#Republish",
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "entries.#.remote.topic",
                        required = true,
                        takes = @Takes(check = CommonKeys.TopicTemplate.class)),
                @MoreKeys.Key(name = "entries.#.remote.qos", type = int.class, takes = @Takes(from = "0", to = "2")),
                @MoreKeys.Key(name = "entries.#.remote.retain", type = boolean.class)
            })
    public interface Republish {}

    static final class Url implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return HttpCalls.url(text).getRawUserInfo() == null;
        }
    }

    static final class SqlCheck implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            return CommonKeys.enabled(settings).stream()
                    .flatMap(bridge -> bridge.tables("entries").stream())
                    .filter(entry -> !entry.below("remote.columns").keySet().containsAll(entry.texts("remote.key")))
                    .map(entry -> Finding.invalid(
                            entry.path() + "remote.key",
                            entry.path() + "remote.key must name columns of remote.columns"))
                    .toList();
        }
    }

    static final class InfluxCheck implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            List<Finding> findings = new ArrayList<>();
            for (Table bridge : CommonKeys.enabled(settings)) {
                bridge.require("database", "bucket").ifPresent(findings::add);
                // InfluxDB would respond with 400, which makes dead letters of all messages
                if (bridge.has("bucket")) {
                    bridge.require("org").ifPresent(findings::add);
                }
                if (bridge.has("database") && bridge.has("bucket")) {
                    throw bridge.invalid("bucket", "set either database, for the v1 API, or bucket, for v2");
                }
                for (Table entry : bridge.tables("entries")) {
                    if (entry.below("remote.fields").isEmpty()) {
                        entry.require("remote.fields").ifPresent(findings::add);
                    }
                    for (String reserved : List.of("remote.fields.time", "remote.tags.time")) {
                        if (entry.has(reserved)) {
                            throw entry.invalid(reserved, "InfluxDB reserves this name; use remote.time");
                        }
                    }
                }
            }
            return findings;
        }
    }

    static final class HttpCheck implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            for (Table bridge : CommonKeys.enabled(settings)) {
                for (String name : bridge.below("headers").keySet()) {
                    if (!name.matches("(?i)(?!(connection|content-length|expect|upgrade)$)[\\w.-]+")) {
                        throw bridge.invalid("headers." + name, "this header cannot be set");
                    }
                }
            }
            return List.of();
        }
    }
}
