package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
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

    /** The SQLSTATEs of connection errors, deadlocks, exhausted resources, cancellations and system errors. */
    private static final Pattern TRANSIENT_STATES = Pattern.compile("(08|25|40|53|57|58|70)...");

    /** Those of a read-only server, invalid credentials, a full disk and a lock timeout. */
    private static final Pattern UNAVAILABLE_STATES = Pattern.compile("25006|28...|53100|55P03");

    /** MariaDB's and MySQL's codes for a lock timeout and a read-only server, which have no SQLSTATE of their own. */
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1205, 1290, 1836);

    /** MySQL closes an idle connection after the timeout and this time; the bridge pings more often. */
    private static final int IDLE_MARGIN_SECONDS = 10;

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

    /** Whether an error says nothing about the rows or their number. */
    static boolean isUnavailable(SQLException error) {
        return UNAVAILABLE_STATES.matcher(String.valueOf(error.getSQLState())).matches()
                || UNAVAILABLE_CODES.contains(error.getErrorCode());
    }

    /** Whether an error usually passes with a new connection or a smaller batch. Any other is a rejection. */
    static boolean isTransient(SQLException error) {
        return error.getSQLState() == null
                || TRANSIENT_STATES.matcher(error.getSQLState()).matches();
    }

    /**
     * Sets the session up, so that a node that freezes in a transaction loses its locks. Returns the most bytes that a row may have.
     * PostgreSQL's session may be shared through a pooler, so {@link #beginTransaction} sets each transaction up instead.
     */
    long prepare(Connection connection, long timeoutSeconds) throws SQLException {
        if (this == POSTGRESQL) {
            return Integer.MAX_VALUE / 4;
        }
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        try (Statement statement = connection.createStatement()) {
            boolean hasIdleTimeout;
            try (ResultSet variable = statement.executeQuery("SHOW VARIABLES LIKE 'idle_transaction_timeout'")) {
                hasIdleTimeout = variable.next();
            }
            statement.execute("SET time_zone = '+00:00', lock_wait_timeout = " + timeoutSeconds
                    + (hasIdleTimeout
                            ? ", idle_transaction_timeout = " + timeoutSeconds
                            : ", wait_timeout = " + (timeoutSeconds + IDLE_MARGIN_SECONDS)));
            try (ResultSet limit = statement.executeQuery("SELECT @@max_allowed_packet")) {
                limit.next();
                return limit.getLong(1);
            }
        }
    }

    /** PostgreSQL counts a transaction as idle while it receives a statement. */
    void beginTransaction(Connection connection, long timeoutSeconds, long transferSeconds) throws SQLException {
        if (this == POSTGRESQL) {
            execute(
                    connection,
                    "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL TIME ZONE 'UTC'; SET LOCAL idle_in_transaction_session_timeout = '"
                            + (timeoutSeconds + transferSeconds) + "s'; SET LOCAL lock_timeout = '" + timeoutSeconds
                            + "s'");
        }
    }

    /** Raises the errors that a commit would. */
    void checkDeferredConstraints(Connection connection) throws SQLException {
        if (this == POSTGRESQL) {
            execute(connection, "SET CONSTRAINTS ALL IMMEDIATE");
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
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
        if (!isMissing(connection, table)) {
            return false;
        }
        try {
            execute(connection, createTable(table, definition));
            return true;
        } catch (SQLException e) {
            // PostgreSQL's IF NOT EXISTS fails if another bridge creates the table at the same moment
            if (isMissing(connection, table)) {
                throw e;
            }
            return false;
        }
    }

    private static boolean isMissing(Connection connection, String table) {
        try {
            execute(connection, "SELECT 1 FROM " + table + " LIMIT 0");
            return false;
        } catch (SQLException e) {
            // the user may have only the INSERT privilege; any other error recurs at the first insert
            return isMissingTable(e);
        }
    }

    private static boolean isMissingTable(SQLException error) {
        return "42P01".equals(error.getSQLState()) || "42S02".equals(error.getSQLState());
    }

    private String createTable(String table, String definition) {
        return "CREATE TABLE IF NOT EXISTS " + table + " (" + definition + ")" + tableOptions;
    }

    /**
     * Runs statements that affect no row, which checks the table, its columns, the privileges, and that the server is writable. Changes nothing.
     *
     * @param definition that of a table which the bridge would create if it is missing; otherwise empty
     */
    void check(Connection connection, String table, String definition, List<String> statements) throws SQLException {
        try {
            for (String sql : statements) {
                execute(connection, sql);
            }
        } catch (SQLException e) {
            if (definition.isEmpty() || !isMissingTable(e)) {
                throw e;
            }
            connection.rollback();
            // only PostgreSQL can roll CREATE TABLE back; PREPARE checks the privilege
            String create = createTable(table, definition);
            execute(connection, this == POSTGRESQL ? create : "PREPARE rmqtt_check FROM '" + create + "'");
        }
        connection.rollback();
    }

    String insert(String table, List<String> columns, List<String> key) {
        return insert(table, columns, key, "VALUES (" + join(columns, name -> "?") + ")");
    }

    /** The same statement without a row. */
    String insertNothing(String table, List<String> columns, List<String> key) {
        return insert(
                table,
                columns,
                key,
                "SELECT " + join(columns, name -> "NULL") + (this == POSTGRESQL ? "" : " FROM DUAL") + " WHERE false");
    }

    private String insert(String table, List<String> columns, List<String> key, String rows) {
        String insert = "INSERT INTO " + table + " (" + join(columns, name -> name) + ") " + rows;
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
