package org.rmqtt.http.api.deploy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * Coordinates one change to a jar, in the steps of {@link JarReceiver}. No node commits before all have verified the jar. Blocks; each step
 * has the timeout of a request between nodes.
 */
final class JarRollout {
    /** Small enough not to delay the messages on the same connection. */
    private static final int CHUNK_BYTES = 512 * 1024;

    private final NodeQueries queries;
    private final List<Long> nodes;
    private final String id = UUID.randomUUID().toString();

    JarRollout(NodeQueries queries) {
        this.queries = queries;
        this.nodes = queries.nodes();
    }

    NodeAnswers deploy(BundleJar jar) throws IOException {
        try (InputStream in = Files.newInputStream(jar.file())) {
            return run(jar.bundle(), jar.sha256(), jar.bytes(), in);
        }
    }

    NodeAnswers remove(String bundle) throws IOException {
        return run(bundle, "", 0, InputStream.nullInputStream());
    }

    private NodeAnswers run(String bundle, String sha256, long bytes, InputStream content) throws IOException {
        JsonObject begin =
                Json.of("id", id, "coordinator", queries.self(), "bundle", bundle, "sha256", sha256, "bytes", bytes);
        try {
            // in the order of their ids, so that one of two concurrent changes gets all nodes
            nodes.forEach(node -> require(List.of(node), JarReceiver.BEGIN, begin));
            for (byte[] chunk; (chunk = content.readNBytes(CHUNK_BYTES)).length > 0; ) {
                require(
                        nodes,
                        JarReceiver.CHUNK,
                        Json.of("id", id, "data", Base64.getEncoder().encodeToString(chunk)));
            }
            require(nodes, JarReceiver.PREPARE, Json.of("id", id));
        } catch (IOException | RuntimeException e) {
            queries.askAll(JarReceiver.ABORT, Json.of("id", id))
                    .toCompletableFuture()
                    .join();
            throw e;
        }
        NodeAnswers answers = queries.gather(JarReceiver.COMMIT, Json.of("id", id))
                .toCompletableFuture()
                .join();
        if (answers.answers().values().stream().noneMatch(JsonElement.class::isInstance)) {
            throw new ApiException(
                    500, "the change failed on every node: " + answers.answers().get(queries.self()));
        }
        return answers;
    }

    private void require(List<Long> some, String step, JsonObject with) {
        Map<Long, CompletableFuture<JsonElement>> answers = new LinkedHashMap<>();
        some.forEach(node -> answers.put(node, queries.ask(node, step, with).toCompletableFuture()));
        answers.forEach((node, answer) -> {
            try {
                answer.join();
            } catch (CompletionException e) {
                throw new ApiException(
                        e.getCause() instanceof ApiException known ? known.status() : 500,
                        "no jar was changed, because of node " + node + ": " + Failures.reason(e));
            }
        });
    }
}
