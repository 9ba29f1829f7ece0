package org.rmqtt.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linux has all of 127/8 on its loopback interface, and ignores a SYN while a listener's backlog is full. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
class SeveralAddressesTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final HttpClient client =
            HttpCalls.client().followRedirects(HttpClient.Redirect.NORMAL).build();
    private final List<Closeable> opened = new ArrayList<>();
    private final HttpServer server;
    private final int port;
    private final InetSocketAddress first;

    SeveralAddressesTest() throws IOException {
        server = serve(new InetSocketAddress("127.0.0.2", 0));
        port = server.getAddress().getPort();
        first = new InetSocketAddress("127.0.0.3", port);
    }

    @AfterEach
    void close() throws IOException {
        for (Closeable each : opened) {
            each.close();
        }
    }

    /** It answers with its address, the Host header and the path. */
    private HttpServer serve(InetSocketAddress address) throws IOException {
        HttpServer http = HttpServer.create(address, 0);
        http.createContext("/", exchange -> {
            byte[] body = (address.getHostString() + " "
                            + exchange.getRequestHeaders().getFirst("Host") + " " + exchange.getRequestURI())
                    .getBytes(US_ASCII);
            exchange.getResponseHeaders().set("Location", "/new");
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/old") ? 302 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
        opened.add(() -> http.stop(0));
        return http;
    }

    private void silence(InetSocketAddress address) throws IOException {
        opened.add(new ServerSocket(address.getPort(), 1, address.getAddress()));
        opened.add(SocketChannel.open(address));
        opened.add(SocketChannel.open(address));
    }

    private HttpResponse<String> get(String host, String path, InetSocketAddress... addresses) throws Exception {
        CompletableFuture<HttpResponse<String>> response = new CompletableFuture<>();
        new HttpCall<>(client, HttpResponse.BodyHandlers.ofString(), LONG, (name, any) -> List.of(addresses), response)
                .start(HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + path))
                        .build());
        return response.get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedOrSilentFirstAddressIsPassedOver(boolean isSilent) throws Exception {
        if (isSilent) {
            silence(first);
        }
        try (SocketChannel channel = HostConnector.connect(List.of(first, server.getAddress()), LONG)) {
            assertThat(channel.getRemoteAddress()).isEqualTo(server.getAddress());
        }
        HttpResponse<String> response = get("two.invalid", "/a?b=%20", first, server.getAddress());
        assertThat(response.body()).isEqualTo("127.0.0.2 two.invalid:" + port + " /a?b=%20");
        assertThat(response.request().uri()).hasHost("two.invalid");
    }

    @Test
    void aConnectFailsIfNoAddressAccepts() throws IOException {
        InetSocketAddress second = new InetSocketAddress("127.0.0.4", port);
        assertThatThrownBy(() -> HostConnector.connect(List.of(first, second), LONG))
                .isInstanceOf(ConnectException.class);
        silence(second);
        assertThatThrownBy(() -> HostConnector.connect(List.of(first, second), Duration.ofMillis(50)))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void aRequestMovesOnWhenItsAddressRefusesIt() throws Exception {
        InetSocketAddress third = new InetSocketAddress("127.0.0.4", port);
        assertThat(get("three.invalid", "/", first, server.getAddress(), third).body())
                .startsWith("127.0.0.2");
        server.stop(0);
        serve(third);
        assertThat(get("three.invalid", "/", first, server.getAddress(), third).body())
                .startsWith("127.0.0.4");
    }

    @Test
    void aRedirectIsFollowedByName() throws Exception {
        assertThat(get("moved.invalid", "/old", first, server.getAddress()).body())
                .isEqualTo("127.0.0.2 moved.invalid:" + port + " /new");
    }

    @Test
    void theAddressFamiliesTakeTurns() throws IOException {
        List<InetAddress> all = new ArrayList<>();
        for (String address : List.of("127.0.0.1", "127.0.0.2", "::1")) {
            all.add(InetAddress.getByName(address));
        }
        assertThat(HostConnector.interleave(all)).containsExactly(all.get(0), all.get(2), all.get(1));
    }

    @Test
    void tlsVerifiesTheNameAndNotTheAddress() throws Exception {
        SSLContext context = new NamedTlsContext(SSLContext.getDefault(), "two.invalid");
        assertThat(context.createSSLEngine("127.0.0.2", port).getPeerHost()).isEqualTo("two.invalid");
    }
}
