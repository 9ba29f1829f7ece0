package org.rmqtt.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.Bans;
import org.rmqtt.api.operation.AuditLog;

/** The way from a socket through Gogo to a command, with those for bans. */
class ShellServerTest {
    private static final String END = "\u0004";
    private static final String ERRORS = "\u0015";

    private final ThreadIOImpl streams = new ThreadIOImpl();
    private final CommandProcessorImpl gogo = new CommandProcessorImpl(streams);
    private final List<Ban> bans = new CopyOnWriteArrayList<>();
    private ShellServer server;

    @TempDir
    Path data;

    private final class ListedBans implements Bans {
        @Override
        public List<Ban> all() {
            return bans;
        }

        @Override
        public CompletionStage<Void> add(Ban ban) {
            bans.add(ban);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Boolean> lift(Ban.Kind kind, String value) {
            return CompletableFuture.completedFuture(
                    bans.removeIf(ban -> ban.kind() == kind && ban.value().equals(value)));
        }
    }

    private static <T> T stub(Class<T> type, BiFunction<String, Object[], Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.apply(method.getName(), arguments)));
    }

    private BundleContext context() {
        return stub(BundleContext.class, (method, arguments) -> switch (method) {
            case "getProperty" -> data.toString();
            case "getBundles" -> new Bundle[0];
            case "getServiceReference" ->
                arguments[0] == AuditLog.class ? null : stub(ServiceReference.class, (any, its) -> null);
            case "getService" -> gogo;
            case "ungetService" -> true;
            default -> throw new UnsupportedOperationException(method);
        });
    }

    @BeforeEach
    void begin() throws IOException {
        streams.start();
        BanCommands commands = new BanCommands(new ListedBans());
        List.of("bans", "ban", "unban").forEach(name -> gogo.addCommand("rmqtt", commands, name));
        server = new ShellServer(context(), Map.of());
    }

    @AfterEach
    void end() throws IOException {
        server.deactivate();
        gogo.stop();
        streams.stop();
    }

    private String token() throws IOException {
        return Files.readAllLines(data.resolve("shell")).get(1);
    }

    /** All that is answered to some lines. */
    private String say(String... lines) throws IOException {
        int port = Integer.parseInt(Files.readAllLines(data.resolve("shell")).get(0));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).replace("\r", "");
        }
    }

    @Test
    void eachCommandGetsItsAnswerAndStatus() throws IOException {
        assertThat(say(token(), "ban clientid eve forever too loud", "bans --json", "unban clientid eve"))
                .isEqualTo("banned forever\n" + END + "0"
                        + "[{\"kind\":\"clientid\",\"value\":\"eve\",\"lasts\":\"forever\",\"reason\":\"too loud\"}]\n"
                        + END + "0"
                        + "lifted\n" + END + "0");
        assertThat(bans).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "unban clientid nobody | 1 | ban not found",
                "ban colour red 1h | 2 | invalid ban type",
                "ban clientid eve soon | 2 | soon",
                "unban clientid | 2 | invalid arguments for this command",
                "frobnicate | 2 | frobnicate"
            })
    void whatFailsEndsWithOneAndWhatIsWrittenWronglyWithTwo(String line, int status, String why) throws IOException {
        assertThat(say(token(), line)).startsWith(ERRORS).contains(why).endsWith(END + status);
        assertThat(bans).isEmpty();
    }

    @Test
    void anOptionInsideQuotesBelongsToTheArgument() throws IOException {
        assertThat(say(token(), "--json ban clientid 'a --json' forever"))
                .isEqualTo("{\"result\":\"banned forever\"}\n" + END + "0");
        assertThat(bans).extracting(Ban::value).containsExactly("a --json");
    }

    @Test
    void nothingIsDoneWithoutTheToken() throws IOException {
        assertThat(say(token().substring(1), "ban clientid eve forever")).isEmpty();
        assertThat(bans).isEmpty();
    }

    @Test
    void theTokenOfAnEarlierRunOpensNothing() throws IOException {
        String earlier = token();
        server.deactivate();
        assertThat(data.resolve("shell")).doesNotExist();
        server = new ShellServer(context(), Map.of());

        assertThat(say(earlier, "bans")).isEmpty();
        assertThat(say(token(), "bans")).endsWith(END + "0");
    }

    @Test
    void aShellThatIsOffRemovesTheFileThatACrashHasLeft() throws IOException {
        server.deactivate();
        Files.writeString(data.resolve("shell"), "1\nold\n");

        server = new ShellServer(context(), Map.of("enable", "off"));

        assertThat(data.resolve("shell")).doesNotExist();
    }
}
