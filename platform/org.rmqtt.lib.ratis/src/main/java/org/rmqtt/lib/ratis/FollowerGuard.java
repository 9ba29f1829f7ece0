package org.rmqtt.lib.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * Makes a follower confirm only entries that are durable, and only in the term of their leader. Ratis 3.3 confirms entries that replace a
 * truncated tail before their fsync (RATIS-2906), confirms an append after it has voted in a later term (RATIS-2644), and discards queued
 * writes when it installs a snapshot (RATIS-2902). The leader repeats a request that fails here.
 *
 * <p>Requests that change the log enter Ratis one at a time. Otherwise an old leader's append that has passed the term check could truncate
 * the entries of its successor. The lock is not held while entries are written. Thread-safe.
 */
final class FollowerGuard {
    private final RaftServer server;

    /** Completes when Ratis has answered all appends so far. */
    private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

    private FollowerGuard(RaftServer server) {
        this.server = server;
    }

    /** The server as its gRPC services should see it. Ratis' composition of appends must be off. */
    static RaftServer around(RaftServer server) {
        FollowerGuard guard = new FollowerGuard(server);
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (_, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "appendEntriesAsync" -> guard.append((AppendEntriesRequestProto) arguments[0]);
                            case "installSnapshot" -> guard.install((InstallSnapshotRequestProto) arguments[0]);
                            default -> method.invoke(server, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        RaftServer.Division division = divisionOf(request.getServerRequest());
        CompletableFuture<AppendEntriesReplyProto> reply;
        synchronized (this) {
            // Ratis answers a repeated append at once, although the first one may still wait for its truncation.
            reply = server.appendEntriesAsync(request).thenCombine(answered, (own, _) -> own);
            answered = reply.exceptionally(_ -> null);
        }
        return reply.thenCompose(unchecked -> checked(unchecked, request.getLeaderTerm(), division));
    }

    private static CompletableFuture<AppendEntriesReplyProto> checked(
            AppendEntriesReplyProto reply, long leaderTerm, RaftServer.Division division) {
        if (reply.getResult() != AppendResult.SUCCESS) {
            return CompletableFuture.completedFuture(reply);
        }
        // The entries are in the log by now, so any later vote takes them into account.
        if (division.getInfo().getCurrentTerm() != leaderTerm) {
            return CompletableFuture.failedFuture(new IOException("Term " + leaderTerm + " ended during the append"));
        }
        if (division.getRaftLog().getFlushIndex() < reply.getMatchIndex()) {
            return CompletableFuture.failedFuture(
                    new IOException("Log entry " + reply.getMatchIndex() + " is not durable yet"));
        }
        return CompletableFuture.completedFuture(reply);
    }

    private synchronized InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        RaftLog log = divisionOf(request.getServerRequest()).getRaftLog();
        // A former leader may still write its own entries. After a snapshot, the flush index says nothing about a
        // longer log.
        boolean isWriting =
                log.getFlushIndex() < log.getNextIndex() - 1 && log.getFlushIndex() != log.getSnapshotIndex();
        if (isWriting || !answered.isDone()) {
            throw new IOException("Snapshot refused while log entries are being written");
        }
        return server.installSnapshot(request);
    }

    private RaftServer.Division divisionOf(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }
}
