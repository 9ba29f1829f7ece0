package org.rmqtt.auth.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.http.AnyAddressSockets;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

/** A pool of connections, and the queries that are run on them. Thread-safe. */
final class Database implements AutoCloseable {
    private final Query authQuery;

    /** Null if users have no rules of their own. */
    private final Query aclQuery;

    /** MariaDB's default collations ignore case and trailing spaces, so only the row can show that a name is exact. */
    private final boolean requiresUsernameColumn;

    private final Duration timeout;
    private final HikariDataSource pool;
    private volatile boolean isUnreachable;

    /** Does not wait for the server; an {@link IllegalArgumentException} says what is wrong with the settings. */
    Database(SqlConfig config) {
        authQuery = Query.parse("auth_query", config.auth__query());
        aclQuery = config.acl__query().isBlank() ? null : Query.parse("acl_query", config.acl__query());
        requiresUsernameColumn = config.url().startsWith("jdbc:mariadb:") && authQuery.usesUsername();
        timeout = ConfigValues.parseDuration(config.timeout());
        HikariConfig settings = new HikariConfig();
        settings.setDataSource(source(config.url()));
        if (!config.username().isEmpty()) {
            settings.setUsername(config.username());
            settings.setPassword(config.password());
        }
        settings.setPoolName(SqlAuth.NAME);
        settings.setMaximumPoolSize(config.pool__size());
        settings.setMinimumIdle(1);
        settings.setConnectionTimeout(timeout.toMillis());
        settings.setValidationTimeout(timeout.toMillis() / 2);
        settings.setInitializationFailTimeout(-1);
        settings.setThreadFactory(task -> {
            Thread thread = new Thread(task, SqlAuth.NAME + "-pool");
            thread.setDaemon(true);
            thread.setContextClassLoader(Database.class.getClassLoader());
            return thread;
        });
        pool = new HikariDataSource(settings);
    }

    /** No message quotes the URL, which may have a password. */
    private static DataSource source(String url) {
        try {
            deregisterDrivers();
            if (url.startsWith("jdbc:postgresql:")) {
                PGSimpleDataSource source = new PostgresSource();
                source.setUrl(url);
                if (!url.contains("prepareThreshold=")) {
                    // a named statement belongs to a server connection, which a pooler such as PgBouncer shares
                    source.setPrepareThreshold(0);
                }
                if (!url.contains("socketFactory=")) {
                    source.setSocketFactory(AnyAddressSockets.class.getName());
                }
                return source;
            } else if (url.startsWith("jdbc:mariadb:")) {
                String sockets = (url.contains("?") ? "&" : "?") + "socketFactory=" + AnyAddressSockets.class.getName();
                return new MariaDbDataSource(url.contains("socketFactory=") ? url : url + sockets);
            }
        } catch (SQLException | IllegalArgumentException e) {
            throw new IllegalArgumentException("url is not valid for its driver");
        }
        throw new IllegalArgumentException("url must begin with jdbc:postgresql:// or jdbc:mariadb://");
    }

    /** A driver registers itself when it is loaded, which would pin this bundle's class loader after an update. */
    private static void deregisterDrivers() throws SQLException {
        Set<Class<?>> own = Set.of(new org.postgresql.Driver().getClass(), new org.mariadb.jdbc.Driver().getClass());
        for (Driver registered : DriverManager.drivers().toList()) {
            if (own.contains(registered.getClass())) {
                DriverManager.deregisterDriver(registered);
            }
        }
    }

    /** Connects without {@link DriverManager}. */
    private static final class PostgresSource extends PGSimpleDataSource {
        private static final long serialVersionUID = 1;

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            Properties credentials = new Properties();
            Optional.ofNullable(user).ifPresent(value -> credentials.put("user", value));
            Optional.ofNullable(password).ifPresent(value -> credentials.put("password", value));
            return new org.postgresql.Driver().connect(getUrl(), credentials);
        }
    }

    /** All that the answer for a client depends on. */
    List<String> parameters(ClientInfo client) {
        List<String> all = new ArrayList<>(List.of(client.username()));
        all.addAll(authQuery.parameters(client));
        Optional.ofNullable(aclQuery).ifPresent(query -> all.addAll(query.parameters(client)));
        return all;
    }

    /** The account of a client; null if there is none. Blocks. */
    Account find(ClientInfo client) throws SQLException {
        try (Connection connection = connection()) {
            // the query timeout needs a server that answers
            connection.setNetworkTimeout(Runnable::run, (int) (2 * timeout.toMillis()));
            List<Map<String, String>> rows = authQuery.run(connection, client, timeout);
            if (rows.size() > 1) {
                throw new IllegalArgumentException("auth_query returned more than one row");
            }
            if (rows.isEmpty()) {
                return null;
            }
            Map<String, String> row = rows.get(0);
            boolean hasName = row.containsKey(Account.USERNAME);
            if (requiresUsernameColumn && !hasName) {
                throw new IllegalArgumentException("auth_query must return the column username, because MariaDB ignores"
                        + " case and trailing spaces when it compares names");
            }
            ClientInfo found = client.with(new AuthDecision.Allow(false, Account.grantOf(row)));
            return new Account(
                    row,
                    aclQuery == null ? List.of() : aclQuery.run(connection, found, timeout),
                    hasName || authQuery.usesUsername());
        }
    }

    /** Blocks, and fails unless the server answers. */
    void probe() throws SQLException {
        try (Connection connection = connection()) {
            if (!connection.isValid((int) timeout.toSeconds())) {
                throw new SQLException("the database does not respond");
            }
        }
    }

    private Connection connection() throws SQLException {
        try {
            Connection connection = pool.getConnection();
            isUnreachable = false;
            return connection;
        } catch (SQLException e) {
            isUnreachable = true;
            throw e;
        }
    }

    /** Whether the last attempt to get a connection has failed. */
    boolean isUnreachable() {
        return isUnreachable;
    }

    @Override
    public void close() {
        pool.close();
    }
}
