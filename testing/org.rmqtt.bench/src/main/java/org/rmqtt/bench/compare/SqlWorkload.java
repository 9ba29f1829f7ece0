package org.rmqtt.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.test.support.process.Commands;

/** JSON messages through a condition and three column expressions into PostgreSQL, which runs on the same machine with fsync. */
final class SqlWorkload {
    private static final int PORT = 22_185;
    private static final int PUBLISHERS = 64;
    private static final int WINDOW = 16;
    private static final int BACKLOG = 1_000_000;

    private final BrokerUnderTest.Running broker;
    private final List<Socket> publishers = new ArrayList<>();
    private final Path directory = Files.createTempDirectory("rmqtt-bench-sql");
    private long acknowledged;

    private SqlWorkload(BrokerUnderTest.Running broker) throws IOException {
        this.broker = broker;
    }

    static Map<String, Double> run(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        if (Commands.run(new ProcessBuilder("sh", "-c", "command -v pg_config || true"))
                .isEmpty()) {
            System.out.println("Skipping sql: install PostgreSQL");
            return Map.of();
        }
        SqlWorkload workload = new SqlWorkload(broker);
        try {
            workload.prepare();
            return workload.measure(warmUp, seconds);
        } finally {
            for (Socket publisher : workload.publishers) {
                publisher.close();
            }
            workload.postgres("pg_ctl -D db -m immediate stop || true");
            ProcessFolders.delete(workload.directory);
        }
    }

    private void prepare() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        postgres("initdb -D db -U bench -A trust -N");
        startServer();
        query(
                "CREATE TABLE readings (at timestamptz, device text, value double precision); CREATE INDEX ON readings (at)");
        Files.writeString(BridgeWorkloads.file(broker, "sql"), """
        [[bridges]]
        enable = true
        url = 'jdbc:postgresql://127.0.0.1:%d/postgres'
        username = 'bench'
        reconnect_interval = '200ms'
        queue.max_messages = 20_000_000
        [[bridges.entries]]
        local.topic_filter = 'plant/+/temp'
        local.when = 'payload.value > 30'
        remote.table = 'readings'
        remote.columns = {at = 'timestamp', device = 'levels[1]', value = 'payload.value'}
        """.formatted(PORT));
        BridgeWorkloads.await(broker, "GET", "/subscriptions", answer -> answer.contains("plant/+/temp"));
        for (int i = 0; i < PUBLISHERS; i++) {
            Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), broker.broker().port());
            publishers.add(socket);
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(Packets.connect(""));
            socket.getInputStream().skipNBytes(4);
        }
    }

    private Map<String, Double> measure(int warmUp, int seconds) throws IOException {
        Map<String, Double> results = new LinkedHashMap<>();
        rate(warmUp);
        results.put("rows per second", rate(seconds));

        postgres("pg_ctl -D db -m immediate stop");
        long before = acknowledged;
        for (int queued : List.of(BACKLOG / 10, BACKLOG)) {
            publishWhile(() -> acknowledged < before + queued);
            results.put("live heap in MB with " + queued + " queued", broker.liveHeap() / (1 << 20));
        }
        startServer();
        results.put(
                "rows per second from the backlog", (acknowledged - before) / secondsUntilCommitted(System.nanoTime()));
        String rows = query("SELECT count(*) FROM readings");
        if (Long.parseLong(rows) != acknowledged) {
            throw new IOException(acknowledged + " messages became " + rows + " rows");
        }
        BridgeWorkloads.end(broker, "sql");
        return results;
    }

    /** From the first PUBLISH to the last commit. */
    private double rate(int seconds) throws IOException {
        long before = acknowledged;
        long start = System.nanoTime();
        publishWhile(() -> System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds));
        return (acknowledged - before) / secondsUntilCommitted(start);
    }

    private double secondsUntilCommitted(long startNanos) throws IOException {
        BridgeWorkloads.await(broker, "GET", "/bridges", answer -> answer.contains("\"sent\":" + acknowledged + ","));
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void publishWhile(BooleanSupplier condition) throws IOException {
        byte[] payload = "{\"value\":31.5,\"unit\":\"C\",\"battery\":87,\"ts\":1700000000123}".getBytes(UTF_8);
        byte[] window = Packets.series(WINDOW, id -> Packets.publish(id, Packets.QOS_1, "plant/pump-7/temp", payload));
        while (condition.getAsBoolean()) {
            for (Socket publisher : publishers) {
                publisher.getOutputStream().write(window);
            }
            for (Socket publisher : publishers) {
                publisher.getInputStream().skipNBytes(4L * WINDOW);
                acknowledged += WINDOW;
            }
        }
    }

    private void startServer() throws IOException {
        postgres("pg_ctl -D db -l log -o '-h 127.0.0.1 --unix-socket-directories= -p " + PORT + "' start");
    }

    private String query(String sql) throws IOException {
        return postgres("psql -XAtc '" + sql + "' postgresql://bench@127.0.0.1:" + PORT + "/postgres");
    }

    /** Runs one of PostgreSQL's programs, which refuse to run as root. */
    private String postgres(String command) throws IOException {
        String user = System.getProperty("user.name").equals("root")
                ? "setpriv --reuid=nobody --regid=nogroup --clear-groups "
                : "";
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", user + "\"$(pg_config --bindir)\"/" + command);
        return Commands.run(shell.directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT))
                .strip();
    }
}
