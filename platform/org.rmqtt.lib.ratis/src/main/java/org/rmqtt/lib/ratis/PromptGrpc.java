package org.rmqtt.lib.ratis;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.FailedTransfers;
import org.apache.ratis.server.impl.JoinedListeners;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * Ratis on gRPC, with these differences.
 *
 * <ul>
 *   <li>A follower that has all entries is told at once, by an append without entries (Raft §5.3), that the last one is
 *       committed. Ratis itself writes a second entry into the log for that, which every node syncs to its disk, or else
 *       waits for the next heartbeat.
 *   <li>While a follower has an append under way, entries gather for the next one, up to {@link #ENOUGH_ENTRIES}. Ratis
 *       itself sends each at once, with a reply, a sync and several thread switches for each.
 *   <li>Requests are worked on by the thread that has read them, one of a group that does nothing else.
 *   <li>A server takes only what is meant for it, not for another one that was at its address ({@link OwnRequests}).
 *   <li>A follower is told to commit only what the request shows it to have alike ({@link #withProvenCommit}).
 *   <li>A follower confirms only durable entries, and only in their leader's term ({@link FollowerGuard}).
 *   <li>A listener that has joined counts as caught up ({@link JoinedListeners}).
 *   <li>A joining peer that already has all entries counts as caught up.
 *   <li>The leader does not spin while a follower is down.
 *   <li>A failed leadership transfer does not block writes ({@link FailedTransfers}).
 *   <li>A server that abstains vetoes no election ({@link Abstention}).
 * </ul>
 *
 * <p>Its name is the value of {@code raft.rpc.type}; {@code raft.server.log.log-metadata.enabled} is to be false then.
 */
public final class PromptGrpc implements RpcType {
    /** So many entries do not wait for the acknowledgement of those before. */
    public static final int ENOUGH_ENTRIES = 16;

    static {
        PeerResolver.register();
    }

    /** For Ratis. */
    public PromptGrpc() {}

    @Override
    public String name() {
        return PromptGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    /**
     * A request that names no entry before its own proves nothing beyond these (Raft §5.3). A follower of Ratis would commit
     * one more: by a heartbeat its entry 0, even one of a leader that was soon replaced, and then refuse the right one for good.
     */
    static AppendEntriesRequestProto withProvenCommit(AppendEntriesRequestProto request) {
        int entries = request.getEntriesCount();
        long proven = entries == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntries(entries - 1).getIndex();
        return request.hasPreviousLog() || request.getLeaderCommit() <= proven
                ? request
                : request.toBuilder().setLeaderCommit(proven).build();
    }

    private static final class Factory extends GrpcFactory {
        /** It knows its id only when it is complete. */
        private final AtomicReference<RaftServer> server;

        Factory(Parameters parameters) {
            this(parameters, new AtomicReference<>());
        }

        private Factory(Parameters parameters, AtomicReference<RaftServer> server) {
            super(customized(parameters, new OwnRequests(() -> server.get().getId())));
            this.server = server;
        }

        private static Parameters customized(Parameters parameters, OwnRequests requests) {
            WithheldVetoes vetoes = new WithheldVetoes(Abstention.of(parameters));
            GrpcConfigKeys.Server.setServicesCustomizer(
                    parameters,
                    (server, types) ->
                            server.directExecutor().intercept(requests).intercept(vetoes));
            return parameters;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer made) {
            server.set(made);
            return super.newRaftServerRpc(FollowerGuard.around(made));
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new Appender(server, state, follower);
        }
    }

    /** Ratis calls {@code newAppendEntriesRequest} on one thread, also when only the commit index has changed. */
    private static final class Appender extends GrpcLogAppender {
        private static final long STAGING_TIMEOUTS = 3;

        private long told;

        Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            super(server, state, follower);
        }

        /** An acknowledgement wakes the appender, and so does the time for a heartbeat. */
        private boolean waitsForMore() {
            return hasPendingDataRequests()
                    && getRaftLog().getNextIndex() - getFollower().getNextIndex() < ENOUGH_ENTRIES
                    && getHeartbeatWaitTimeMs() > 0;
        }

        /**
         * Ratis learns the match index only from an append with entries. A joining peer that got all entries in an earlier attempt is sent
         * none, and would wait for the next write. What both servers have committed is identical (Raft §5.4.3).
         */
        private void matchCommittedEntries() {
            FollowerInfo follower = getFollower();
            if (getLeaderState().isFollowerBootstrapping(follower)
                    && !hasAppendEntries()
                    && !hasPendingDataRequests()) {
                follower.updateMatchIndex(
                        Math.min(follower.getCommitIndex(), getRaftLog().getLastCommittedIndex()));
            }
        }

        /** Ratis does not wait while it has no stream to the follower, but opens one only when it has something to send. */
        @Override
        public long getWaitTimeMs() {
            return !hasAppendEntries() || waitsForMore() ? getHeartbeatWaitTimeMs() : super.getWaitTimeMs();
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            JoinedListeners.markCaughtUp(getServer(), getFollower());
            FailedTransfers.clear(getServer());
            matchCommittedEntries();
            if (getLeaderState().isFollowerBootstrapping(getFollower())
                    && getFollower().getLastRpcResponseTime().elapsedTimeMs()
                            > getServer().properties().maxRpcTimeoutMs() * STAGING_TIMEOUTS) {
                // makes the leader check the join; it would give up on a dead peer only while the log is idle
                getLeaderState().onFollowerSuccessAppendEntries(getFollower());
            }
            if (!heartbeat && waitsForMore()) {
                return null;
            }
            long committed = getRaftLog().getLastCommittedIndex();
            boolean news = committed > Math.max(told, getFollower().getCommitIndex());
            // what is not acknowledged yet may still be refused; its acknowledgement brings us here again
            boolean hasAll = !hasAppendEntries() && !hasPendingDataRequests();
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || news && hasAll);
            if (request == null) {
                return null;
            }
            told = Math.max(told, request.getLeaderCommit());
            return withProvenCommit(request);
        }
    }
}
