package org.rmqtt.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.rmqtt.api.config.InvalidSettingException;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Placeholder;
import org.rmqtt.api.security.support.Template;

/** How one of the two requests is made. Immutable. */
final class RequestForm {
    /** A {@code %} inside a longer header value is text, as in an API key. */
    private static final Pattern PLACEHOLDER_IN_HEADER = Pattern.compile("\\$\\{[\\w.]+}|(?:^| )%[A-Za-z]$");

    /** The HTTP client sets these; RMQTT's own file has one of them. */
    private static final List<String> OF_THE_CLIENT =
            List.of("connection", "content-length", "expect", "host", "upgrade");

    private static final String CONTENT_TYPE = "content-type";

    private final URI url;
    private final String method;
    private final Template.Place place;
    private final boolean isJson;
    private final HttpRequest.Builder common;
    private final Map<String, Template> parameters = new TreeMap<>();

    /** Reads the keys of a table; an {@link IllegalArgumentException} says what is wrong, and quotes no value. */
    RequestForm(String table, String address, String method, Map<String, Object> properties) {
        this.method = method.toUpperCase(Locale.ROOT);
        place = table.equals("http_acl_req") ? Template.Place.AUTHORIZATION : Template.Place.AUTHENTICATION;
        try {
            url = HttpCalls.url(address.replaceFirst("#.*", ""));
            common = HttpRequest.newBuilder(url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    table + ".url must be an http or https URL with a host name or address", e);
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        if (url.getUserInfo() != null) {
            headers.put(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(url.getUserInfo().getBytes(UTF_8)));
        }
        below("http_headers.", properties, (name, value) -> headers.put(name, constant(value)));
        below(table + ".headers.", properties, (name, value) -> headers.put(name, constant(value)));
        below(table + ".params.", properties, (name, value) -> parameters.put(name, Template.parse(value, place)));
        OF_THE_CLIENT.forEach(headers::remove);
        isJson = headers.getOrDefault(CONTENT_TYPE, "").toLowerCase(Locale.ROOT).contains("application/json");
        if (!isJson) {
            headers.put(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        headers.forEach((name, value) -> {
            try {
                common.header(name, value);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the header " + name + " contains characters that are invalid in HTTP", e);
            }
        });
    }

    /** The request of a table; empty if it has no URL. */
    static Optional<RequestForm> of(String table, String url, String method, Map<String, Object> properties) {
        if (url.isBlank() && properties.keySet().stream().anyMatch(key -> key.startsWith(table + ".params."))) {
            throw new IllegalArgumentException(table + ".params requires " + table + ".url");
        }
        return url.isBlank() ? Optional.empty() : Optional.of(new RequestForm(table, url, method, properties));
    }

    private static void below(String prefix, Map<String, Object> properties, BiConsumer<String, String> taker) {
        properties.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                try {
                    taker.accept(key.substring(prefix.length()), value.toString());
                } catch (IllegalArgumentException e) {
                    throw new InvalidSettingException(key, key + ": " + e.getMessage());
                }
            }
        });
    }

    private static String constant(String header) {
        if (PLACEHOLDER_IN_HEADER.matcher(header).find()) {
            throw new IllegalArgumentException("a header cannot contain a placeholder; send the value in params");
        }
        return header;
    }

    /** Whether the service gets the user name. */
    boolean sendsUsername() {
        return parameters.values().stream().anyMatch(template -> template.uses(Placeholder.USERNAME));
    }

    /** A missing value is sent as an empty string, and a list with commas between its items. */
    private String valueOf(String placeholder, ClientInfo client, Map<Placeholder, String> more) {
        String value = place == Template.Place.AUTHORIZATION
                ? Template.verifiedValueOf(placeholder, client)
                : Template.valueOf(placeholder, client);
        if (value != null) {
            return value;
        }
        List<String> list = Template.listOf(placeholder, client);
        return list != null ? String.join(",", list) : more.getOrDefault(Placeholder.of(placeholder), "");
    }

    /** The request about a client. {@code more} has the values that belong to this request, such as the password. */
    HttpRequest about(ClientInfo client, Map<Placeholder, String> more) {
        JsonObject json = new JsonObject();
        StringJoiner form = new StringJoiner("&");
        parameters.forEach((name, template) -> {
            String value = template.fill(placeholder -> valueOf(placeholder, client, more));
            json.addProperty(name, value);
            form.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8));
        });
        return method.equals("GET")
                ? common.copy()
                        .uri(URI.create(url + (url.getRawQuery() == null ? "?" : "&") + form))
                        .build()
                : common.copy()
                        .method(method, HttpRequest.BodyPublishers.ofString(isJson ? json.toString() : form.toString()))
                        .build();
    }

    /** Without what may be secret. */
    @Override
    public String toString() {
        return url.getScheme() + "://" + HostAlias.reveal(url.getHost())
                + (url.getPort() < 0 ? "" : ":" + url.getPort()) + url.getRawPath();
    }
}
