package org.rmqtt.http.api.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Describes the endpoints as OpenAPI 3. */
final class OpenApi {
    private static final Map<String, String> STATUSES = Map.of(
            "400",
            "A parameter or field is invalid, missing or unknown",
            "401",
            "The token is missing, invalid or expired",
            "403",
            "The token has insufficient scope, or the request comes from a page of another origin",
            "404",
            "Not found",
            "409",
            "The request conflicts with the current state",
            "413",
            "The body is larger than max_body_size",
            "415",
            "The body is not application/json",
            "500",
            "Internal error, or the node is not responding",
            "503",
            "The node is shutting down",
            "504",
            "The request timed out");
    private static final List<String> ALWAYS = List.of("400", "500", "503", "504");
    private static final Map<String, String> PARAMETERS = OpenApiSchemas.read("parameters.properties");

    private OpenApi() {}

    static JsonObject of(List<Endpoint> endpoints) {
        Map<String, JsonObject> paths = new LinkedHashMap<>();
        for (Endpoint endpoint : endpoints) {
            paths.computeIfAbsent(ApiServlet.ROOT + endpoint.path().replace("{*", "{"), path -> Json.of())
                    .add(endpoint.method().toLowerCase(Locale.ROOT), operation(endpoint));
        }
        return Json.of(
                "openapi",
                "3.0.3",
                "info",
                Json.of("title", "RMQTT HTTP API", "version", "1"),
                "paths",
                paths,
                "security",
                List.of(Json.of("token", List.of())),
                "components",
                Json.of(
                        "securitySchemes",
                        Json.of("token", Json.of("type", "http", "scheme", "bearer")),
                        "schemas",
                        OpenApiSchemas.all()));
    }

    private static JsonObject operation(Endpoint endpoint) {
        Contract contract = Contract.of(endpoint);
        JsonArray parameters = new JsonArray();
        Endpoint.segments(endpoint.path()).stream()
                .filter(segment -> segment.startsWith("{"))
                .forEach(segment -> parameters.add(parameter(segment.replaceAll("[{}*]", ""), "path", true)));
        endpoint.query()
                .forEach(name -> parameters.add(
                        parameter(name, "query", contract.required().contains(name))));
        JsonObject operation =
                Json.of("operationId", endpoint.name(), "summary", endpoint.description(), "parameters", parameters);
        Set<String> statuses = new TreeSet<>(ALWAYS);
        statuses.addAll(contract.statuses());
        if (ApiServlet.PROBES.contains(ApiServlet.ROOT + endpoint.path())) {
            operation.add("security", new JsonArray());
        } else {
            operation.addProperty("x-scope", contract.scope().word());
            statuses.addAll(List.of("401", "403"));
        }
        if (contract.body() != null) {
            operation.add("requestBody", Json.of("required", true, "content", content(contract.body())));
            statuses.addAll(List.of("413", "415"));
        }
        JsonObject responses = Json.of("200", response("Success", contract.answer()));
        statuses.forEach(status -> responses.add(status, response(STATUSES.get(status), "Failure")));
        if (contract.acceptsJar()) {
            responses.add("415", response("The body is not " + Contract.JAR_TYPE, "Failure"));
        }
        if (contract.statuses().contains("413")) {
            responses.add("413", response("The jar is larger than plugins.max_upload_size", "Failure"));
        }
        if (contract.statuses().contains("503")) {
            responses.add("503", response("Unhealthy", contract.answer()));
        }
        operation.add("responses", responses);
        return operation;
    }

    private static JsonObject response(String description, String type) {
        return Json.of("description", description, "content", content(type));
    }

    private static JsonObject content(String type) {
        return switch (type) {
            case "plain" -> Json.of("text/plain", Json.of("schema", OpenApiSchemas.type("string")));
            case "zip" -> Json.of("application/zip", Json.of("schema", Json.of("type", "string", "format", "binary")));
            case "jar" -> Json.of(Contract.JAR_TYPE, Json.of("schema", Json.of("type", "string", "format", "binary")));
            default -> Json.of("application/json", Json.of("schema", OpenApiSchemas.type(type)));
        };
    }

    private static JsonObject parameter(String name, String in, boolean required) {
        String[] parts = Objects.requireNonNull(PARAMETERS.get(name), name).split(" ", 2);
        return Json.of(
                "name",
                name,
                "in",
                in,
                "required",
                required,
                "description",
                parts[1],
                "schema",
                OpenApiSchemas.type(parts[0]));
    }
}
