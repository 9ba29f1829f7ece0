package org.rmqtt.api.http;

import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;

/**
 * Sends requests whose host is a {@link HostAlias}. The connection goes to the host's address; its name goes into the Host header and
 * into the TLS server name, where {@link org.rmqtt.api.tls.ClientTls} checks it against the certificate.
 */
final class AliasedRequests {
    private static final String ALLOWED_HEADERS = "jdk.httpclient.allowRestrictedHeaders";
    private static final int MAX_NAMES = 64;

    /** The TLS server name is a setting of the client, so each name has a client of its own. Guarded by itself. */
    private static final Map<HttpClient, Map<String, HttpClient>> NAMED = new WeakHashMap<>();

    private AliasedRequests() {}

    /** The JDK reads the property when its first client is created. */
    static void allowHostHeader() {
        System.getProperties().putIfAbsent(ALLOWED_HEADERS, "host");
    }

    static <T> CompletableFuture<HttpResponse<T>> send(
            HttpClient client, HttpRequest request, HttpResponse.BodyHandler<T> body) throws UnknownHostException {
        URI url = request.uri();
        String name = HostAlias.reveal(url.getHost());
        String port = url.getPort() < 0 ? "" : ":" + url.getPort();
        String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        HttpRequest direct = HttpRequest.newBuilder(request, (header, value) -> true)
                .uri(URI.create(url.getScheme() + "://" + HostAlias.resolve(name) + port + url.getRawPath() + query))
                .setHeader("Host", name + port)
                .build();
        return (url.getScheme().equalsIgnoreCase("https") ? named(client, name) : client).sendAsync(direct, body);
    }

    private static HttpClient named(HttpClient client, String name) {
        synchronized (NAMED) {
            Map<String, HttpClient> clients = NAMED.computeIfAbsent(client, any -> new HashMap<>());
            if (clients.size() >= MAX_NAMES && !clients.containsKey(name)) {
                clients.clear();
            }
            return clients.computeIfAbsent(name, any -> {
                SSLParameters parameters = client.sslParameters();
                parameters.setServerNames(List.of(HostAlias.serverName(name)));
                HttpClient.Builder builder =
                        HttpCalls.client().sslContext(client.sslContext()).sslParameters(parameters);
                client.executor().ifPresent(builder::executor);
                client.connectTimeout().ifPresent(builder::connectTimeout);
                return builder.build();
            });
        }
    }
}
