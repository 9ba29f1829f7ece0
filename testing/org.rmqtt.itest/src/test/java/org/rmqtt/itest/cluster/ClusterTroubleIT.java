package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.bench.cluster.LinkProxy.Mode;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.RawClient;
import org.rmqtt.test.support.load.FailureDetection;

/** A cluster plug-in that cannot do what it should: it says why, its process lives, and it goes on when it can. */
@Tag("long")
@FailureDetection
class ClusterTroubleIT {
    private static final int IMPLEMENTATION_SPECIFIC = 0x83;
    private static final int SERVER_UNAVAILABLE = 0x88;

    @TempDir
    Path directory;

    private ClusterNodes nodes;

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    @Tag("soak")
    void aListWithAnIdTwiceEndsNothingAndIsNamed() throws Exception {
        nodes = new ClusterNodes(directory, 1);
        nodes.key("raft_peer_addrs", "[\"1@127.0.0.1:6003\", \"1@127.0.0.1:6004\"]")
                .bootTimeout("1s");
        nodes.launch(1);
        String line = nodes.node(1).awaitLine(text -> text.contains("raft_peer_addrs") && text.contains("ERROR"));
        assertThat(line).contains("1@127.0.0.1:6004: duplicate node id or address");
    }

    @Test
    @Tag("soak")
    void portsInUseAreNamedAndTakenWhenTheyAreFree() throws Exception {
        nodes = new ClusterNodes(directory, 1);
        try (ServerSocket raft = occupy(nodes.raftPort(1))) {
            try (ServerSocket node = occupy(nodes.nodePort(1))) {
                nodes.launch(1);
                nodes.awaitAll(1, "ERROR", "127.0.0.1:" + node.getLocalPort());
            }
            nodes.awaitAll(1, "ERROR", "failed to bind the Raft port 127.0.0.1:" + raft.getLocalPort());
        }
        nodes.awaitMember(1);
        assertThat(nodes.node(1).isAlive()).isTrue();
    }

    @Test
    void aNewClusterCanBeStartedNodeByNode() throws Exception {
        nodes = new ClusterNodes(directory, 2)
                .withoutFailureDetection()
                .bootTimeout("1h")
                .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', 'rmqtt-http-api']");
        nodes.launch(1);
        until("node 1 listens, and refuses CONNECT", () -> {
            try (RawClient early = new RawClient(nodes.port(1))) {
                early.send(0x10, RawClient.connectBody5("early", true));
                early.expectConnAck(SERVER_UNAVAILABLE);
                return true;
            } catch (ConnectException e) {
                return false;
            }
        });
        nodes.node(1).awaitLine(line -> line.contains("HTTP API listening"));
        Api api = new Api(nodes.node(1));
        assertThat(api.get("/health/ready").status()).isEqualTo(503);
        assertThat(api.get("/health/check").text()).contains("waiting for its first cluster");

        nodes.launch(2);
        nodes.awaitUp(1);
        try (Client client = Client.durable("first", nodes.port(1))) {
            client.subscribe("first/#", 1);
            client.publish("first/x", "1", 1);
            assertThat(client.next()).isEqualTo("first/x=1");
        }
    }

    private static ServerSocket occupy(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.bind(new InetSocketAddress("127.0.0.1", port));
        return socket;
    }

