package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** {@code rmqtt-auth-file} with users from the HTTP API. */
class PasswordIT {
    @Test
    void theFirstUserDisconnectsNobody() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker().borrow();
                Peer sensor = connect(broker, "sensor", "plant", "any")) {
            Api api = new Api(broker);
            api.call("PUT", "/plugins/1/rmqtt-auth-file/load", null);
            assertThat(api.call("PUT", "/users", "{\"username\": \"ada\", \"password\": \"pw\"}")
                            .status())
                    .isEqualTo(200);
            assertThat(List.of(code(broker, "ada", "pw"), code(broker, "plant", "any")))
                    .containsExactly(0, BAD_CREDENTIALS);
            sensor.ping();
            assertThat(code(broker, "ada", "wrong")).isEqualTo(BAD_CREDENTIALS);
            generatesSecrets(broker, api);
            api.call("DELETE", "/users?username=ada", null);
            api.call("PUT", "/plugins/1/rmqtt-auth-file/unload", null);
        }
    }

    private static void generatesSecrets(BrokerProcess broker, Api api) throws Exception {
        Map<String, Integer> refused =
                Map.of("'pump', 'ada'", 409, "'pump', 'pump'", 400, "'pump', 'a:b'", 400, "", 400, "1", 400);
        for (Map.Entry<String, Integer> names : refused.entrySet()) {
            String body = ("{'usernames': [" + names.getKey() + "]}").replace('\'', '"');
            assertThat(api.post("/users/secrets", body).status()).as(body).isEqualTo(names.getValue());
        }
        assertThat(api.get("/users").text()).contains("bcrypt").doesNotContain("pump");

        JsonObject secrets = api.post("/users/secrets", "{\"usernames\": [\"pump\", \"ada\"], \"replace\": true}")
                .object()
                .getAsJsonObject("secrets");
        String secret = secrets.get("pump").getAsString();
        assertThat(List.of(
                        code(broker, "pump", secret),
                        code(broker, "ada", secrets.get("ada").getAsString()),
                        code(broker, "ada", secret),
                        code(broker, "ada", "pw")))
                .containsExactly(0, 0, BAD_CREDENTIALS, BAD_CREDENTIALS);
        assertThat(api.get("/users").text() + api.get("/audit").text() + broker.output())
                .contains("SHA-512")
                .doesNotContain(secret);
        api.call("DELETE", "/users?username=pump", null);
    }
}
