package org.rmqtt.itest.acme;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** Follows the certificates guide on a cluster from {@code rmqttd init --nodes --acme}. */
@Tag("soak")
class ClusterCertificatesIT {
    private static final String RAFT = "plugins/rmqtt-cluster-raft.toml";

    /** Pebble's certificates are due for renewal after a minute. */
    private static final Duration VALIDITY = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private final List<InitNode> nodes = new ArrayList<>();
    private final int grpcPort = BrokerProcess.freePort();
    private final int raftPort = BrokerProcess.freePort();
    private Pebble pebble;
    private String password;

    ClusterCertificatesIT() throws IOException {}

    @AfterEach
    void stop() {
        nodes.forEach(InitNode::close);
        pebble.close();
    }

    private String rmqttd(String line) throws Exception {
        return Tools.run(directory, Jvm.rmqttd(line.split(" ", -1)).toArray(String[]::new));
    }

    @Test
    void aClusterGrowsRevokesADeviceAndRenewsItsCertificateUnderTraffic() throws Exception {
        pebble = new Pebble(directory.resolve("pebble"), VALIDITY);
        password = InitNode.password(rmqttd("init site --nodes 127.0.0.1,127.0.0.2,127.0.0.3"
                + " --acme --accept-terms --host localhost --acme-url " + pebble.url()));
        rmqttd("cert listen site");
        // the CA reaches only node 3, which therefore answers the challenge for the renewal of another node
        List<Integer> challengePorts =
                List.of(BrokerProcess.freePort(), BrokerProcess.freePort(), pebble.challengePort);
        for (int id = 1; id <= 3; id++) {
            install(id, challengePorts.get(id - 1));
        }
        for (InitNode node : nodes) {
            node.launch();
        }
        nodes.forEach(InitNode::awaitStart);
        awaitTheSameCertificate();
        assertThat(pebble.issued()).isOne();
        // the first order comes from whichever node has finished starting first
        int afterFirstOrder = nodes.get(2).process().output().length();

        addFourthNode();
        X509Certificate shared = awaitTheSameCertificate();
        revokeADevice();
        renewUnderTraffic(shared);
        for (InitNode node : nodes) {
            assertThat(node.process().output()).doesNotContain("Failed to obtain", "PRIVATE KEY");
        }
        assertThat(nodes.get(2).process().output().substring(afterFirstOrder)).doesNotContain("Ordering a certificate");
        assertThat(nodes.get(3).process().output()).doesNotContain("Ordering a certificate");
        restartOrdersNothing();
    }

    /** Copies a node's directory, as the operator does to its machine. */
    private InitNode install(int id, int challengePort) throws Exception {
        Tools.run(directory, "cp", "-r", "site/127.0.0." + id, "node" + id);
        InitNode node = new InitNode(directory.resolve("node" + id), pebble, challengePort);
        node.edit(
                RAFT,
                text -> text.replace(":5363", ":" + grpcPort).replace(":6003", ":" + raftPort)
                        + "node_down_timeout = '1h'\n");
        nodes.add(node);
        return node;
    }

    private X509Certificate awaitTheSameCertificate() {
        return Await.until(
                        "all listeners and dashboards have the same certificate",
                        () -> nodes.stream()
                                .flatMap(node -> Stream.of(node.mqttPort, node.httpPort))
                                .map(port -> InitNode.awaitCertificate(port, pebble.root))
                                .distinct()
                                .toList(),
                        all -> all.size() == 1)
                .get(0);
    }

    private void addFourthNode() throws Exception {
        rmqttd("cert issue site node 127.0.0.4");
        Tools.run(directory, "cp", "-rn", "site/127.0.0.1/.", "site/127.0.0.4");
        Api api = nodes.get(0).api(pebble.root);
        Api.Answer answer = api.call(
                "PUT",
                "/cluster/nodes/4",
                "{\"grpc_addr\": \"127.0.0.4:%d\", \"raft_addr\": \"127.0.0.4:%d\"}".formatted(grpcPort, raftPort));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        InitNode fourth = install(4, BrokerProcess.freePort());
        fourth.edit("rmqtt.toml", text -> text.replace("node.id = 1", "node.id = 4"));
        fourth.edit(RAFT, text -> text.replaceAll("\"3@127.0.0.3(:\\d+)\"", "$0, \"4@127.0.0.4$1\""));
        fourth.launch();
        fourth.awaitStart();
    }

    private void revokeADevice() throws Exception {
        rmqttd("cert issue site device pump");
        Path site = directory.resolve("site");
        SSLContext tls = ClientTls.context(
                site.resolve("ca.pem"),
                KeyMaterial.read(site.resolve("certs/pump.pem"), site.resolve("certs/pump.key"), ""));
        List<Peer> devices = new ArrayList<>();
        for (InitNode node : nodes) {
            devices.add(Peer.of(5, "pump-" + devices.size()).connect(InitNode.dial(tls, node.devicePort)));
        }
        devices.get(0).subscribe("pump", 1);
        Await.until("node 4 has joined", () -> devices.get(3).publish("pump", 1, "hi") == 0);
        assertThat(devices.get(0).take().text()).isEqualTo("hi");

        assertThat(rmqttd("cert revoke site pump")).contains("127.0.0.4 to /etc/rmqtt");
        for (int id = 1; id <= nodes.size(); id++) {
            Files.copy(
                    site.resolve("127.0.0." + id + "/crl.pem"),
                    nodes.get(id - 1).home.resolve("crl.pem"),
                    REPLACE_EXISTING);
        }
        for (Peer device : devices) {
            assertThat(device.closedWith()).isEqualTo(0x87);
        }
    }

    private void renewUnderTraffic(X509Certificate old) throws Exception {
        List<Peer> clients = new ArrayList<>();
        for (InitNode node : nodes) {
            Peer client = node.login("client-" + clients.size(), password, pebble.root);
            client.subscribe("numbered/" + clients.size(), 1);
            clients.add(client);
        }
        for (int i = 0; i < clients.size(); i++) {
            int target = i;
            Await.until(
                    "the route has arrived",
                    () -> previous(clients, target).publish("numbered/" + target, 1, "0") == 0);
            assertThat(clients.get(i).take().text()).isEqualTo("0");
        }
        X509Certificate current = awaitTheSameCertificate();
        int[] number = {0};
        Await.until("all nodes have a renewed certificate", () -> {
            boolean isRenewed = true;
            for (InitNode node : nodes) {
                X509Certificate presented = InitNode.awaitCertificate(node.mqttPort, pebble.root);
                isRenewed &= !presented.equals(current) && !presented.equals(old);
            }
            String text = Integer.toString(++number[0]);
            for (int i = 0; i < clients.size(); i++) {
                assertThat(previous(clients, i).publish("numbered/" + i, 1, text))
                        .isZero();
                assertThat(clients.get(i).take().text()).isEqualTo(text);
            }
            return isRenewed;
        });
    }

    private static Peer previous(List<Peer> clients, int index) {
        return clients.get(Math.floorMod(index - 1, clients.size()));
    }

    /** Node 1 is the one that would order. */
    private void restartOrdersNothing() throws Exception {
        InitNode first = nodes.get(0);
        first.process().terminate();
        Files.delete(first.home.resolve("run/data/acme.json"));
        Files.copy(directory.resolve("site/127.0.0.1/acme.pem"), first.home.resolve("acme.pem"), REPLACE_EXISTING);
        first.launch();
        first.awaitStart();
        awaitTheSameCertificate();
        assertThat(first.process().output().split("Wrote the certificate", 2)[0])
                .doesNotContain("Ordering");
    }
}
