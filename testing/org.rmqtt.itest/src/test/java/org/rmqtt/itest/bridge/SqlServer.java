package org.rmqtt.itest.bridge;

import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** A database server that a test can crash and restart. */
final class SqlServer implements AutoCloseable {
    private final Path directory;
    private final int port = BrokerProcess.freePort();
    private final String kind;
    private final ChildProcess server;

    /** The kind is {@code postgresql}, {@code mariadb} or {@code mysql}. */
    SqlServer(String kind, Path directory) throws Exception {
        this.kind = kind;
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        String user = System.getProperty("user.name");
        // At their start, MariaDB and MySQL delete the temporary tables of all servers that share a tmpdir.
        String isolated = " --no-defaults --datadir=" + directory + "/db --tmpdir=" + directory + " --user=" + user;
        if (isPostgres()) {
            // it refuses to run as root
            String bin = (user.equals("root") ? "setpriv --reuid=nobody --regid=nogroup --clear-groups " : "")
                    + Tools.run(directory, "pg_config", "--bindir").strip();
            Tools.run(directory, (bin + "/initdb -D db -U rmqtt -A trust -E UTF8 --no-locale -N").split(" "));
            server = ChildProcess.in(
                            directory,
                            (bin + "/postgres -D db -h 127.0.0.1 --unix-socket-directories= --timezone=UTC -p " + port)
                                    .split(" "))
                    .readyOnOutput("ready to accept connections")
                    .closedBy("QUIT")
                    .start();
        } else if (kind.equals("mysql")) {
            String mysqld = Tools.server(kind).resolve("bin/mysqld") + isolated + " --mysqlx=0";
            Tools.run(directory, (mysqld + " --initialize-insecure").split(" "));
            String init =
                    "CREATE DATABASE IF NOT EXISTS test;\nCREATE USER IF NOT EXISTS rmqtt@'127.0.0.1' IDENTIFIED BY 'db-secret';\n"
                            + "GRANT ALL ON test.* TO rmqtt@'127.0.0.1';\n";
            String options = " --bind-address=127.0.0.1 --skip-name-resolve --socket=socket --port=" + port
                    + " --init-file=" + Files.writeString(directory.resolve("init.sql"), init);
            server = ChildProcess.in(directory, (mysqld + options).split(" "))
                    .readyOnOutput("ready for connections")
                    .start();
        } else {
            String options = isolated + " --innodb-log-file-size=16M --character-set-server=utf8mb4";
            Tools.run(directory, ("mariadb-install-db" + options).split(" "));
            server = ChildProcess.in(
                            directory,
                            ("mariadbd" + options
                                            + " --bind-address=127.0.0.1 --skip-name-resolve --socket=socket --port="
                                            + port)
                                    .split(" "))
                    .readyOnOutput("ready for connections")
                    .start();
            query("CREATE USER rmqtt@'127.0.0.1' IDENTIFIED BY 'db-secret'; GRANT ALL ON test.* TO rmqtt@'127.0.0.1'");
        }
    }

    boolean isPostgres() {
        return kind.equals("postgresql");
    }

    int port() {
        return port;
    }

    String keys() {
        return "url = 'jdbc:" + kind + "://127.0.0.1:" + port + (isPostgres() ? "/postgres" : "/test?sslMode=disable")
                + "'; username = 'rmqtt'; password = 'db-secret'";
    }

    /** The rows, with tabs between their values. */
    String query(String sql) throws IOException, InterruptedException {
        return (isPostgres()
                        ? Tools.run(
                                directory,
                                "psql",
                                "-XAtF\t",
                                "-Pnull=NULL",
                                "-c",
                                sql,
                                "postgresql://rmqtt@127.0.0.1:" + port + "/postgres?client_encoding=UTF8")
                        : Tools.run(
                                directory,
                                "mariadb",
                                "--no-defaults",
                                "--socket=db/socket",
                                "--default-character-set=utf8mb4",
                                "-BNre",
                                sql,
                                "test"))
                .strip();
    }

    void await(String sql, String expected) {
        until(sql, () -> query(sql), expected::equals);
    }

    void crashAndRestart() throws Exception {
        close();
        server.start();
    }

    /** SIGQUIT ends all of PostgreSQL's processes without a checkpoint. */
    @Override
    public void close() {
        server.close();
    }
}
