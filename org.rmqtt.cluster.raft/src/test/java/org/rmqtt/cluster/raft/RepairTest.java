package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Transfers;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.CommandLog.Failure;
import org.rmqtt.test.support.Ports;

@Tag("long")
class RepairTest {
    @TempDir
    Path folder;

    @Test
    void otherSettingsOfTheServerKeepLogAndState() {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            Member member = cluster.get(1);
            member.commit("a");
            CommandLog log = member.log;
            long term = log.status().term();
            cluster.extra.put("raft_pre__vote", false);
            member.update(cluster.keys());
            member.commit("b");
            until("another server runs", () -> log.status().term() > term);
            member.commit("c");
            assertThat(member.log).isSameAs(log);
            assertThat(member.offers).containsExactly("network", "log");
            assertThat(member.state.texts()).containsExactly("a", "b", "c");
            assertThat(member.state.resets() + member.state.restores()).isEqualTo(1);
        }
    }

    @Test
    void takesLeaveInOrder() {
        Member member;
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            member = cluster.get(1);
        }
        assertThat(member.offers).containsExactly("network", "log", "no log", "no network");
        assertThat(member.node.ready().toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void isReadyWhenSomebodyUsesTheLog() {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            assertThat(cluster.get(1).node.ready().toCompletableFuture()).isNotDone();
            cluster.get(1).log.inUse();
            assertThat(cluster.get(1).node.ready().toCompletableFuture()).isCompleted();
        }
    }

    @Test
    void saysThatThePortIsTakenAndGoesOnWhenItIsFree() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1)) {
            Member member;
            int port = cluster.ports.get(1L)[1];
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                member = cluster.start(1);
                until("it says so", () -> member.node.status().reason().contains("127.0.0.1:" + taken.getLocalPort()));
                assertThat(member.node.status().state()).isEqualTo("down");
            }
            cluster.awaitLogs();
            assertThat(member.node.status().reason()).isEmpty();
        }
    }

    @Test
    void listsThatDifferFormNoCluster() {
        try (Cluster cluster = new Cluster(folder, 2)) {
            Member one = cluster.start(1);
            cluster.extra.put(
                    "raft__peer__addrs",
                    new String[] {"1@127.0.0.1:" + cluster.ports.get(1L)[1], "2@127.0.0.1:" + Ports.free()});
            cluster.start(2);
            until("it is said", () -> one.node.status().reason().contains("raft_peer_addrs differ"));
            assertThat(one.node.status().state()).isEqualTo("forming");
            assertThat(one.log).isNull();
        }
    }

    @Test
    void withoutAQuorumCommandsFailInBoundedTimeAndThenAtOnce() {
        try (Cluster cluster = new Cluster(folder, 2)) {
            cluster.extra.put("raft_grpc__timeout", "500ms");
            cluster.extra.put("raft_grpc__breaker__threshold", 2);
            cluster.extra.put("raft_grpc__breaker__retry__interval", "1h");
            cluster.startAll().awaitLogs();
            cluster.leader().commit("a");
            Member left = cluster.follower();
            cluster.stop(cluster.leader().id);
            List<Failure> failures = new CopyOnWriteArrayList<>();
            until("the breaker opens", () -> {
                int before = failures.size();
                left.log.submit("b".getBytes(), failures::add);
                until("it fails", () -> failures.size() > before);
                return left.node.status().figures().get("breaker_open") == 1;
            });
            failures.clear();
            left.log.submit("c".getBytes(), failures::add);
            assertThat(failures).containsExactly(Failure.UNAVAILABLE);
            assertThatThrownBy(() -> left.log.barrier().toCompletableFuture().get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("read index");
        }
    }

    @Test
    void aBrokenStateStopsTheLogOfThisNodeAndNothingElse() {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            Member member = cluster.get(1);
            member.log.submit(new byte[] {13}, failure -> {});
            until("it is down", () -> member.node.status().reason().contains("failed to apply log entry"));
        }
    }

    @Test
    void aServerClosesAlthoughItsStateBreaksMeanwhile() {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            Member member = cluster.get(1);
            CountDownLatch applying = new CountDownLatch(1);
            member.state.beforeApply = () -> {
                applying.countDown();
                until(
                        "the server waits for its applier",
                        () -> Thread.getAllStackTraces().values().stream()
                                .flatMap(Arrays::stream)
                                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));
            };
            member.log.submit(new byte[] {13}, failure -> {});
            HashList.await(applying);

            Thread stop = Thread.ofPlatform().daemon().start(() -> cluster.stop(1));

            until("the node has stopped", () -> !stop.isAlive());
        }
    }

    @Test
    void aReleaseThatDoesNotKnowTheLevelOfItsClusterStaysOutUntilItDoes() {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            cluster.stop(3);
            cluster.all().forEach(member -> member.state.level = 2);
            Member old = cluster.start(3);
            until("it is said", () -> old.node.status().reason().contains("upgrade this node"));
            assertThat(old.node.status().state()).isEqualTo("down");
            assertThat(old.state.applied()).isZero();
            old.state.highestLevel = 2;
            cluster.awaitLogs();
        }
    }

    @Test
    void aReleaseThatNeedsAHigherLevelStaysOutUntilAllNodesAreUpgradedTogether() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.ports.keySet().forEach(id -> cluster.start(id, atLevel2(0, 2)));
            cluster.awaitLogs().stop(3);

            Member upgraded = cluster.start(3, atLevel2(3, 3));
            until(
                    "it says why",
                    () -> upgraded.node
                            .status()
                            .reason()
                            .contains("runs an older release at state level 2, and a rolling update needs level 3. "
                                    + "Stop all nodes, upgrade them, and start them again"));
            assertThat(upgraded.node.status().state()).isEqualTo("down");
            assertThat(upgraded.log).isNull();

            cluster.stopAll();
            cluster.ports.keySet().forEach(id -> cluster.start(id, atLevel2(3, 3)));
            cluster.awaitLogs();
        }
    }

    /** The gate before the start finds no leader here, and the upgraded node completes the quorum. */
    @Test
    void aReleaseThatNeedsAHigherLevelStopsItsServerWhenItHasCaughtUpWithAnOlderNode() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.ports.keySet().forEach(id -> cluster.start(id, atLevel2(0, 2)));
            cluster.awaitLogs().get(1).commit("a");
            cluster.awaitEqual(1);
            List.of(1L, 2L, 3L).forEach(cluster::crash);

            // the previous release knows level 3, but has not finalized its update
            cluster.start(1, atLevel2(0, 3));
            HashList replaying = atLevel2(3, 3);
            replaying.level = 1;
            replaying.beforeApply = () -> replaying.level = 2;
            Member upgraded = cluster.start(3, replaying);

            until("it says why", () -> upgraded.node.status().reason().contains("a rolling update needs level 3"));
            assertThat(upgraded.node.status().state()).isEqualTo("down");
            assertThat(upgraded.offers).doesNotContain("log");

            cluster.stop(1);
            cluster.start(1, atLevel2(3, 3));
            cluster.awaitLogs().awaitEqual(1);
        }
    }

    /** A state at level 2 in a release that runs at these levels. */
    private static HashList atLevel2(int lowest, int highest) {
        HashList state = new HashList();
        state.level = 2;
        state.lowestLevel = lowest;
        state.highestLevel = highest;
        return state;
    }

    @Test
    void exitsWhenTheQuorumIsLostButNotWhileItFormsOrElects() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.extra.put("health_exit__on__node__unavailable", true);
            cluster.extra.put("health_unavailable__check__interval", "100ms");
            cluster.startAll().awaitLogs();
            cluster.stop(cluster.leader().id);
            Member last = cluster.follower();
            last.commit("a");
            assertThat(last.exitCode).hasValue(Integer.MIN_VALUE);

            cluster.stop(cluster.leader().id);
            until("it exits", () -> last.exitCode.get() == -1);
        }
    }

    @Test
    void leadershipGoesToAReachableNodeAndAFailedTransferBlocksNothing() throws ReflectiveOperationException {
        try (Cluster cluster =
                new Cluster(folder, 3).withSteadyLeader().startAll().awaitLogs()) {
            Member leader = cluster.leader();
            // the first of equal candidates
            cluster.stop(leader.node.status().members().stream()
                    .filter(member -> member.nodeId() != leader.id)
                    .findFirst()
                    .orElseThrow()
                    .nodeId());
            Member successor = cluster.follower();
            leader.log.stepDown().toCompletableFuture().join();
            until("the remaining node leads", successor::isLeader);
            successor.commit("a");

            Transfers.failImmediately((RaftServer.Division) call(call(successor.node, "server"), "division"));
            successor.commit("b");
        }
    }

    @Test
    void theCacheEvictionEndsBeforeAClosingLogTakesItsLock() throws Exception {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            cluster.get(1).commit("a");
            RaftServer.Division server = (RaftServer.Division) call(call(cluster.get(1).node, "server"), "division");
            Thread eviction = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(server.getMemberId() + "-cacheEviction"))
                    .findFirst()
                    .orElseThrow();
            Thread stopping = new Thread(() -> cluster.stop(1));
            AutoCloseable lock = ((RaftLogBase) server.getRaftLog()).readLock();
            try {
                stopping.start();
                until("the eviction thread has ended", () -> !eviction.isAlive());
            } finally {
                lock.close();
                stopping.join();
            }
        }
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
