package org.rmqtt.cluster.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.rmqtt.api.cluster.NotListedException;

/** Sends one request to another node. */
final class PeerRequests {
    private PeerRequests() {}

    static CompletableFuture<byte[]> send(
            ManagedChannel on,
            Metadata hello,
            String subject,
            byte[] question,
            CallOptions options,
            Consumer<Status> onFailure) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = on.newCall(PeerCalls.ASK, options);
        hello.put(Hello.SUBJECT, subject);
        call.start(
                new ClientCall.Listener<>() {
                    private byte[] answer;

                    @Override
                    public void onMessage(byte[] message) {
                        answer = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk() && answer != null) {
                            result.complete(answer);
                        } else {
                            onFailure.accept(status);
                            result.completeExceptionally(
                                    status.getCode() == HelloCheck.NOT_LISTED.getCode()
                                            ? new NotListedException(status.getDescription())
                                            : status.asRuntimeException());
                        }
                    }
                },
                hello);
        call.request(2);
        call.sendMessage(question);
        call.halfClose();
        return result;
    }
}
