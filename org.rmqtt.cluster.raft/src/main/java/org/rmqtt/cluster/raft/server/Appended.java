package org.rmqtt.cluster.raft.server;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.JavaUtils;

/**
 * What becomes of an entry that was to be appended.
 *
 * @param place its place in the log, or null if it has none
 * @param reply completes when it is committed and applied
 */
record Appended(TermIndex place, CompletableFuture<RaftClientReply> reply) {
    boolean isIn(long term) {
        return place != null && place.getTerm() == term;
    }

    /**
     * Whether it is not in the log and never will be. The reply alone does not prove that, however early it is there: a
     * leader that closes or loses its office says the same of entries that it did append.
     */
    boolean isRefused() {
        if (place != null || !reply.isDone()) {
            return false;
        }
        try {
            return isRefusal(reply.join().getException());
        } catch (RuntimeException e) {
            return isRefusal(JavaUtils.unwrapCompletionException(e));
        }
    }

    private static boolean isRefusal(Throwable exception) {
        return exception instanceof NotLeaderException
                || exception instanceof LeaderNotReadyException
                || exception instanceof LeaderSteppingDownException
                || exception instanceof ResourceUnavailableException
                || exception instanceof ServerNotReadyException;
    }
}
