package org.rmqtt.lib.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class OwnRequestsTest {
    private final List<Object> taken = new ArrayList<>();
    private final List<String> closed = new ArrayList<>();

    /** A call that writes down how it ends. */
    private final class Call extends ServerCall<Object, Object> {
        @Override
        public void request(int messages) {
            // they come all the same
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // nobody reads them
        }

        @Override
        public void sendMessage(Object message) {
            // nobody reads it
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed.add(status.getCode() + " " + status.getDescription());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Object, Object> getMethodDescriptor() {
            return null;
        }
    }

    private void receive(Object... messages) {
        ServerCall.Listener<Object> listener = new OwnRequests(() -> RaftPeerId.valueOf("2-new"))
                .interceptCall(new Call(), new Metadata(), (call, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(Object message) {
                        taken.add(message);
                    }

                    @Override
                    public void onHalfClose() {
                        taken.add("end");
                    }
                });
        for (Object message : messages) {
            listener.onMessage(message);
        }
        listener.onHalfClose();
    }

    private static RaftRpcRequestProto to(String id) {
        return RaftRpcRequestProto.newBuilder()
                .setReplyId(RaftPeerId.valueOf(id).toByteString())
                .build();
    }

    @Test
    void whatIsMeantForTheDiskBeforeIsRefused() {
        receive(RequestVoteRequestProto.newBuilder()
                .setServerRequest(to("2-old"))
                .build());
        AppendEntriesRequestProto append = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(to("2-old"))
                .build();
        receive(append, append);
        receive(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(to("2-old"))
                .build());
        assertThat(taken).isEmpty();
        assertThat(closed).hasSize(3).containsOnly("UNAVAILABLE this is 2-new, not 2-old");
    }

    @Test
    void theRestIsTaken() {
        Object vote = RequestVoteRequestProto.newBuilder()
                .setServerRequest(to("2-new"))
                .build();
        Object ofAClient = RaftClientRequestProto.getDefaultInstance();
        receive(vote, ofAClient);
        assertThat(taken).containsExactly(vote, ofAClient, "end");
        assertThat(closed).isEmpty();
    }
}
