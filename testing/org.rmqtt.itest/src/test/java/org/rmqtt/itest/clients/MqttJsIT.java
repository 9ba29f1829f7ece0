package org.rmqtt.itest.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.fixture.CommonBroker.port;
import static org.rmqtt.itest.fixture.CommonBroker.unique;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.CommonBroker;
import org.rmqtt.itest.fixture.Scripts;
import org.rmqtt.itest.fixture.Tools;

/** MQTT.js in node: see {@code src/test/js/exchange.mjs} for what it does. */
@Tag("long")
class MqttJsIT {

    @ParameterizedTest
    @CsvSource({"tcp, 3", "tcp, 4", "tcp, 5", "tls, 4", "tls, 5", "ws, 4", "ws, 5", "wss, 4", "wss, 5"})
    void exchangesMessagesRetainedOnesWillsAndSessions(String transport, int level) throws Exception {
        String scheme = transport.equals("tls") ? "mqtts" : transport.equals("tcp") ? "mqtt" : transport;
        String url = scheme + "://localhost:" + (transport.equals("tcp") ? port() : port(transport)) + "/mqtt";
        String output = Tools.run(
                Scripts.installed(),
                "node",
                "exchange.mjs",
                url,
                "" + level,
                unique("js"),
                CommonBroker.authority().toString());
        assertThat(output).endsWith("all is well\n");
    }
}
