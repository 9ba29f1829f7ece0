package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** {@code rmqtt-auth-sql} with real databases. */
@Tag("long")
class AuthSqlIT {
    private static final String PLUGIN = "rmqtt-auth-sql";
    private static final String SCHEMA = """
        CREATE TABLE users (username varchar(50), password_hash varchar(200), is_superuser boolean, tenant varchar(50));
        INSERT INTO users VALUES ('ada', '%1$s', false, 'acme'), ('root', '%1$s', true, null), ('plain', 'right', false, null),
            ('deleted', '%1$s', false, null), ('changed', '%1$s', false, null), ('bob', '%1$s', false, 'acme');
        CREATE TABLE acl (username varchar(50), position int, permission varchar(5), action varchar(9), topic varchar(99));
        INSERT INTO acl VALUES ('ada', 2, 'allow', 'all', 'own/${clientid}/#'), ('ada', 1, 'deny', 'publish', 'own/+/locked'),
            ('ada', 3, 'allow', 'all', '${attr.tenant}/x');
        """;

    @TempDir
    Path directory;

    @TempDir
    Path data;

    private final int port = BrokerProcess.freePort();

    AuthSqlIT() throws IOException {}

    private interface Administrator {
        void execute(String sql) throws Exception;
    }

    private Path schema() throws Exception {
        String hash =
                Tools.run(data, "htpasswd", "-nbB", "any", "right").strip().substring("any:".length());
        return Files.writeString(data.resolve("schema.sql"), SCHEMA.formatted(hash));
    }

    /** PostgreSQL refuses to run as root. */
    private static List<String> unprivileged(String... command) {
        List<String> line = new ArrayList<>(
                System.getProperty("user.name").equals("root")
                        ? List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")
                        : List.of());
        line.addAll(List.of(command));
        return line;
    }

    @Test
    void postgresql() throws Exception {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
        String bin = Tools.run(data, "pg_config", "--bindir").strip();
        Files.writeString(data.resolve("password"), "db-secret");
        Tools.run(
                data,
                unprivileged(
                                bin + "/initdb",
                                "-D",
                                "pg",
                                "-U",
                                "rmqtt",
                                "--pwfile=password",
                                "-A",
                                "scram-sha-256",
                                "-N")
                        .toArray(String[]::new));
        try (ChildProcess server = ChildProcess.in(
                        data,
                        unprivileged(bin + "/postgres", "-D", "pg", "-h", "127.0.0.1", "-p", "" + port, "-k", "", "-F"))
                .readyOnPort(port)
                .closedBy("QUIT")
                .start()) {
            String url = "postgresql://rmqtt:db-secret@127.0.0.1:" + port + "/postgres";
            until(
                    "it accepts queries",
                    () -> Tools.run(data, "sh", "-c", "psql -c 'select 42' " + url + " || true")
                            .contains("(1 row)"));
            Tools.run(data, "psql", "-v", "ON_ERROR_STOP=1", "-f", schema().toString(), url);
            authenticates(
                    server,
                    "jdbc:postgresql://127.0.0.1:" + port + "/postgres",
                    sql -> Tools.run(data, "psql", "-c", sql, url));
        }
    }

    @Test
    void mariadb() throws Exception {
        List<String> options = List.of(
                "--no-defaults",
                "--datadir=" + data.resolve("db"),
                // At its start, MariaDB deletes the temporary tables of all servers that share this directory.
                "--tmpdir=" + data,
                "--user=" + System.getProperty("user.name"),
                "--innodb-log-file-size=4M");
        Tools.run(
                data,
                Stream.concat(Stream.of("mariadb-install-db"), options.stream()).toArray(String[]::new));
        List<String> command = new ArrayList<>(List.of("mariadbd"));
        command.addAll(options);
        command.addAll(List.of("--bind-address=127.0.0.1", "--port=" + port, "--socket=" + data.resolve("socket")));
        try (ChildProcess server =
                ChildProcess.in(data, command).readyOnPort(port).start()) {
            Tools.run(
                    data,
                    "mariadb",
                    "--no-defaults",
                    "--socket=" + data.resolve("socket"),
                    "-e",
                    "CREATE DATABASE mqtt; USE mqtt; CREATE USER rmqtt@'127.0.0.1' IDENTIFIED BY 'db-secret'; GRANT SELECT ON mqtt.* TO rmqtt@'127.0.0.1';"
                            + Files.readString(schema()));
            authenticates(
                    server,
                    "jdbc:mariadb://127.0.0.1:" + port + "/mqtt?sslMode=disable",
                    sql -> Tools.run(
                            data, "mariadb", "--no-defaults", "--socket=" + data.resolve("socket"), "-e", sql, "mqtt"));
        }
    }

