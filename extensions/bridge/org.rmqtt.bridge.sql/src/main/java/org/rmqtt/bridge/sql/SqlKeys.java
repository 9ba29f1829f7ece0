package org.rmqtt.bridge.sql;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.bridge.settings.CommonKeys;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.CommonKeys.Selection;
import org.rmqtt.bridge.settings.RowKeys;
import org.rmqtt.bridge.settings.RowKeys.RowValue;

/** The keys of the SQL bridge. */
public final class SqlKeys {
    private static final String TABLE = "[\\p{L}\\w-]{1,63}(\\.[\\p{L}\\w-]{1,63})?";
    private static final String TABLE_FORM = "a name such as readings or plant.readings";

    private SqlKeys() {}

    /** {@code rmqtt-bridge-egress-sql}. */
    @MoreKeys(
            include = {All.class, Queue.class, Selection.class, RowKeys.class},
            manual = "databases.md#PostgreSQL, MariaDB and MySQL",
            checks = SqlCheck.class,
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "url",
                        required = true,
                        takes =
                                @Takes(
                                        pattern = "jdbc:(postgresql|mariadb|mysql)://[^@/?;]+/[^?;]+(\\?.*)?",
                                        expected =
                                                "jdbc:postgresql://host:port/database, or the same with mariadb or mysql")),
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
                @MoreKeys.Key(name = "entries.#.remote.columns.*", takes = @Takes(check = RowValue.class)),
                @MoreKeys.Key(name = "entries.#.remote.key", type = String[].class, takes = @Takes(CHOICES))
            })
    public interface Sql {}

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
}
