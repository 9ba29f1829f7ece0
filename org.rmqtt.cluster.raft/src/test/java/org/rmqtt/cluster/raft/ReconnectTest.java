package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    /** To its peers, a connection that was open during a long partition looks like these sockets. */
    @Test
    void connectionsThatStaySilentAreReplaced(@TempDir Path directory) throws IOException {
        List<Socket> silent = new ArrayList<>();
        try (Cluster cluster = new Cluster(directory, 3).withSteadyLeader()) {
            cluster.extra.put("leader__id", 1);
            cluster.extra.put("raft_grpc__timeout", "5s");
            cluster.startAll().awaitLogs();
            until("node 1 leads", cluster.get(1)::isLeader);

            cluster.stop(3);
            try (ServerSocket raftPort =
                    new ServerSocket(cluster.ports.get(3L)[1], 10, InetAddress.getLoopbackAddress())) {
                raftPort.setSoTimeout((int) Await.TIMEOUT.toMillis());
                // The leader has a channel for entries and one for heartbeats. A port probe sends no HTTP/2 preface.
                for (int channels = 0; channels < 2; ) {
                    silent.add(raftPort.accept());
                    channels += silent.getLast().getInputStream().read() == 'P' ? 1 : 0;
                }
            }
            cluster.get(1).commit("a");
            cluster.start(3);

            cluster.awaitEqual(1);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
