package org.rmqtt.itest.login;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.rmqtt.itest.fixture.Certificates;

/** Terminates TLS, and sends each request to the next node. It replaces the {@code Host} header, and adds none of its own. It also serves the nodes below {@link #PREFIX}. */
final class Balancer implements AutoCloseable {
    static final String PREFIX = "/site/broker";

    private static final String HOP_BY_HOP = "(?i)host|connection|content-length|transfer-encoding|date";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpsServer server = httpsServer();
    private final AtomicInteger turn = new AtomicInteger();

    Balancer(List<String> nodes) throws Exception {
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                forward(exchange, nodes.get(turn.getAndIncrement() % nodes.size()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    /** Its certificate is from {@link Certificates#AUTHORITY}. */
    static HttpsServer httpsServer() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(Certificates.AUTHORITY.server().toKeyManagerFactory().getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return server;
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    private void forward(HttpExchange exchange, String node) throws IOException, InterruptedException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(node + exchange.getRequestURI().toString().replaceFirst("^" + PREFIX, "")))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!name.matches(HOP_BY_HOP)) {
                values.forEach(value -> request.header(name, value));
            }
        });
        HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        response.headers().map().forEach((name, values) -> {
            if (!name.matches(HOP_BY_HOP)) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        exchange.sendResponseHeaders(response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
        exchange.getResponseBody().write(response.body());
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
