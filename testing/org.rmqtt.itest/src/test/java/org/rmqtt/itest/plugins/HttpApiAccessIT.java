package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;

/** Who may use the HTTP API, and what its configuration does while clients are connected. */
@Tag("long")
class HttpApiAccessIT {
    private static final String NAME = "rmqtt-http-api";

    @TempDir
    Path directory;

    @Test
    void aTokenIsAskedForAndComesAndGoesWithItsConfiguration() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .plugin(NAME, "http_bearer_token = \"secret\"\n")
                .start()) {
            broker.awaitLine(
                    line -> line.contains("HTTP API listening on http://127.0.0.1:" + broker.httpPort() + "/api/v1"));
            Client witness = Client.clean("witness", broker.port());
            assertThat(new Api(broker).get("/clients").status()).isEqualTo(401);
            assertThat(new Api(broker).get("/health/live")).satisfies(probe -> {
                assertThat(probe.status()).isEqualTo(200);
                assertThat(probe.text()).isEqualTo("ok");
            });
            assertThat(new Api(broker).get("/health/ready").text()).isEqualTo("ok");
            assertThat(new Api(broker).get("/health/check").status()).isEqualTo(401);
            new Api(broker, "Authorization", "Bearer secret").await("/system/health", answer -> answer.status() == 200);
            assertThat(new Api(broker).beside("/system/health").status()).isEqualTo(401);
            assertThat(new Api(broker, "Authorization", "Bearer wrong")
                            .get("/clients")
                            .status())
                    .isEqualTo(401);
            assertThat(new Api(broker, "Authorization", "Bearer secret")
                            .get("/clients")
                            .status())
                    .isEqualTo(200);
            assertThat(new Api(broker, "Authorization", "Bearer secret")
                            .get("/plugins/1/" + NAME + "/config")
                            .text())
                    .contains("***")
                    .doesNotContain("secret\"");
            int mark = broker.mark();
            broker.plugin(NAME, "max_row_limit = 0\n");
            broker.awaitLine(mark, line -> line.contains("max_row_limit = 0: it must be an integer of at least 1"));
            assertThat(new Api(broker).get("/clients").status())
                    .as("nothing has changed")
                    .isEqualTo(401);

            broker.edit("listener.tcp.external.addr", "plugins.default_startups = []\nlistener.tcp.external.addr");
            witness.publish("x", "y", 1);
            assertThat(witness.stayedConnected()).isTrue();
        }
    }

    @Test
    void aBlankTokenIsRefusedAndAnEmptyOneWarns() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .plugin(NAME, "http_bearer_token = \"secret\"\n")
                .start()) {
            Api api = new Api(broker, "Authorization", "Bearer secret");
            api.await("/clients", answer -> answer.status() == 200);
            for (String node : List.of("1", "all")) {
                assertThat(setToken(api, node, "\"secret\"").notice()).isEmpty();
                assertThat(setToken(api, node, "\" \"").status()).isEqualTo(400);
                assertThat(setToken(api, node, "\"new\\n\"").status()).isEqualTo(400);
                assertThat(api.get("/clients").status()).isEqualTo(200);

                int mark = broker.mark();
                assertThat(setToken(api, node, "\"\"").notice()).contains("without authentication");
                broker.awaitLine(mark, line -> line.contains("WARN") && line.contains("removed by an empty string"));
                assertThat(setToken(api, node, "null").notice()).isEmpty();
            }
        }
    }

    private static Api.Answer setToken(Api api, String node, String json) throws Exception {
        return api.call("PUT", "/plugins/" + node + "/" + NAME + "/config", "{\"http_bearer_token\": " + json + "}");
    }

    @Test
    void withoutATokenItIsClosedBeyondLoopback() throws Exception {
        int port = BrokerProcess.freePort();
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("http.laddr", "\"0.0.0.0:" + port + "\"")
                .plugin(NAME, "")
                .start()) {
            broker.awaitLine(line -> line.contains("ERROR")
                    && line.contains("HTTP API not started: http_laddr is 0.0.0.0")
                    && line.contains("http_bearer_token is not set"));
            assertThat(new Api(broker).get("/clients").status()).isEqualTo(404);
            int mark = broker.mark();
            broker.plugin(NAME, "http_bearer_token = \"t\"\n");
            broker.awaitLine(mark, line -> line.contains("HTTP API listening on http://0.0.0.0:" + port + "/api/v1"));
            assertThat(new Api(broker, "Authorization", "Bearer t")
                            .get("/clients")
                            .status())
                    .isEqualTo(200);
        }
    }
}
