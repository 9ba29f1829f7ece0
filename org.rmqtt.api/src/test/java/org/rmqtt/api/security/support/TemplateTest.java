package org.rmqtt.api.security.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.support.Template.Place;

class TemplateTest {
    private static ClientInfo client(String id, String user) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.7"), 4711);
        ClientCertificate certificate =
                new ClientCertificate("pump-7", "CN=pump-7,O=Plant", "O=Plant, CN=pump-7", Map.of());
        ConnectionInfo connection =
                new ConnectionInfo("tls.devices", address, address, certificate, ConnectionPolicy.DEFAULT);
        Grant grant = new Grant(Map.of("site", "north"), Grant.NEVER, List.of(), Map.of("unit", List.of("press")));
        return new ClientInfo(id, user, MqttVersion.V5, false, connection).with(new AuthDecision.Allow(false, grant));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            %c ${clientid} %u ${username} | %u %u ada ada
            %a ${ipaddr} ${peerhost}:${peerport} | 192.0.2.7 192.0.2.7 192.0.2.7:4711
            %r ${protocol} %N ${listener} | 5 5 devices/tls tls.devices
            %C ${cert_common_name} | pump-7 pump-7
            %D; ${cert_subject} | O=Plant, CN=pump-7; O=Plant, CN=pump-7
            ${attr.site} ${client_attrs.site} ${attr.unit} | north north press
            100% 5%/x %% $SYS $1 $ {a} | 100% 5%/x %% $SYS $1 $ {a}
            a%2Fb%C3%A9%F0%9F%e2%80%a6 | a%2Fb%C3%A9%F0%9F%e2%80%a6
            %c1 %u1 | %u1 ada1
            50${%}off ${$}{clientid} ${%}c | 50%off ${clientid} %c
            """)
    void fillsEverySpellingOnceAndLeavesTextAlone(String text, String expected) {
        ClientInfo client = client("%u", "ada");

        assertThat(Template.parse(text, Place.ACCOUNT).fill(placeholder -> Template.valueOf(placeholder, client)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TOPIC | a/${user} | unknown placeholder ${user}; write ${$} for a literal $
            TOPIC | a/%U | unknown placeholder %U; write ${%} for a literal %
            TOPIC | a/${clientid | unknown placeholder
            TOPIC | a/${attr.} | unknown placeholder
            TOPIC | a/${hidden value} | unknown placeholder
            TOPIC | a/%P | %P has no value in a topic
            REWRITE | %N/$1 | %N has no value in a topic
            LOGIN | ${attr.site} | has no value
            AUTHENTICATION | %t | has no value in an authentication request
            AUTHORIZATION | ${password} | has no value in an authorization request
            """)
    void rejectsAPlaceholderThatCanHaveNoValue(Place place, String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Template.parse(text, place))
                .withMessageContaining(cause)
                .withMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({",", "'',", "a/b,", "+,", "$SYS,", "ada,ada/#"})
    void anAllowRuleNeedsAUserNameThatIsOneLevel(String user, String filter) {
        assertThat(Template.parse("%u/#", Place.TOPIC).filters(client("c", user), true))
                .isEqualTo(filter == null ? List.of() : List.of(filter));
    }

    @Test
    void aClaimedNameDeniesButAllowsNothing() {
        ClientInfo client = client("c", "ada").with(new AuthDecision.Allow(false).withUnverifiedUsername());
        Template template = Template.parse("home/${username}", Place.TOPIC);

        assertThat(template.filters(client, true)).isEmpty();
        assertThat(template.filters(client, false)).containsExactly("home/ada");
    }

    @Test
    void aForeignSyntaxHasOnlyItsOwnPlaceholders() {
        Template template = new Template("%c/%a/${username}/${%}", Pattern.compile("%[cu]"));

        assertThat(template.filter(client("c", "ada"), true)).isEqualTo("c/%a/${username}/${%}");
    }
}
