package org.rmqtt.acl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.security.PasswordDigest;

/** Which clients a rule matches, and what it decides about their CONNECT. */
class ConditionsTest {
    /** A client on loopback with the id {@code pump-7} and the password {@code pw}. */
    private static ClientInfo client(String user, String traits) {
        InetSocketAddress address =
                new InetSocketAddress(Network.parse("127.0.0.1").address(), 1);
        ConnectionPolicy usual = ConnectionPolicy.DEFAULT;
        ConnectionPolicy policy = new ConnectionPolicy(
                new ConnectionPolicy.Access(
                        traits.contains("anonymous"), ConnectionPolicy.CertificateName.NONE, false, false),
                usual.keepAlive(),
                usual.delivery(),
                usual.limits(),
                usual.expiry());
        return new ClientInfo(
                "pump-7",
                user,
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", address, address, null, policy, traits.contains("relayed")),
                Grant.NONE,
                PasswordDigest.of("pw".getBytes(UTF_8)),
                traits.contains("verified"));
    }

    private static RuleBook book(String rules) {
        return new RuleBook(List.of(rules.split("; ", -1)), true);
    }

    private static String describe(AuthDecision decision) {
        return switch (decision) {
            case AuthDecision.Allow allow when allow.superuser() -> "superuser";
            case AuthDecision.Allow allow -> allow.isUsernameVerified() ? "verified" : "unverified";
            case AuthDecision.Deny _ -> "refused";
            case AuthDecision.Unknown unknown ->
                unknown.otherwise() == null ? "undecided" : describe(unknown.otherwise()) + " as a fallback";
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            user = 'ada'                           | ada   | verified | true  | true
            user = 'ada'                           | ada   | claimed  | false | true
            user = 'ada', password = 'pw'          | ada   | claimed  | true  | true
            user = {eq = 'ad'}                     | ada   | verified | false | false
            user = {eq = 'ada'}                    | ada   | verified | true  | true
            user = {prefix = 'ad'}                 | ada   | verified | true  | true
            user = {prefix = 'ad'}                 | ada   | claimed  | false | true
            user = {prefix = 'da'}                 | ada   | verified | false | false
            user = {re = 'd.'}                     | ada   | verified | true  | true
            user = {re = '^d.$'}                   | ada   | verified | false | false
            user = {re = '.*'}                     |       | verified | false | false
            user = ['bob', 'ada']                  | ada   | verified | true  | true
            user = ['bob', {prefix = 'a'}]         | ada   | verified | true  | true
            user = 'bob', clientid = {re = 'pump'} | ada   | verified | false | false
            clientid = {re = '^pump-[0-9]+$'}      |       | claimed  | true  | true
            clientid = ['a', 'pump-7']             |       | claimed  | true  | true
            ipaddr = ['10.0.0.0/8', '127.0.0.1']   |       | claimed  | true  | true
            ipaddr = ['10.0.0.0/8', '::2']         |       | claimed  | false | false
            ipaddr = '127.0.0.1'                   |       | relayed  | false | true
            """)
    void anAllowRuleNeedsProofAndADenyRuleDoesNot(
            String who, String user, String traits, boolean isAllowed, boolean isDenied) {
        ClientInfo client = client(user, traits);

        assertThat(book("['allow', {" + who + "}]")
                        .authorize(client, Authorizer.Action.PUBLISH, "t")
                        .allowed())
                .isEqualTo(isAllowed);
        assertThat(book("['deny', {" + who + "}]; ['allow', 'all']")
                        .authorize(client, Authorizer.Action.PUBLISH, "t")
                        .allowed())
                .isEqualTo(!isDenied);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                                            | the client selector is empty
            usr = 'ada'                     | unknown key usr
            clientid = 5                    | clientid must be a quoted string
            user = []                       | user is an empty list
            user = [['a']]                  | user must be a quoted string
            user = {suffix = 'a'}           | unknown key user.suffix
            user = {prefix = ''}            | user.prefix is empty
            user = {eq = 'a', prefix = 'a'} | user must be a quoted string
            user = {re = '(?=a)'}           | user.re is not a valid RE2 expression
            protocol = '5'                  | protocol must be the number
            superuser = true                | require user
            ipaddr = 'localhost'            | is not a valid IP address
            ipaddr = [1]                    | ipaddr must be a quoted address
            clientid = 'p${username}'       | clientid cannot contain a placeholder
            user = 'a', password = '${ENV:P}' | is not expanded in a rule
            attr = 'admin'                  | attr must name attributes
            user = 'ada', password = 123    | password must be a quoted string
            """)
    void anInvalidConditionRejectsTheRules(String who, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> book("['allow', 'all']; ['deny', {" + (who == null ? "" : who) + "}]"))
                .withMessageContainingAll("rule 2: ", cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ['allow', {user = 'ada', password = 'pw'}, 'connect']                    | ada | strict    | verified
            ['allow', 'all', 'connect']; ['allow', {user = 'ada', password = 'pw'}]  | ada | strict    | verified
            ['deny', 'all']; ['allow', {user = 'ada', password = 'pw'}]              | ada | strict    | refused
            ['allow', {user = 'ada', password = 'x'}]; ['allow', 'all']              | ada | anonymous | refused as a fallback
            ['allow', {user = {prefix = 'a'}, password = 'x'}]; ['allow', 'all']     | ada | anonymous | refused as a fallback
            ['allow', {user = 'ada'}, 'connect']                                     | ada | anonymous | verified as a fallback
            ['allow', {user = 'ada'}]                                                | ada | anonymous | undecided
            ['allow', {user = 'ada'}]                                                | ada | strict    | undecided
            ['allow', {ipaddr = '127.0.0.1'}, 'connect']                             | ada | strict    | unverified as a fallback
            ['allow', {ipaddr = '127.0.0.1'}, 'connect']                             |     | strict    | unverified
            ['allow', {ipaddr = '127.0.0.1'}, 'connect']                             |     | relayed   | undecided
            ['allow', 'all', 'connect']                                              | ada | strict    | undecided
            ['allow', 'all', 'pubsub']                                               | ada | anonymous | refused
            ['deny', 'all']                                                          |     | anonymous | undecided
            """)
    void rulesAuthenticateAClientThatNoPluginKnows(String rules, String user, String traits, String expected) {
        assertThat(describe(book(rules).authenticate(client(user, traits)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ['deny', {user = 'ada'}, 'connect']                               | ada | verified | refused
            ['deny', {user = 'ada'}]                                          | ada | claimed  | refused
            ['deny', {ipaddr = '127.0.0.0/8'}]                                |     | claimed  | refused
            ['deny', 'all', 'connect']                                        |     | claimed  | refused
            ['deny', 'all']                                                   | ada | verified | undecided
            ['deny', {user = 'ada'}, 'all', ['t']]                            | ada | verified | undecided
            ['allow', 'all', 'pubsub']                                        | ada | verified | undecided
            ['allow', {user = 'ada'}]; ['deny', 'all', 'connect']             | ada | verified | undecided
            ['allow', {user = 'ada'}]; ['deny', 'all', 'connect']             | ada | claimed  | refused
            ['allow', {user = 'ada', superuser = true}]                       | ada | verified | superuser
            ['allow', {user = 'ada', superuser = true}]                       | ada | claimed  | undecided
            ['deny', 'all']; ['allow', {user = 'ada', superuser = true}]      | ada | verified | undecided
            """)
    void rulesRefuseOrPromoteAnAdmittedClient(String rules, String user, String traits, String expected) {
        assertThat(describe(book(rules).authorizeConnect(client(user, traits)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"$SYS/brokers/1/stats,false", "$SYS,false", "$SYS/broker/connection/b/state,true", "$app/a,true"})
    void theBuiltInRulesLetNoClientForgeSystemTopics(String topic, boolean isAllowed) {
        assertThat(new RuleBook(Acl.DEFAULT_RULES, true)
                        .authorize(client("ada", "verified"), Authorizer.Action.PUBLISH, topic)
                        .allowed())
                .isEqualTo(isAllowed);
    }
}
