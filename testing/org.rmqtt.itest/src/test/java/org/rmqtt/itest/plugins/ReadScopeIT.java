package org.rmqtt.itest.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** Puts a payload wherever the broker holds one, and searches for it through every GET route of the OpenAPI description. */
@Tag("long")
class ReadScopeIT {
    private static final String PAYLOAD = "confidential";
    private static final String BRIDGE = "rmqtt-bridge-egress-mqtt";

    /** By parameter name. A parameter that is not here gets the value 1. */
    private final Map<String, String> values =
            new HashMap<>(Map.of("clientid", "holder", "topic", "a/b", "name", "far", "plugin", BRIDGE));

    @Test
    void noRouteShowsAPayloadToTheScopeRead(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .key("listener.tcp.external.delayed_publish", "true")
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-queue", """
                                [[queues]]
                                name = "far"
                                topic_filter = "a/#"
                                max_deliveries = 1
                                ack_timeout = "1h"
                                """)
                        .plugin(BRIDGE, """
                                [[bridges]]
                                enable = true
                                name = "far"
                                server = "127.0.0.1:%d"
                                [[bridges.entries]]
                                local.topic_filter = "a/#"
                                """.formatted(BrokerProcess.freePort()))
                        .start();
                Peer holder = Peer.of(5, "holder")
                        .keepAlive(0)
                        .will("gone", PAYLOAD, 1, false)
                        .connect(broker.port())) {
            Api administrator = new Api(broker);
            plantPayloads(administrator, holder);

            assertThat(routesWithPayloads(as(broker, administrator, "operate")))
                    .contains(
                            "get_retains",
                            "get_delayed",
                            "get_delayed_publish_detail",
                            "search_clients",
                            "get_client",
                            "search_sessions",
                            "explain_topic",
                            "get_session_messages",
                            "get_queue_messages",
                            "get_queue_dead_letters",
                            "get_bridge_queue",
                            "fetch_trace");
            Api reader = as(broker, administrator, "read");
            assertThat(routesWithPayloads(reader)).isEmpty();
            assertThat(reader.get("/retains").text()).contains("\"a/b\"", "\"bytes\":" + PAYLOAD.length());
        }
    }

    private void plantPayloads(Api api, Peer holder) throws Exception {
        api.await("/queues/far", answer -> answer.status() == 200);
        api.await("/bridges", answer -> answer.text().contains("\"down\""));
        values.put(
                "trace",
                api.post("/traces", "{\"topic\":\"#\"}").object().get("trace").getAsString());
        holder.subscribe("$queue/far", 1);
        holder.publish("a/rejected", 1, PAYLOAD);
        holder.ack(4, holder.receive().id(), 0x99);
        api.await("/queues/far/dead-letters", answer -> answer.text().contains("a/rejected"));
        holder.retain("a/b", 1, PAYLOAD);
        holder.receive();
        holder.subscribe("a/b", 1);
        holder.publish("$delayed/3600/a/b", 1, PAYLOAD);
        api.await("/delayed_publishs", answer -> answer.text().contains("a/b"));
        JsonObject delayed = api.get("/delayed_publishs")
                .object()
                .getAsJsonArray("items")
                .get(0)
                .getAsJsonObject();
        values.put("expired_time", delayed.get("expired_time").getAsString());
    }

    private static Api as(BrokerProcess broker, Api administrator, String scope) throws Exception {
        String request = "{\"name\":\"" + scope + "\",\"scope\":\"" + scope + "\",\"duration\":\"1h\"}";
        String token =
                administrator.post("/tokens", request).object().get("token").getAsString();
        return new Api(broker, "Authorization", "Bearer " + token);
    }

    private List<String> routesWithPayloads(Api api) throws Exception {
        String encoded = Base64.getEncoder().encodeToString(PAYLOAD.getBytes(UTF_8));
        List<String> found = new ArrayList<>();
        JsonObject paths = api.beside("/dashboard/openapi.json").object().getAsJsonObject("paths");
        for (String path : paths.keySet()) {
            if (paths.getAsJsonObject(path).get("get") instanceof JsonObject operation) {
                String text = api.beside(url(path, operation)).text();
                if (text.contains(PAYLOAD) || text.contains(encoded)) {
                    found.add(operation.get("operationId").getAsString());
                }
            }
        }
        return found;
    }

    private String url(String template, JsonObject operation) {
        String path = template;
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (JsonElement each : operation.getAsJsonArray("parameters")) {
            JsonObject parameter = each.getAsJsonObject();
            String name = parameter.get("name").getAsString();
            String value = values.getOrDefault(name, "1");
            if (parameter.get("in").getAsString().equals("path")) {
                path = path.replace("{" + name + "}", value);
            } else if (parameter.get("required").getAsBoolean()) {
                query.add(name + "=" + URLEncoder.encode(value, UTF_8));
            }
        }
        return path + query;
    }
}
