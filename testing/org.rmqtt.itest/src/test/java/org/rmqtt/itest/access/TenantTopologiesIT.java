package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Tenants stay apart in a cluster, across bridges and on a TLS listener. The first message that a client receives shows a leak. */
@Tag("long")
class TenantTopologiesIT {
    private static final String TENANTS = "rmqtt-tenants";
    private static final String BY_USER_NAME = "username_separator = '@'";
    private static final String RULES = """
            rules = [
                ["allow", { user = "u@acme", password = "pw" }, "connect"],
                ["allow", { user = "u@globex", password = "pw" }, "connect"],
                ["allow", "all", "pubsub", ["#", "$sparkplug/#"]],
            ]""";

    @TempDir
    Path directory;

    private static Peer.Setup of(String tenant, String id) {
        return Peer.of(5, id).credentials("u@" + tenant, "pw");
    }

    private static String next(Peer peer) throws IOException {
        Peer.Delivery delivery = peer.take();
        return delivery.topic() + "=" + delivery.text();
    }

    @Test
    @Tag("soak")
    void sessionsGroupsAndRetainedMessagesSurviveANodeInTheirTenant() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(directory, 3)) {
            for (int node = 1; node <= 3; node++) {
                Path plugins = Files.createDirectories(directory.resolve("node" + node + "/config/plugins"));
                Files.writeString(plugins.resolve(TENANTS + ".toml"), BY_USER_NAME);
                Files.writeString(plugins.resolve("rmqtt-acl.toml"), RULES);
            }
            nodes.brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', '" + TENANTS + "']")
                    .startAll();
            try (Peer own = of("acme", "c").resume().connect(nodes.port(1))) {
                own.subscribe(Props.none(), 1, "x", "$share/g/y");
                own.disconnect();
            }
            try (Peer sender = of("acme", "sender").connect(nodes.port(3));
                    Peer neighbour = of("globex", "c").resume().connect(nodes.port(2))) {
                assertThat(neighbour.sessionPresent()).isFalse();
                neighbour.subscribe(Props.none(), 1, "#", "$share/g/y");
                assertThat(sender.retain("x", 1, "retained")).isZero();
                assertThat(sender.publish("y", 1, "shared")).isZero();
                neighbour.disconnect();
            }

            nodes.kill(1);
            nodes.awaitAny("Node 1 is declared down", 2, 3);

            try (Peer own = of("acme", "c").resume().connect(nodes.port(2));
                    Peer neighbour = of("globex", "c").resume().connect(nodes.port(3))) {
                assertThat(List.of(next(own), next(own))).containsExactlyInAnyOrder("x=retained", "y=shared");
                own.subscribe("+", 1);
                assertThat(next(own)).isEqualTo("x=retained");
                neighbour.subscribe("x", 1);
                neighbour.publish("z", 1, "its own");
                assertThat(next(neighbour)).isEqualTo("z=its own");
            }
        }
    }

    @Test
    void aBridgeCarriesOnlyTheTenantThatItNames() throws Exception {
        try (BrokerProcess far = BrokerPool.broker().borrow();
                Peer remote = Peer.of(5, "remote").connect(far.port())) {
            remote.subscribe("out/#", 1);
            remote.retain("in", 1, "for acme");
            String bridge = "[[bridges]]\nenable = true\nname = 'far'\nserver = '127.0.0.1:" + far.port() + "'\n";
            try (BrokerProcess near = BrokerProcess.in(directory.resolve("near"))
                            .plugin(TENANTS, BY_USER_NAME)
                            .plugin("rmqtt-acl", RULES)
                            .plugin("rmqtt-bridge-egress-mqtt", bridge + """
                                            [[bridges.entries]]
                                            local.topic_filter = "#"
                                            remote.topic = "out/all"
                                            [[bridges.entries]]
                                            local.topic_filter = "$tenant/acme/up"
                                            remote.topic = "out/acme"
                                            """)
                            .plugin("rmqtt-bridge-ingress-mqtt", bridge + """
                                            [[bridges.entries]]
                                            remote.topic = "in"
                                            local.topic = "$tenant/acme/down"
                                            local.retain = true
                                            """)
                            .start();
                    Peer own = of("acme", "c").connect(near.port());
                    Peer neighbour = of("globex", "c").connect(near.port())) {
                neighbour.subscribe("down", 1);
                own.subscribe("down", 1);
                assertThat(next(own)).isEqualTo("down=for acme");

                neighbour.publish("up", 1, "from globex");
                own.publish("elsewhere", 1, "from acme");
                own.publish("up", 1, "from acme");
                assertThat(next(remote)).isEqualTo("out/acme=from acme");
                neighbour.publish("down", 1, "its own");
                assertThat(next(neighbour)).isEqualTo("down=its own");
            }
        }
    }

    @Test
    void aClientCertificateNamesTheTenant() throws Exception {
        List<String> files = Certificates.AUTHORITY.files(directory);
        int port = BrokerProcess.freePort();
        String listener = "listener.tls.devices.";
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .key(listener + "addr", "'127.0.0.1:" + port + "'")
                        .key(listener + "allow_anonymous", "true")
                        .key(listener + "cross_certificate", "true")
                        .key(listener + "cert", files.get(0))
                        .key(listener + "key", files.get(1))
                        .key(listener + "client_ca_certs", files.get(2))
                        .plugin(TENANTS, BY_USER_NAME + "\ncertificate_field = 'O'")
                        .plugin("rmqtt-acl", RULES)
                        .start();
                Peer own = of("acme", "c").connect(broker.port());
                Peer device = Peer.of(5, "device").dial(socket(port, "CN=device,O=acme"));
                Peer neighbour = Peer.of(5, "c").dial(socket(port, "CN=O\\=acme,O=globex"));
                Peer stray = Peer.of(5, "c").dial(socket(port, "CN=acme"))) {
            device.raw().expectConnAck(0);
            neighbour.raw().expectConnAck(0);
            stray.raw().expectConnAck(NOT_AUTHORIZED);
            own.subscribe("x", 1);

            neighbour.publish("x", 1, "from globex");
            device.publish("x", 1, "from acme");

            assertThat(next(own)).isEqualTo("x=from acme");
        }
    }

    private static Socket socket(int port, String subject) throws Exception {
        X509Bundle client = Certificates.AUTHORITY.client(subject);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                client.toKeyManagerFactory().getKeyManagers(),
                Certificates.AUTHORITY.trust().getTrustManagers(),
                null);
        return tls.getSocketFactory().createSocket("127.0.0.1", port);
    }

    @Test
    @Tag("soak")
    void sparkplugCertificatesStayInTheTenant() throws Exception {
        String birth = "spBv1.0/plant/NBIRTH/edge";
        String certificate = "$sparkplug/certificates/" + birth;
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin(TENANTS, BY_USER_NAME)
                        .plugin("rmqtt-acl", RULES)
                        .plugin("rmqtt-sparkplug", "")
                        .start();
                Peer own = of("acme", "c").connect(broker.port());
                Peer neighbour = of("globex", "c").connect(broker.port())) {
            own.subscribe(certificate, 1);
            neighbour.subscribe(certificate, 1);

            own.publish(birth, 1, "acme");
            assertThat(next(own)).isEqualTo(certificate + "=acme");
            neighbour.publish(birth, 1, "globex");
            assertThat(next(neighbour)).isEqualTo(certificate + "=globex");
            assertThat(own.publish(certificate, 1, "forged")).isEqualTo(NOT_AUTHORIZED);
        }
    }
}
