package org.rmqtt.bridge.http;

import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.Key;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.settings.CommonKeys;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.MessageTemplate;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.CommonKeys.Selection;
import org.rmqtt.bridge.settings.RowKeys;
import org.rmqtt.bridge.settings.RowKeys.RowValue;

/** The keys of the InfluxDB and HTTP bridges. */
public final class HttpKeys {
    private static final String ASCII = "[ -~]+";

    private HttpKeys() {}

    @MoreKeys(
            prefix = BRIDGE,
            keys = {
                @Key(
                        name = "url",
                        required = true,
                        takes = @Takes(check = Url.class, expected = "an http or https URL without credentials")),
                @Key(name = "username"),
                @Key(name = "password"),
                @Key(name = "token", takes = @Takes(pattern = ASCII, expected = "printable ASCII")),
                @Key(name = "root_cert")
            })
    interface Endpoint {}

    /** {@code rmqtt-bridge-egress-influxdb}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class, RowKeys.class, Endpoint.class},
            manual = "databases.md#InfluxDB",
            checks = InfluxCheck.class,
            prefix = BRIDGE,
            keys = {
                @Key(name = "database"),
                @Key(name = "retention_policy"),
                @Key(name = "org"),
                @Key(name = "bucket"),
                @Key(
                        name = "entries.#.remote.measurement",
                        absent = "mqtt",
                        takes = @Takes(check = MessageTemplate.class)),
                @Key(name = "entries.#.remote.tags.*", takes = @Takes(check = RowValue.class)),
                @Key(name = "entries.#.remote.fields.*", takes = @Takes(check = RowValue.class)),
                @Key(name = "entries.#.remote.time", takes = @Takes(check = RowValue.class))
            })
    public interface Influx {}

    /** {@code rmqtt-bridge-egress-http}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class, RowKeys.class, Endpoint.class},
            manual = "bridges.md#HTTP",
            checks = HttpCheck.class,
            prefix = BRIDGE,
            keys = {
                @Key(name = "headers.*", takes = @Takes(pattern = ASCII, expected = "printable ASCII")),
                @Key(name = "batch_size", type = int.class, absent = "100", takes = @Takes(from = "1", to = "32768")),
                @Key(name = "entries.#.remote.payload", takes = @Takes(check = RowValue.class))
            })
    public interface Http {}

    static final class Url implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return HttpCalls.url(text).getRawUserInfo() == null;
        }
    }

    static final class InfluxCheck implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            List<Finding> findings = new ArrayList<>();
            for (Table bridge : CommonKeys.enabled(settings)) {
                bridge.require("database", "bucket").ifPresent(findings::add);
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
