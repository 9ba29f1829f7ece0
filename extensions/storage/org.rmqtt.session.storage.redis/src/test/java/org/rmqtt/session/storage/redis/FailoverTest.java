package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone primary whose replica is promoted, as Sentinel or a managed service does it. */
@Tag("long")
class FailoverTest {
    private static final int MEMORY_BYTES = 10_000;

    @TempDir
    Path directory;

    private RedisServer primary;
    private RedisServer replica;
    private RedisStore store;
    private long last;

    @BeforeEach
    void start() throws IOException {
        primary = new RedisServer(directory, "--repl-diskless-sync-delay", "0");
        replica = new RedisServer(
                Files.createDirectory(directory.resolve("replica")), "--replicaof", "127.0.0.1", "" + primary.port());
        until("the replica is online", () -> primary.call("info"), info -> info.contains("state=online"));
    }

    @AfterEach
    void stop() {
        store.close();
        primary.close();
        replica.close();
    }

    private void claim(int minReplicas) throws IOException {
        List<RedisAddress> servers = List.of(RedisAddress.parse(primary.url()), RedisAddress.parse(replica.url()));
        store = new RedisStore(servers, 5000, "s", new RedisStore.User("d", "a test"), MEMORY_BYTES, minReplicas);
        store.claim();
    }

    private Steps record(String text) {
        Changes changes = new Changes(last);
        last = changes.append(() -> text.getBytes(UTF_8));
        return new Steps(changes);
    }

    private void persist(Steps steps) {
        until("the change is complete", () -> {
            try {
                store.change(steps);
                return true;
            } catch (RedisStore.LostException e) {
                throw e;
            } catch (IOException e) {
                return false;
            }
        });
    }

    private void breakReplication() throws Exception {
        replica.call("config", "set", "masterauth", "wrong");
        primary.call("client", "kill", "type", "replica");
    }

    private void failOver() throws Exception {
        primary.kill();
        replica.call("replicaof", "no", "one");
    }

    @Test
    void aChangeIsCompleteOnlyIfAFailoverCannotLoseIt() throws Exception {
        claim(Replicas.AUTO);
        persist(record("replicated"));
        breakReplication();
        store.change(record("in memory"));
        String large = "x".repeat(MEMORY_BYTES);
        Steps tooLarge = record(large);
        assertThatThrownBy(() -> store.change(tooLarge)).hasMessageContaining("Too few Redis replicas");

        failOver();
        assertThatThrownBy(() -> store.read(List.of(2L))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store.read(List.of(2L))).hasMessageContaining("being resent");
        persist(tooLarge);
        assertThatThrownBy(() -> store.read(List.of(2L))).hasMessageContaining(":" + primary.port());
        assertThat(store.read(List.of(1L, 2L, 3L)))
                .map(bytes -> new String(bytes, UTF_8))
                .containsExactly("replicated", "in memory", large);
    }

    @Test
    void aConfiguredNumberOfReplicasIsRequiredForEveryChange() throws Exception {
        claim(1);
        persist(record("first"));
        assertThat(replica.call("hget", "{s}:records:0", "1")).isEqualTo("first");
        breakReplication();
        Steps second = record("second");
        assertThatThrownBy(() -> store.change(second)).hasMessageContaining("Too few Redis replicas");

        // a new connection has no writes of its own for WAIT
        primary.call("client", "kill", "type", "normal");
        assertThatThrownBy(() -> store.change(second)).hasMessageContaining(":" + primary.port());
        assertThatThrownBy(() -> store.change(second)).hasMessageContaining("READONLY");
        assertThatThrownBy(() -> store.change(second)).hasMessageContaining("Too few Redis replicas");

        replica.call("config", "set", "masterauth", "");
        persist(second);
        assertThat(replica.call("hget", "{s}:records:0", "2")).isEqualTo("second");
    }

    @Test
    void aUserWhoMayNotWaitStillPersists() throws Exception {
        primary.call("acl", "setuser", "default", "-wait", "-cluster");
        claim(Replicas.AUTO);
        store.change(record("x".repeat(2 * MEMORY_BYTES)));
        assertThat(primary.call("hexists", "{s}:records:0", "1")).isEqualTo("1");
    }
}
