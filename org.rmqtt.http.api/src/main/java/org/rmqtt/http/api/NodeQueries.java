package org.rmqtt.http.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks nodes, this one and others, and gathers what they say. A node that does not answer in time has a text in its place
 * that says why. Any thread.
 */
final class NodeQueries {
    /** What nodes ask each other here goes under this subject. */
    static final String SUBJECT = HttpApi.NAME;

    private static final Logger LOG = LoggerFactory.getLogger(NodeQueries.class);
    private static final long PATIENCE_SECONDS = 5;

    private final long self;
    private final BiFunction<String, JsonObject, CompletionStage<JsonElement>> local;
    private final TaskFigures internals;
    private final Map<String, Action> actions = new ConcurrentHashMap<>();
    private volatile PeerNetwork network;

    /** What one node does when it is asked. */
    interface Action extends Function<JsonObject, CompletionStage<? extends JsonElement>> {}

    /**
     * A fleet of one until there is a network.
     *
     * @param local what this node does when it is asked for something by name
     * @param internals what counts the questions that are under way
     */
    NodeQueries(long self, BiFunction<String, JsonObject, CompletionStage<JsonElement>> local, TaskFigures internals) {
        this.self = self;
        this.local = local;
        this.internals = internals;
    }

    /** A network has gone; another one may have come before. */
    synchronized void leave(PeerNetwork gone) {
        if (network == gone) {
            use(null);
        }
    }

    /** Another network, or none any more. */
    synchronized void use(PeerNetwork newNetwork) {
        PeerNetwork old = network;
        network = newNetwork;
        if (old != null) {
            old.answer(SUBJECT, null);
        }
        if (newNetwork != null) {
            newNetwork.answer(SUBJECT, this::answer);
        }
    }

    /** All nodes that are known, in their order. */
    List<Long> nodes() {
        TreeSet<Long> nodes = new TreeSet<>(List.of(self));
        PeerNetwork current = network;
        if (current != null) {
            nodes.addAll(current.peers());
        }
        return List.copyOf(nodes);
    }

    long self() {
        return self;
    }

    /** Lets this node answer a question. */
    void offer(String what, Action action) {
        actions.put(what, action);
    }

    /** The same for an answer that is made on the thread that asks, which is one of the HTTP server or the network. */
    void offerAtOnce(String what, Function<JsonObject, JsonElement> action) {
        offer(what, with -> CompletableFuture.completedFuture(action.apply(with)));
    }

    private CompletionStage<JsonElement> here(String what, JsonObject with) {
        Action action = actions.get(what);
        return action == null
                ? local.apply(what, with)
                : CompletableFuture.completedFuture(with)
                        .thenCompose(asked -> action.apply(asked).thenApply(JsonElement.class::cast));
    }

    /** Asks all nodes for an object with lists and numbers. */
    CompletionStage<NodeAnswers> gather(String what, JsonObject with) {
        return askAll(what, with).thenApply(NodeAnswers::new);
    }

    /** Asks one node; fails with what is to be said if it does not answer. */
    CompletionStage<JsonElement> ask(long node, String what, JsonObject with) {
        if (node == self) {
            return here(what, with);
        }
        PeerNetwork current = network;
        if (current == null || !current.peers().contains(node)) {
            return CompletableFuture.failedFuture(ApiException.missing("there is no node " + node));
        }
        JsonObject question = new JsonObject();
        question.addProperty("what", what);
        question.add("with", with);
        internals.asked().incrementAndGet();
        return current.ask(node, SUBJECT, Json.bytes(question))
                .toCompletableFuture()
                .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .handle((answer, failure) -> {
                    internals.asked().decrementAndGet();
                    if (failure != null) {
                        throw new ApiException(500, "node " + node + " does not answer: " + reason(failure));
                    }
                    return opened(Json.parse(answer).getAsJsonObject());
                });
    }

    /** The same question without arguments. */
    CompletionStage<JsonElement> ask(long node, String what) {
        return ask(node, what, new JsonObject());
    }

    /** The same question without arguments. */
    CompletionStage<Map<Long, Object>> askAll(String what) {
        return askAll(what, new JsonObject());
    }

    /** Asks all nodes. A node that does not answer has its error text instead of an answer. */
    CompletionStage<Map<Long, Object>> askAll(String what, JsonObject with) {
        List<Long> nodes = nodes();
        List<CompletableFuture<Object>> answers = new ArrayList<>();
        for (long node : nodes) {
            answers.add(ask(node, what, with)
                    .toCompletableFuture()
                    .handle((answer, failure) -> failure == null ? answer : reason(failure)));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    Map<Long, Object> all = new LinkedHashMap<>();
                    for (int i = 0; i < nodes.size(); i++) {
                        all.put(nodes.get(i), answers.get(i).join());
                    }
                    return all;
                });
    }

    static String reason(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof TimeoutException) {
            return "no answer within " + PATIENCE_SECONDS + " s";
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    // ---- what another node asks; on a thread that may block shortly

    private byte[] answer(PeerNetwork.Question question) {
        JsonObject answer = new JsonObject();
        internals.answering().incrementAndGet();
        try {
            JsonObject asked = Json.parse(question.bytes()).getAsJsonObject();
            answer.add("answer", answer(asked.get("what").getAsString(), asked.getAsJsonObject("with")));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            answer.addProperty("error", "the node stops");
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            answer.addProperty("error", reason(e));
            answer.addProperty("status", e.getCause() instanceof ApiException known ? known.status() : 500);
        } finally {
            internals.answering().decrementAndGet();
        }
        return Json.bytes(answer);
    }

    private JsonElement answer(String what, JsonObject with)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<JsonElement> done = here(what, with).toCompletableFuture();
        if (what.equals("plugin.unload")
                && List.of(ClusterEndpoints.PLUGIN, Broadcast.PLUGIN)
                        .contains(with.get("plugin").getAsString())) {
            // it ends with the network, which waits for this answer
            done.whenComplete((answer, failure) -> {
                if (failure != null) {
                    LOG.warn("{}; another node has asked for it", reason(failure));
                }
            });
            return new JsonPrimitive(true);
        }
        return done.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static JsonElement opened(JsonObject answer) {
        if (answer.has("error")) {
            throw new ApiException(
                    answer.get("status").getAsInt(), answer.get("error").getAsString());
        }
        return answer.get("answer");
    }
}
