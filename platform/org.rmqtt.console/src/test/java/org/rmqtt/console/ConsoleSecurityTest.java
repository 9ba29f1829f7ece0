package org.rmqtt.console;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.BundleContext;
import org.rmqtt.support.login.SignInLimit;

class ConsoleSecurityTest {
    private static final String KEPT = "rmqtt_kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk";

    /** The last argument of each method of the response that was called. */
    private final Map<String, Object> response = new HashMap<>();

    private Path file;
    private String address = "192.0.2.1";

    @BeforeEach
    void keepAPassword(@TempDir Path data) throws IOException {
        file = data.resolve("admin-token");
        Files.writeString(file, KEPT + "\n");
    }

    private static <T> T stub(Class<T> type, BiFunction<String, Object[], Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.apply(method.getName(), arguments)));
    }

    private ConsoleSecurity start() throws IOException {
        return new ConsoleSecurity(
                stub(
                        BundleContext.class,
                        (method, arguments) -> file.getParent().toString()),
                Map.of());
    }

    private static String basic(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private Object ask(ConsoleSecurity security, String header) {
        return security.authenticate(
                stub(HttpServletRequest.class, (method, arguments) -> switch (method) {
                    case "getHeader" -> header;
                    case "getMethod" -> "GET";
                    case "getRemoteAddr" -> address;
                    default -> null;
                }),
                stub(
                        HttpServletResponse.class,
                        (method, arguments) -> method.equals("getWriter")
                                ? new PrintWriter(Writer.nullWriter())
                                : response.put(method, arguments[arguments.length - 1])));
    }

    @Test
    void theNodesTokenIsThePassword() throws IOException {
        assertThat(ask(start(), basic("admin:" + KEPT).replace("Basic", "bAsIc")))
                .isEqualTo("admin");
        assertThat(response).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin:admin", "admin:", "admin", ":" + KEPT, "Admin:" + KEPT, "admin:" + KEPT + " "})
    void otherCredentialsAreRefusedAlsoAfterTheRightOnes(String credentials) throws IOException {
        ConsoleSecurity security = start();
        ask(security, basic("admin:" + KEPT));

        assertThat(ask(security, basic(credentials))).isNull();
        assertThat(response).containsEntry("setStatus", 401);
    }

    @Test
    void failuresAreLimitedByAddressWithoutTheHttpApi() throws IOException {
        ConsoleSecurity security = start();
        for (int attempt = 0; attempt < SignInLimit.FAILURES_PER_NAME; attempt++) {
            assertThat(ask(security, basic("admin:" + KEPT))).isEqualTo("admin");
            assertThat(ask(security, basic("admin:wrong"))).isNull();
            assertThat(response).containsEntry("setStatus", 401);
        }

        assertThat(ask(security, basic("admin:" + KEPT))).isNull();
        assertThat(response).containsEntry("setStatus", 429);
        address = "192.0.2.2";
        assertThat(ask(security, basic("admin:" + KEPT))).isEqualTo("admin");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "Basic", "Basic ", "Basic ***", "Bearer abc"})
    void whoShowsNoCredentialsIsAskedForThem(String header) throws IOException {
        assertThat(ask(start(), header)).isNull();
        assertThat(response)
                .containsEntry("setStatus", 401)
                .containsEntry("setHeader", "Basic realm=\"RMQTT\", charset=\"UTF-8\"");
    }

    @Test
    void aConfiguredPasswordTakesThePlaceOfTheKeptOneWhileItIsSet() throws IOException {
        ConsoleSecurity security = start();
        security.modified(Map.of("user", "ops", "password", "gehéim:1"));
        assertThat(ask(security, basic("ops:gehéim:1"))).isEqualTo("ops");
        assertThat(ask(security, basic("ops:" + KEPT))).isNull();

        security.modified(Map.of());

        assertThat(ask(security, basic("admin:gehéim:1"))).isNull();
        assertThat(ask(security, basic("admin:" + KEPT))).isEqualTo("admin");
    }

    @Test
    void theFirstStartMakesAPasswordAndTheNextOneKeepsIt() throws IOException {
        Files.delete(file);
        assertThat(ask(start(), basic("admin:"))).isNull();
        String made = Files.readString(file);

        start();

        assertThat(ask(start(), basic("admin:" + made.strip()))).isEqualTo("admin");
        assertThat(file).hasContent(made);
    }

    @Test
    void aDamagedFileAdmitsNobody() throws IOException {
        ConsoleSecurity security = start();

        Files.writeString(file, "\n");

        assertThat(ask(security, basic("admin:"))).isNull();
    }
}
