package org.rmqtt.auth.ldap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

/** Logins with two replicas of a directory. */
class ServersTest {
    private final Replica first = new Replica();
    private final Replica second = new Replica();
    private final LdapConfig config = new Settings(LdapAuth.PID)
            .as(
                    LdapConfig.class,
                    Map.of("url", List.of(first.url(), second.url()), "base_dn", "dc=plant", "timeout", "1m"));
    private final Servers servers = new Servers(config, null);

    private static final class Replica extends InMemoryOperationInterceptor {
        final InMemoryDirectoryServer server;

        /** The result of a user's bind; null for the usual one. */
        volatile ResultCode result;

        Replica() throws Exception {
            InMemoryDirectoryServerConfig settings = new InMemoryDirectoryServerConfig("dc=plant");
            settings.setListenerConfigs(
                    InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
            settings.setSchema(null);
            settings.addInMemoryOperationInterceptor(this);
            server = new InMemoryDirectoryServer(settings);
            server.add("dn: dc=plant", "objectClass: domain");
            server.add("dn: uid=ada,dc=plant", "objectClass: person", "uid: ada", "userPassword: right");
            server.startListening();
        }

        String url() {
            return "ldap://127.0.0.1:" + server.getListenPort();
        }

        @Override
        public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest request) throws LDAPException {
            if (result != null && !request.getRequest().getBindDN().isEmpty()) {
                throw new LDAPException(result);
            }
        }
    }

    ServersTest() throws Exception {}

    @AfterEach
    void stop() {
        servers.close();
        first.server.shutDown(true);
        second.server.shutDown(true);
    }

    private AuthDecision login() throws LDAPException {
        return login(servers);
    }

    private AuthDecision login(Servers directory) throws LDAPException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883);
        ClientInfo ada = new ClientInfo(
                "a",
                "ada",
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp", address, address, null, ConnectionPolicy.DEFAULT));
        return directory.use(connection -> new Directory(config).login(connection, ada, "right".getBytes(UTF_8)));
    }

    @Test
    void loginsAndProbesFailOnlyWhenAllServersAreDown() throws LDAPException {
        assertThat(login()).isInstanceOf(AuthDecision.Allow.class);
        first.server.shutDown(true);
        assertThat(login()).isInstanceOf(AuthDecision.Allow.class);
        servers.probe();
        second.server.shutDown(true);
        assertThatThrownBy(this::login).isInstanceOf(LDAPException.class);
        assertThatThrownBy(servers::probe).isInstanceOf(LDAPException.class);
    }

    @Test
    void aLoginReachesTheSecondAddressOfAName() throws LDAPException {
        Map<String, Object> keys = Map.of(
                "url",
                List.of("ldap://two.test:" + first.server.getListenPort()),
                "base_dn",
                "dc=plant",
                "timeout",
                "1m");
        try (Servers named = new Servers(new Settings(LdapAuth.PID).as(LdapConfig.class, keys), null)) {
            assertThat(login(named)).isInstanceOf(AuthDecision.Allow.class);
        }
    }

    @Test
    void theNextServerStaysInUseAfterAFailover() throws LDAPException {
        first.result = ResultCode.BUSY;
        assertThat(login()).isInstanceOf(AuthDecision.Allow.class);
        first.result = ResultCode.INVALID_CREDENTIALS;
        assertThat(login()).isInstanceOf(AuthDecision.Allow.class);
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                ResultCode.CONSTRAINT_VIOLATION_INT_VALUE,
                ResultCode.UNWILLING_TO_PERFORM_INT_VALUE,
                ResultCode.INSUFFICIENT_ACCESS_RIGHTS_INT_VALUE
            })
    void aLockedAccountIsRefusedAndNotTriedOnAnotherServer(int code) throws LDAPException {
        first.result = ResultCode.valueOf(code);
        assertThat(login()).isEqualTo(AuthDecision.BAD_CREDENTIALS);
    }
}
