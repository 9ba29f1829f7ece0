package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AppendedTest {
    /** What Ratis says both before and after it has appended. */
    static List<CompletableFuture<RaftClientReply>> refusals() {
        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("1-a"), RaftGroupId.emptyGroupId());
        return List.of(
                CompletableFuture.completedFuture(RaftClientReply.newBuilder()
                        .setClientId(ClientId.emptyClientId())
                        .setServerId(member)
                        .setException(new NotLeaderException(member, null, null))
                        .build()),
                CompletableFuture.failedFuture(new ResourceUnavailableException("no pending request")));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void aRefusalHoldsOnlyForAnEntryWithoutAPlace(CompletableFuture<RaftClientReply> reply) {
        assertThat(new Appended(null, reply).isRefused()).isTrue();
        assertThat(new Appended(TermIndex.valueOf(1, 2), reply).isRefused()).isFalse();
    }

    @Test
    void noReplyOrAnotherFailureProvesNothing() {
        assertThat(new Appended(null, new CompletableFuture<>()).isRefused()).isFalse();
        assertThat(new Appended(null, CompletableFuture.failedFuture(new IOException("disk"))).isRefused())
                .isFalse();
    }
}
