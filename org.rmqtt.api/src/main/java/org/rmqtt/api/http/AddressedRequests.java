package org.rmqtt.api.http;

import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/**
 * Sends a request to a given address of its host, which the JDK's client cannot. The host's name goes into the Host header and into
 * the TLS server name, and the certificate is verified against it. Redirects are not followed.
 */
final class AddressedRequests {
    private static final int MAX_NAMES = 64;

    /** The TLS server name is a setting of the client, so each name has a client of its own. Guarded by itself. */
    private static final Map<HttpClient, Map<String, HttpClient>> NAMED = new WeakHashMap<>();

    private AddressedRequests() {}

    /** False in a program that used the JDK's client before {@link HttpCalls} could allow the Host header. */
    static boolean isSupported() {
        try {
            HttpRequest.newBuilder().header("Host", "example");
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static <T> CompletableFuture<HttpResponse<T>> send(
            HttpClient client,
            HttpRequest request,
            InetAddress address,
            ProxySelector proxy,
            HttpResponse.BodyHandler<T> body) {
        URI url = request.uri();
        String name = HostAlias.reveal(url.getHost());
        String port = url.getPort() < 0 ? "" : ":" + url.getPort();
        String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        HttpRequest.Builder direct = HttpRequest.newBuilder(request, (header, value) -> true)
                .uri(URI.create(
                        url.getScheme() + "://" + HostAlias.literal(address) + port + url.getRawPath() + query));
        if (request.headers().firstValue("Host").isEmpty()) {
            direct.header("Host", name + port);
        }
        return named(client, name, proxy).sendAsync(direct.build(), body);
    }

    private static HttpClient named(HttpClient client, String name, ProxySelector proxy) {
        synchronized (NAMED) {
            Map<String, HttpClient> clients = NAMED.computeIfAbsent(client, any -> new HashMap<>());
            if (clients.size() >= MAX_NAMES && !clients.containsKey(name)) {
                clients.clear();
            }
            return clients.computeIfAbsent(name, any -> {
                SSLParameters parameters = client.sslParameters();
                parameters.setServerNames(List.of(HostAlias.serverName(name)));
                HttpClient.Builder builder = HttpCalls.client()
                        .sslContext(new NamedTlsContext(client.sslContext(), name))
                        .sslParameters(parameters)
                        .proxy(proxy);
                client.executor().ifPresent(builder::executor);
                client.connectTimeout().ifPresent(builder::connectTimeout);
                client.authenticator().ifPresent(builder::authenticator);
                return builder.build();
            });
        }
    }

    /** A response with the request that has the host's name, against which relative links are resolved. */
    record NamedResponse<T>(HttpRequest request, HttpResponse<T> response) implements HttpResponse<T> {
        @Override
        public URI uri() {
            return request.uri();
        }

        @Override
        public int statusCode() {
            return response.statusCode();
        }

        @Override
        public Optional<HttpResponse<T>> previousResponse() {
            return response.previousResponse();
        }

        @Override
        public HttpHeaders headers() {
            return response.headers();
        }

        @Override
        public T body() {
            return response.body();
        }

        @Override
        public Optional<SSLSession> sslSession() {
            return response.sslSession();
        }

        @Override
        public HttpClient.Version version() {
            return response.version();
        }
    }
}
