package org.rmqtt.http.api.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Makes the schemas of OpenAPI from the short form that {@code schemas.properties} explains. */
final class OpenApiSchemas {
    private OpenApiSchemas() {}

    static Map<String, String> read(String resource) {
        try (InputStream in = OpenApiSchemas.class.getResourceAsStream(resource)) {
            Properties lines = new Properties();
            lines.load(in);
            return new TreeMap<>(
                    lines.stringPropertyNames().stream().collect(Collectors.toMap(name -> name, lines::getProperty)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JsonObject all() {
        JsonObject all = new JsonObject();
        read("schemas.properties").forEach((name, text) -> all.add(name, definition(text)));
        return all;
    }

    private static JsonObject definition(String text) {
        JsonObject json = text.contains(":") ? object(text.replace(" or null", "")) : type(text);
        if (text.endsWith(" or null")) {
            json.addProperty("nullable", true);
        }
        return json;
    }

    private static JsonObject object(String fields) {
        JsonObject properties = new JsonObject();
        JsonArray required = new JsonArray();
        for (String field : fields.split("\\s+")) {
            String[] parts = field.split(":");
            properties.add(parts[0].replace("?", ""), type(parts.length == 1 ? "string" : parts[1]));
            if (!parts[0].endsWith("?")) {
                required.add(parts[0]);
            }
        }
        JsonObject json = Json.of("type", "object", "properties", properties);
        if (!required.isEmpty()) {
            json.add("required", required);
        }
        return json;
    }

    static JsonObject type(String text) {
        if (text.endsWith("?")) {
            JsonObject json = type(text.substring(0, text.length() - 1));
            json.addProperty("nullable", true);
            return json;
        }
        String inner = text.substring(1, text.length() - 1);
        return switch (text.charAt(0)) {
            case '[' -> Json.of("type", "array", "items", type(inner));
            case '{' -> Json.of("type", "object", "additionalProperties", type(inner));
            case '(' -> Json.of("type", "string", "enum", inner.split(","));
            case '<' ->
                Json.of(
                        "anyOf",
                        Arrays.stream(inner.split(","))
                                .map(OpenApiSchemas::type)
                                .toList());
            default -> named(text);
        };
    }

    private static JsonObject named(String name) {
        return switch (name) {
            case "string", "boolean" -> Json.of("type", name);
            case "int" -> Json.of("type", "integer", "format", "int64");
            case "number" -> Json.of("type", "number", "format", "double");
            case "millis" -> Json.of("type", "integer", "format", "int64", "description", "Unix time in milliseconds");
            case "time" ->
                Json.of("type", "string", "description", "Local time of the node, such as 2026-01-31 12:00:00");
            case "qos" -> Json.of("type", "integer", "minimum", 0, "maximum", 2);
            case "base64" -> Json.of("type", "string", "format", "byte");
            case "any" -> Json.of();
            default -> Json.of("$ref", "#/components/schemas/" + name);
        };
    }
}
