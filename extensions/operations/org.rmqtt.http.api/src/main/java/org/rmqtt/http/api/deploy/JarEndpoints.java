package org.rmqtt.http.api.deploy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.host.Host;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.support.jar.DeploymentStore;

/** The endpoints below {@code /jars}. A change blocks the HTTP server's thread, and a node serves one at a time. */
public final class JarEndpoints {
    private static final String LIST = "jars";
    private static final int BUFFER_BYTES = 64 * 1024;

    private final NodeQueries queries;
    private final UploadPolicy policy;
    private final JarStore store;
    private final Path received;
    private final Semaphore turn = new Semaphore(1);

    @FunctionalInterface
    private interface Change {
        Reply make(Request request) throws IOException;
    }

    /** The directory is for the previous jars and for the body of an upload. */
    public JarEndpoints(BundleContext context, ConfigurationAdmin configurations, NodeQueries queries, Path directory) {
        this.queries = queries;
        policy = new UploadPolicy(context, configurations);
        store = new JarStore(policy.directory(), directory, new DeploymentStore(Host.dataDirectory(context)));
        received = directory.resolve("upload.tmp");
    }

    public void addTo(List<Endpoint> all) {
        new JarReceiver(queries.self(), policy, store).offerTo(queries);
        queries.offerAtOnce(LIST, with -> Json.of("nodes", List.of(describeNode())));
        all.add(new Endpoint(
                "GET",
                "/jars",
                "get_jars",
                "Lists the jars in each node's --plugins-dir directory, and whether the node accepts uploads",
                List.of(),
                request -> queries.gather(LIST, Json.of())
                        .thenApply(nodes ->
                                nodes.reply("nodes", nodes.rows("nodes").toList()))));
        all.add(new Endpoint(
                "POST",
                "/jars",
                "upload_jar",
                "Installs a bundle on all nodes, or updates the one with the same symbolic name; requires plugins.allow_upload",
                List.of(),
                oneAtATime(this::upload)));
        all.add(new Endpoint(
                "POST",
                "/jars/{bundle}/rollback",
                "roll_back_jar",
                "Deploys this node's previous jar of a bundle on all nodes; requires plugins.allow_upload",
                List.of("sha256"),
                oneAtATime(this::rollBack)));
        all.add(new Endpoint(
                "DELETE",
                "/jars/{bundle}",
                "remove_jar",
                "Uninstalls a bundle on all nodes; requires plugins.allow_upload",
                List.of(),
                oneAtATime(this::remove)));
    }

    private JsonElement describeNode() {
        try {
            Map<String, JsonObject> rows = new TreeMap<>();
            store.deployed().forEach(jar -> row(rows, jar).add("current", jar.toJson()));
            store.previous().forEach(jar -> row(rows, jar).add("previous", jar.toJson()));
            return Json.of(
                    "node_id",
                    queries.self(),
                    "refusal",
                    policy.refusal(),
                    "max_bytes",
                    policy.maxBytes(),
                    "jars",
                    rows.values());
        } catch (IOException e) {
            throw new ApiException(500, "failed to read the jars: " + e);
        }
    }

    private static JsonObject row(Map<String, JsonObject> rows, BundleJar jar) {
        return rows.computeIfAbsent(jar.bundle(), bundle -> Json.of("bundle", bundle));
    }

    private Endpoint.Handler oneAtATime(Change change) {
        return request -> {
            if (!turn.tryAcquire()) {
                throw new ApiException(409, "another change to a jar is in progress");
            }
            try {
                policy.requireAllowed();
                return CompletableFuture.completedFuture(change.make(request));
            } catch (IOException e) {
                throw new ApiException(500, "failed to store the jar: " + e);
            } finally {
                turn.release();
            }
        };
    }

    private Reply upload(Request request) throws IOException {
        try {
            receive(request.upload());
            return deploy(request, BundleJar.read(received));
        } finally {
            Files.deleteIfExists(received);
        }
    }

    private void receive(InputStream body) throws IOException {
        Files.createDirectories(received.getParent());
        try (OutputStream out = Files.newOutputStream(received)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long bytes = 0;
            for (int read; (read = body.readNBytes(buffer, 0, buffer.length)) > 0; ) {
                bytes += read;
                policy.requireSize(bytes);
                out.write(buffer, 0, read);
            }
        }
    }

    /** With a hash, a repeated request does not undo the first one: the jar may already be this node's current one. */
    private Reply rollBack(Request request) throws IOException {
        String bundle = BundleJar.checkedName(request.path("bundle"));
        String sha256 = request.text("sha256");
        BundleJar jar = sha256 == null
                ? store.previous(bundle).orElse(null)
                : Stream.concat(store.previous(bundle).stream(), store.deployed(bundle).stream())
                        .filter(each -> each.sha256().equalsIgnoreCase(sha256))
                        .findFirst()
                        .orElse(null);
        if (jar == null) {
            throw ApiException.missing("node " + queries.self() + " has no such previous jar of " + bundle);
        }
        return deploy(request, jar);
    }

    private Reply deploy(Request request, BundleJar jar) throws IOException {
        request.audited().addProperty("sha256", jar.sha256());
        request.audited().addProperty("bundle", jar.bundle());
        request.audited().addProperty("version", jar.version());
        NodeAnswers nodes = new JarRollout(queries).deploy(jar);
        return nodes.reply(
                "bundle",
                jar.bundle(),
                "version",
                jar.version(),
                "sha256",
                jar.sha256(),
                "changed",
                nodes.sum("changed"));
    }

    private Reply remove(Request request) throws IOException {
        String bundle = BundleJar.checkedName(request.path("bundle"));
        NodeAnswers nodes = new JarRollout(queries).remove(bundle);
        if (nodes.sum("changed") == 0 && nodes.answers().values().stream().allMatch(JsonElement.class::isInstance)) {
            throw ApiException.missing("no node has a jar of " + bundle);
        }
        return nodes.reply("bundle", bundle, "changed", nodes.sum("changed"));
    }
}
