package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.expression.Values;

/** The table of one entry, and its rows. An entry without {@code remote.columns} has the default table. */
final class TargetTable {
    private static final List<String> DEFAULT_COLUMNS =
            List.of("time", "topic", "clientid", "payload", "value", "bytes");
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,30}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");

    /**
     * One row of a message.
     *
     * @param values in the order of the columns; some may be null
     * @param received when the broker received the message
     */
    record Row(List<Object> values, Instant received) {}

    private final Dialect dialect;
    private final String name;
    private final List<String> columns;
    private final List<String> resultKeys;
    private final List<Integer> keyIndexes;
    private final String insert;
    private final TimeColumns times;

    TargetTable(Dialect dialect, Table entry) {
        this.dialect = dialect;
        name = dialect.table(entry.text("remote.table"));
        List<String> mapped = List.copyOf(entry.below("remote.columns").keySet());
        columns = mapped.isEmpty() ? DEFAULT_COLUMNS : mapped;
        resultKeys = mapped.stream().map("remote.columns."::concat).toList();
        keyIndexes = entry.texts("remote.key").stream().map(columns::indexOf).toList();
        insert = dialect.insert(name, columns, entry.texts("remote.key"));
        times = new TimeColumns(entry, mapped);
    }

    String name() {
        return name;
    }

    List<String> columns() {
        return columns;
    }

    String insert() {
        return insert;
    }

    /** Empty unless this is the default table. */
    private String definition() {
        return resultKeys.isEmpty()
                ? "time " + dialect.timeType + " NOT NULL, topic text NOT NULL, clientid text, payload "
                        + dialect.textType + ", value double precision, bytes " + dialect.bytesType
                : "";
    }

    /** Fails if no row could be inserted. */
    void check(Connection connection) throws SQLException {
        List<String> key = keyIndexes.stream().map(columns::get).toList();
        dialect.check(connection, name, definition(), List.of(dialect.insertNothing(name, columns, key)));
    }

    void createIfDefault(Connection connection) throws SQLException {
        if (resultKeys.isEmpty() && dialect.create(connection, name, definition())) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(
                        "CREATE INDEX " + (dialect == Dialect.MARIADB ? "by_time" : "") + " ON " + name + " (time)");
            }
        }
    }

    /** Reads the column types for {@link #convert}, once in each transaction. */
    void describe(PreparedStatement insertStatement) throws SQLException {
        times.describe(dialect, insertStatement);
    }

    /** The values to bind, with times converted for the types of their columns. */
    List<Object> convert(Row row) throws SQLException {
        List<Object> values = new ArrayList<>(row.values.size());
        for (Object value : row.values) {
            values.add(times.convert(values.size(), value, row.received));
        }
        return values;
    }

    /** The rows of a message: at least one. */
    List<Row> rows(Parcel parcel) {
        Instant received = BrokerTime.toInstant(parcel.message().createdMillis());
        if (resultKeys.isEmpty()) {
            return List.of(new Row(defaultValues(parcel.message()), received));
        }
        return parcel.rows().stream()
                .map(results -> new Row(resultKeys.stream().map(results::get).toList(), received))
                .toList();
    }

    private static List<Object> defaultValues(Message message) {
        String text = Values.decode(message.payload())
                .filter(decoded -> decoded.indexOf(0) < 0)
                .orElse(null);
        return Arrays.asList(
                BrokerTime.toInstant(message.createdMillis()),
                message.topic(),
                message.origin().clientId(),
                text,
                text != null && NUMBER.matcher(text.trim()).matches() ? Double.valueOf(text) : null,
                text == null ? message.payload() : null);
    }

    /** The values of the upsert key as text, so that 1 equals "1"; empty for a plain insert. */
    List<Object> key(List<Object> row) {
        return keyIndexes.isEmpty()
                ? List.of()
                : keyIndexes.stream()
                        .map(row::get)
                        .<Object>map(value -> value == null ? null : Values.text(value))
                        .toList();
    }
}
