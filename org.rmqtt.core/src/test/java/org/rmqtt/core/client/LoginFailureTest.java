package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

class LoginFailureTest {
    private static String advice(String by, boolean isFallback, boolean isRelayed) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ConnectionInfo connection =
                new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT, isRelayed);
        return LoginFailure.advice(
                new AuthenticationChain.Outcome(AuthDecision.BAD_CREDENTIALS, by, 0, isFallback),
                new ClientInfo("c", null, MqttVersion.V5, false, connection));
    }

    @Test
    void onlyAClientWithoutAnAccountGetsTheCommandThatAddsOne() {
        assertThat(advice(null, true, false)).endsWith("rmqttd user add NAME").doesNotContain("not local");
        assertThat(advice("file", true, false)).endsWith("rmqttd user add NAME");
        assertThat(advice("file", false, false)).isEmpty();
    }

    @Test
    void aRelayedLoopbackClientIsNotLocal() {
        assertThat(advice(null, true, true)).contains("not local", "proxy", "rmqttd user add NAME");
    }
}
