package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Ports;

/** Every key of RMQTT's cluster plug-in changes in a running cluster. */
@Tag("long")
class ReconfigurationTest {
    /** With two values other than the default, if there are two. */
    private static final List<Key> LIVE = List.of(
            new Key("node_grpc_batch_size", 64, 32),
            new Key("node_grpc_client_concurrency_limit", 64, 32),
            new Key("node_grpc_client_timeout", "50s", "40s"),
            new Key("try_lock_timeout", "9s", "8s"),
            new Key("task_exec_queue_workers", 400, 300),
            new Key("task_exec_queue_max", 9000, 8000),
            new Key("compression", "lz4", "snappy"),
            new Key("health.exit_code", 3, 4),
            new Key("health.max_continuous_unavailable_count", 3, 4),
            new Key("health.unavailable_check_interval", "3s", "4s"),
            new Key("raft.grpc_breaker_threshold", 6, 7),
            new Key("raft.grpc_breaker_retry_interval", "1s", "2s"),
            new Key("raft.proposal_batch_size", 50, 40),
            new Key("raft.proposal_batch_timeout", "100ms", "50ms"),
            new Key("raft.snapshot_interval", "500s", "400s"),
            new Key("raft.heartbeat_tick", 4, 3),
            new Key("raft.check_quorum", false, true),
            new Key("raft.skip_bcast_commit", true, false),
            new Key("raft.priority", 1, 2),
            new Key("leader_id", 1, 2),
            new Key("health.exit_on_node_unavailable", true, false),
            // the explicit minimum and maximum override it
            new Key("raft.election_tick", 11, 12));

    private static final List<Key> RESTARTING = List.of(
            new Key("worker_threads", 2, 1),
            new Key("raft.grpc_timeout", "5s", "7s"),
            new Key("raft.grpc_concurrency_limit", 100, 150),
            new Key("raft.heartbeat", "50ms", "45ms"),
            new Key("raft.max_size_per_msg", 5_000_000, 6_000_000),
            new Key("raft.max_inflight_msgs", 100, 200),
            new Key("raft.pre_vote", false, true),
            new Key("raft.min_election_tick", 12, 11),
            new Key("raft.max_election_tick", 22, 24),
            new Key("raft.read_only_option", "LeaseBased", "Safe"));

    private record Key(String name, Object first, Object second) {}

    @TempDir
    Path directory;

    private Cluster cluster;
    private final Map<Long, Map<String, Object>> overrides = new HashMap<>();
    private int commands;

    private static String method(String key) {
        return key.replace("_", "__").replace('.', '_');
    }

    @BeforeEach
    void coldStartWithoutADefault() {
        cluster = new Cluster(directory, 3);
        Stream.concat(LIVE.stream(), RESTARTING.stream())
                .forEach(key -> cluster.extra.put(method(key.name), key.first));
        cluster.extra.putAll(Map.of("message__type", 7, "secret", "the old secret"));
        cluster.ports.forEach((id, ports) -> {
            overrides.put(id, new HashMap<>(Map.of("laddr", "localhost:" + ports[1])));
            cluster.members.put(id, new Member(id, cluster.disk(id), keys(id)));
        });
        cluster.awaitLogs();
    }

    @AfterEach
    void stop() {
        List<Integer> exitCodes =
                cluster.all().stream().map(member -> member.exitCode.get()).toList();
        cluster.close();
        assertThat(exitCodes).containsOnly(Integer.MIN_VALUE);
    }

    private Map<String, Object> keys(long id) {
        Map<String, Object> keys = cluster.keys();
        keys.putAll(overrides.get(id));
        return keys;
    }

    /** Returns the members whose value has changed. */
    private List<Member> set(Collection<Member> members, String key, Object value) {
        List<Member> changed = members.stream()
                .filter(member -> !value.equals(keys(member.id).get(method(key))))
                .toList();
        for (Member member : changed) {
            overrides.get(member.id).put(method(key), value);
            member.update(keys(member.id));
        }
        return changed;
    }

    private static long starts(Member member) {
        return member.node.status().figures().getOrDefault("server_starts", 0L);
    }

    private static boolean isRestarting(Member member) {
        return member.node.status().isRestarting();
    }

