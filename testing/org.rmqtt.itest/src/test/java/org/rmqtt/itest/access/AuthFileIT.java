package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** {@code rmqtt-auth-file} with files that the programs of others have written. */
@Tag("long")
class AuthFileIT {
    @TempDir
    Path directory;

    @Test
    void everyKindOfHashWorksAndEditsActOnWhoIsConnected() throws Exception {
        Path config = directory.resolve("config");
        Tools.run(config, "sh", "-ec", """
   secret=$(printf 'p\\303\\244ss w:rd')
   mosquitto_passwd -c -b passwd pbkdf2 "$secret"
   mosquitto_passwd -H sha512 -b passwd sha512 "$secret"
   for kind in B m s 2 5 p; do htpasswd -b -$kind passwd $kind "$secret"; done
   for kind in i d id; do echo "$kind:$(printf %s "$secret" | argon2 somesalt -$kind -p 2 -e)" >> passwd; done
   """);
        String secret = "päss w:rd";
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("plugins.default_startups", "['rmqtt-auth-file']")
                .start()) {
            for (String user : "pbkdf2 sha512 B m s 2 5 i d id".split(" ")) {
                assertThat(List.of(
                                code(broker, user, "wrong"),
                                code(broker, user, secret),
                                code(broker, user, secret),
                                code(broker, user, ""),
                                code(broker, user, null)))
                        .as(user)
                        .containsExactly(BAD_CREDENTIALS, 0, 0, BAD_CREDENTIALS, BAD_CREDENTIALS);
            }
            assertThat(List.of(code(broker, "p", secret), code(broker, "stranger", secret), code(broker, null, null)))
                    .containsExactly(BAD_CREDENTIALS, BAD_CREDENTIALS, 0);
            assertThat(broker.output())
                    .contains("passwd:8: invalid line ignored")
                    .doesNotContain("ss w");

            connectRulesApplyToItsUsers(broker, secret);

            try (Peer removed = connect(broker, "a", "B", secret);
                    Peer changed = connect(broker, "b", "m", secret);
                    Peer stays = connect(broker, "c", "s", secret)) {
                assertThat(broker.command("", "passwd", "--delete", "config/passwd", "B"))
                        .contains("Removed user B");
                assertThat(removed.closedWith()).isEqualTo(NOT_AUTHORIZED);
                assertThat(broker.command("new", "passwd", "config/passwd", "m"))
                        .contains("Changed the password of m");
                assertThat(changed.closedWith()).isEqualTo(NOT_AUTHORIZED);
                assertThat(List.of(code(broker, "m", secret), code(broker, "m", "new")))
                        .containsExactly(BAD_CREDENTIALS, 0);
                assertThat(Tools.run(config, "htpasswd", "-v", "-b", "passwd", "m", "new"))
                        .contains("correct");
                Files.delete(config.resolve("passwd"));
                broker.awaitLine(line -> line.contains("the previous users remain in effect"));
                stays.ping();
            }
        }
    }

    @Test
    void whatIsInEffectButNotPersistedSucceedsWithTheNodesError() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("plugins.default_startups", "['rmqtt-auth-file', 'rmqtt-http-api']")
                .start()) {
            Api open = new Api(broker);
            open.await("/bans", answer -> answer.status() == 200);
            open.call("PUT", "/users", "{\"username\": \"pump\", \"password\": \"pw\"}");
            // a directory in the place of the temporary file makes each write fail
            for (String file : List.of("config/passwd", "data/config/users", "data/bans", "data/http-api-tokens")) {
                Files.createDirectories(directory.resolve(file + ".new/occupied"));
            }
            Api secured = new Api(broker, "Authorization", "Bearer hush-main-api-token");

            assertThat(List.of(
                            open.call("DELETE", "/users?username=pump", null),
                            open.post("/bans", "{\"kind\": \"username\", \"value\": \"eve\", \"duration\": \"1h\"}"),
                            open.call(
                                    "PUT",
                                    "/plugins/all/rmqtt-http-api/config",
                                    "{\"http_bearer_token\": \"hush-main-api-token\"}")))
                    .allSatisfy(AuthFileIT::assertNotPersisted);
            assertThat(code(broker, "pump", "pw")).isEqualTo(BAD_CREDENTIALS);
            assertThat(secured.get("/bans").status()).isEqualTo(200);

            assertNotPersisted(
                    secured.call("PUT", "/plugins/1/rmqtt-http-api/config", "{\"http_bearer_token\": null}"));
            assertThat(secured.get("/bans").status()).isEqualTo(401);
            assertThat(open.get("/bans").text()).contains("eve");
        }
    }

    private static void assertNotPersisted(Api.Answer answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).contains("\"node_id\":1,\"error\"", "in effect", "persisted");
    }

    private static void connectRulesApplyToItsUsers(BrokerProcess broker, String secret) throws Exception {
        String rules = "disconnect_if_pub_rejected = false\nrules = [%s, ['deny', 'all']]";
        broker.secure(
                "rmqtt-acl",
                rules.formatted(
                        "['allow', {user = 's', superuser = true}, 'connect'], ['allow', {ipaddr = '127.0.0.0/8'}, 'connect']"));
        assertThat(List.of(code(broker, "stranger", secret), code(broker, "s", "wrong")))
                .containsOnly(BAD_CREDENTIALS);
        broker.awaitLine(line -> line.contains("was refused") && line.contains("rmqttd user add NAME"));
        try (Peer root = connect(broker, "root", "s", secret);
                Peer user = connect(broker, "user", "m", secret)) {
            assertThat(List.of(root.subscribe("t", 1), user.subscribe("t", 1))).containsExactly(1, NOT_AUTHORIZED);
            broker.secure("rmqtt-acl", rules.formatted("['deny', {user = {prefix = 'm'}}, 'connect']"));
            assertThat(user.closedWith()).isEqualTo(NOT_AUTHORIZED);
            assertThat(code(broker, "m", secret)).isEqualTo(NOT_AUTHORIZED);
            Await.until("the user is no superuser", () -> root.publish("other", 1, "") == NOT_AUTHORIZED);
        }
        broker.secure("rmqtt-acl", "rules = [['allow', 'all']]");
    }
}
