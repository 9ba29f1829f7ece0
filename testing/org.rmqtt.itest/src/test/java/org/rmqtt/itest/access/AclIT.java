package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.itest.access.Logins.json;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** {@code rmqtt-acl}, and what a change of rules does to who is connected. */
class AclIT {

    private static BrokerProcess broker;
    private static Api api;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerPool.broker()
                .key("log.trace_clients", "['traced']")
                .key("listener.tcp.external.session_takeover", "'any'")
                .plugin("rmqtt-http-api", "")
                .borrow();
        api = new Api(broker);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static void rules(String rules) throws IOException {
        broker.secure("rmqtt-acl", "disconnect_if_pub_rejected = false\nrules = [\n" + rules + ",\n['allow', 'all']]");
    }

    private static void awaitSubscriptions(String client, int count) throws Exception {
        api.await(
                "/subscriptions?clientid=" + client,
                answer -> answer.json().getAsJsonArray().size() == count);
    }

    @Test
    void aDenyHoldsAgainstWiderFiltersAndNamesItself() throws Exception {
        broker.secure(
                "rmqtt-acl",
                "rules = [['deny', {ipaddr = '127.0.0.0/8'}, 'pubsub', ['secret/x'], {name = 'vault'}], ['allow', 'all']]");
        try (Peer peer = connect(broker, "traced", null, null)) {
            assertThat(peer.subscribe(Props.none(), 1, "secret/x", "secret/+", "+/#", "$share/g/+/x"))
                    .containsOnly(NOT_AUTHORIZED);
            assertThat(peer.subscribe("secret/y/#", 1)).isOne();
            assertThat(api.post("/acl/check", json("{'clientid': 'traced', 'action': 'subscribe', 'topic': '#'}"))
                            .text())
                    .isEqualTo(json(
                            "{'allowed':false,'reason':'rule 1 of rmqtt-acl (vault)','session':true,'node_id':1}"));
            assertThat(api.post(
                                    "/acl/check",
                                    json(
                                            "{'clientid': 'traced', 'ipaddr': '10.0.0.1', 'action': 'publish', 'topic': 'secret/x'}"))
                            .text())
                    .contains("\"allowed\":true", "rule 2");
            peer.publish("secret/x", 0, "no");
            assertThat(peer.closedWith()).isEqualTo(NOT_AUTHORIZED);
        }
        broker.awaitLine(
                line -> line.contains("is not authorized to publish to secret/x: rule 1 of rmqtt-acl (vault)"));
        broker.awaitLine(line -> line.contains("AccessDenied") && line.contains("(vault)"));
    }

    @Test
    void aChangeEndsSubscriptionsWillsAndKeptVerdicts() throws Exception {
        rules("['deny', 'all', 'publish', ['other']]");
        try (Peer reader = connect(broker, "reader", null, null);
                Peer writer =
                        Peer.of(5, "writer").will("c/stays", "will", 1, false).connect(broker.port())) {
            reader.subscribe(Props.none(), 1, "c/ends", "c/stays", "c/last");
            writer.publish("c/stays", 1, "one");
            assertThat(reader.take().text()).isEqualTo("one");
            rules("['deny', 'all', 'subscribe', ['c/ends']], ['deny', {clientid = 'writer'}, 'publish', ['c/stays']]");
            awaitSubscriptions("reader", 2);
            assertThat(writer.publish("c/stays", 1, "two")).isEqualTo(NOT_AUTHORIZED);
            assertThat(writer.publish("c/ends", 1, "three")).isEqualTo(NOBODY_SUBSCRIBES);
            writer.disconnect(4, Props.none());
            try (Peer again = connect(broker, "writer", null, null)) {
                again.publish("c/last", 1, "last");
            }
            assertThat(reader.take().text()).isEqualTo("last");
        }
    }

    @Test
    void aSuperuserIsOneNoMoreAndWhoMayNotConnectGoes() throws Exception {
        rules(
                "['allow', {user = 'root', password = 'pw', superuser = true, protocol = 5}, 'connect'], ['deny', 'all', 'pubsub', ['s/#']]");
        try (Peer root = connect(broker, "root", "root", "pw")) {
            assertThat(root.subscribe("s/#", 1)).isOne();
            rules("['allow', {user = 'root', password = 'pw'}, 'connect'], ['deny', 'all', 'pubsub', ['s/#']]");
            awaitSubscriptions("root", 0);
            assertThat(root.publish("s/1", 1, "")).isEqualTo(NOT_AUTHORIZED);
            rules("['deny', {user = 'root'}]");
            assertThat(root.closedWith()).isEqualTo(NOT_AUTHORIZED);
        }
    }

