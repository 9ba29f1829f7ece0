package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.EXPIRED;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.itest.access.Logins.json;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.Gson;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** {@code rmqtt-auth-http} against a service that is written in Python. */
@Tag("long")
class AuthHttpIT {

    private static BrokerProcess broker;
    private IdentityServer server;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerPool.broker()
                .key("listener.tcp.external.allow_anonymous", "false")
                .plugin("rmqtt-auth-http", "")
                .plugin("rmqtt-http-api", "")
                .borrow();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void serve() throws IOException {
        server = new IdentityServer();
    }

    @AfterEach
    void end() {
        server.close();
    }

    private void settings(String... more) throws IOException {
        broker.secure("rmqtt-auth-http", String.join("\n", more) + """

   http_headers.User-Agent = "RMQTT/0.15.0"
   http_headers.Connection = "keep-alive"
   http_retry.interval = "1ms"
   disconnect_if_pub_rejected = false
   http_auth_req.url = "URL/mqtt/auth?realm=r"
   http_auth_req.params = { clientid = "%c", username = "%u", password = "%P", from = "%a/%r" }
   http_acl_req.url = "URL/mqtt/acl"
   http_acl_req.params = { access = "%A", topic = "%t" }
   """.replace("URL", server.url()));
    }

    @ParameterizedTest
    @CsvSource({"GET,text/plain", "POST,application/x-www-form-urlencoded", "PUT,application/json"})
    void whatClientsWriteStaysTextAndTheConnectionIsUsedAgain(String method, String type) throws Exception {
        settings(
                "http_auth_req.method = '" + method + "'", "http_auth_req.headers = { content-type = '" + type + "' }");
        String user = "%P&password=right \"ä\"";
        assertThat(code(broker, user, "wrong")).isEqualTo(BAD_CREDENTIALS);
        Map<?, ?> seen = new Gson().fromJson(server.ask("last", ""), Map.class);
        assertThat(Stream.of("username", "password", "from", "method", "agent")
                        .map(name -> seen.get(name).toString()))
                .containsExactly(user, "wrong", "127.0.0.1/5", method, "RMQTT/0.15.0");
        assertThat(code(broker, "ada", "right")).isZero();
        assertThat(new Gson().fromJson(server.ask("last", ""), Map.class).get("port"))
                .isEqualTo(seen.get("port"));
    }

    @Test
    void onlyAllowAllows() throws Exception {
        settings("http_timeout = '2s'");
        for (String user : List.of("page", "redirected", "huge", "broken", "stalled")) {
            assertThat(code(broker, user, "s3cret")).as(user).isEqualTo(UNAVAILABLE);
        }
        for (String lie : List.of(
                "{}",
                "{'result': true}",
                "['allow']",
                "'Allowed'",
                "{'result': 'allow', 'expire_at': 'soon'}",
                "{'result': 'allow', 'acl': [{'topic': 'a'}]}")) {
            assertThat(code(broker, "echo", json(lie))).as(lie).isEqualTo(UNAVAILABLE);
        }
        assertThat(code(broker, "unknown", "")).as("status 404").isEqualTo(BAD_CREDENTIALS);
        assertThat(code(broker, "echo", json("'ignore'"))).isEqualTo(BAD_CREDENTIALS);
        assertThat(code(broker, "flaky", "right")).isZero();
        assertThat(List.of(server.count("flaky"), server.count("broken"), server.count("page")))
                .containsExactly(3, 4, 1);
        assertThat(broker.output()).doesNotContain("s3cret");
        settings("deny_if_error = false");
        assertThat(code(broker, "page", "")).isEqualTo(NOT_AUTHORIZED);
        assertThat(code(broker, "unknown", "")).isEqualTo(BAD_CREDENTIALS);
        assertThat(code(broker, "echo", json("{'result': 'allow', 'acl': 5}")))
                .as("an invalid list is not left to the next plug-in")
                .isEqualTo(UNAVAILABLE);
    }

