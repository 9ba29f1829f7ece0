package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.lib.ratis.Abstention;
import org.rmqtt.lib.ratis.PromptGrpc;
import org.rmqtt.test.support.Ports;

/** What {@link Abstention} assumes about the elections of Ratis. Of three peers, the first has the highest priority. */
@Tag("long")
class AbstentionTest {
    @TempDir
    Path directory;

    private final RaftGroupId group = RaftGroupId.randomId();
    private final int[] ports = {Ports.free(), Ports.free(), Ports.free()};
    private final List<RaftServer> started = new ArrayList<>();

    private record Server(RaftServer.Division division, Abstention abstention) {
        void setAbstaining(boolean isAbstaining) {
            abstention.set(division, isAbstaining, Runnable::run);
        }

        DivisionInfo info() {
            return division.getInfo();
        }
    }

    private RaftPeer peer(int index) {
        return RaftPeer.newBuilder()
                .setId("peer" + index)
                .setAddress("127.0.0.1:" + ports[index])
                .setPriority(index == 0 ? 1 : 0)
                .build();
    }

    private Server start(int index) throws IOException {
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, PromptGrpc.class.getName());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve("peer" + index).toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, ports[index]);
        Abstention abstention = new Abstention();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer(index).getId())
                .setGroup(RaftGroup.valueOf(
                        group, IntStream.range(0, 3).mapToObj(this::peer).toList()))
                .setStateMachine(new BaseStateMachine())
                .setProperties(properties)
                .setParameters(abstention.addTo(new Parameters()))
                .build();
        started.add(server);
        server.start();
        return new Server(server.getDivision(group), abstention);
    }

    private Server startAbstaining(int index) throws IOException {
        Server server = start(index);
        server.setAbstaining(true);
        return server;
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftServer server : started) {
            server.close();
        }
    }

    @Test
    void thePeerWithTheHighestPriorityNeitherWinsNorVetoes() throws IOException {
        Server preferred = startAbstaining(0);
        List<Server> others = List.of(start(1), start(2));

        until(
                "another peer leads",
                () -> others.stream().anyMatch(other -> other.info().isLeader()));
        assertThat(preferred.info().isLeader()).isFalse();
    }

    @Test
    void aSkippedElectionStartsAfterwardsAndAPeerThatAbstainsVotes() throws IOException {
        Server voter = startAbstaining(1);
        Server candidate = startAbstaining(0);
        until("its election timeout has passed", () -> candidate.info().isCandidate());

        candidate.setAbstaining(false);
        until("it leads", () -> candidate.info().isLeader());
        assertThat(voter.abstention().isActive()).isTrue();
    }
}
