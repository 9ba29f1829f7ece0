package org.rmqtt.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.Settings;

class KeyRingTest {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger status = new AtomicInteger(200);
    private HttpServer server;
    private String origin;

    @BeforeEach
    void start() throws IOException, JoseException {
        byte[] keys = new JsonWebKeySet(EcJwkGenerator.generateJwk(EllipticCurves.P256))
                .toJson()
                .getBytes(UTF_8);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(status.get(), keys.length);
                exchange.getResponseBody().write(keys);
            }
        });
        server.start();
        origin = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        thread.shutdownNow();
    }

    private KeyRing loaded(String path, KeyRing previous) {
        JwtConfig config = new Settings("pid").as(JwtConfig.class, Map.of("jwks", origin + path));
        KeyRing ring = KeyRing.of(config, name -> null, thread);
        ring.start(previous, () -> {});
        ring.renew().toCompletableFuture().join();
        return ring;
    }

    @Test
    void anEditDuringAnOutageKeepsTheKeysOfTheSameUrl() {
        KeyRing first = loaded("/keys", null);
        status.set(503);

        assertThat(loaded("/keys", first).keys()).hasSize(1);
        assertThat(loaded("/other", first).keys()).isEmpty();
    }

    @Test
    void anOutageIsReportedWithoutSecretsUntilItEnds() {
        status.set(503);
        KeyRing ring = loaded("/keys?key=hidden", null);
        assertThat(ring.trouble()).contains(origin, "HTTP status 503").doesNotContain("hidden");

        status.set(200);
        ring.renew().toCompletableFuture().join();

        assertThat(ring.trouble()).isEmpty();
    }
}