    @Test
    @Tag("soak")
    void aClusterOfOneHasASnapshotOfANewerReleaseThenADamagedLog() throws Exception {
        nodes = new ClusterNodes(directory, 1)
                .key("raft.snapshot_interval", "\"1s\"")
                .startAll();
        try (Client client = Client.durable("only", nodes.port(1))) {
            client.subscribe("only/#", 1);
            client.publish("only/x", "1", 1);
            assertThat(client.next()).isEqualTo("only/x=1");
        }
        nodes.await(1, " persisted: ");
        nodes.kill(1);
        Path newest = newest("snapshot.");
        try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "rw")) {
            file.seek(4);
            file.write(9);
        }
        byte[] sum = MessageDigest.getInstance("MD5").digest(Files.readAllBytes(newest));
        Files.writeString(
                newest.resolveSibling(newest.getFileName() + ".md5"),
                HexFormat.of().formatHex(sum) + " *" + newest.getFileName() + "\n");
        nodes.bootTimeout("1s").launch(1);
        assertThat(nodes.node(1).awaitLine(line -> line.contains("was left unchanged")))
                .contains("unsupported format version 9; a newer release wrote it");
        nodes.node(1).awaitLine(line -> line.contains("Banner RMQTT"));
        nodes.kill(1);

        nodes.wipe(1);
        nodes.launch(1);
        nodes.awaitMember(1);
        nodes.kill(1);
        try (RandomAccessFile file =
                new RandomAccessFile(newest("log_inprogress").toFile(), "rw")) {
            file.seek(40);
            file.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
        }
        nodes.launch(1);
        assertThat(nodes.node(1).awaitLine(line -> line.contains("Cluster is down on this node")))
                .contains("log segment ", " is corrupt", "rmqttd cluster recover");
        nodes.node(1).awaitLine(line -> line.contains("Banner RMQTT"));
        assertThat(nodes.node(1).isAlive()).isTrue();
    }

    private Path newest(String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(nodes.storage(1))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix)
                            && !file.getFileName().toString().endsWith(".md5"))
                    .max(Comparator.comparing(file -> file.toFile().lastModified()))
                    .orElseThrow();
        }
    }

    @Test
    @Tag("soak")
    void aClusterOfTwoStandsStillWithoutTheOtherAndGoesOnWithIt() throws Exception {
        nodes = new ClusterNodes(directory, 2)
                .key("health.unavailable_check_interval", "\"200ms\"")
                .startAll();
        try (Client client = Client.clean("one-of-two", nodes.port(1))) {
            client.subscribe("two/#", 1);
            nodes.mark(1);
            nodes.kill(2);
            nodes.await(1, "Node is unavailable in the cluster");
            client.publish("two/x", "alone", 1);
            assertThat(client.next()).isEqualTo("two/x=alone");
            nodes.launch(2);
            nodes.awaitUp(2);
            nodes.await(1, "Node is available again");
            try (Client other = Client.clean("two-of-two", nodes.port(2))) {
                other.publish("two/x", "both", 1);
                assertThat(client.next()).isEqualTo("two/x=both");
            }
            assertThat(client.stayedConnected()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void aClusterOfOneGrowsToTwoThoughTheirLinkIsCut() throws Exception {
        nodes = new ClusterNodes(directory, 2)
                .overLinks()
                .listed(1)
                .key("raft.grpc_timeout", "\"2s\"")
                .key("health.unavailable_check_interval", "\"200ms\"")
                .startAll();
        try (Client one = Client.durable("grows-one", nodes.port(1))) {
            one.subscribe("grows/#", 1);
            nodes.links().between(1, 2, Mode.CUT, 0);
            nodes.listed(2).writePluginFile(1, 2);
            nodes.await(1, "Node 2 is allowed to join");
            nodes.launch(2);
            nodes.await(2, "waiting for node 1 to form a cluster");
            assertThat(one.subscribe("alone", 1)).isEqualTo(1);

            nodes.links().between(1, 2, Mode.OPEN, 0);
            nodes.await(2, "is requesting to join");
            nodes.links().between(1, 2, Mode.CUT, 0);
            nodes.links().between(1, 2, Mode.OPEN, 0);
            nodes.awaitUp(2);
            try (Client two = Client.clean("grows-two", nodes.port(2))) {
                two.publish("grows/x", "joined", 1);
                assertThat(one.next()).isEqualTo("grows/x=joined");

                nodes.mark(1);
                nodes.links().between(1, 2, Mode.CUT, 0);
                nodes.await(1, "Node is unavailable in the cluster");
                assertThat(one.subscribe("refused", 1)).isEqualTo(IMPLEMENTATION_SPECIFIC);
                nodes.links().between(1, 2, Mode.OPEN, 0);
                nodes.await(1, "Node is available again");
                // commands fail fast for raft.grpc_breaker_retry_interval after the last failure
                until("a subscription is granted", () -> one.subscribe("granted", 1) == 1);
                two.publish("grows/x", "healed", 1);
                assertThat(one.next()).isEqualTo("grows/x=healed");
                assertThat(two.stayedConnected()).isTrue();
            }
            assertThat(one.stayedConnected()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void aLeaderWhoseNodePortIsCutIsDeclaredDownAndNobodyElse() throws Exception {
        nodes = new ClusterNodes(directory, 3)
                .overLinks()
                .key("leader_id", "1")
                .brokerKey("plugins.default_startups", "[\"rmqtt-cluster-raft\", \"rmqtt-http-api\"]")
                .startAll();
        nodes.awaitLeader(1);
        try (Client one = Client.clean("cut-one", nodes.port(1));
                Client stranded = Client.durable("cut-stranded", nodes.port(1));
                Client two = Client.durable("cut-two", nodes.port(2));
                Client three = Client.durable("cut-three", nodes.port(3))) {
            // with QoS 1 it would be disconnected, for the messages that it misses
            one.subscribe("cut/#", 0);
            stranded.subscribe("cut/#", 1);
            three.subscribe("cut/#", 1);
            for (int other = 2; other <= 3; other++) {
                nodes.links().messages(1, other, Mode.CUT);
            }
            nodes.awaitAny("Node 1 is declared down", 2, 3);
            two.publish("cut/x", "1", 1);
            assertThat(three.next()).isEqualTo("cut/x=1");
            try (Client moved = Client.durable("cut-stranded", nodes.port(2))) {
                assertThat(moved.next()).isEqualTo("cut/x=1");
            }
            nodes.mark(1);
            for (int other = 2; other <= 3; other++) {
                nodes.links().messages(1, other, Mode.OPEN);
            }
            nodes.awaitMember(1);
            two.publishUntil(one, "cut/x", "2");
            for (int node = 1; node <= 3; node++) {
                assertThat(nodes.node(node).output())
                        .doesNotContain("Node 2 is declared down", "Node 3 is declared down");
            }
            assertThat(Stream.of(one, two, three)).allMatch(Client::stayedConnected);
        }
    }

    @Test
    void theProcessExitsWhenItsClusterHasFailedButNotWhileItForms() throws Exception {
        nodes = new ClusterNodes(directory, 1);
        String others = ", \"2@no-such-host.invalid:5363\", \"3@127.0.0.1:1\"]";
        nodes.key("node_grpc_addrs", "[\"1@127.0.0.1:" + nodes.nodePort(1) + "\"" + others)
                .key("raft_peer_addrs", "[\"1@127.0.0.1:" + nodes.raftPort(1) + "\"" + others)
                .key("health.unavailable_check_interval", "\"100ms\"")
                .key("health.max_continuous_unavailable_count", "4")
                .key("health.exit_on_node_unavailable", "true")
                .key("health.exit_code", "77");
        nodes.launch(1);
        nodes.await(1, "waiting for node 2, 3 to form a cluster");
        nodes.node(1).awaitLine(line -> line.contains("no-such-host.invalid"));
        try (ServerSocket taken = occupy(BrokerProcess.freePort())) {
            nodes.change(1, "node_grpc_addrs", "[\"1@127.0.0.1:" + taken.getLocalPort() + "\"" + others);
            nodes.await(1, "was unavailable in 4 consecutive health checks (failed to bind");
        }
        assertThat(nodes.node(1).awaitExit()).isEqualTo(77);
    }
}
