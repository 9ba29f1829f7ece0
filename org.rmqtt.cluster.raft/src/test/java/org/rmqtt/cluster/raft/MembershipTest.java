package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.Ports;

@Tag("long")
class MembershipTest {
    @TempDir
    Path folder;

    private static void awaitMembers(Cluster cluster, int count) {
        until(
                count + " members",
                () -> cluster.all().stream()
                        .allMatch(member -> member.node.status().members().size() == count));
    }

    @Test
    void aNewNodeJoinsAndARemovedOneIsNoLongerDialled() throws IOException {
        try (Cluster cluster = new Cluster(folder, 2).startAll().awaitLogs()) {
            cluster.leader().commit("a");
            cluster.ports.put(3L, new int[] {Ports.free(), Ports.free()});
            cluster.all().forEach(member -> member.update(cluster.keys()));
            cluster.start(3);
            awaitMembers(cluster, 3);
            cluster.awaitLogs();
            cluster.get(3).commit("b");
            cluster.awaitEqual(2);

            cluster.stop(2);
            try (ServerSocket port =
                            new ServerSocket(cluster.ports.remove(2L)[1], 50, InetAddress.getLoopbackAddress());
                    Socket dialled = port.accept()) {
                cluster.all().forEach(member -> member.update(cluster.keys()));
                awaitMembers(cluster, 2);
                dialled.setSoTimeout((int) Await.TIMEOUT.toMillis());
                assertThat(dialled.getInputStream().readAllBytes())
                        .as("the handshake, and then the end")
                        .isNotEmpty();
            }
            cluster.leader().commit("c");
            cluster.awaitEqual(3);
        }
    }

