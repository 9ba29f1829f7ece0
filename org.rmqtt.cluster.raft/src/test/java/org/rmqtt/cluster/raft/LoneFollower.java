package org.rmqtt.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.rmqtt.lib.ratis.Abstention;
import org.rmqtt.lib.ratis.CacheEviction;
import org.rmqtt.test.support.Ports;

/** A real Ratis server. The test plays its leaders over gRPC, one for each term, and can stall its log's worker. */
final class LoneFollower implements AutoCloseable {
    /** The worker waits for it before each fsync. */
    volatile CompletableFuture<Void> fsync = CompletableFuture.completedFuture(null);

    /** The worker waits for it at the end of each truncation. */
    volatile CompletableFuture<Void> truncation = CompletableFuture.completedFuture(null);

    private final RaftGroupId group = RaftGroupId.randomId();
    private final RaftServer server;
    private final RaftLog log;
    private final ManagedChannel channel;

    LoneFollower(Path directory, String rpcType) throws IOException {
        RaftProperties properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, rpcType);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        int port = Ports.free();
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.StateMachineData.setSyncTimeout(properties, TimeDuration.ONE_DAY);
        // no elections
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_DAY);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_DAY.multiply(2));
        List<RaftPeer> peers = Stream.of("follower", "leader1", "leader2")
                .map(id -> RaftPeer.newBuilder()
                        .setId(id)
                        .setAddress(id + ".invalid:1")
                        .build())
                .toList();
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("follower"))
                .setGroup(RaftGroup.valueOf(group, peers))
                .setStateMachine(new StallingStateMachine())
                .setProperties(properties)
                .setParameters(new Abstention().addTo(new Parameters()))
                .build();
        server.start();
        log = server.getDivision(group).getRaftLog();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port))
                .usePlaintext()
                .build();
    }

    RaftLog log() {
        return log;
    }

    /** Sends some entries of a term that follow the previous one, which is null for the start of the log. */
    CompletableFuture<AppendEntriesReplyProto> append(long term, TermIndex previous, int count) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(term))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        if (previous != null) {
            request.setPreviousLog(previous.toProto());
        }
        for (int i = 0; i < count; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(previous == null ? i : previous.getIndex() + 1 + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ClientId.randomId().toByteString())
                            .setLogData(ByteString.copyFromUtf8("command"))));
        }
        Reply<AppendEntriesReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(reply).onNext(request.build());
        return reply.future;
    }

    boolean vote(long term, TermIndex lastEntry) {
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header(term))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(lastEntry.toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    CompletableFuture<InstallSnapshotReplyProto> install(TermIndex snapshot) throws NoSuchAlgorithmException {
        byte[] content = "state".getBytes(UTF_8);
        FileChunkProto.Builder file = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot." + snapshot.getTerm() + "_" + snapshot.getIndex())
                .setFileDigest(
                        ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(content)))
                .setData(ByteString.copyFrom(content))
                .setDone(true);
        Reply<InstallSnapshotReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .installSnapshot(reply)
                .onNext(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(header(snapshot.getTerm()))
                        .setLeaderTerm(snapshot.getTerm())
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setRequestId("transfer")
                                .setTermIndex(snapshot.toProto())
                                .addFileChunks(file)
                                .setDone(true))
                        .build());
        return reply.future;
    }

    private RaftRpcRequestProto header(long term) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("leader" + term))
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))
                .build();
    }

    @Override
    public void close() throws IOException {
        truncation.complete(null);
        fsync.complete(null);
        channel.shutdownNow();
        CacheEviction.stop(server.getDivision(group));
        server.close();
    }

    private static final class Reply<T> implements StreamObserver<T> {
        final CompletableFuture<T> future = new CompletableFuture<>();

        @Override
        public void onNext(T reply) {
            future.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            future.completeExceptionally(new IOException("no reply"));
        }
    }

    private final class StallingStateMachine extends BaseStateMachine {
        private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();

        @Override
        public void initialize(RaftServer owner, RaftGroupId id, RaftStorage storage) throws IOException {
            super.initialize(owner, id, storage);
            snapshots.init(storage);
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(snapshots.loadLatestSnapshot().getTermIndex());
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return fsync;
        }

        @Override
        public CompletableFuture<Void> truncate(long index) {
            return truncation;
        }
    }
}
