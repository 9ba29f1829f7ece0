package org.rmqtt.http.api.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.LargeReplies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks nodes, this one and others, and gathers what they say. A node that does not answer in time has a text in its place
 * that says why. Any thread.
 */
public final class NodeQueries {
    /** What nodes ask each other here goes under this subject. */
    static final String SUBJECT = ApiSettings.PLUGIN;

    /** The plug-in that has the network between nodes. */
    public static final String RAFT = "rmqtt-cluster-raft";

    /** How long a request waits for a node that is known to be unresponsive. */
    private static final long GRACE_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(NodeQueries.class);

    private final long self;
    private final BiFunction<String, JsonObject, CompletionStage<JsonElement>> local;
    private final TaskFigures tasks;
    private final Map<String, Action> actions = new ConcurrentHashMap<>();
    private final UnresponsiveNodes unresponsive = new UnresponsiveNodes(
            System::nanoTime,
            CompletableFuture.delayedExecutor(GRACE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
            node -> send(node, "broker", new JsonObject()));
    private volatile PeerNetwork network;

    /** What one node does when it is asked. */
    public interface Action extends Function<JsonObject, CompletionStage<? extends JsonElement>> {}

    /**
     * Asks this node alone until there is a network.
     *
     * @param local answers the queries that nobody has offered
     * @param tasks what counts the questions that are under way
     */
    public NodeQueries(
            long self, BiFunction<String, JsonObject, CompletionStage<JsonElement>> local, TaskFigures tasks) {
        this.self = self;
        this.local = local;
        this.tasks = tasks;
    }

    /** A network has gone; another one may have come before. */
    public synchronized void leave(PeerNetwork gone) {
        if (network == gone) {
            use(null);
        }
    }

    /** Another network, or none any more. */
    public synchronized void use(PeerNetwork newNetwork) {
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
    public List<Long> nodes() {
        TreeSet<Long> nodes = new TreeSet<>(List.of(self));
        PeerNetwork current = network;
        if (current != null) {
            nodes.addAll(current.peers());
        }
        return List.copyOf(nodes);
    }

    /** The address at which other nodes reach a node; empty without a cluster. */
    public Optional<String> address(long node) {
        return Optional.ofNullable(network).map(current -> current.addresses().get(node));
    }

    /** The id of a node and its host, as in {@code 1@10.0.0.7}. */
    public String name(long node) {
        return node + "@"
                + address(node)
                        .map(address -> address.replaceFirst(":\\d+$", ""))
                        .orElse(node == self ? Hosts.OWN_NAME : "unknown");
    }

    public long self() {
        return self;
    }

    /** Lets this node answer a question. */
    public void offer(String what, Action action) {
        actions.put(what, action);
    }

    /** The same for an answer that is made on the thread that asks, which is one of the HTTP server or the network. */
    public void offerAtOnce(String what, Function<JsonObject, JsonElement> action) {
        offer(what, with -> CompletableFuture.completedFuture(action.apply(with)));
    }

    /** Offers several queries, whose action gets the name of the query too. */
    void offerEach(BiFunction<String, JsonObject, CompletionStage<JsonElement>> action, String... names) {
        for (String what : names) {
            offer(what, with -> action.apply(what, with));
        }
    }

    private CompletionStage<JsonElement> here(String what, JsonObject with) {
        Action action = actions.get(what);
        return action == null
                ? local.apply(what, with)
                : CompletableFuture.completedFuture(with)
                        .thenCompose(asked -> action.apply(asked).thenApply(JsonElement.class::cast));
    }

    /** Asks all nodes for an object with lists and numbers. */
    public CompletionStage<NodeAnswers> gather(String what, JsonObject with) {
        return askAll(what, with).thenApply(NodeAnswers::new);
    }

    /** Asks one node; fails with what is to be said if it does not answer. */
    public CompletionStage<JsonElement> ask(long node, String what, JsonObject with) {
        if (node == self) {
            return here(what, with);
        }
        PeerNetwork current = network;
        if (current == null || !current.peers().contains(node)) {
            return CompletableFuture.failedFuture(ApiException.missing("unknown node " + node));
        }
        tasks.asked().incrementAndGet();
        return unresponsive
                .await(node, send(node, what, with))
                .handle((answer, failure) -> {
                    tasks.asked().decrementAndGet();
                    if (failure != null) {
                        throw new ApiException(500, "node " + node + " is not responding: " + Failures.reason(failure));
                    }
                    return answer;
                })
                .thenCompose(answer -> CompletableFuture.supplyAsync(
                        () -> opened(Json.parse(answer).getAsJsonObject()), LargeReplies.forBytes(answer.length)));
    }

    private CompletableFuture<byte[]> send(long node, String what, JsonObject with) {
        PeerNetwork current = network;
        if (current == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("this node has left the cluster"));
        }
        return current.ask(node, SUBJECT, Json.bytes(Json.of("what", what, "with", with)))
                .toCompletableFuture()
                .orTimeout(Failures.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** The same question without arguments. */
    public CompletionStage<JsonElement> ask(long node, String what) {
        return ask(node, what, new JsonObject());
    }

    /** The same question without arguments. */
    public CompletionStage<Map<Long, Object>> askAll(String what) {
        return askAll(what, new JsonObject());
    }

    /** Asks all nodes. A node that does not answer has its error text instead of an answer. */
    public CompletionStage<Map<Long, Object>> askAll(String what, JsonObject with) {
        List<Long> nodes = nodes();
        List<CompletableFuture<Object>> answers = new ArrayList<>();
        for (long node : nodes) {
            answers.add(ask(node, what, with)
                    .toCompletableFuture()
                    .handle((answer, failure) -> failure == null ? answer : Failures.reason(failure)));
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

    // ---- what another node asks; on a thread that may block shortly

    private byte[] answer(PeerNetwork.Question question) {
        JsonObject answer = new JsonObject();
        tasks.answering().incrementAndGet();
        try {
            JsonObject asked = Json.parse(question.bytes()).getAsJsonObject();
            answer.add("answer", answer(asked.get("what").getAsString(), asked.getAsJsonObject("with")));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            answer.addProperty("error", "the node is shutting down");
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            answer.addProperty("error", Failures.reason(e));
            answer.addProperty("status", e.getCause() instanceof ApiException known ? known.status() : 500);
        } finally {
            tasks.answering().decrementAndGet();
        }
        return Json.bytes(answer);
    }

    private JsonElement answer(String what, JsonObject with)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<JsonElement> done = here(what, with).toCompletableFuture();
        if (what.equals("plugin.unload")
                && List.of(RAFT, Broadcast.PLUGIN).contains(with.get("plugin").getAsString())) {
            // it ends with the network, which waits for this answer
            done.whenComplete((answer, failure) -> {
                if (failure != null) {
                    LOG.warn("Failed to stop a plug-in at another node's request: {}", Failures.reason(failure));
                }
            });
            return new JsonPrimitive(true);
        }
        return done.get(Failures.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    public static ApiException unsupported(String what) {
        return ApiException.bad("unsupported request between nodes: " + what);
    }

    private static JsonElement opened(JsonObject answer) {
        if (answer.has("error")) {
            throw new ApiException(
                    answer.get("status").getAsInt(), answer.get("error").getAsString());
        }
        return answer.get("answer");
    }
}
