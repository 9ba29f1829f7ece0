package org.rmqtt.itest.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.Await;

/** The cookies and headers of one browser, whose requests a balancer may send to any node. */
public final class Visitor {
    private static final HttpClient PLAIN = HttpClient.newHttpClient();

    private final HttpClient http;
    private final Map<String, String> cookies = new ConcurrentHashMap<>();

    public Visitor() {
        this(PLAIN);
    }

    public Visitor(HttpClient http) {
        this.http = http;
    }

    public static String url(BrokerProcess node) {
        return "http://127.0.0.1:" + node.httpPort();
    }

    /** Somebody who has the cookies as they are now. */
    public Visitor copy() {
        Visitor copy = new Visitor(http);
        copy.cookies.putAll(cookies);
        return copy;
    }

    public Map<String, String> cookies() {
        return Map.copyOf(cookies);
    }

    /** Sends a JSON body unless it is empty. The headers are names and values in turn. */
    public HttpResponse<String> send(String method, String url, Map<String, ?> body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Await.TIMEOUT)
                .header("Content-Type", "application/json")
                .header(
                        "Cookie",
                        cookies.entrySet().stream().map(Object::toString).collect(Collectors.joining("; ")))
                .method(method, HttpRequest.BodyPublishers.ofString(body.isEmpty() ? "" : new Gson().toJson(body)));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        for (String cookie : response.headers().allValues("Set-Cookie")) {
            String[] parts = cookie.split("[=;]", 3);
            cookies.compute(parts[0], (name, old) -> cookie.contains("Max-Age=0") ? null : parts[1]);
        }
        return response;
    }

    public HttpResponse<String> get(String url, String... headers) throws IOException, InterruptedException {
        return send("GET", url, Map.of(), headers);
    }

    /** Requires status 200, and returns the body. */
    public String call(String method, String url, Map<String, ?> body, String... headers)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, url, body, headers);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    public Visitor signIn(String server, String name, String password) throws IOException, InterruptedException {
        call("POST", server + "/login", Map.of("name", name, "password", password));
        return this;
    }

    /** The name and scope with which a node admits this visitor, or the status of its refusal. */
    public String identity(String server) throws IOException, InterruptedException {
        HttpResponse<String> own = get(server + "/api/v1/tokens/own");
        return own.statusCode() == 200
                ? field(own.body(), "name") + ": " + field(own.body(), "scope")
                : String.valueOf(own.statusCode());
    }

    static String field(String json, String name) {
        return JsonParser.parseString(json).getAsJsonObject().get(name).getAsString();
    }

    public static void awaitSingleSignOn(String server) {
        Await.until(
                server + " offers single sign-on",
                () -> new Visitor().get(server + "/login").body().contains("\"sso\":true"));
    }

    /** Begins a single sign-on behind a balancer that terminates TLS. */
    public HttpResponse<String> begin(String server) throws IOException, InterruptedException {
        return send(
                "POST",
                server + "/login/sso",
                Map.of(),
                "Origin",
                "https://mqtt.example",
                "Sec-Fetch-Site",
                "same-origin");
    }

    /** Begins one, and returns the path and query that the provider sends the browser back to. */
    public String authorize(String server, SmallProvider provider) throws IOException, InterruptedException {
        HttpResponse<String> begun = begin(server);
        assertThat(begun.statusCode()).as(begun.body()).isEqualTo(200);
        String callback = provider.authorize(URI.create(field(begun.body(), "url")));
        assertThat(callback).startsWith("https://mqtt.example/login/callback?");
        return callback.substring("https://mqtt.example".length());
    }
}
