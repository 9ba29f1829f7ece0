package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.ADMINISTRATIVE_ACTION;
import static org.rmqtt.itest.access.Logins.BANNED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.itest.access.Logins.json;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** Bans by hand and by rule, on one node. {@link SharedConfigIT} tests them in a cluster. */
@Tag("long")
class BansIT {
    @TempDir
    Path directory;

    static void ban(Api api, String kind, String value, String duration) throws Exception {
        Api.Answer answer = api.post(
                "/bans", json("{'kind': '%s', 'value': '%s', 'duration': '%s'}".formatted(kind, value, duration)));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    @Test
    void flappingBansBeforeAuthenticationAndClosesNoConnection() throws Exception {
        String rules = """
                notify_on_every_refusal = true
                allow_clientids = ['the monitor']
                [by_clientid]
                max_count = 4
                window_time = '1h'
                ban_time = '2h'
                [by_username]
                """;
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-flapping", rules)
                        .start();
                Peer observer = Peer.of(5, "observer").connect(broker.port())) {
            Api api = new Api(broker);
            observer.subscribe("$SYS/brokers/+/flapping/#", 0);
            assertThat(code(broker.port(), Peer.of(5, "pump/7 a"))).isZero();
            assertThat(code(broker.port(), Peer.of(5, "pump/7 a"))).isZero();
            try (Peer third = Peer.of(5, "pump/7 a").connect(broker.port())) {
                assertThat(code(broker.port(), Peer.of(5, "pump/7 a"))).isEqualTo(BANNED);
                assertThat(observer.receive().text())
                        .contains(json("'event':'banned','dimension':'clientid','key':'pump/7 a'"), json("'count':4"));
                assertThat(code(broker.port(), Peer.of(4, "pump/7 a"))).isEqualTo(5);
                assertThat(observer.receive().text()).contains(json("'event':'refused'"));

                // an operator's ban makes the node check all connections
                try (Peer eve = connect(broker, "e", "eve", "")) {
                    ban(api, "username", "eve", "1h");
                    assertThat(eve.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
                }
                third.ping();
            }
            assertThat(api.get("/flapping/banned?dimension=clientid").text())
                    .contains(json("'available':true"), json("'last_clientid':'pump/7 a'"), json("'banned_count':1"));
            assertThat(api.get("/metrics/sum").text())
                    .contains(json("'conn.flapping.banned':1"), json("'conn.flapping.refused':2"));
            assertThat(api.call("DELETE", "/flapping/banned?dimension=username&key=eve", null)
                            .status())
                    .isEqualTo(404);
            assertThat(api.call("DELETE", "/flapping/banned?dimension=peerhost&key=x", null)
                            .status())
                    .isEqualTo(404);
            assertThat(api.call("DELETE", "/flapping/banned?dimension=clientid&key=pump/7%20a", null)
                            .status())
                    .isEqualTo(200);
            assertThat(observer.receive().topic()).isEqualTo("$SYS/brokers/1/flapping/unbanned");
            assertThat(code(broker.port(), Peer.of(5, "pump/7 a"))).isZero();

            // the empty table has the default limit, and the exemption is for client ids only
            for (int attempt = 1; attempt <= 15; attempt++) {
                assertThat(code(broker.port(), Peer.of(5, "the monitor").credentials("ada", "")))
                        .isEqualTo(attempt < 15 ? 0 : BANNED);
            }
            assertThat(observer.receive().text()).contains(json("'dimension':'username'"));
        }
    }

    @Test
    void theyDisconnectEndAndOutliveACrash() throws Exception {
        BrokerProcess.Builder node = BrokerProcess.in(directory).plugin("rmqtt-http-api", "");
        try (BrokerProcess broker = node.start();
                Peer eve = connect(broker, "e", "eve", "");
                Peer ada = connect(broker, "a", "ada", "")) {
            Api api = new Api(broker);
            assertThat(broker.command(
                            "ban username eve forever is nosy\nban clientid 007 7d\nban ipaddr 10.1.2.3/8 1h\nbans\nunban ipaddr 10.0.0.0/8",
                            "shell",
                            "--data-dir",
                            "data"))
                    .containsPattern("eve +forever +is nosy")
                    .containsPattern("clientid +007 +until")
                    .contains("10.0.0.0/8", "lifted");
            assertThat(eve.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            ada.ping();
            assertThat(api.post("/bans", json("{'kind': 'ipaddr', 'value': 'localhost', 'duration': '1h'}"))
                            .status())
                    .isEqualTo(400);
            ban(api, "ipaddr", "127.0.0.0/9", "1h");
            assertThat(ada.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            assertThat(code(broker.port(), Peer.of(4, "old"))).isEqualTo(5);
            ban(api, "ipaddr", "127.0.0.0/9", "200ms");
            until("it has ended", () -> code(broker, "ada", "") == 0);
        }
        try (BrokerProcess broker = node.start()) {
            assertThat(List.of(code(broker, "eve", ""), code(broker, "ada", "")))
                    .containsExactly(BANNED, 0);
            broker.secure("rmqtt-ban", "flapping = '3,1h'");
            until("the client id is banned", () -> code(broker, null, null) == BANNED);
            assertThat(code(broker.port(), Peer.of(5, "other"))).isZero();
            broker.secure("rmqtt-ban", "connects = '3,1h'");
            until("the address is banned", () -> code(broker.port(), Peer.of(5, "")) == BANNED);
            assertThat(new Api(broker).get("/bans").text()).contains("flapping = 3,1h", "connects = 3,1h");
        }
    }
}
