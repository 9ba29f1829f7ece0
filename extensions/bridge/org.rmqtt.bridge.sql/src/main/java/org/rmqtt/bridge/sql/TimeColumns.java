package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.Table;
import org.rmqtt.bridge.Mapping;
import org.rmqtt.expression.TimeParser;
import org.rmqtt.expression.Values;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the values of an entry's date and time columns, which the databases would misread: MariaDB takes the Unix time 1701011200 for
 * 2017-01-01 12:00, and PostgreSQL ignores the offset in a {@code timestamp} column. Confined to the bridge's thread.
 */
final class TimeColumns {
    private static final Logger LOG = LoggerFactory.getLogger(TimeColumns.class);
    private static final String INVALID_DATETIME = "22007";
    private static final Pattern NUMERIC = Pattern.compile("\\s*+[+-]?[\\d.]++\\s*+");
    private static final DateTimeFormatter TIME_OF_DAY = DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT);

    /** A smaller number in a TIME column is the database's own notation, hhmmss. */
    private static final Instant FIRST_TIME_OF_DAY = Instant.ofEpochSecond(100_000_000);

    private enum Type {
        TIMESTAMP,
        DATE,
        TIME,
        OTHER;

        static Type of(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "timestamp", "timestamptz", "datetime" -> TIMESTAMP;
                case "date" -> DATE;
                case "time" -> TIME;
                default -> OTHER;
            };
        }
    }

    private final String table;
    private final List<String> columns;
    private final @Nullable ZoneId zone;
    private final Set<String> warned = new HashSet<>();
    private List<Type> types = List.of();

    /** The columns are those with expressions, in the order of the statement's parameters. */
    TimeColumns(Table entry, List<String> columns) {
        table = entry.text("remote.table");
        this.columns = columns;
        zone = TimeParser.zone(entry.text(Mapping.TIME_ZONE));
    }

    /** Reads the column types, which may have changed since the last transaction. This needs no SELECT privilege. */
    void describe(Dialect dialect, PreparedStatement insert) throws SQLException {
        if (columns.isEmpty()) {
            return;
        }
        types = dialect == Dialect.POSTGRESQL ? ofParameters(insert) : ofCatalog(insert.getConnection());
    }

    private List<Type> ofParameters(PreparedStatement insert) throws SQLException {
        ParameterMetaData parameters = insert.getParameterMetaData();
        List<Type> found = new ArrayList<>();
        for (int i = 1; i <= columns.size(); i++) {
            found.add(Type.of(Objects.requireNonNullElse(parameters.getParameterTypeName(i), "")));
        }
        return found;
    }

    private List<Type> ofCatalog(Connection connection) throws SQLException {
        int dot = table.indexOf('.');
        Map<String, Type> found = new HashMap<>();
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = ? AND table_schema = "
                        + (dot < 0 ? "DATABASE()" : "?"))) {
            query.setString(1, table.substring(dot + 1));
            if (dot >= 0) {
                query.setString(2, table.substring(0, dot));
            }
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    found.put(rows.getString(1).toLowerCase(Locale.ROOT), Type.of(rows.getString(2)));
                }
            }
        }
        return columns.stream()
                .map(column -> found.getOrDefault(column.toLowerCase(Locale.ROOT), Type.OTHER))
                .toList();
    }

    /** The value to bind for a column. A string in another format is left to the database, unless that would ignore the entry's zone. */
    @Nullable
    Object convert(int column, @Nullable Object value, Instant received) throws SQLException {
        Type type = column < types.size() ? types.get(column) : Type.OTHER;
        if (value == null || type == Type.OTHER || (type == Type.TIMESTAMP && value instanceof Instant)) {
            return value;
        }
        Optional<TimeParser.Time> parsed = TimeParser.parse(value);
        if (parsed.isEmpty()) {
            boolean isNumber = NUMERIC.matcher(Values.text(value)).matches();
            if ((isNumber && type != Type.TIME) || (zone != null && type == Type.TIMESTAMP)) {
                throw new SQLDataException(
                        "remote.columns." + columns.get(column) + ": expected Unix time or ISO 8601", INVALID_DATETIME);
            }
            return value;
        }
        ZoneId local = zone == null ? ZoneOffset.UTC : zone;
        Instant instant = parsed.get().toInstant(local, received);
        if (type == Type.TIMESTAMP) {
            if (zone == null && parsed.get().offset() == null && warned.add(columns.get(column))) {
                LOG.warn(
                        "Column {} of table {} received a time without an offset, which is stored as UTC; set {} in its entry",
                        columns.get(column),
                        table,
                        Mapping.TIME_ZONE);
            }
            return instant;
        }
        if (type == Type.DATE) {
            return instant.atZone(local).toLocalDate().toString();
        }
        return instant.isBefore(FIRST_TIME_OF_DAY) && !(value instanceof Instant)
                ? value
                : TIME_OF_DAY.format(instant.atZone(local));
    }
}
