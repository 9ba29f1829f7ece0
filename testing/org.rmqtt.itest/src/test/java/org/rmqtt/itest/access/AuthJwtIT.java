package org.rmqtt.itest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.EXPIRED;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** {@code rmqtt-auth-jwt} with tokens of PyJWT. */
@Tag("long")
class AuthJwtIT {
    private static final String PLUGIN = "rmqtt-auth-jwt";
    private static final int HOUR = 3600;

    private static BrokerProcess broker;
    private static IdentityServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new IdentityServer();
        broker = BrokerPool.broker()
                .key("log.trace_clients", "['probe']")
                .key("log.level", "'debug'")
                .plugin(PLUGIN, "hmac_secret = 'first'")
                .plugin("rmqtt-http-api", "")
                .plugin(
                        "rmqtt-acl",
                        "rules = [['allow', {user = 'ada', password = 'a.b.c'}], ['allow', {user = 'admin'}], ['deny', 'all', 'pubsub', ['closed']], ['allow', 'all']]")
                .borrow();
    }

    @Test
    void aChangeThatLeavesNoKeyIsRefusedAndAnEditAppliesWhenItsFileArrives() throws Exception {
        broker.secure(PLUGIN, "hmac_secret = '" + "s".repeat(32) + "'");
        Api api = new Api(broker);
        for (String change :
                List.of("{\"hmac_secret\": null}", "{\"jwks\": \"late.json\", \"allow_any_audience\": true}")) {
            assertThat(api.call("PUT", "/plugins/1/" + PLUGIN + "/config", change)
                            .status())
                    .as(change)
                    .isEqualTo(400);
        }

        int mark = broker.mark();
        broker.plugin(PLUGIN, "jwks = 'late.json'\nallow_any_audience = true\n");
        broker.awaitLine(mark, line -> line.contains("change rejected") && line.contains("late.json: file not found"));
        Files.writeString(broker.config().resolveSibling("late.json"), server.ask("jwks", ""));
        broker.awaitLine(mark, line -> line.contains("Applied the settings of " + PLUGIN));
    }

    @AfterAll
    static void stop() {
        server.close();
        broker.close();
        assertThat(broker.output()).doesNotContain("eyJ");
    }

    private static int login(String token) throws IOException {
        return code(broker, "ada", token);
    }

    @Test
    void secretsOfAnyLengthChangeWhileItRuns() throws Exception {
        broker.secure(PLUGIN, "hmac_secret = 'short'");
        for (String algorithm : List.of("HS256", "HS384", "HS512")) {
            assertThat(login(server.token(algorithm, "short", HOUR, ""))).isZero();
        }
        assertThat(login(server.token("none", "", HOUR, ""))).isEqualTo(NOT_AUTHORIZED);
        broker.secure(PLUGIN, "hmac_secret = 'b3RoZXI='\nhmac_base64 = true\nfrom = 'username'");
        assertThat(code(broker, server.token("HS256", "short", HOUR, ""), null)).isEqualTo(NOT_AUTHORIZED);
        assertThat(code(broker, server.token("HS256", "other", HOUR, "'sub': 'grace'"), null))
                .isZero();
        broker.awaitLine(line -> line.contains("ClientConnected") && line.contains("username=grace"));
        assertThat(broker.output()).doesNotContain("username=(a token)");
    }

    @Test
    void aPasswordGoesToTheNextAndANameIsNotTakenOnTrust() throws Exception {
        broker.secure(PLUGIN, "hmac_secret = 'next'");
        assertThat(List.of(login("a.b.c"), login("wrong"), code(broker, "admin", ""), code(broker, null, null)))
                .containsExactly(0, NOT_AUTHORIZED, NOT_AUTHORIZED, 0);
    }

    /** [MQTT3-3.1.2-22] does not apply while the plug-in runs. The listener allows anonymous clients. */
    @Test
    void anMqtt3ClientSendsItsTokenWithoutAUserName() throws Exception {
        broker.secure(PLUGIN, "hmac_secret = 'v3'");
        List<Integer> codes = new ArrayList<>();
        for (String password :
                List.of(server.token("HS256", "v3", HOUR, ""), server.token("HS256", "other", HOUR, ""), "no token")) {
            codes.add(code(broker.port(), Peer.of(4, "probe").credentials(null, password)));
        }
        assertThat(codes).containsExactly(0, 5, 5);
    }

    @Test
    void aKeySetHasEveryAlgorithmAndIsReadAgainForANewKey() throws Exception {
        List<String> tokens = new ArrayList<>();
        for (String algorithm :
                List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA")) {
            tokens.add(server.token(algorithm, algorithm.startsWith("E") ? algorithm : "rsa", HOUR, ""));
        }
        broker.secure(PLUGIN, "jwks = '" + server.url() + "/jwks.json'\nallow_any_audience = true");
        for (String token : tokens) {
            assertThat(login(token)).as(token).isZero();
        }
        assertThat(login(server.token("ES256", "newer", HOUR, ""))).isZero();
        assertThat(login(server.token("ES256", "foreign", HOUR, ""))).isEqualTo(NOT_AUTHORIZED);
        Files.writeString(broker.config().resolveSibling("keys.json"), server.ask("jwks", ""), StandardCharsets.UTF_16);
        broker.secure(PLUGIN, "jwks = 'keys.json'\nallow_any_audience = true");
        assertThat(login(tokens.get(0))).isZero();
    }

    @Test
    void aPublicKeyIsReadAgainAndIsNoSecret() throws Exception {
        String rsa = server.token("RS256", "rsa", HOUR, "");
        List<String> others =
                List.of(server.token("ES384", "ES384", HOUR, ""), server.token("EdDSA", "EdDSA", HOUR, ""));
        Path file = Files.writeString(
                broker.config().resolveSibling("key.pem"), server.ask("pem", "{'key': 'rsa', 'form': 'PKCS1'}"));
        broker.secure(PLUGIN, "encrypt = 'public-key'\npublic_key = 'key.pem'");
        assertThat(login(rsa)).isZero();

        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(
                Base64.getMimeDecoder()
                        .decode(server.ask("pem", "{'key': 'rsa'}").replaceAll("-----.*-----", "")),
                "HmacSHA256"));
        String unsigned = server.token("HS256", "any", HOUR, "").replaceFirst("\\.[^.]*$", "");
        assertThat(login(unsigned + "."
                        + Base64.getUrlEncoder()
                                .withoutPadding()
                                .encodeToString(mac.doFinal(unsigned.getBytes(UTF_8)))))
                .isEqualTo(NOT_AUTHORIZED);

        Files.writeString(file, server.ask("pem", "{'key': 'ES384'}") + server.ask("pem", "{'key': 'EdDSA'}"));
        broker.awaitLine(line -> line.contains("key.pem: 2 keys"));
        Files.delete(file);
        new Api(broker)
                .await(
                        "/alarms",
                        answer -> answer.object().get("now").toString().contains("key.pem: file not found"));
        broker.awaitLine(line -> line.contains("key.pem: file not found; the previous keys remain"));
        assertThat(List.of(login(rsa), login(others.get(0)), login(others.get(1))))
                .containsExactly(NOT_AUTHORIZED, 0, 0);
    }

    @Test
    void claimsAreWhatIsExpected() throws Exception {
        broker.secure(
                PLUGIN,
                "hmac_secret = 'k'\ndisconnect_if_expiry = false\nvalidate_claims = { exp = true, nbf = true, aud = ['a', 'b'], who = '${username} at ${ipaddr}' }");
        String right = "'aud': ['b', 'c'], 'who': 'ada at 127.0.0.1'";
        assertThat(login(server.token("HS256", "k", -1, right)))
                .as("within the leeway")
                .isZero();
        for (String wrong : List.of(
                server.token("HS256", "k", -HOUR, right),
                server.ask("token", "{'alg': 'HS256', 'key': 'k', 'claims': {" + right + "}}"),
                server.token("HS256", "k", HOUR, right + ", 'nbf': 99999999999"),
                server.token("HS256", "k", HOUR, right.replace("'b'", "'d'")),
                server.token("HS256", "k", HOUR, right.replace("ada", "eve")),
                server.token("HS256", "k", HOUR, right + ", 'acl': [5]"))) {
            assertThat(login(wrong)).as(wrong).isEqualTo(NOT_AUTHORIZED);
        }
    }

    @Test
    void aTokenBringsRulesAndEndsASilentConnection() throws Exception {
        broker.secure(PLUGIN, "hmac_secret = 'k'\ndisconnect_if_pub_rejected = false");
        String list =
                "'acl': [{'permission': 'allow', 'action': 'publish', 'topic': 'up/${clientid}', 'qos': [0, 1], 'retain': false}, {'permission': 'deny', 'action': 'all', 'topic': 'up/#'}]";
        try (Peer listed = connect(broker, "one", "bob", server.token("HS256", "k", HOUR, list));
                Peer root = connect(broker, "root", null, server.token("HS256", "k", HOUR, "'superuser': true"));
                Peer silent = connect(broker, "silent", "bob", server.token("HS256", "k", 4, ""))) {
            assertThat(listed.publish("up/one", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
            assertThat(List.of(
                            listed.publish("up/one", 2, ""),
                            listed.retain("up/one", 1, ""),
                            listed.publish("up/two", 1, ""),
                            listed.subscribe("+/one", 1),
                            listed.subscribe("closed", 1)))
                    .containsOnly(NOT_AUTHORIZED);
            assertThat(root.subscribe("closed", 1)).isOne();
            assertThat(silent.closedWith()).isEqualTo(EXPIRED);
            broker.secure(PLUGIN, "hmac_secret = 'other'");
            until("its key has gone", () -> root.subscribe("closed", 1) == NOT_AUTHORIZED);
            listed.ping();
        }
        assertThat(login(server.token("HS256", "other", -1, ""))).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void claimsMayBeNestedListsNumbersBooleansAndScopes() throws Exception {
        broker.secure(
                PLUGIN,
                "hmac_secret = 'n'\nvalidate_claims = { realm_access.roles = 'mqtt', level = 3, verified = true, scope = 'iot' }");
        String right =
                "'realm_access': {'roles': ['user', 'mqtt']}, 'level': 3, 'verified': true, 'scope': 'openid iot'";

        assertThat(login(server.token("HS256", "n", HOUR, right))).isZero();
        for (List<String> change :
                List.of(List.of("mqtt", "web"), List.of("3", "4"), List.of("true", "false"), List.of("iot", "riot"))) {
            assertThat(login(server.token("HS256", "n", HOUR, right.replace(change.get(0), change.get(1)))))
                    .as(change.get(1))
                    .isEqualTo(NOT_AUTHORIZED);
        }
    }
}
