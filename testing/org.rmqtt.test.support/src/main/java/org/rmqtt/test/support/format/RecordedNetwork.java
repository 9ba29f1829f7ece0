package org.rmqtt.test.support.format;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A {@code PeerNetwork} that adds requests, responses and frames to a sample, with their subjects and lanes. It is a proxy because this
 * module is built before the API.
 */
public final class RecordedNetwork {
    private final Sample sample;
    private final Map<String, Function<Object, CompletionStage<byte[]>>> handlers = new ConcurrentHashMap<>();

    public RecordedNetwork(Sample sample) {
        this.sample = sample;
    }

    /** A network whose peers answer each request with the same response. */
    public <T> T as(Class<T> peerNetwork, byte[] response, Long... peers) {
        Object completed = CompletableFuture.completedFuture(response);
        Stub.Answer ask = call -> {
            sample.add("request " + call[1], (byte[]) call[2]);
            return completed;
        };
        Stub.Answer register = this::register;
        return Stub.of(
                peerNetwork,
                Map.of(
                        "peers",
                        List.of(peers),
                        "ask",
                        ask,
                        "answerLater",
                        register,
                        "send",
                        frame("frame"),
                        "reply",
                        frame("reply")));
    }

    private Stub.Answer frame(String kind) {
        return call -> {
            sample.add(kind + " to node " + call[0] + " on lane " + call[1], (byte[]) call[2]);
            return true;
        };
    }

    @SuppressWarnings("unchecked")
    private Object register(Object[] call) {
        handlers.compute((String) call[0], (subject, old) -> (Function<Object, CompletionStage<byte[]>>) call[1]);
        return true;
    }

    /** Passes a {@code PeerNetwork.Question} to the handler of a subject, and adds its response. */
    public void receive(String subject, Object question) {
        Function<Object, CompletionStage<byte[]>> handler = Objects.requireNonNull(
                handlers.get(subject), "the previous release sends " + subject + ", but it has no handler");
        sample.add(
                "response " + subject,
                handler.apply(question).toCompletableFuture().join());
    }
}
