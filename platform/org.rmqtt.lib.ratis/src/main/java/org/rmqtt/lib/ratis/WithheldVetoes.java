package org.rmqtt.lib.ratis;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * In Ratis, a candidate loses if one peer with a higher priority rejects it, and such a peer rejects every candidate whose log is not
 * longer than its own. A server that abstains would thus block all elections. It sends an error instead of a rejection, which counts
 * like a lost reply.
 */
final class WithheldVetoes implements ServerInterceptor {
    private final Abstention abstention;

    WithheldVetoes(Abstention abstention) {
        this.abstention = abstention;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(abstention.isActive() ? new Call<>(call) : call, headers);
    }

    private static final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean isWithheld;

        Call(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A message) {
            if (message instanceof RequestVoteReplyProto vote
                    && !vote.getServerReply().getSuccess()) {
                isWithheld = true;
            } else {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(isWithheld ? Status.ABORTED.withDescription("this server abstains") : status, trailers);
        }
    }
}
