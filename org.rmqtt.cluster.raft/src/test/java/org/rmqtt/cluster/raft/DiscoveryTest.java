package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.tls.SecretTls;

/** Real Raft servers that find each other through seeds, with TLS from the secret. */
@Tag("long")
class DiscoveryTest {
    @TempDir
    Path directory;

    private Cluster cluster;

    @BeforeEach
    void create() {
        cluster = new Cluster(directory, 5);
        cluster.extra.putAll(Map.of(
                "secret",
                "sixteen characters or more",
                "discovery_host",
                "127.0.0.1",
                "discovery_remove__after",
                "0s"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The only seed is the first node. */
    private Map<String, Object> keys(long slot) {
        Map<String, Object> keys = cluster.keys();
        keys.put("discovery_seeds", new String[] {"127.0.0.1:" + cluster.ports.get(1L)[0]});
        keys.put("discovery_node__port", cluster.ports.get(slot)[0]);
        keys.put("discovery_raft__port", cluster.ports.get(slot)[1]);
        return keys;
    }

    private void start(long... ids) {
        for (long id : ids) {
            cluster.members.put(id, new Member(id, cluster.disk(id), keys(id)));
        }
    }

    private void removeAfter(String duration) {
        cluster.extra.put("discovery_remove__after", duration);
        cluster.all().forEach(member -> member.update(keys(member.id)));
    }

    @Test
    void aNodeWhoseFilesAreAllEmptyIsRepaired() throws IOException {
        start(1, 2, 3);
        cluster.awaitLogs().get(3).commit("a");
        cluster.stop(3);
        for (Path file : Damage.files(cluster.disk(3), ".*")) {
            Files.write(cluster.disk(3).resolve(file), new byte[0]);
        }
        start(3);
        cluster.awaitLogs().awaitEqual(1);
        cluster.awaitVoters(3, 3);
    }

    @Test
    void theClusterGrowsAndShrinksAndARemovedNodeReturns() {
        start(1, 2, 3);
        cluster.awaitLogs().leader().commit("a");
        start(4, 5);
        cluster.awaitLogs().awaitVoters(3, 5);
        cluster.get(5).commit("b");

        cluster.stop(1);
        cluster.awaitVoters(3, 5);
        cluster.stop(2);
        removeAfter("1s");
        cluster.awaitVoters(3, 3);
        cluster.get(4).commit("c");

        // the seed is gone, but the node has persisted the addresses of the members
        removeAfter("0s");
        start(2);
        cluster.awaitLogs().awaitVoters(3, 4);
        cluster.get(2).commit("d");
        cluster.awaitEqual(4);
    }

    @Test
    void allNodesReturnAtEachOthersAddresses() {
        start(1, 2, 3);
        cluster.awaitLogs().leader().commit("a");
        cluster.stopAll();

        cluster.ports.put(1L, cluster.ports.put(2L, cluster.ports.put(3L, cluster.ports.get(1L))));
        start(1, 2, 3);

        cluster.awaitLogs().follower().commit("b");
        cluster.awaitEqual(2);
    }

    @Test
    void aSecondNodeWithTheSameIdIsToldWhatToSet() {
        start(1, 2, 3);
        cluster.awaitLogs();
        try (Member twin = new Member(3, cluster.disk(4), keys(4))) {
            until(
                    "it names the conflict",
                    () -> twin.node.status().reason().contains("also has node.id 3; set node.id"));
            assertThat(twin.node.status().clusterId()).isEmpty();
            cluster.get(3).commit("a");
        }
    }

    @Test
    void neitherPortAcceptsAnotherSecret() throws Exception {
        cluster.extra.put("discovery_expect", 1);
        start(1);
        cluster.awaitLogs();
        SecretTls right = new SecretTls("sixteen characters or more");
        SecretTls wrong = new SecretTls("sixteen characters or less");
        for (int port : cluster.ports.get(1L)) {
            assertThat(isServed(port, right, right)).isTrue();
            assertThat(isServed(port, wrong, right))
                    .as("a client with another secret")
                    .isFalse();
            assertThat(isServed(port, null, right))
                    .as("a client without a certificate")
                    .isFalse();
            assertThat(isServed(port, right, wrong))
                    .as("a server with another secret")
                    .isFalse();
        }
    }

    /** Whether the server sends its HTTP/2 settings. */
    private static boolean isServed(int port, SecretTls identity, SecretTls trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? null : new KeyManager[] {identity.keyManager()},
                new TrustManager[] {trust.trustManager()},
                null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            return socket.getInputStream().read() >= 0;
        } catch (IOException rejected) {
            return false;
        }
    }
}
