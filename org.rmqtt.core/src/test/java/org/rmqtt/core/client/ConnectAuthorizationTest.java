package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.Hooks;

class ConnectAuthorizationTest {
    private final Hooks hooks = new Hooks(SystemEnvironment.INSTANCE, new Counters(SystemEnvironment.INSTANCE, 1));

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, false, true, true",
        "192.0.2.1, false, false, false",
        "127.0.0.1, true, false, false",
        "127.0.0.1, false, false, true"
    })
    void aLinkNeedsAVerifiedNameUnlessItIsLocal(String ip, boolean isRelayed, boolean isVerified, boolean isAdmitted) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(ip), 1);
        ConnectionInfo connection =
                new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT, isRelayed);
        ClientInfo link = new ClientInfo("$link/plant", "plant", MqttVersion.V5, false, connection);

        AuthDecision decision =
                ConnectAuthorization.decide(hooks, link, new AuthDecision.Allow(false, Grant.NONE, null, isVerified));

        assertThat(decision instanceof AuthDecision.Allow).isEqualTo(isAdmitted);
    }
}