    @Test
    void answersHoldAsLongAsTheySay() throws Exception {
        settings();
        try (Peer peer = connect(broker, "cached", "ada", "right")) {
            for (int i = 0; i < 3; i++) {
                assertThat(peer.publish("allow/-1/a", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
                assertThat(peer.publish("allow//a", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
                assertThat(peer.publish("deny/3600000/a", 1, "")).isEqualTo(NOT_AUTHORIZED);
                assertThat(peer.subscribe("allow/-1/b", 1)).isOne();
            }
            assertThat(List.of(
                            server.count("2allow/-1/a"),
                            server.count("2allow//a"),
                            server.count("2deny/3600000/a"),
                            server.count("1allow/-1/b")))
                    .containsExactly(1, 3, 1, 1);
            until(
                    "it is asked again",
                    () -> peer.publish("allow/100/a", 1, "") == NOBODY_SUBSCRIBES && server.count("2allow/100/a") > 1);
        }
    }

    @Test
    void anAnswerMayBringRulesAnEndAndAllRights() throws Exception {
        settings();
        try (Peer root = connect(broker, "a", "root", "true");
                Peer plain = connect(broker, "b", "root", "false");
                Peer listed = connect(
                        broker,
                        "c",
                        "echo",
                        json(
                                "{'result': 'allow', 'acl': [{'permission': 'allow', 'action': 'subscribe', 'topic': 'deny//${clientid}'}]}"));
                Peer mortal = connect(
                        broker,
                        "d",
                        "echo",
                        json("{'result': 'allow', 'expire_at': "
                                + (Instant.now().getEpochSecond() + 4) + "}"))) {
            assertThat(List.of(
                            root.subscribe("deny//c", 1),
                            plain.subscribe("deny//c", 1),
                            listed.subscribe("deny//c", 1)))
                    .containsExactly(1, NOT_AUTHORIZED, 1);
            assertThat(listed.subscribe("allow//c", 1))
                    .as("the list ends in deny")
                    .isEqualTo(NOT_AUTHORIZED);
            assertThat(mortal.closedWith()).isEqualTo(EXPIRED);
        }
    }

    @Test
    void aServiceThatDiesCostsNoSubscriptionAndNoAcknowledgedMessage() throws Exception {
        settings();
        try (Peer reader = connect(broker, "reader", "ada", "right");
                Peer old = Peer.of(4, "old").credentials("ada", "right").connect(broker.port())) {
            reader.subscribe("allow//d", 1);
            assertThat(code(broker, "fatal", "")).isEqualTo(UNAVAILABLE);
            int mark = broker.mark();
            settings("circuit_breaker.failures = 2", "circuit_breaker.pause = '200ms'");
            broker.awaitLine(mark, line -> line.contains("/mqtt/acl failed: the "));
            old.sendPublish(2, "allow//d", 1, Props.none(), "not acknowledged");
            assertThat(old.raw().expectClosed()).isEqualTo(-1);
            server.close();
            server.start();
            until("it is asked again", () -> reader.publish("allow//d", 1, "back") != NOT_AUTHORIZED);
            assertThat(reader.take().text()).isEqualTo("back");
        }
    }

    @Test
    void theBreakerSparesAServiceThatDoesNotAnswer() throws Exception {
        settings("http_timeout = '200ms'", "circuit_breaker.failures = 1", "circuit_breaker.pause = '1h'");
        assertThat(List.of(code(broker, "stalled", ""), code(broker, "ada", "right")))
                .containsOnly(UNAVAILABLE);
        assertThat(server.count("ada")).isZero();
        new Api(broker).await("/alarms", answer -> answer.text().contains("/mqtt/auth: timeout"));
    }

    @Test
    void sendsNoRequestForClientsThatHaveLeft() throws Exception {
        settings("concurrency_limit = 1", "http_timeout = '1m'");
        try (Peer first = Peer.of(5, "first").credentials("held", "right").dial(broker.port())) {
            until("the slot is taken", () -> server.count("held") == 1);
            Peer leaving = Peer.of(5, "leaving").credentials("left", "right").dial(broker.port());
            awaitOpenRequests(2);
            leaving.raw().close();
            awaitOpenRequests(1);
            server.ask("release", "");
            first.raw().expectConnAck(0);
            assertThat(code(broker, "ada", "right")).isZero();
            assertThat(server.count("left")).isZero();
        }
    }

    private static void awaitOpenRequests(int count) {
        Pattern gauge = Pattern.compile("\"auth\\.http\\.open(\\.count)?\": ?" + count + "\\b");
        new Api(broker).await("/stats", answer -> gauge.matcher(answer.text()).find());
    }

    @Test
    void loginsThatWaitAreBoundedAndHoldNobodyElse() throws Exception {
        settings("concurrency_limit = 8", "http_timeout = '1m'");
        try (Peer other = connect(broker, "other", "ada", "right")) {
            List<Peer> storm = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                storm.add(Peer.of(5, "storm" + i).credentials("held", "right").dial(broker.port()));
            }
            until("all slots but the reserve are taken", () -> server.count("held") >= 7);
            assertThat(code(broker, "ada", "right")).isZero();
            assertThat(other.publish("allow//s", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
            assertThat(server.count("held")).isEqualTo(7);
            server.ask("release", "");
            for (Peer each : storm) {
                each.raw().expectConnAck(0);
                each.close();
            }
        }
    }
}
