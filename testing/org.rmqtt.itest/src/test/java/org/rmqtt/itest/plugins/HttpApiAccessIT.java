package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.nio.file.Files;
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
    private static final String TOKEN = "a-rather-long-secret";

    @TempDir
    Path directory;

    @Test
    void aTokenIsAskedForAndComesAndGoesWithItsConfiguration() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .plugin(NAME, "http_bearer_token = '" + TOKEN + "'\n")
                .start()) {
            broker.awaitLine(
                    line -> line.contains("HTTP API listening on http://127.0.0.1:" + broker.httpPort() + "/api/v1"));
            Client witness = Client.clean("witness", broker.port());
            assertThat(Api.anonymous(broker).get("/clients").status()).isEqualTo(401);
            assertThat(Api.anonymous(broker).get("/health/live")).satisfies(probe -> {
                assertThat(probe.status()).isEqualTo(200);
                assertThat(probe.text()).isEqualTo("ok");
            });
            assertThat(Api.anonymous(broker).get("/health/ready").text()).isEqualTo("ok");
            assertThat(Api.anonymous(broker).get("/health/check").status()).isEqualTo(401);
            new Api(broker, "Authorization", "Bearer " + TOKEN)
                    .await("/system/health", answer -> answer.status() == 200);
            assertThat(Api.anonymous(broker).beside("/system/health").status()).isEqualTo(401);
            assertThat(new Api(broker, "Authorization", "Bearer wrong")
                            .get("/clients")
                            .status())
                    .isEqualTo(401);
            assertThat(new Api(broker, "Authorization", "Bearer " + TOKEN)
                            .get("/clients")
                            .status())
                    .isEqualTo(200);
            assertThat(new Api(broker, "Authorization", "Bearer " + TOKEN)
                            .get("/plugins/1/" + NAME + "/config")
                            .text())
                    .contains("***")
                    .doesNotContain(TOKEN);
            int mark = broker.mark();
            broker.plugin(NAME, "max_row_limit = 0\n");
            broker.awaitLine(mark, line -> line.contains("max_row_limit = 0: it must be an integer of at least 1"));
            Api configured = new Api(broker, "Authorization", "Bearer " + TOKEN);
            assertThat(configured.get("/clients").status())
                    .as("nothing has changed")
                    .isEqualTo(200);
            weakTokensAreRejected(broker, configured);

            broker.plugin(NAME, "max_row_limit = 7\n");
            configured.await("/clients", answer -> answer.status() == 401);
            assertThat(Api.anonymous(broker).get("/clients").status()).isEqualTo(401);
            assertThat(new Api(broker).get("/clients").status()).isEqualTo(200);

            broker.plugin(NAME, "http_allow_anonymous = true\n");
            Api.anonymous(broker).await("/clients", answer -> answer.status() == 200);
            new Api(broker).post("/accounts", "{\"name\": \"ada\", \"scope\": \"read\", \"password\": \"a-password\"}");
            assertThat(new Api(broker)
                            .call("DELETE", "/accounts?name=ada", null)
                            .status())
                    .as("it would open the API")
                    .isEqualTo(409);
            assertThat(Api.anonymous(broker).get("/clients").status()).isEqualTo(401);

            broker.edit("listener.tcp.external.addr", "plugins.default_startups = []\nlistener.tcp.external.addr");
            witness.publish("x", "y", 1);
            assertThat(witness.stayedConnected()).isTrue();
        }
    }

    private static void weakTokensAreRejected(BrokerProcess broker, Api api) throws Exception {
        for (String value :
                List.of("true", "[1]", "12345678901234567", "\"short\"", "\"change-me-api-token\"", "\" \"")) {
            for (String node : List.of("1", "all")) {
                assertThat(api.call(
                                        "PUT",
                                        "/plugins/" + node + "/" + NAME + "/config",
                                        "{\"http_bearer_token\": " + value + "}")
                                .status())
                        .as(value)
                        .isEqualTo(400);
            }
        }
        int mark = broker.mark();
        broker.plugin(NAME, "# edited\nhttp_bearer_token = 'short'\n");
        broker.awaitLine(
                mark, line -> line.contains(NAME + ".toml:2: http_bearer_token = ...: it must have at least 16"));
        assertThat(api.get("/clients").status()).isEqualTo(200);
    }

    @Test
    void withoutAUsableConfiguredTokenOnlyTheGeneratedOneAdmits() throws Exception {
        // as an earlier release has stored it for the web console
        Files.writeString(
                Files.createDirectories(directory.resolve("data/config")).resolve("overrides"),
                "change\\torg.rmqtt.http.api\\thttp_bearer_token=\"short\"\n");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("http.laddr", "\"0.0.0.0:" + BrokerProcess.freePort() + "\"")
                .plugin(NAME, "")
                .start()) {
            Api first = new Api(broker, "Authorization", "Bearer " + broker.adminToken());
            first.await("/clients", answer -> answer.status() == 200);
            assertThat(new Api(broker, "Authorization", "Bearer short")
                            .get("/clients")
                            .status())
                    .isEqualTo(401);
            first.await("/alarms", answer -> answer.text().contains("http_bearer_token admits nobody"));
            for (JsonElement route : first.get("").json().getAsJsonArray()) {
                String method = route.getAsJsonObject().get("method").getAsString();
                String path = route.getAsJsonObject().get("path").getAsString().replace("/api/v1", "");
                if (!path.matches("/health/(live|ready|replicated)")) {
                    assertThat(Api.anonymous(broker)
                                    .call(method, path.replaceAll("\\{.*?}", "1"), null)
                                    .status())
                            .as(method + " " + path)
                            .isEqualTo(401);
                }
            }
            assertThat(broker.output()).contains("rmqttd dashboard").doesNotContain(broker.adminToken(), "#sign-in=");

            Files.delete(broker.dataDirectory().resolve("admin-token"));
            first.await("/clients", answer -> answer.status() == 401);
            assertThat(new Api(broker).get("/clients").status()).isEqualTo(200);
        }
    }
}
