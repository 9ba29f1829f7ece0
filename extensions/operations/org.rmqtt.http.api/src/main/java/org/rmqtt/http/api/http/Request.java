package org.rmqtt.http.api.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.InputStream;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.Topics;

/**
 * What is asked.
 *
 * @param path the parameters of the path
 * @param query the query parameters
 * @param body the JSON body, or null
 * @param upload the unread body of an endpoint that accepts a file, or null
 * @param audited what the handler adds to the audit log about a change that has no JSON body
 * @param accept the header of that name; empty if there is none
 * @param maxRows the most rows that an answer has
 * @param caller who asks; null for a probe
 */
public record Request(
        Map<String, String> path,
        Map<String, String> query,
        JsonObject body,
        InputStream upload,
        JsonObject audited,
        String accept,
        int maxRows,
        Caller caller) {
    /** How the client ids of the broker's own sessions begin. */
    public static final String INNER_CLIENTS = "$rmqtt/";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    public String path(String name) {
        return path.get(name);
    }

    /** Whether it names one of the broker's own sessions, such as the queue of a bridge. */
    boolean namesInnerClient() {
        JsonElement field = body == null ? null : body.get("clientid");
        return Stream.of(
                        path.get("clientid"),
                        query.get("clientid"),
                        field instanceof JsonPrimitive text ? text.getAsString() : null)
                .anyMatch(clientId -> clientId != null && clientId.startsWith(INNER_CLIENTS));
    }

    /** The node of the path. */
    public long node() {
        try {
            long id = Long.parseLong(path("id"));
            if (id > 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            throw ApiException.bad("node id '" + path("id") + "' is not a number");
        }
        throw ApiException.bad("node id " + path("id") + " is less than 1");
    }

    /** A query parameter, or null. */
    public String text(String name) {
        String value = query.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** A query parameter that must be there. */
    public String asked(String name) {
        String value = text(name);
        if (value == null) {
            throw ApiException.bad("query parameter " + name + " is missing");
        }
        return value;
    }

    /** The topic filter of the query; # if it has none. */
    public String filter() {
        String filter = Objects.requireNonNullElse(text("topic_filter"), "#");
        if (!Topics.isValidFilter(filter)) {
            throw ApiException.bad("query parameter topic_filter = '" + filter + "' is not a valid topic filter");
        }
        return filter;
    }

    /** The limit of rows that the query asks for, at most that of the settings. */
    public int limit() {
        return limit(maxRows);
    }

    public int limit(int absent) {
        String name = text("_limit") == null ? "limit" : "_limit";
        return (int) Math.min(maxRows, number(name, absent, 1, Integer.MAX_VALUE));
    }

    public long number(String name, long absent, long min, long max) {
        String value = text(name);
        if (value == null) {
            return absent;
        }
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw ApiException.bad("query parameter " + name + " = '" + value + "' is not an integer");
        }
        throw ApiException.bad("query parameter " + name + " = " + value + ": it must be from " + min + " to " + max);
    }

    /** A query parameter that is true or false, or null. */
    public Boolean flag(String name) {
        String value = text(name);
        if (value == null) {
            return null;
        }
        if (!value.equals("true") && !value.equals("false")) {
            throw ApiException.bad("query parameter " + name + " = '" + value + "' must be true or false");
        }
        return Boolean.valueOf(value);
    }

    /** A time of the query in milliseconds since the epoch, or null. */
    public Long time(String name) {
        String value = text(name);
        if (value == null) {
            return null;
        }
        if (value.matches("\\d{1,12}")) {
            return Long.parseLong(value) * 1000;
        }
        try {
            return LocalDateTime.parse(value, TIME)
                    .atZone(ZoneId.systemDefault())
                    .toInstant()
                    .toEpochMilli();
        } catch (DateTimeParseException e) {
            throw ApiException.bad("query parameter " + name + " = '" + value
                    + "' must be a time such as 2026-01-31 12:00:00, or Unix time in seconds");
        }
    }

    // ---- the body

    /** The body. */
    public Body object() {
        if (body == null) {
            throw ApiException.bad("the body is missing: it must be a JSON object");
        }
        return new Body("", body);
    }
}