    private static String rulesOfTheManual() throws IOException {
        return Files.readAllLines(BrokerProcess.root().resolve("docs/guides/directories.md")).stream()
                .takeWhile(line -> !line.equals("## LDAP"))
                .filter(line -> line.startsWith("rules = "))
                .findFirst()
                .orElseThrow();
    }

    private void authenticates(ChildProcess server, String url, Administrator database) throws Exception {
        String settings = """
        url = "%s"
        username = "rmqtt"
        password = "db-secret"
        timeout = "2s"
        cache_ttl = "1h"
        disconnect_if_pub_rejected = false
        auth_query = "SELECT * FROM users WHERE username = ${username}"
        acl_query = "SELECT permission, action, topic FROM acl WHERE username = '${username}' ORDER BY position"
        """.formatted(url);
        try (BrokerProcess broker = Logins.brokerWith(directory, "sql", settings)
                .plugin("rmqtt-acl", "rules = [['allow', 'all', 'pubsub', ['${attr.tenant}/#']]]")
                .plugin("rmqtt-http-api", "")
                .start()) {
            Api api = new Api(broker);
            until("the pool has a connection", () -> code(broker, "ada", "wrong") == BAD_CREDENTIALS);
            for (String name : List.of("eve", "ADA", "ada ", "' OR '1'='1", "ada\\", "plain")) {
                assertThat(code(broker, name, "right")).as(name).isIn(BAD_CREDENTIALS, NOT_AUTHORIZED);
            }
            try (Peer bob = connect(broker, "b", "bob", "right")) {
                assertThat(bob.subscribe(Props.none(), 0, "acme/y", "other/x"))
                        .as("rmqtt-acl decides for a user without rows")
                        .containsExactly(0, NOT_AUTHORIZED);
            }
            try (Peer ada = connect(broker, "a", "ada", "right");
                    Peer root = connect(broker, "r", "root", "right")) {
                assertThat(ada.subscribe(Props.none(), 0, "own/a/x", "own/b/x", "acme/x", "acme/y"))
                        .containsExactly(0, NOT_AUTHORIZED, 0, NOT_AUTHORIZED);
                assertThat(ada.publish("own/a/locked", 1, "")).isEqualTo(NOT_AUTHORIZED);
                assertThat(root.publish("anything", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);

                assertThat(List.of(code(broker, "deleted", "right"), code(broker, "changed", "right")))
                        .containsOnly(0);
                database.execute(
                        "DELETE FROM users WHERE username = 'deleted'; UPDATE users SET password_hash = '' WHERE username = 'changed'");
                assertThat(List.of(code(broker, "deleted", "right"), code(broker, "changed", "right")))
                        .as("the cache does not replace a database that works")
                        .containsExactly(NOT_AUTHORIZED, BAD_CREDENTIALS);

                server.stopWithDescendants();
                assertThat(code(broker, "ada", "right")).as("from the cache").isZero();
                assertThat(code(broker, "deleted", "right")).isEqualTo(UNAVAILABLE);
                assertThat(code(broker, "ada", "wrong")).isEqualTo(UNAVAILABLE);
                broker.secure(PLUGIN, settings + "pool_size = 2");
                assertThat(code(broker, "ada", "right")).isEqualTo(UNAVAILABLE);
                assertThat(ada.publish("own/a/y", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);

                api.await("/alarms", answer -> answer.text().contains("Requests of rmqtt-auth-sql to its server fail"));

                server.start();
                until("clients are accepted again", () -> code(broker, "ada", "right") == 0);
            }
            for (String invalid : List.of("{'acl_querry': 'SELECT 1'}", "{'url': 'jdbc:oracle:thin'}")) {
                assertThat(api.call("PUT", "/plugins/all/" + PLUGIN + "/config", Logins.json(invalid))
                                .status())
                        .as(invalid)
                        .isEqualTo(400);
            }
            broker.secure("rmqtt-acl", rulesOfTheManual());
            try (Peer ada = connect(broker, "a", "ada", "right")) {
                assertThat(ada.subscribe(Props.none(), 0, "own/a/x", "unlisted"))
                        .containsExactly(0, NOT_AUTHORIZED);
            }
            broker.secure(PLUGIN, settings.replace("SELECT *", "SELECT password_hash"));
            until("the new pool has a connection", () -> code(broker, "ada", "wrong") == BAD_CREDENTIALS);
            assertThat(code(broker, "ADA", "right"))
                    .as("without the column username")
                    .isIn(BAD_CREDENTIALS, NOT_AUTHORIZED);
            assertThat(broker.output()).doesNotContain("db-secret");
        }
    }
}
