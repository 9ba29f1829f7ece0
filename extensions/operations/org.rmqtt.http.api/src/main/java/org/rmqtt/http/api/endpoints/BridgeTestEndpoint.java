package org.rmqtt.http.api.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.bridge.BridgeTester;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.PluginActions;

/** Tests the connection and the expressions of a bridge that has not been saved, from this node. Thread-safe. */
public final class BridgeTestEndpoint {
    private static final int MAX_TESTS = 4;

    /** A bridge gives up earlier and says why; this covers what its timeouts do not, such as a DNS lookup. */
    private static final long TIMEOUT_SECONDS = 10;

    private static final String PREFIX = "bridges.0.";

    private final BundleContext context;
    private final BrokerRuntime runtime;
    private final PluginActions plugins;
    private final Semaphore permits = new Semaphore(MAX_TESTS);

    public BridgeTestEndpoint(BundleContext context, BrokerRuntime runtime, PluginActions plugins) {
        this.context = context;
        this.runtime = runtime;
        this.plugins = plugins;
    }

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "POST",
                "/bridges/test",
                "test_bridge_settings",
                "Validates the settings of a bridge and connects with them, without saving them",
                List.of(),
                this::test));
        all.add(new Endpoint(
                "POST",
                "/bridges/preview",
                "preview_bridge",
                "Shows what each entry of a bridge would make of a message, without connecting",
                List.of(),
                this::preview));
    }

    private CompletionStage<Reply> preview(Request request) {
        Body body = request.object();
        body.only(List.of("plugin", "bridge", "topic", "payload", "encoding", "clientid", "username"));
        String plugin = body.required("plugin");
        String encoding = body.text("encoding", "plain");
        if (!encoding.matches("plain|base64")) {
            throw ApiException.bad("field encoding must be plain or base64");
        }
        BridgeTester tester = tester(plugin);
        Map<String, Object> properties =
                properties(plugin, body.object("bridge").json());
        // the result would disclose the broker's environment
        properties.forEach((key, value) -> {
            if (key.startsWith(PREFIX + "entries.") && value.toString().matches("(?is).*\\$\\{env:.*")) {
                throw ApiException.bad("a preview does not expand variables in " + key.substring(PREFIX.length()));
            }
        });
        try {
            String payload = body.text("payload", "");
            Message message = new Message(
                    body.required("topic"),
                    encoding.equals("plain")
                            ? payload.getBytes(UTF_8)
                            : Base64.getDecoder().decode(payload),
                    QoS.AT_LEAST_ONCE,
                    false,
                    MessageProperties.NONE,
                    new Origin(
                            Origin.Kind.CUSTOM,
                            runtime.nodeId(),
                            body.word("clientid", "preview"),
                            body.word("username", null),
                            null),
                    BrokerTime.millis());
            return CompletableFuture.completedFuture(Reply.json(
                    Json.array(tester.preview(context, runtime, properties, message).stream()
                            .map(each -> Json.of("ok", each.ok(), "message", each.message()))
                            .toList())));
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private CompletionStage<Reply> test(Request request) {
        Body body = request.object();
        body.only(List.of("plugin", "bridge"));
        String plugin = body.required("plugin");
        BridgeTester tester = tester(plugin);
        Map<String, Object> properties =
                properties(plugin, body.object("bridge").json());
        if (!permits.tryAcquire()) {
            throw new ApiException(409, MAX_TESTS + " connection tests are already running; try again later");
        }
        CompletableFuture<Reply> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> run(tester, properties, result), "rmqtt-bridge-test");
        thread.setDaemon(true);
        thread.start();
        Reply timedOut = reply(false, "connection timed out after " + TIMEOUT_SECONDS + " s");
        return result.completeOnTimeout(timedOut, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((reply, failure) -> {
                    if (reply == timedOut) {
                        thread.interrupt();
                    }
                });
    }

    /** A test that has timed out keeps its permit until its thread ends, so the threads are bounded. */
    private void run(BridgeTester tester, Map<String, Object> properties, CompletableFuture<Reply> result) {
        try {
            try {
                tester.test(context, runtime, properties);
            } finally {
                permits.release();
            }
            result.complete(reply(true, "Connection succeeded"));
        } catch (IOException e) {
            result.complete(reply(false, e.getMessage()));
        } catch (IllegalArgumentException e) {
            result.completeExceptionally(invalid(e));
        } catch (RuntimeException | LinkageError e) {
            result.completeExceptionally(e);
        }
    }

    private static Reply reply(boolean isOk, String message) {
        return Reply.json(Json.of("ok", isOk, "message", message));
    }

    private Map<String, Object> properties(String plugin, JsonObject bridge) {
        Map<String, Object> properties = new TreeMap<>();
        Map<String, Object> saved = bridge.get("name") instanceof JsonPrimitive name
                ? SavedBridge.find(plugins.values(plugin), name.getAsString())
                        .map(SavedBridge::values)
                        .orElse(Map.of())
                : Map.of();
        try {
            bridge.asMap().forEach((key, value) -> {
                // a preview would disclose the secret of an entry
                boolean isMasked =
                        PluginActions.HIDDEN.equals(value) && saved.containsKey(key) && !key.startsWith("entries.");
                properties.put(PREFIX + key, isMasked ? saved.get(key) : plugins.property(plugin, PREFIX + key, value));
            });
        } catch (ApiException e) {
            throw invalid(e);
        }
        return properties;
    }

    /** Names the keys as the caller has written them. */
    private static ApiException invalid(RuntimeException cause) {
        return ApiException.bad(
                String.valueOf(cause.getMessage()).replace(PREFIX, "").replace("bridges.0", "bridge"));
    }

    private BridgeTester tester(String plugin) {
        if (plugin.equals(LinkIds.PLUGIN)) {
            throw ApiException.bad(
                    "a link cannot be tested or previewed before it is saved; save it, and use PUT /api/v1/bridges/"
                            + plugin + "/{name}/test");
        }
        for (Bundle bundle : context.getBundles()) {
            String header = bundle.getHeaders("").get(BridgeTester.HEADER);
            for (String clause : header == null ? new String[0] : header.strip().split("\\s*,\\s*")) {
                if (clause.startsWith(plugin + "=")) {
                    return create(bundle, clause.substring(plugin.length() + 1));
                }
            }
        }
        throw ApiException.missing("bridge plug-in " + plugin + " is not installed");
    }

    private static BridgeTester create(Bundle bundle, String className) {
        try {
            return bundle.loadClass(className)
                    .asSubclass(BridgeTester.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new ApiException(500, "failed to load bundle " + bundle.getSymbolicName() + ": " + e);
        }
    }
}
