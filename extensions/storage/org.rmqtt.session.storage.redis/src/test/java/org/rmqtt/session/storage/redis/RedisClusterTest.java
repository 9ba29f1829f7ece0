package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Ports;

/** A journal finds its keys in a Redis Cluster, and again when the server that had them is gone. */
@Tag("long")
class RedisClusterTest {
    private static final int SERVERS = 6;

    @TempDir
    Path directory;

    private final List<RedisServer> servers = new ArrayList<>();

    @AfterEach
    void end() {
        servers.forEach(RedisServer::close);
    }

    private void startCluster() throws Exception {
        List<String> command = new ArrayList<>(List.of("--cluster", "create"));
        for (int i = 0; i < SERVERS; i++) {
            servers.add(new RedisServer(
                    Files.createDirectories(directory.resolve("server" + i)),
                    "--cluster-enabled",
                    "yes",
                    "--cluster-port",
                    "" + Ports.free(),
                    "--cluster-node-timeout",
                    "1000",
                    "--cluster-replica-validity-factor",
                    "0",
                    "--repl-diskless-sync-delay",
                    "0"));
            command.add("127.0.0.1:" + servers.get(i).port());
        }
        command.addAll(List.of("--cluster-replicas", "1", "--cluster-yes"));
        servers.get(0).call(command.toArray(String[]::new));
        for (RedisServer server : servers) {
            await(server, "cluster_state:ok", "cluster", "info");
        }
    }

    private static void await(RedisServer server, String wanted, String... command) throws Exception {
        until("Redis reports " + wanted, () -> server.call(command), answer -> answer.contains(wanted));
    }

    private static void append(RedisJournal journal, String text) {
        journal.append(() -> text.getBytes(UTF_8));
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.whenKept(() -> kept.complete(null));
        assertThat(kept).as(journal::trouble).succeedsWithin(1, TimeUnit.MINUTES);
    }

    /** The server that says of no other one that it has the keys. */
    private RedisServer home() throws Exception {
        for (RedisServer server : servers) {
            if (server.call("exists", "{sessions}:journal").equals("0")) {
                return server;
            }
        }
        throw new AssertionError("nobody has the keys");
    }

    private RedisServer replicaOf(RedisServer primary) throws Exception {
        String info = primary.call("info", "replication");
        return servers.stream()
                .filter(server -> info.contains("port=" + server.port() + ","))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void followsItsKeysWhenTheOnlyListedServerFails() throws Exception {
        startCluster();
        RedisServer home = home();
        RedisStore store = new RedisStore(
                List.of(RedisAddress.parse(home.url())),
                5000,
                "sessions",
                new RedisStore.User("folder", "a test"),
                1 << 20,
                Replicas.AUTO);
        String large = "x".repeat(2 << 20);
        List<String> found = new ArrayList<>();
        try (RedisJournal journal = new RedisJournal(store, 1 << 20, () -> {})) {
            journal.recover((number, record) -> {});
            // a replica that has never had everything is not promoted
            await(home, "state=online", "info", "replication");
            append(journal, "before");
            RedisServer replica = replicaOf(home);
            replica.call("config", "set", "masterauth", "breaks-replication");
            home.call("client", "kill", "type", "replica");
            journal.append(() -> large.getBytes(UTF_8));
            CompletableFuture<Void> kept = new CompletableFuture<>();
            journal.whenKept(() -> kept.complete(null));
            until("the journal waits", journal::trouble, trouble -> trouble.contains("Too few Redis replicas"));
            assertThat(kept).isNotDone();
            home.kill();
            append(journal, "after");
            journal.recover((number, record) -> found.add(new String(record, UTF_8)));
        }
        assertThat(found).map(text -> text.equals(large) ? "large" : text).containsExactly("before", "large", "after");
    }
}
