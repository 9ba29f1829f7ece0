package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.ConnectionPolicy.CertificateName;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;

/** What the differential test cannot show with the installed Mosquitto. */
class ListenerAccessTest {
    @TempDir
    Path directory;

    private ListenerAccess access(String key, Object value) {
        Map<String, Object> settings = new HashMap<>(Map.of("listeners.0.names", new String[] {"tcp.a"}));
        settings.put("listeners.0." + key, value);
        return new ListenerAccess(
                KeySchema.of(FileConfig.class)
                        .read(settings)
                        .usable()
                        .tables("listeners")
                        .get(0),
                directory::resolve,
                new AccessFiles(),
                directory.resolve("passwd"));
    }

    private ListenerAccess dynamic(String json) throws IOException {
        Files.writeString(directory.resolve("d.json"), json.replace('`', '"'));
        return access("dynamic_security_file", "d.json");
    }

    private static ClientInfo client(String id, ClientCertificate certificate) throws IOException {
        ConnectionPolicy usual = ConnectionPolicy.DEFAULT;
        CertificateName name = certificate == null ? CertificateName.NONE : CertificateName.SUBJECT_DN;
        ConnectionPolicy policy = new ConnectionPolicy(
                new ConnectionPolicy.Access(true, name, false, false),
                usual.keepAlive(),
                usual.delivery(),
                usual.limits(),
                usual.expiry());
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 1);
        return new ClientInfo(
                id, "ada", MqttVersion.V5, false, new ConnectionInfo("tcp.a", address, address, certificate, policy));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {`clients`: [{`username`: `a`, `disabled`: `true`}]}                    | clients[0].disabled: expected true or false
            {`clients`: [{`username`: `a`}, {`username`: `a`}]}                     | clients[1].username: duplicate name
            {`clients`: [{`username`: `a`, `password`: `hunter2`, `salt`: ``}]}     | clients[0].password: unknown
            {`roles`: [{`rolename`: `r`, `acls`: [{`acltype`: `x`, `topic`: `a`}]}]} | roles[0].acls[0].acltype: unknown
            {`clients`: [{`password`: `hunter2                                      | d.json:1: invalid JSON
            {} {}                                                                   | d.json:1: invalid JSON
            ''                                                                      | d.json
            """)
    void anInvalidFileIsRejectedWithThePlace(String json, String message) {
        assertThatThrownBy(() -> dynamic(json)).hasMessageContaining(message).hasMessageNotContaining("hunter2");
    }

    @Test
    void aClaimedNameGrantsAccessOnlyOnAListenerWithoutUsers() throws IOException {
        String lines = "topic public/#\nuser ada\ntopic own\ntopic deny public/x\npattern by/%u\n";
        Path file = Files.writeString(directory.resolve("acl"), lines);
        ClientInfo verified = client("1", null);
        ClientInfo claimed = verified.with(verified.admission().withUnverifiedUsername());
        List<String> topics = List.of("public/a", "public/x", "own", "by/ada");

        assertThat(topics.stream().filter(new AclFile(file, lines).readable(claimed)))
                .containsExactly("public/a");
        assertThat(topics.stream().filter(access("acl_file", "acl").readable(claimed)))
                .containsExactly("own", "by/ada");
        ListenerAccess dynamic =
                dynamic("{`clients`: [{`username`: `ada`, `roles`: [{`rolename`: `r`}]}], `roles`: [{`rolename`: `r`,"
                        + "`acls`: [{`acltype`: `subscribePattern`, `topic`: `own`, `allow`: true}]}]}");
        assertThat(dynamic.acceptsFilter(verified, "own", false)).isTrue();
        assertThat(dynamic.acceptsFilter(claimed, "own", false)).isFalse();
    }

    @Test
    void theAdditionsOfMosquitto21AreApplied() throws IOException {
        String hash = "$7$101$c2FsdA==$" + "A".repeat(86) + "==";
        ListenerAccess access = dynamic(
                "{`clients`: [{`username`: `ada`, `encoded_password`: `" + hash + "`, `roles`: [{`rolename`: `r`}]}],"
                        + "`roles`: [{`rolename`: `r`, `allowwildcardsubs`: false, `acls`: ["
                        + "{`acltype`: `subscribePattern`, `topic`: `%u/%c/#`, `allow`: true}]}]}");
        assertThat(access.user(client("1", null), Map.of()).orElseThrow().hash())
                .isEqualTo(hash);
        assertThat(access.acceptsFilter(client("1", null), "ada/1/a", false)).isTrue();
        assertThat(access.acceptsFilter(client("1", null), "ada/1/+", false)).isFalse();
        assertThat(access.acceptsFilter(client("+", null), "ada/1/a", false)).isFalse();
        assertThat(access.acceptsFilter(client("1/a", null), "ada/1/a", false)).isFalse();
    }

    @Test
    void anAclForAGroupAllowsOnlyThatGroup() throws IOException {
        ListenerAccess access = dynamic(
                "{`clients`: [{`username`: `ada`, `roles`: [{`rolename`: `r`}]}], `roles`: [{`rolename`: `r`,"
                        + "`acls`: [{`acltype`: `subscribePattern`, `topic`: `$share/g/a/#`, `allow`: true, `priority`: 1.0}]}]}");
        ClientInfo client = client("1", null);
        assertThat(access.authorize(client, Authorizer.Action.SUBSCRIBE, "a/1", false))
                .isInstanceOfSatisfying(
                        Verdict.Known.class,
                        verdict -> assertThat(verdict.allowed()).isTrue());
        assertThat(access.acceptsFilter(client, "$share/g/a/1", false)).isTrue();
        assertThat(access.acceptsFilter(client, "$share/h/a/1", false)).isFalse();
        assertThat(access.acceptsFilter(client, "a/1", false)).isFalse();
    }

    @Test
    void aSubjectIsWrittenAsByOpenSsl() throws IOException {
        String subject = new X500Principal("EMAILADDRESS=a@b.c, CN=M\u00fcller\\=1 \\#2, O=A\\, B").getName();
        assertThat(access("use_username_as_clientid", true)
                        .clientId(client("1", new ClientCertificate("", subject, Map.of())), false))
                .contains("emailAddress=a@b.c,CN=M\\C3\\BCller=1 #2,O=A\\, B");
    }

    @Test
    void theOtherIpVersionIsRefused() throws IOException {
        assertThat(access("socket_domain", "ipv4").decideWithoutPassword(client("1", null)))
                .contains(AuthDecision.UNKNOWN);
        assertThat(access("socket_domain", "ipv6").decideWithoutPassword(client("1", null)))
                .containsInstanceOf(AuthDecision.Deny.class);
    }

    @ParameterizedTest
    @CsvSource({"retain_available, false, a", "mount_point, site/, a", "mount_point, '', $CONTROL/dynamic-security/v1"})
    void aPublishIsDeniedWithoutAnyRules(String key, String value, String topic) throws IOException {
        assertThat(access(key, value).authorize(client("1", null), Authorizer.Action.PUBLISH, topic, true))
                .isInstanceOfSatisfying(
                        Verdict.Known.class,
                        verdict -> assertThat(verdict.allowed()).isFalse());
    }
}
