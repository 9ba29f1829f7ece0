package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.lib.ratis.PromptGrpc;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.Ports;

@Tag("long")
class RepeatedJoinTest {
    private final RaftGroupId group = RaftGroupId.randomId();
    private final RaftPeer founder = peer("founder");
    private final RaftPeer newcomer = peer("newcomer");

    @TempDir
    Path directory;

    @Test
    void aPeerThatAlreadyHasEveryEntryJoinsAnIdleCluster() throws IOException {
        try (RaftServer leader = start(founder, List.of(founder));
                RaftServer follower = start(newcomer, List.of())) {
            until("the founder leads", leader.getDivision(group).getInfo()::isLeaderReady);
            RaftServer.Division joining = follower.getDivision(group);
            RaftPeer unreachable = peer("unreachable");
            until("a failed membership change has replicated the log", () -> {
                assertThat(configure(leader, founder, newcomer, unreachable))
                        .failsWithin(Await.TIMEOUT)
                        .withThrowableThat()
                        .withRootCauseInstanceOf(ReconfigurationTimeoutException.class);
                return joining.getRaftLog().getLastCommittedIndex() == 0;
            });

            assertThat(configure(leader, founder, newcomer))
                    .succeedsWithin(Await.TIMEOUT)
                    .returns(true, RaftClientReply::isSuccess);
        }
    }

    private static RaftPeer peer(String id) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress("127.0.0.1:" + Ports.free())
                .build();
    }

    private CompletableFuture<RaftClientReply> configure(RaftServer leader, RaftPeer... peers) throws IOException {
        return leader.setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), leader.getId(), group, 1, List.of(peers)));
    }

    private RaftServer start(RaftPeer self, List<RaftPeer> members) throws IOException {
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, PromptGrpc.class.getName());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve(self.getId().toString()).toFile()));
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, NetUtils.createSocketAddr(self.getAddress()).getPort());
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(group, members))
                .setStateMachine(new BaseStateMachine())
                .setProperties(properties)
                .setParameters(new Parameters())
                .build();
        server.start();
        return server;
    }
}
