package org.rmqtt.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.ClientInfo;

class UserFilterTest {
    private static ClientInfo client(String id) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ConnectionInfo connection = new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT);
        return new ClientInfo(id, "ada", MqttVersion.V5, false, connection);
    }

    @Test
    void aValueNeverBecomesFilterSyntax() throws LDAPException {
        assertThat(new UserFilter("(host=${clientid})").of(client("*)(a=\\")))
                .isEqualTo(Filter.createEqualityFilter("host", "*)(a=\\"));
    }

    @Test
    void aMissingValueMatchesNoEntryEvenUnderANegation() throws LDAPException {
        assertThat(new UserFilter("(!(revoked=%F))").of(client("c"))).isNull();
    }
}
