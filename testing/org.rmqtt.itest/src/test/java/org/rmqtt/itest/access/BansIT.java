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
