package org.rmqtt.lib.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromptGrpcTest {
    private static final RaftGroupId GROUP = RaftGroupId.randomId();
    private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("follower");

    private final AppendEntriesRequestProto.Builder request =
            AppendEntriesRequestProto.newBuilder().setLeaderCommit(2);

    private long commit() {
        return PromptGrpc.withProvenCommit(request.build()).getLeaderCommit();
    }

    @Test
    void withoutAPreviousEntryOnlyTheOwnOnesAreCommitted() {
        assertEquals(-1, commit());
        for (int index = 0; index < 4; index++) {
            request.addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(index));
            assertEquals(Math.min(index, 2), commit());
        }
    }

    @Test
    void aHeartbeatWithAPreviousEntryTellsTheCommitIndex() {
        request.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(2));
        assertEquals(2, commit());
    }

    @Test
    void aFollowerGivesUpTheFirstEntryOfALeaderThatWasReplaced(@TempDir Path folder) throws IOException {
        try (RaftServer follower = follower(folder)) {
            follower.start();
            assertEquals(
                    AppendResult.SUCCESS, send(follower, from("early", 1, -1).addEntries(entry(1))));
            assertEquals(AppendResult.SUCCESS, send(follower, from("late", 2, 0)));
            assertEquals(AppendResult.SUCCESS, send(follower, from("late", 2, 0).addEntries(entry(2))));
            assertEquals(
                    2, follower.getDivision(GROUP).getRaftLog().getTermIndex(0).getTerm());
        }
    }

    @Test
    void anAppenderWithoutAStreamWaitsUntilItHasSomethingToSend(@TempDir Path directory) throws IOException {
        try (RaftServer server = follower(directory)) {
            server.start();
            RaftPeer down = RaftPeer.newBuilder().setId("late").build();
            FollowerInfo upToDate = stub(FollowerInfo.class, method -> switch (method.getName()) {
                case "getName" -> "late";
                case "getId" -> down.getId();
                case "getPeer" -> down;
                default -> method.getReturnType() == Timestamp.class ? Timestamp.currentTime() : (Object) 0L;
            });
            GrpcLogAppender appender = (GrpcLogAppender) ((ServerFactory) new PromptGrpc().newFactory(new Parameters()))
                    .newLogAppender(server.getDivision(GROUP), stub(LeaderState.class, method -> false), upToDate);

            assertNotEquals(0, appender.getWaitTimeMs());
        }
    }

    private static <T> T stub(Class<T> type, Function<Method, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> results.apply(method)));
    }

    /** A server that hears of its two peers only by this test, and has the patience for that. */
    private static RaftServer follower(Path folder) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_MINUTE);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_DAY);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        List<RaftPeer> peers = Stream.of(FOLLOWER.toString(), "early", "late")
                .map(id -> RaftPeer.newBuilder().setId(id).build())
                .toList();
        return RaftServer.newBuilder()
                .setServerId(FOLLOWER)
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(new BaseStateMachine())
                .setProperties(properties)
                .build();
    }

    private static AppendEntriesRequestProto.Builder from(String leader, long term, long commit) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(leader).toByteString())
                        .setReplyId(FOLLOWER.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
                .setLeaderTerm(term)
                .setLeaderCommit(commit);
    }

    private static LogEntryProto.Builder entry(long term) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString()));
    }

    private static AppendResult send(RaftServer to, AppendEntriesRequestProto.Builder request) throws IOException {
        return to.appendEntries(PromptGrpc.withProvenCommit(request.build())).getResult();
    }
}
