package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** {@code rmqtt-auth-ldap} with OpenLDAP. */
@Tag("long")
class AuthLdapIT {
    private static final String PLUGIN = "rmqtt-auth-ldap";
    private static final String SERVER = """
        include /etc/ldap/schema/core.schema
        include /etc/ldap/schema/cosine.schema
        include /etc/ldap/schema/inetorgperson.schema
        modulepath /usr/lib/ldap
        moduleload back_mdb
        allow bind_anon_dn
        TLSCertificateFile %1$s/node.pem
        TLSCertificateKeyFile %1$s/node.key
        database mdb
        suffix dc=plant
        directory %1$s
        access to attrs=userPassword by * auth
        access to * by users read by * auth
        """;
    private static final String ENTRIES = """
        dn: dc=plant
        objectClass: domain

        dn: cn=broker,dc=plant
        objectClass: person
        sn: broker
        userPassword: service-secret

        dn: uid=ada,dc=plant
        objectClass: inetOrgPerson
        cn: Ada
        sn: Ada
        departmentNumber: press
        userPassword: right

        dn: uid=robot,dc=plant
        objectClass: inetOrgPerson
        cn: Robot
        sn: Robot
        userPassword: right

        dn: cn=operators,dc=plant
        objectClass: groupOfNames
        member: uid=ada,dc=plant
        """;
    private static final String COMMON =
            "base_dn = 'dc=plant'\ngroup_base_dn = 'dc=plant'\nattributes = ['departmentNumber']\nfilter = '(!(cn=Robot))'\n";
    private static final String SEARCH = "bind_dn = 'cn=broker,dc=plant'\nbind_password = 'service-secret'\n";

    @TempDir
    Path directory;

    @Test
    void usersLogInByBindOrSearchAndTheirGroupsCount() throws Exception {
        Path data = Files.createDirectory(directory.resolve("ldap"));
        // GnuTLS cannot read the keys that the JDK writes
        Tools.run(
                data,
                ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout node.key -out node.pem -subj /CN=ldap"
                                + " -addext subjectAltName=IP:127.0.0.1")
                        .split(" "));
        new Certificates().files(Files.createDirectory(directory.resolve("foreign")));
        Files.writeString(data.resolve("slapd.conf"), SERVER.formatted(data));
        Files.writeString(data.resolve("entries.ldif"), ENTRIES);
        Tools.run(data, "slapadd", "-f", "slapd.conf", "-l", "entries.ldif");
        int port = BrokerProcess.freePort();
        String plain = "ldap://127.0.0.1:" + port;
        String secure = "ldaps://127.0.0.1:" + BrokerProcess.freePort();
        String trusted = "tls.ca = '" + data.resolve("node.pem") + "'\n";
        try (ChildProcess server = ChildProcess.in(
                                data, "slapd", "-d", "none", "-f", "slapd.conf", "-h", secure + " " + plain)
                        .readyOnPort(port)
                        .start();
                BrokerProcess broker = Logins.brokerWith(directory, "ldap", "")
                        .plugin(
                                "rmqtt-acl",
                                "rules = [['allow', {attr.groups = 'operators'}, 'pubsub', ['${attr.departmentNumber}/#']]]")
                        .start()) {
            assertThat(code(broker, "ada", "right")).as("without settings").isEqualTo(UNAVAILABLE);
            for (String way : List.of(
                    "url = ['ldap://127.0.0.1:" + BrokerProcess.freePort() + "', '" + plain + "']\nsearch = false",
                    SEARCH + trusted + "url = '" + secure + "'",
                    SEARCH + trusted + "url = '" + plain + "'\nstarttls = true")) {
                broker.secure(PLUGIN, COMMON + way);
                admitsOnlyAda(broker);
            }
            broker.plugin(PLUGIN, "url = '" + plain + "'\nbase_dn = 'dc=plant'\nfilter = '(&(cn=Ada)'");
            broker.awaitLine(line -> line.contains(PLUGIN + ".toml:3: filter is not valid"));
            try (Peer ada = connect(broker, "a", "ada", "right")) {
                server.stop();
                assertThat(code(broker, "ada", "right")).isEqualTo(UNAVAILABLE);
                assertThat(ada.publish("press/a", 1, "")).isEqualTo(NOBODY_SUBSCRIBES);
                server.start();
                until("clients are accepted again", () -> code(broker, "ada", "right") == 0);
            }
            broker.secure(
                    PLUGIN,
                    COMMON + SEARCH + "url = '" + secure + "'\ntls.ca = '" + directory.resolve("foreign/authority.pem")
                            + "'");
            assertThat(code(broker, "ada", "right"))
                    .as("a server that is not trusted")
                    .isEqualTo(UNAVAILABLE);
            assertThat(broker.output()).doesNotContain("service-secret");
        }
    }

    private static void admitsOnlyAda(BrokerProcess broker) throws IOException {
        try (Peer ada = connect(broker, "a", "ada", "right")) {
            assertThat(ada.subscribe(Props.none(), 0, "press/#", "oven/#")).containsExactly(0, NOT_AUTHORIZED);
        }
        for (String password : List.of("wrong", "")) {
            assertThat(code(broker, "ada", password)).isIn(BAD_CREDENTIALS, NOT_AUTHORIZED);
        }
        for (String name : List.of("eve", "robot", "ADA", " ada", "*", "a*", "ada)(uid=*", "ada,dc=plant")) {
            assertThat(code(broker, name, "right")).as(name).isIn(BAD_CREDENTIALS, NOT_AUTHORIZED);
        }
    }
}
