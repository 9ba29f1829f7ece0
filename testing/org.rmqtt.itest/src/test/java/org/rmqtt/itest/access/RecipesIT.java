package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.BANNED;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;

/** The recipes of docs/guides/authentication.md, as they stand there but for addresses and folders. */
@Tag("long")
class RecipesIT {
    private static final Pattern FILE =
            Pattern.compile("```toml\n# (?:plugins/)?([\\w-]+)\\.toml\n(.*?)```", Pattern.DOTALL);

    private static final Pattern REPLACEMENT = Pattern.compile("replace `rmqtt-auth-file` by `([\\w-]+)`");

    @TempDir
    Path directory;

    private final int tlsPort = Ports.free();

    /** Each of the texts stands in the place of the one before it. */
    private BrokerProcess cook(String title, String... replacements) throws IOException {
        String printed = Files.readString(BrokerProcess.root().resolve("docs/guides/authentication.md"))
                .split("\n## " + title + "\n")[1]
                .split("\n##")[0]
                .replace("/etc/rmqtt", directory.toString());
        String recipe = printed;
        for (int i = 0; i < replacements.length; i += 2) {
            assertThat(recipe).contains(replacements[i]);
            recipe = recipe.replace(replacements[i], replacements[i + 1]);
        }
        String authenticator = REPLACEMENT
                .matcher(recipe)
                .results()
                .map(found -> "'" + found.group(1) + "'")
                .findFirst()
                .orElse(recipe.contains("Remove `rmqtt-auth-file`") ? "" : "'rmqtt-auth-file'");
        // what rmqttd init sets
        BrokerProcess.Builder builder = BrokerProcess.in(directory)
                .key("plugins.default_startups", "[" + authenticator + "]")
                .key("listener.tcp.external.allow_anonymous", "false")
                .key("listener.tls.external.addr", "'127.0.0.1:" + tlsPort + "'")
                .key("listener.defaults.session_takeover", "'refuse'");
        FILE.matcher(recipe).results().forEach(file -> {
            if (file.group(1).equals("rmqtt")) {
                file.group(2).lines().map(line -> line.split(" = ", 2)).forEach(key -> builder.key(key[0], key[1]));
            } else {
                builder.plugin(file.group(1), file.group(2));
            }
        });
        return builder.start();
    }

    @Test
    void aHome() throws Exception {
        int local = BrokerProcess.freePort();
        try (BrokerProcess broker = cook("A home", "11883", Integer.toString(local))) {
            broker.command("right", "passwd", "config/passwd", "ada");
            broker.awaitLine(line -> line.contains("passwd: 1 users"));
            assertThat(List.of(
                            code(broker, "ada", "right"),
                            code(broker, "ada", "wrong"),
                            code(broker, null, null),
                            code(local, Peer.of(5, "script"))))
                    .containsExactly(0, BAD_CREDENTIALS, NOT_AUTHORIZED, 0);
            until("who guesses is banned", () -> code(broker, "ada", "guess") == BANNED);
        }
    }

    @Test
    void aPlant() throws Exception {
        Certificates.AUTHORITY.files(directory);
        try (BrokerProcess broker = cook("A plant with certificates")) {
            // the common name of that certificate is localhost
            String publish = "mosquitto_pub -d -V 5 -q 1 -m on -u control-room -h 127.0.0.1 --cafile authority.pem -p "
                    + tlsPort;
            String shown = publish + " --cert node.pem --key node.key";
            assertThat(Tools.run(directory, "sh", "-c", shown + " -t plant/localhost/state/x"))
                    .contains("PUBACK (Mid: 1, RC:16)");
            assertThat(Tools.run(directory, "sh", "-c", shown + " -t plant/press/state/x || true"))
                    .doesNotContain("PUBACK");
            assertThat(Tools.run(directory, "sh", "-c", publish + " -t plant/x || true"))
                    .doesNotContain("CONNACK");
            broker.awaitLine(line -> line.contains("is not authorized to publish to plant/press/state/x"));
        }
    }

    @Test
    @Tag("soak")
    void anIdentityProvider() throws Exception {
        try (IdentityServer server = new IdentityServer();
                BrokerProcess broker =
                        cook("Tokens of an identity provider", "https://login.example.com", server.url())) {
            String token =
                    server.token("RS256", "first", 600, "'iss': '" + server.url() + "', 'aud': 'mqtt', 'sub': 'ada'");
            assertThat(List.of(code(broker, "ada", token), code(broker, "eve", token), code(broker, null, null)))
                    .containsExactly(0, NOT_AUTHORIZED, NOT_AUTHORIZED);
        }
    }

    @Test
    @Tag("soak")
    void aService() throws Exception {
        String[] files = Certificates.AUTHORITY.files(directory).stream()
                .map(quoted -> quoted.replace("\"", ""))
                .toArray(String[]::new);
        try (IdentityServer server = new IdentityServer(files);
                BrokerProcess broker = cook("A service of your own", "https://login.example.com", server.url());
                Peer ada = connect(broker, "a", "ada", "right")) {
            assertThat(ada.subscribe(Props.none(), 1, "allow/60000/a", "deny//a", "ignore//a"))
                    .containsExactly(1, NOT_AUTHORIZED, NOT_AUTHORIZED);
            assertThat(code(broker, "ada", "wrong")).isEqualTo(BAD_CREDENTIALS);
            broker.secure(
                    "rmqtt-auth-http",
                    Files.readString(broker.config().resolveSibling("plugins/rmqtt-auth-http.toml"))
                            .replaceFirst("tls.ca .*", "http_retry.times = 0"));
            assertThat(code(broker, "ada", "right"))
                    .as("its authority is not trusted")
                    .isEqualTo(UNAVAILABLE);
        }
    }

    @Test
    @Tag("soak")
    void tenants() throws Exception {
        try (IdentityServer server = new IdentityServer();
                BrokerProcess broker = cook("A prefix per customer", "https://login.example.com", server.url());
                Peer acme = connect(
                        broker,
                        "a",
                        "",
                        server.token("ES256", "first", 600, issued(server) + "'sub': 'a', 'tenant': 'acme'"));
                Peer sly = connect(
                        broker,
                        "b",
                        "",
                        server.token("ES256", "first", 600, issued(server) + "'sub': 'b', 'tenant': '+'"))) {
            assertThat(acme.subscribe(Props.none(), 0, "acme/#", "other/#", "#"))
                    .containsExactly(0, NOT_AUTHORIZED, NOT_AUTHORIZED);
            assertThat(sly.subscribe(Props.none(), 0, "acme/#", "+/#")).containsOnly(NOT_AUTHORIZED);

            // a second's worth passes at once; a slow machine only takes longer
            long begin = System.nanoTime();
            for (int i = 0; i < 210; i++) {
                acme.publish("acme/t", 0, "m" + i);
            }
            for (int i = 0; i < 210; i++) {
                assertThat(acme.take().text()).isEqualTo("m" + i);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofSeconds(1));
        }
    }

    private static String issued(IdentityServer server) {
        return "'iss': '" + server.url() + "', 'aud': 'mqtt', ";
    }
}
