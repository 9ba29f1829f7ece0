package org.rmqtt.http.api.endpoints;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.support.file.RecentRows;

/** What helps somebody else to find a fault, from all nodes, as one zip file. */
public record DiagnosticArchive(BundleContext context, NodeQueries queries, ConfigurationAdmin configurations) {
    private static final List<String> PARTS = List.of(
            "node",
            "health",
            "cluster",
            "listeners",
            "plugins",
            "stats",
            "metrics",
            "alarms",
            ThrottleEndpoint.QUERY,
            "settings",
            "bundles",
            "threads");
    /** Shorter than the timeout of a request. */
    private static final long TIMEOUT_SECONDS = 10;

    /** Any other text may be a secret, whatever its key is called. */
    private static final Pattern HARMLESS =
            Pattern.compile("|true|false|\\d{1,5}(?i:ms|[smhdw]|[kmg]b?)|(\\d{1,3}\\.){3}\\d{1,3}:\\d{1,5}");

    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce("settings", with -> settings());
        queries.offerAtOnce(
                "bundles",
                with -> Json.array(Arrays.stream(context.getBundles())
                        .map(bundle -> Json.of(
                                "name",
                                bundle.getSymbolicName(),
                                "version",
                                bundle.getVersion().toString(),
                                "active",
                                bundle.getState() == Bundle.ACTIVE))
                        .toList()));
        queries.offerAtOnce(
                "threads",
                with -> Json.array(Thread.getAllStackTraces().entrySet().stream()
                        .map(each -> Json.of(
                                "name",
                                each.getKey().getName(),
                                "state",
                                each.getKey().getState().name(),
                                "stack",
                                Arrays.stream(each.getValue())
                                        .map(String::valueOf)
                                        .toList()))
                        .toList()));
        all.add(new Endpoint(
                "POST",
                "/diagnostics",
                "download_diagnostics",
                "Downloads the state, metrics, settings and thread dumps of all nodes, without secrets or payloads",
                List.of(),
                request -> archive()));
    }

    private CompletionStage<Reply> archive() {
        Map<String, Object> files = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(queries.nodes().stream()
                        .flatMap(node -> PARTS.stream()
                                .map(part -> collect(node, part)
                                        .thenAccept(
                                                answer -> files.put("node-" + node + "/" + part + ".json", answer))))
                        .toArray(CompletableFuture[]::new))
                .thenApply(
                        done -> new Reply(200, "application/zip", "rmqtt-diagnostics.zip", out -> write(files, out)));
    }

    /** A part that fails or times out is replaced by the reason, since the archive is needed most when a node is stuck. */
    private CompletableFuture<Object> collect(long node, String part) {
        return queries.ask(node, part, Json.of("limit", RecentRows.MOST))
                .toCompletableFuture()
                .<Object>handle((answer, failure) -> failure == null ? answer : Failures.reason(failure))
                .completeOnTimeout("timed out after " + TIMEOUT_SECONDS + " s", TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void write(Map<String, Object> files, OutputStream out) throws IOException {
        Gson pretty = Json.GSON.newBuilder().setPrettyPrinting().create();
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Map.Entry<String, Object> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(pretty.toJson(file.getValue()).getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private JsonElement settings() {
        Map<String, Map<String, Object>> all = new TreeMap<>();
        try {
            for (Configuration each : Objects.requireNonNullElse(
                    configurations.listConfigurations("(service.pid=org.rmqtt.*)"), new Configuration[0])) {
                Map<String, Object> values = new TreeMap<>(FrameworkUtil.asMap(each.getProperties()));
                values.keySet().removeIf(key -> key.startsWith("service."));
                values.replaceAll((key, value) -> !KeyCatalog.isSecret(key)
                                && (value instanceof Number
                                        || HARMLESS.matcher(value.toString()).matches())
                        ? value
                        : "***");
                all.put(each.getPid(), values);
            }
        } catch (IOException | InvalidSyntaxException e) {
            throw new ApiException(500, e.getMessage());
        }
        return Json.GSON.toJsonTree(all);
    }
}
