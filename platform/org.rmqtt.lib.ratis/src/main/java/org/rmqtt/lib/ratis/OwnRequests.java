package org.rmqtt.lib.ratis;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses what is meant for another server at this address. A node whose disk was emptied is another peer, and until the
 * members have been changed the others still talk to the one before: its vote would count although it has forgotten how it
 * voted, and two snapshots at a time would disturb each other.
 */
final class OwnRequests implements ServerInterceptor {
    private final Supplier<RaftPeerId> own;

    /** Lets through what is meant for a server whose id is known when the first request comes. */
    OwnRequests(Supplier<RaftPeerId> own) {
        this.own = own;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                RaftRpcRequestProto request = requestOf(message);
                if (request == null || request.getReplyId().equals(own.get().toByteString())) {
                    super.onMessage(message);
                } else if (!refused) {
                    refused = true;
                    String other = request.getReplyId().toStringUtf8();
                    call.close(
                            Status.UNAVAILABLE.withDescription("this is " + own.get() + ", not " + other),
                            new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static RaftRpcRequestProto requestOf(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (message instanceof InstallSnapshotRequestProto install) {
            return install.getServerRequest();
        }
        return message instanceof RequestVoteRequestProto vote ? vote.getServerRequest() : null;
    }
}
