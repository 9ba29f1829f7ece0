package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.TIMEOUT;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.lib.ratis.PromptGrpc;

/** Each case also runs without the guard, and shows the bug there. Remove the guard when an update of Ratis fails all three. */
@Tag("long")
@ParameterizedClass(name = "guarded: {0}")
@ValueSource(booleans = {false, true})
class FollowerGuardTest {
    @Parameter
    boolean isGuarded;

    private LoneFollower follower;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        follower = new LoneFollower(directory, isGuarded ? PromptGrpc.class.getName() : "GRPC");
        assertThat(follower.append(1, null, 3))
                .succeedsWithin(TIMEOUT)
                .extracting(AppendEntriesReplyProto::getMatchIndex)
                .isEqualTo(2L);
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
    }

    private static boolean confirms(CompletableFuture<AppendEntriesReplyProto> reply) {
        assertThat(reply.exceptionally(_ -> null)).succeedsWithin(TIMEOUT);
        return !reply.isCompletedExceptionally()
                && reply.join().getServerReply().getSuccess();
    }

    private CompletableFuture<AppendEntriesReplyProto> enqueue(long term, TermIndex previous, int count) {
        CompletableFuture<AppendEntriesReplyProto> reply = follower.append(term, previous, count);
        TermIndex last = TermIndex.valueOf(term, previous.getIndex() + count);
        until(last + " is in the log", () -> follower.log().contains(last));
        return reply;
    }

    @Test
    void entriesThatReplaceATruncatedTailAreNotConfirmedBeforeTheirFsync() {
        follower.truncation = new CompletableFuture<>();
        follower.fsync = new CompletableFuture<>();
        var first = enqueue(2, TermIndex.valueOf(1, 0), 1);
        var second = enqueue(2, TermIndex.valueOf(2, 1), 1);
        follower.truncation.complete(null);

        assertThat(confirms(first)).isEqualTo(!isGuarded);
        assertThat(follower.log().getFlushIndex()).isZero();

        follower.fsync.complete(null);
        assertThat(confirms(second)).isTrue();
        assertThat(confirms(follower.append(2, TermIndex.valueOf(1, 0), 1))).isTrue();
    }

    @Test
    void anAppendIsNotConfirmedAfterAVoteInALaterTerm() {
        follower.fsync = new CompletableFuture<>();
        var reply = enqueue(1, TermIndex.valueOf(1, 2), 1);
        assertThat(follower.vote(2, TermIndex.valueOf(1, 3))).isTrue();
        follower.fsync.complete(null);

        assertThat(confirms(reply)).isEqualTo(!isGuarded);
    }

    @Test
    void aSnapshotDiscardsNoQueuedWrites() throws Exception {
        follower.fsync = new CompletableFuture<>();
        var first = enqueue(1, TermIndex.valueOf(1, 2), 1);
        until("the worker waits for the fsync", () -> follower.fsync.getNumberOfDependents() > 0);
        var queued = enqueue(1, TermIndex.valueOf(1, 3), 3);

        CompletableFuture<InstallSnapshotReplyProto> snapshot = follower.install(TermIndex.valueOf(1, 4));
        assertThat(snapshot.exceptionally(_ -> null)).succeedsWithin(TIMEOUT);
        assertThat(snapshot.isCompletedExceptionally()).isEqualTo(isGuarded);
        follower.fsync.complete(null);

        assertThat(confirms(first)).isTrue();
        assertThat(confirms(isGuarded ? queued : follower.append(1, TermIndex.valueOf(1, 4), 2)))
                .isTrue();
        assertThat(follower.log().getFlushIndex()).isEqualTo(isGuarded ? 6 : 4);
    }
}
