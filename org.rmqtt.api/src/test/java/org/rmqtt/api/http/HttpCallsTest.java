package org.rmqtt.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against a server of plain sockets, which can stop wherever it likes. */
class HttpCallsTest {
    private static final String HEADER = "HTTP/1.1 200 OK\r\nContent-Length: ";
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(3);
    private final HttpClient client = HttpCalls.client().build();
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        executor.shutdownNow();
    }

    private CompletableFuture<HttpResponse<byte[]>> call(Duration timeout, int bodyMaxBytes) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort()))
                .build();
        return HttpCalls.send(client, request, timeout, bodyMaxBytes, executor);
    }

    private Socket accept(String answer) throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout((int) LONG.toMillis());
        InputStream in = socket.getInputStream();
        String request = "";
        while (!request.endsWith("\r\n\r\n")) {
            request += (char) in.read();
        }
        socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static void assertClosed(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    @Test
    void givesStatusAndBody() throws Exception {
        CompletableFuture<HttpResponse<byte[]>> answer = call(LONG, 5);
        try (Socket socket = accept(HEADER + "5\r\n\r\nhel")) {
            socket.getOutputStream().write(new byte[] {'l', 'o'});
            assertThat(answer.get().statusCode()).isEqualTo(200);
            assertThat(answer.get().body()).asString().isEqualTo("hello");
        }
    }

    @Test
    void aServerThatStallsAfterTheHeaderIsLeft() throws Exception {
        CompletableFuture<HttpResponse<byte[]>> answer = call(SHORT, 100);
        try (Socket socket = accept(HEADER + "5\r\n\r\n")) {
            assertThatThrownBy(answer::get)
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(HttpTimeoutException.class)
                    .hasMessage("timeout: no complete response within 300 ms");
            assertClosed(socket);
        }
    }

    @Test
    void aServerThatDripsIsLeft() throws Exception {
        CompletableFuture<HttpResponse<byte[]>> answer = call(SHORT, 1_000_000);
        try (Socket socket = accept(HEADER + "1000000\r\n\r\n")) {
            OutputStream out = socket.getOutputStream();
            executor.scheduleWithFixedDelay(() -> drip(out), 0, 10, TimeUnit.MILLISECONDS);
            assertThatThrownBy(answer::get).cause().isInstanceOf(HttpTimeoutException.class);
            assertClosed(socket);
        }
    }

    private static void drip(OutputStream out) {
        try {
            out.write('x');
        } catch (IOException e) {
            throw new IllegalStateException("that was the last one", e);
        }
    }

    @Test
    void aLongBodyIsCut() throws Exception {
        CompletableFuture<HttpResponse<byte[]>> answer = call(LONG, 3);
        try (Socket socket = accept(HEADER + "1000000\r\n\r\nhello")) {
            assertThat(answer.get().body()).asString().isEqualTo("hel");
            assertClosed(socket);
        }
    }

    @Test
    void cancellingClosesTheConnection() throws Exception {
        CompletableFuture<HttpResponse<byte[]>> answer = call(LONG, 100);
        try (Socket socket = accept(HEADER + "5\r\n\r\nhel")) {
            answer.cancel(true);
            assertClosed(socket);
        }
    }

    @Test
    void aServerThatIsNotThereIsAPlainFailure() throws IOException {
        server.close();
        assertThatThrownBy(call(LONG, 100)::get).cause().isInstanceOf(IOException.class);
    }
}
