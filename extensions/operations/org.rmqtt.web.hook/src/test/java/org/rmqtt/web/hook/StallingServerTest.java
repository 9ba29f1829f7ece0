package org.rmqtt.web.hook;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.event.BrokerEvent;

/** A server that answers with a header and then with nothing. */
class StallingServerTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
    private final AtomicBoolean stalls = new AtomicBoolean(true);
    private HttpServer server;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::take);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        threads.shutdownNow();
    }

    /** The first answer promises a body that never comes. */
    private void take(HttpExchange exchange) throws IOException {
        bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (stalls.getAndSet(false)) {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().flush();
        } else {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        }
    }

    private String next() throws InterruptedException {
        return bodies.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void theEventIsToldAgainAndTheLaneGoesOn() throws Exception {
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
        HookSettings settings = new HookSettings(
                List.of(new HookRule(HookEvent.SESSION_TERMINATED, "ended", List.of(url), List.of())),
                10,
                1,
                1,
                1,
                Duration.ofSeconds(1),
                Duration.ofSeconds(30),
                1,
                "",
                HookSettings.DurableLimits.NONE);
        try (EventDispatcher hooks = new EventDispatcher(1, Path.of(""), settings, ModelRuntime.noQueues())) {
            hooks.onEvent(new BrokerEvent.SessionTerminated("first", null, "expired", 0));
            hooks.onEvent(new BrokerEvent.SessionTerminated("second", null, "expired", 0));

            int tries = 0;
            String body = next();
            while (body.contains("first")) {
                tries++;
                body = next();
            }
            assertThat(body).contains("second");
            assertThat(tries).as("a slow machine may need more").isGreaterThanOrEqualTo(2);
            assertThat(hooks.figures().counters().get("webhook.retries")).isGreaterThanOrEqualTo(tries - 1);
        }
    }
}
