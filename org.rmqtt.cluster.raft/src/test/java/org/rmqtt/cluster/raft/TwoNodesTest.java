package org.rmqtt.cluster.raft;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TwoNodesTest {
    @TempDir
    Path directory;

    private static void shutDown(Cluster cluster, Member member) {
        member.node.close(true);
        cluster.stop(member.id);
    }

    @Test
    void eitherNodeShutsDownAndTheOtherOneKeepsItsQuorum() {
        try (Cluster cluster = new Cluster(directory, 2).startAll().awaitLogs()) {
            Member follower = cluster.follower();
            shutDown(cluster, follower);
            cluster.leader().commit("alone");

            cluster.start(follower.id);
            cluster.awaitLogs().awaitVoters(2, 2);
            cluster.get(follower.id).commit("together");

            Member leader = cluster.leader();
            shutDown(cluster, leader);
            cluster.ports.remove(leader.id);
            cluster.leader().update(cluster.keys());
            cluster.awaitVoters(1, 1);
            cluster.leader().commit("last");
            cluster.awaitEqual(3);
        }
    }
}
