package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.RawClient;

/** What clients meet at a node whose cluster plug-in cannot work. */
@Tag("long")
class OutageIT {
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
    void aNodeWithAWrongConfigurationTakesNoClientsUntilItIsRightOrThePlugInStops() throws Exception {
        nodes = new ClusterNodes(directory, 1).key(1, "leader_id", "9");
        nodes.launch(1);
        nodes.awaitAll(1, "ERROR", "leader_id = 9", "Cluster cannot start until its configuration is fixed");
        nodes.await(1, "refusing clients until it is");
        nodes.node(1).awaitLine(line -> line.contains("Banner RMQTT"));
        try (RawClient refused = new RawClient(nodes.port(1))) {
            refused.send(0x10, RawClient.connectBody5("early", true));
            refused.expectConnAck(SERVER_UNAVAILABLE);
        }
        nodes.stopPlugin(1);
        nodes.await(1, "Accepting clients in standalone mode");
        try (Client client = Client.clean("now", nodes.port(1))) {
            nodes.startPlugin(1);
            nodes.awaitAll(1, "ERROR", "leader_id = 9");
            nodes.change(1, "leader_id", "1");
            nodes.awaitMember(1);
            assertThat(client.stayedConnected()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void aNodeWithoutAQuorumGoesOnAloneWhenThePlugInStops() throws Exception {
        nodes = new ClusterNodes(directory, 2)
                .key("try_lock_timeout", "\"50ms\"")
                .detachingOnStop()
                .startAll();
        try (Client client = Client.durable("alone", nodes.port(1))) {
            nodes.kill(2);
            nodes.mark(1);
            nodes.stopPlugin(1);
            nodes.await(1, "continues in standalone mode");
            assertThat(client.subscribe("alone/#", 1)).isEqualTo(1);
            client.publish("alone/t", "1", 1);
            assertThat(client.next()).isEqualTo("alone/t=1");
            assertThat(client.stayedConnected()).isTrue();
            assertThat(nodes.node(1).output()).doesNotContain("Leaving the cluster gracefully timed out");
        }
    }
}
