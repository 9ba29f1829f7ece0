package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.support.login.AdminToken;

class ApiGateTest {
    private static final String TOKEN = "a-rather-long-secret";

    /** The headers of the next request, and its addresses under the names of their getters. */
    private final Map<String, String> request = new HashMap<>(Map.of(
            "getMethod", "GET", "getLocalAddr", "127.0.0.1", "getRemoteAddr", "127.0.0.1", "Host", "localhost:6060"));

    @TempDir
    Path data;

    private Tokens tokens;
    private NodeToken nodeToken;
    private ApiGate gate;
    private boolean allowsAnonymous;

    @BeforeEach
    void open() {
        tokens = new Tokens(data.resolve("tokens"), "", () -> 1000);
        nodeToken = new NodeToken(data);
        gate = new ApiGate(nodeToken, tokens, () -> allowsAnonymous, headers -> Optional.empty(), () -> {}, () -> true);
    }

    private int status() throws IOException {
        try {
            gate.check((HttpServletRequest) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {HttpServletRequest.class},
                    (proxy, method, arguments) ->
                            request.get(arguments == null ? method.getName() : (String) arguments[0])));
            return 200;
        } catch (ApiException e) {
            return e.status();
        }
    }

    private int statusWith(String token) throws IOException {
        request.put("Authorization", "Bearer " + token);
        return status();
    }

    @Test
    void theGeneratedTokenIsValidBesideAConfiguredOneUntilItsFileIsDeleted() throws IOException {
        String generated = AdminToken.read(data).orElseThrow();
        assertThat(status()).isEqualTo(401);
        assertThat(statusWith("")).isEqualTo(401);
        assertThat(statusWith(generated)).isEqualTo(200);
        tokens.configure(TOKEN);
        assertThat(statusWith(generated)).isEqualTo(200);
        assertThat(statusWith(TOKEN)).isEqualTo(200);

        Files.delete(data.resolve(AdminToken.FILE));
        nodeToken.refresh();

        assertThat(statusWith(generated)).isEqualTo(401);
        assertThat(statusWith(AdminToken.read(data).orElseThrow())).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "getLocalAddr, 192.0.2.1",
        "getRemoteAddr, 192.0.2.7",
        "X-Forwarded-For, 127.0.0.1",
        "Host, rebinding.example:6060",
        "Origin, http://localhost:8080",
        "Sec-Fetch-Site, cross-site"
    })
    void anonymousAccessIsOnlyForLocalRequests(String name, String value) throws IOException {
        allowsAnonymous = true;
        assertThat(status()).isEqualTo(200);

        request.put(name, value);

        assertThat(status()).isEqualTo(401);
    }

    @Test
    void aConfiguredOrNamedTokenEndsAnonymousAccess() throws IOException {
        allowsAnonymous = true;
        tokens.configure(TOKEN);
        assertThat(status()).isEqualTo(401);
        tokens.configure("");
        assertThat(status()).isEqualTo(200);

        tokens.add(tokens.issue("prometheus", Scope.READ, 0).token());

        assertThat(status()).isEqualTo(401);
    }

    @Test
    void aShortTokenThatAnEarlierReleaseHasStoredAdmitsNobody() throws IOException {
        allowsAnonymous = true;
        tokens.replaceMain("short");
        open();

        assertThat(statusWith("short")).isEqualTo(401);
        assertThat(tokens.isMainWeak()).isTrue();

        tokens.replaceMain(TOKEN);
        assertThat(statusWith(TOKEN)).isEqualTo(200);
        assertThat(tokens.isMainWeak()).isFalse();
    }
}