    @Test
    void aClaimedNameGetsNoRightsAndNobodyForgesSystemTopics() throws Exception {
        rules(
                "['allow', {user = 'ada', password = 'pw'}, 'connect'], ['allow', {user = {re = '^(ada|bob)$'}}, 'subscribe', ['own']],"
                        + "['deny', 'all', 'subscribe', ['own']], ['deny', 'all', 'publish', ['$SYS/#']]");
        try (Peer ada = connect(broker, "verified", "ada", "pw");
                Peer bob = connect(broker, "claimed", "bob", "pw")) {
            assertThat(List.of(ada.subscribe("own", 1), bob.subscribe("own", 1)))
                    .containsExactly(1, NOT_AUTHORIZED);
            assertThat(List.of(ada.publish("ordinary", 1, ""), ada.publish("$SYS/forged", 1, "")))
                    .containsExactly(NOBODY_SUBSCRIBES, NOT_AUTHORIZED);
        }
        assertThat(code(broker, "ada", "wrong")).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void whoTakesUpASessionGetsOnlyWhatItMayRead() throws Exception {
        rules("['deny', {user = 'eve'}, 'subscribe', ['mail/ada']]");
        try (Peer writer = connect(broker, "postman", null, null)) {
            try (Peer ada = Peer.of(5, "box").resume().credentials("ada", "").connect(broker.port())) {
                ada.subscribe(Props.none(), 1, "mail/#", "mail/all");
                writer.publish("mail/ada", 1, "under way");
                ada.receive();
                ada.disconnect();
            }
            writer.publish("mail/ada", 1, "queued");
            writer.publish("mail/all", 1, "for all");
        }
        try (Peer eve = Peer.of(5, "box").resume().credentials("eve", "").connect(broker.port())) {
            assertThat(eve.take().text()).isEqualTo("for all");
            awaitSubscriptions("box", 1);
        }
    }

    @Test
    void anotherMemberGetsWhatASharedSubscriptionHasQueued() throws Exception {
        rules("['deny', 'all', 'publish', ['nothing']]");
        try (Peer other = connect(broker, "colleague", null, null)) {
            try (Peer first = Peer.of(5, "fired").resume().connect(broker.port())) {
                first.subscribe("$share/g/jobs", 1);
                other.publish("jobs", 1, "job");
                first.receive();
            }
            other.subscribe("$share/g/jobs", 1);
            rules("['deny', {clientid = 'fired'}, 'subscribe', ['jobs']]");
            try (Peer first = Peer.of(5, "fired").resume().connect(broker.port())) {
                assertThat(other.take().text()).isEqualTo("job");
                first.expectNothing();
            }
        }
    }

    @Test
    void mistakesAreSaidWithTheirLine() throws Exception {
        rules("['deny', {user = 'ada'}]");
        broker.plugin("rmqtt-acl", "rules = [\n['deny', {usr = 'ada'}],\n['allow', 'all']]\n");
        broker.awaitLine(line -> line.contains("rmqtt-acl.toml:2: rule 1: unknown key usr; expected one of"));
        assertThat(code(broker, "ada", "")).isEqualTo(NOT_AUTHORIZED);
        broker.plugin("rmqtt-acl", "rules = [\n['allow', 'all'],\n\n['deny', 'all', 'publish', ['a/#/b']]]\n");
        broker.awaitLine(line -> line.contains("rmqtt-acl.toml:4: rule 2: 'a/#/b' is not a valid topic filter"));
        assertThat(code(broker, "ada", "")).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void rulesThatComeThroughTheApiKeepTheirHiddenPasswords() throws Exception {
        rules("['allow', {user = 'bob', password = 'hu\"nter2'}], ['deny', {user = 'bob'}]");
        JsonArray shown = api.get("/acl").object().getAsJsonArray("rules");
        assertThat(shown.toString()).doesNotContain("nter2");
        assertThat(api.call("PUT", "/acl", "{\"rules\": " + shown.toString().replace("bob", "eve") + "}")
                        .status())
                .isEqualTo(400);
        assertThat(api.call("PUT", "/acl", "{\"rules\": [\"['deny', {clientid = 5}]\"]}")
                        .text())
                .contains("clientid must be a quoted string");
        shown.remove(2);
        int mark = broker.mark();
        assertThat(api.call("PUT", "/acl", "{\"rules\": " + shown + "}").status())
                .isEqualTo(200);
        broker.awaitLine(mark, line -> line.contains("at run time; persisted"));
        broker.awaitLine(mark, line -> line.contains("Applied the settings of rmqtt-acl"));
        assertThat(List.of(code(broker, "bob", "hu\"nter2"), code(broker, "carl", "")))
                .containsExactly(0, NOT_AUTHORIZED);
        assertThat(broker.config().resolveSibling("plugins/rmqtt-acl.toml"))
                .content()
                .contains(json("\n    ['deny', { user = 'bob' }],\n]"), "nter2");
        assertThat(broker.output()).doesNotContain("nter2");
    }

    @Test
    void itStopsAndStartsUnderAClient() throws Exception {
        rules("['deny', 'all', 'publish', ['closed/#']]");
        try (Peer peer = connect(broker, "persistent", null, null)) {

            assertThat(peer.publish("closed/0", 1, "")).isEqualTo(NOT_AUTHORIZED);
            api.call("PUT", "/plugins/1/rmqtt-acl/unload", null);
            assertThat(peer.publish("closed/0", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
            api.call("PUT", "/plugins/1/rmqtt-acl/load", null);
            assertThat(peer.publish("closed/0", 1, "")).isEqualTo(NOT_AUTHORIZED);
        }
    }
}
