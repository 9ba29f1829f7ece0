package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.expression.Values;

/** What differs between the databases. */
enum Dialect {
    POSTGRESQL("\"", "timestamptz", "text", "bytea", ""),
    MARIADB("`", "datetime(3)", "longtext", "longblob", " ENGINE=InnoDB CHARSET=utf8mb4 COLLATE=utf8mb4_bin");

    private static final DateTimeFormatter DATETIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS").withZone(ZoneOffset.UTC);

    /** The SQLSTATEs of truncation, cardinality, data, constraint, view check, limit and trigger errors. */
    private static final Pattern BAD_ROW = Pattern.compile("(01|21|22|23|44|45|54)...|P0001");

    final String timeType;
    final String textType;
    final String bytesType;
    private final String quote;
    private final String tableOptions;

    Dialect(String quote, String timeType, String textType, String bytesType, String tableOptions) {
        this.quote = quote;
        this.timeType = timeType;
        this.textType = textType;
        this.bytesType = bytesType;
        this.tableOptions = tableOptions;
    }

    static Dialect of(Table bridge) {
        return bridge.text("url").startsWith("jdbc:postgresql:") ? POSTGRESQL : MARIADB;
    }

    /** Whether a row has caused an error, so that a retry would fail again. */
    static boolean isBadRow(SQLException error) {
        return BAD_ROW.matcher(String.valueOf(error.getSQLState())).matches();
    }

    Connection connect(Table bridge, long timeoutSeconds) throws SQLException {
        Properties properties = new Properties();
        if (bridge.has("username")) {
            properties.setProperty("user", bridge.text("username"));
            properties.setProperty("password", bridge.text("password"));
        }
        String timeout = Long.toString(this == POSTGRESQL ? timeoutSeconds : 1000 * timeoutSeconds);
        properties.putAll(Map.of("connectTimeout", timeout, "socketTimeout", timeout));
        properties.putAll(
                this == POSTGRESQL
                        ? Map.of(
                                "stringtype",
                                "unspecified",
                                "reWriteBatchedInserts",
                                "true",
                                "ApplicationName",
                                "rmqtt",
                                "logServerErrorDetail",
                                "false")
                        : Map.of("allowLocalInfile", "false"));
        return driver().connect(bridge.text("url"), properties);
    }

    private Driver driver() throws SQLException {
        // MariaDB's driver would print each rejected row's error to the console
        System.getProperties().putIfAbsent("mariadb.logging.disable", "true");
        Driver postgresql = new org.postgresql.Driver();
        Driver mariadb = new org.mariadb.jdbc.Driver();
        // a driver registers itself, which would pin this bundle's class loader after an update
        for (Driver registered : DriverManager.drivers().toList()) {
            if (registered.getClass().getClassLoader() == Dialect.class.getClassLoader()) {
                DriverManager.deregisterDriver(registered);
            }
        }
        return this == POSTGRESQL ? postgresql : mariadb;
    }

    /** Sets the session up, so that a node that freezes in a transaction loses its locks. Returns the most bytes that a row may have. */
    long prepare(Connection connection, long timeoutSeconds) throws SQLException {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        try (Statement statement = connection.createStatement()) {
            if (this == POSTGRESQL) {
                statement.execute("SET TIME ZONE 'UTC'; SET idle_in_transaction_session_timeout = '" + timeoutSeconds
                        + "s'; SET lock_timeout = '" + timeoutSeconds + "s'");
                return Integer.MAX_VALUE / 4;
            }
            statement.execute("SET time_zone = '+00:00', idle_transaction_timeout = " + timeoutSeconds
                    + ", lock_wait_timeout = " + timeoutSeconds);
            try (ResultSet limit = statement.executeQuery("SELECT @@max_allowed_packet")) {
                limit.next();
                return limit.getLong(1);
            }
        }
    }

    String column(String name) {
        return quote + name.replace(quote, quote + quote) + quote;
    }

    String table(String name) {
        return Stream.of(name.split("\\.")).map(this::column).collect(Collectors.joining("."));
    }

    /** Creates a table unless it exists; an existing one needs no CREATE privilege. Returns whether it was missing. */
    boolean create(Connection connection, String table, String definition) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            try {
                statement.execute("SELECT 1 FROM " + table + " LIMIT 0");
            } catch (SQLException e) {
                if ("42P01".equals(e.getSQLState()) || "42S02".equals(e.getSQLState())) {
                    statement.execute("CREATE TABLE IF NOT EXISTS " + table + " (" + definition + ")" + tableOptions);
                    return true;
                }
                // the user may have only the INSERT privilege; any other error recurs at the first insert
            }
            return false;
        }
    }

    String insert(String table, List<String> columns, List<String> key) {
        String insert = "INSERT INTO " + table + " (" + join(columns, name -> name) + ") VALUES ("
                + join(columns, name -> "?") + ")";
        if (key.isEmpty()) {
            return insert;
        }
        return insert
                + (this == POSTGRESQL
                        ? " ON CONFLICT (" + join(key, name -> name) + ") DO UPDATE SET "
                                + join(columns, name -> name + " = EXCLUDED." + name)
                        : " ON DUPLICATE KEY UPDATE " + join(columns, name -> name + " = VALUES(" + name + ")"));
    }

    private String join(List<String> columns, UnaryOperator<String> format) {
        return columns.stream().map(this::column).map(format).collect(Collectors.joining(", "));
    }

    /** Values are bound as strings, which the database converts to the column's type. */
    void bind(PreparedStatement statement, int index, Object value) throws SQLException {
        if (value instanceof byte[] bytes) {
            statement.setBytes(index, bytes);
        } else if (this == MARIADB && value instanceof Boolean flag) {
            statement.setBoolean(index, flag);
        } else if (this == MARIADB && value instanceof Instant time) {
            statement.setString(index, DATETIME.format(time));
        } else {
            statement.setString(index, value == null ? null : Values.text(value));
        }
    }
}