    private void assertServes() {
        cluster.all().forEach(member -> member.commit("command " + commands++));
        cluster.awaitEqual(commands);
    }

    private void assertRestartsInTurn(Supplier<Collection<Member>> change) {
        Map<Member, Long> expected =
                cluster.all().stream().collect(Collectors.toMap(member -> member, ReconfigurationTest::starts));
        change.get().forEach(member -> expected.merge(member, 1L, Long::sum));
        until("each changed node has restarted once", () -> {
            for (Member member : cluster.all()) {
                // read twice, because the turn may pass between two reads
                assertThat(isRestarting(member)
                                && cluster.all().stream()
                                        .anyMatch(other -> other.id != member.id && isRestarting(other))
                                && isRestarting(member))
                        .as("two nodes restart together")
                        .isFalse();
            }
            return cluster.all().stream()
                    .allMatch(member -> starts(member) == expected.get(member) && !isRestarting(member));
        });
        assertServes();
    }

    private List<Supplier<Collection<Member>>> scopes() {
        return List.of(() -> List.of(cluster.leader()), () -> List.of(cluster.follower()));
    }

    @Test
    void liveKeysRestartNothing() {
        for (Key key : LIVE) {
            set(cluster.all(), key.name, key.second);
            assertServes();
            for (Supplier<Collection<Member>> scope : scopes()) {
                set(scope.get(), key.name, key.first);
                assertServes();
            }
        }
        // nodes with different tags reject each other, so the cluster serves again when all have changed
        scopes().forEach(scope -> set(scope.get(), "message_type", 8));
        set(cluster.all(), "message_type", 9);
        assertServes();
        assertThat(cluster.all())
                .allSatisfy(member -> assertThat(starts(member)).isOne());
    }

    @Test
    void nodesTakeTurnsForTheOtherKeys() {
        changeInEveryRole(RESTARTING.subList(0, 1));
        // the turns do not depend on the key, so one restart is enough for each other key
        for (Key key : RESTARTING.subList(1, RESTARTING.size())) {
            Member follower = cluster.follower();
            assertRestartsInTurn(() -> set(List.of(follower), key.name, key.second));
        }
    }

    @Test
    @Tag("soak")
    void nodesTakeTurnsForEveryKeyInEveryRole() {
        changeInEveryRole(RESTARTING);
    }

    private void changeInEveryRole(List<Key> keys) {
        set(cluster.all(), "leader_id", 0);
        for (Key key : keys) {
            assertRestartsInTurn(() -> set(cluster.all(), key.name, key.second));
            Member follower = cluster.follower();
            assertRestartsInTurn(() -> set(List.of(follower), key.name, key.first));
            assertRestartsInTurn(() -> set(List.of(cluster.leader()), key.name, key.first));
        }
    }

    @Test
    void addressesChange() {
        for (Supplier<Collection<Member>> scope : scopes()) {
            assertRestartsInTurn(() -> set(scope.get(), "laddr", ""));
        }
        assertRestartsInTurn(() -> set(cluster.all(), "laddr", ""));
        for (Supplier<Collection<Member>> scope : scopes()) {
            assertRestartsInTurn(() -> move(scope.get()));
        }
        long before =
                cluster.all().stream().mapToLong(ReconfigurationTest::starts).sum();
        move(cluster.all());
        until(
                "all have restarted",
                () -> cluster.all().stream()
                                .mapToLong(ReconfigurationTest::starts)
                                .sum()
                        == before + 3);
        assertServes();
    }

    private Collection<Member> move(Collection<Member> members) {
        members.forEach(member -> cluster.ports.put(member.id, new int[] {Ports.free(), Ports.free()}));
        cluster.all().forEach(member -> member.update(keys(member.id)));
        return members;
    }

    @Test
    void theSecretIsRotatedOneNodeAtATime() {
        assertRestartsInTurn(() -> set(cluster.all(), "secondary_secret", "the new secret"));
        for (Member member : cluster.all()) {
            overrides.get(member.id).put("secondary__secret", "the old secret");
            assertRestartsInTurn(() -> set(List.of(member), "secret", "the new secret"));
        }
        assertRestartsInTurn(() -> set(cluster.all(), "secondary_secret", ""));
    }
}
