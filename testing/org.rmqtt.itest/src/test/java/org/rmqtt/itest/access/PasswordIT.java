package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import java.util.List;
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
            api.call("DELETE", "/users?username=ada", null);
            api.call("PUT", "/plugins/1/rmqtt-auth-file/unload", null);
        }
    }
}
