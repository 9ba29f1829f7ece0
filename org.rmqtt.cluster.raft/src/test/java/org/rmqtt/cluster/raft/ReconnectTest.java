package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Await;

@Tag("long")
class ReconnectTest {
    /** After so many failed connections, gRPC's backoff is longer than the timeout of a barrier. */
    private static final int FAILED_CONNECTIONS = 5;

    @Test
    void aFollowerReadsFromALeaderThatWasUnreachableForLong(@TempDir Path directory) throws IOException {
        try (Cluster cluster = new Cluster(directory, 2)) {
            cluster.extra.put("leader__id", 1);
            Member follower = cluster.startAll().awaitLogs().get(2);
            until("node 1 leads", cluster.get(1)::isLeader);
            follower.commit("a");

            cluster.stop(1);
            try (ServerSocket raftPort =
                    new ServerSocket(cluster.ports.get(1L)[1], 1, InetAddress.getLoopbackAddress())) {
                raftPort.setSoTimeout((int) Await.TIMEOUT.toMillis());
                for (int i = 0; i < FAILED_CONNECTIONS; i++) {
                    raftPort.accept().close();
                }
            }
            until("node 1 leads again", cluster.start(1)::isLeader);

            assertThat(follower.log.barrier()).succeedsWithin(Await.TIMEOUT);
        }
    }
}