    @Test
    void aNodeWithAnEmptyDiskTakesItsOldPlaceAsAnotherPeer() throws IOException {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            cluster.leader().commit("a");
            long wiped = cluster.follower().id;
            cluster.stop(wiped);
            FileUtils.deleteFully(cluster.disk(wiped));
            cluster.leader().commit("b");
            cluster.start(wiped);
            cluster.awaitLogs();
            cluster.awaitEqual(2);
            awaitMembers(cluster, 3);
        }
    }

    @Test
    void aNodeThatWasRemovedSaysSo() {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            Member out = cluster.follower();
            cluster.ports.remove(out.id);
            cluster.all().stream().filter(member -> member != out).forEach(member -> member.update(cluster.keys()));
            until("it says so", () -> out.node.status().reason().contains("removed"));
            assertThat(out.node.status().state()).isEqualTo("down");
            until("it withdraws its log, so that the broker drains", () -> out.log == null);
        }
    }

    @Test
    void aNodeThatWasRemovedWhileItWasDownStaysOutUntilItIsListedAgain() {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            cluster.leader().commit("a");
            long out = cluster.follower().id;
            int[] ports = cluster.ports.get(out);
            Map<String, Object> all = cluster.keys();
            cluster.stop(out);
            cluster.ports.remove(out);
            cluster.all().forEach(member -> member.update(cluster.keys()));
            awaitMembers(cluster, 2);
            cluster.leader().commit("b");

            Member back = new Member(out, cluster.disk(out), all);
            cluster.members.put(out, back);
            until("it says so", () -> back.node.status().reason().contains("removed from the cluster"));
            assertThat(back.node.status().state()).isEqualTo("down");
            assertThat(back.log).isNull();

            cluster.ports.put(out, ports);
            cluster.all().forEach(member -> member.update(cluster.keys()));
            cluster.awaitLogs();
            awaitMembers(cluster, 3);
            back.commit("c");
            cluster.awaitEqual(3);
            assertThat(back.node.status().reason()).isEmpty();
        }
    }

    @Test
    void theFileChangesNothingAtStart() {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            cluster.leader().commit("a");
            cluster.stopAll();
            Map<Long, int[]> all = new TreeMap<>(cluster.ports);
            cluster.ports.remove(3L);
            cluster.start(1);
            cluster.start(2);
            cluster.awaitLogs();
            cluster.leader().commit("b");
            assertThat(cluster.leader().node.status().members()).hasSize(all.size());
        }
    }

    @Test
    void nodesThatPreferDifferentLeadersAreNoticed() {
        try (Cluster cluster = new Cluster(folder, 2)) {
            cluster.extra.put("leader__id", 1);
            cluster.start(1);
            cluster.extra.put("leader__id", 2);
            cluster.start(2);
            cluster.awaitLogs();
            until("both notice", () -> cluster.all().stream().allMatch(member -> differs(member) == 1));
            cluster.all().forEach(member -> member.update(cluster.keys()));
            until("they agree", () -> cluster.all().stream().allMatch(member -> differs(member) == 0));
        }
    }

    private static long differs(Member member) {
        return member.node.status().figures().getOrDefault("leader_id_differs", -1L);
    }

    @Test
    void thePreferredLeaderTakesOver() {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            long other = cluster.follower().id;
            cluster.extra.put("leader__id", (int) other);
            cluster.all().forEach(member -> member.update(cluster.keys()));
            until("node " + other + " leads", () -> {
                // Ratis alone yields only while the log is idle
                cluster.get(other).commit("busy " + cluster.get(other).state.applied());
                return cluster.get(other).isLeader();
            });
            cluster.get(other).commit("a");
            cluster.awaitEqual(cluster.get(other).state.applied());

            Member preferred = cluster.get(other);
            long term = preferred.log.status().term();
            preferred.log.stepDown().toCompletableFuture().join();
            until(
                    "it gives leadership away though it is preferred, and gets it back",
                    () -> preferred.isLeader() && preferred.log.status().term() >= term + 2);

            preferred.log.setAbstaining(true);
            until("another node leads while it abstains", () -> {
                preferred.log.stepDown();
                return cluster.leader() != preferred;
            });
            preferred.log.setAbstaining(false);
            until("it leads again", preferred::isLeader);
        }
    }

    @Test
    void aNonVoterIsPromotedWhenAVoterIsRemoved() {
        try (Cluster cluster = new Cluster(folder, 4)) {
            cluster.extra.put("max__voters", 3);
            cluster.startAll().awaitLogs().awaitVoters(3, 4);
            cluster.all().forEach(member -> member.commit("from " + member.id));

            Member leader = cluster.leader();
            long voter = leader.node.status().members().stream()
                    .filter(peer -> peer.voting() && peer.nodeId() != leader.id)
                    .findFirst()
                    .orElseThrow()
                    .nodeId();
            cluster.ports.remove(voter);
            try (Member removed = cluster.members.remove(voter)) {
                cluster.all().forEach(member -> member.update(cluster.keys()));
                cluster.awaitVoters(3, 3);
                until("it is out", () -> removed.node.status().reason().contains("removed"));
            }

            // the election needs the new voter
            cluster.stop(cluster.leader().id);
            cluster.leader().commit("last");
            cluster.awaitEqual(5);
        }
    }

    @Test
    void aRunningNodeMovesAndANewOneGetsItsAddress() {
        try (Cluster cluster = new Cluster(folder, 2).startAll().awaitLogs()) {
            int[] former = cluster.ports.put(cluster.follower().id, new int[] {Ports.free(), Ports.free()});
            cluster.ports.put(3L, former);
            cluster.all().forEach(member -> member.update(cluster.keys()));
            cluster.start(3);

            cluster.awaitLogs().awaitVoters(3, 3);
            cluster.get(3).commit("a");
            cluster.awaitEqual(1);
        }
    }

    @Test
    void aNodeJoinsWhileAnEarlierNonVoterIsDownAndThatOneReturns() {
        try (Cluster cluster = new Cluster(folder, 3).withSteadyLeader()) {
            cluster.extra.put("max__voters", 3);
            cluster.startAll().awaitLogs();
            cluster.ports.put(4L, new int[] {Ports.free(), Ports.free()});
            cluster.ports.put(5L, new int[] {Ports.free(), Ports.free()});
            cluster.all().forEach(member -> member.update(cluster.keys()));
            cluster.start(4);
            cluster.awaitLogs().stop(4);
            until(
                    "node 4 is silent",
                    () -> cluster.leader().node.status().silentMillis().get(4L) > 4000);

            cluster.start(5);
            cluster.awaitLogs().leader().commit("a");
            cluster.start(4);

            cluster.awaitLogs().awaitEqual(1);
        }
    }
}
