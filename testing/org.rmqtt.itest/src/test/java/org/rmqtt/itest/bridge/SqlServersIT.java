package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.google.gson.Gson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** How the SQL bridge chooses, shares and tests its server. */
@Tag("long")
class SqlServersIT {
    private static final String PLUGIN = "egress-sql";
    private static final String NUMBERS =
            entry("local.topic_filter = 'n'; remote.table = 'numbers'; remote.columns.n = 'payload'");

    @TempDir
    static Path directory;

    private static Bridged broker;

    @TempDir
    Path data;

    @BeforeAll
    static void start() throws Exception {
        broker = new Bridged(directory, PLUGIN).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void thePrimaryIsFoundAndAPooledConnectionIsLeftAsItWas() throws Exception {
        int standby = BrokerProcess.freePort();
        int primary = BrokerProcess.freePort();
        try (SqlServer db = new SqlServer("postgresql", data)) {
            db.query("CREATE TABLE numbers (n int); CREATE ROLE reader LOGIN");
            db.query("CREATE DATABASE standby");
            db.query("ALTER DATABASE standby SET default_transaction_read_only = on");
            List<ChildProcess> poolers = List.of(pooler(db, "standby", standby), pooler(db, "postgres", primary));
            try {
                String url = "jdbc:postgresql://127.0.0.1:" + standby + ",127.0.0.1:" + primary + "/postgres";
                assertThat(test(url, "rmqtt", "n")).contains("\"ok\":true");
                assertThat(test(url, "rmqtt", "typo")).contains("\"ok\":false", "typo");
                assertThat(test("jdbc:postgresql://127.0.0.1:" + standby + "/postgres", "rmqtt", "n"))
                        .contains("\"ok\":false");
                assertThat(test("jdbc:postgresql://127.0.0.1:" + db.port() + "/postgres", "reader", "n"))
                        .contains("permission denied");
                assertThat(db.query("SELECT to_regclass('rmqtt_positions')")).isEqualTo("NULL");

                writeAcrossAReconnect(db, "pooled", url);

                assertThat(Tools.run(
                                data,
                                "psql",
                                "-XAtc",
                                "SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN ('application_name', 'client_encoding',"
                                        + " 'DateStyle', 'TimeZone', 'transaction_isolation', 'extra_float_digits') UNION SELECT name FROM pg_prepared_statements",
                                "postgresql://rmqtt@127.0.0.1:" + primary + "/postgres"))
                        .isBlank();
            } finally {
                poolers.forEach(ChildProcess::close);
            }
        }
    }

    /** PgBouncer in transaction mode, with one server connection for all its clients. */
    private ChildProcess pooler(SqlServer db, String database, int port) throws Exception {
        Files.writeString(data.resolve("users"), "\"rmqtt\" \"\"\n");
        Files.writeString(data.resolve(database + ".ini"), """
                [databases]
                postgres = host=127.0.0.1 port=%d dbname=%s
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = users
                pool_mode = transaction
                default_pool_size = 1
                ignore_startup_parameters = extra_float_digits
                %s
                """.formatted(
                db.port(), database, port, System.getProperty("user.name").equals("root") ? "user = nobody" : ""));
        return ChildProcess.in(data, "pgbouncer", database + ".ini")
                .readyOnOutput("process up")
                .start();
    }

    @Test
    @Tag("soak")
    void mariaDbSkipsServersThatCannotBeWritten() throws Exception {
        skipsServersThatCannotBeWritten("mariadb");
    }

    @Test
    @Tag("soak")
    void mySqlWorksWithItsDefaults() throws Exception {
        skipsServersThatCannotBeWritten("mysql");
    }

    private void skipsServersThatCannotBeWritten(String kind) throws Exception {
        try (SqlServer db = new SqlServer(kind, data)) {
            db.query("CREATE TABLE numbers (n int); CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'db-secret';"
                    + "GRANT SELECT, INSERT, UPDATE, DELETE ON test.* TO reader@'127.0.0.1';"
                    + "DELETE FROM mysql.db WHERE user IN ('', 'PUBLIC'); FLUSH PRIVILEGES");
            String url = "jdbc:" + kind + "://127.0.0.1:" + BrokerProcess.freePort() + ",127.0.0.1:" + db.port()
                    + "/test?sslMode=disable";
            assertThat(test(url, "rmqtt", "n")).contains("\"ok\":true");
            assertThat(test(url, "rmqtt", "typo")).contains("\"ok\":false", "typo");
            assertThat(test(url, "reader", "n")).contains("CREATE command denied");
            assertThat(db.query("SHOW TABLES")).isEqualTo("numbers");
            db.query("SET GLOBAL read_only = 1");
            assertThat(test(url, "rmqtt", "n")).contains("\"ok\":false");
            db.query("SET GLOBAL read_only = 0");

            writeAcrossAReconnect(db, kind, url);
        }
    }

    private static String test(String url, String user, String column) throws Exception {
        Map<String, String> bridge = new HashMap<>(Map.of("url", url, "username", user, "password", "db-secret"));
        bridge.putAll(Map.of(
                "entries.0.local.topic_filter",
                "n",
                "entries.0.remote.table",
                "numbers",
                "entries.0.remote.columns." + column,
                "payload",
                "entries.1.local.topic_filter",
                "raw"));
        return broker.api
                .post("/bridges/test", new Gson().toJson(Map.of("plugin", "rmqtt-bridge-" + PLUGIN, "bridge", bridge)))
                .text();
    }

    private static void writeAcrossAReconnect(SqlServer db, String name, String url) throws Exception {
        String bridge = PLUGIN + "/" + name;
        broker.set(
                PLUGIN,
                bridge(name, "url = '" + url + "'; username = 'rmqtt'; password = 'db-secret'")
                        + NUMBERS
                        + entry("local.topic_filter = 'n'"));
        broker.await(bridge, "state", "connected");
        try (Probe probe = new Probe("device", broker.port())) {
            for (int round = 1; round <= 2; round++) {
                // more transactions than the driver needs to name a statement
                for (int i = 1; i <= 6; i++) {
                    probe.publish("n", "1");
                    broker.await(bridge, "sent", 2 * (6 * (round - 1) + i));
                }
                broker.order(bridge, "pause");
                broker.await(bridge, "state", "paused");
                broker.order(bridge, "resume");
            }
        }
        assertThat(broker.await(bridge, "state", "connected").get("failures").getAsInt())
                .isZero();
        assertThat(db.query("SELECT sum(n), (SELECT count(*) FROM mqtt_messages) FROM numbers"))
                .isEqualTo("12\t12");
        broker.set(PLUGIN, "");
    }
}
