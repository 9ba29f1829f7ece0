package org.rmqtt.bridge.sql;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.AnyAddressSockets;

/** Connects to the writable one among the servers of a bridge's URL. Options in the URL override those that are set here. */
final class Connections {
    private Connections() {}

    static Connection open(Table bridge, long timeoutSeconds) throws SQLException {
        Properties properties = new Properties();
        if (bridge.has("username")) {
            properties.setProperty("user", bridge.text("username"));
            properties.setProperty("password", bridge.text("password"));
        }
        boolean isPostgres = Dialect.of(bridge) == Dialect.POSTGRESQL;
        String timeout = Long.toString(isPostgres ? timeoutSeconds : 1000 * timeoutSeconds);
        properties.putAll(Map.of("connectTimeout", timeout, "socketTimeout", timeout));
        properties.setProperty("socketFactory", AnyAddressSockets.class.getName());
        String url = bridge.text("url");
        if (!isPostgres) {
            return openMariaDb(url, properties);
        }
        properties.setProperty("stringtype", "unspecified");
        properties.setProperty("reWriteBatchedInserts", "true");
        properties.setProperty("ApplicationName", "rmqtt");
        properties.setProperty("logServerErrorDetail", "false");
        properties.setProperty("targetServerType", "primary");
        // a named statement would stay on a pooler's connection, and be missing on the next one
        properties.setProperty("prepareThreshold", "0");
        return driver(true).connect(url, properties);
    }

    /** The driver would use the first server that answers, even a replica. */
    private static Connection openMariaDb(String url, Properties properties) throws SQLException {
        properties.setProperty("allowLocalInfile", "false");
        // MySQL's default authentication needs the server's key on a connection without TLS
        properties.setProperty("allowPublicKeyRetrieval", Boolean.toString(url.startsWith("jdbc:mysql:")));
        int start = url.indexOf("//") + 2;
        int end = url.indexOf('/', start);
        SQLException failure = null;
        for (String host : url.substring(start, end).split(",", -1)) {
            try {
                return writable(driver(false).connect("jdbc:mariadb://" + host + url.substring(end), properties), host);
            } catch (SQLException e) {
                failure = failure == null ? e : new SQLException(failure.getMessage() + "; " + e.getMessage());
            }
        }
        throw failure == null ? new SQLException("the URL names no server") : failure;
    }

    private static Connection writable(Connection connection, String host) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet on = statement.executeQuery(
                        "SHOW VARIABLES WHERE Variable_name IN ('read_only', 'innodb_read_only') AND Value <> 'OFF'")) {
            if (on.next()) {
                throw new SQLException("the server " + host + " is read-only");
            }
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    private static Driver driver(boolean isPostgres) throws SQLException {
        // MariaDB's driver would print each rejected row's error to the console
        System.getProperties().putIfAbsent("mariadb.logging.disable", "true");
        Driver postgresql = new org.postgresql.Driver();
        Driver mariadb = new org.mariadb.jdbc.Driver();
        // a driver registers itself, which would pin this bundle's class loader after an update
        for (Driver registered : DriverManager.drivers().toList()) {
            if (Connections.class.getClassLoader().equals(registered.getClass().getClassLoader())) {
                DriverManager.deregisterDriver(registered);
            }
        }
        return isPostgres ? postgresql : mariadb;
    }
}
