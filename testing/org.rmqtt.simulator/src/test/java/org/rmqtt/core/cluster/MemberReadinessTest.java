package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.ClusterView;

/** What operators read of a node that is not yet what it is to be. */
class MemberReadinessTest {
    private static ClusterView view(TestNode node) {
        return node.await(node.cluster.view());
    }

    @Test
    void aNodeWithoutItsLogSaysWhatThePlugInSays() {
        TestNode node = new TestNode(1);
        assertThat(view(node).logState()).isEqualTo("none");
        assertThat(view(node).logReason()).isEmpty();
        node.cluster.explainMissingLog(() -> "this node has been removed");
        assertThat(view(node).logState()).isEqualTo("down");
        assertThat(view(node).logReason()).isEqualTo("this node has been removed");
    }

    @Test
    void aMemberSaysThatRetainedMessagesAreOnTheirWay() {
        TestCluster nodes = new TestCluster(1);
        RetainedSync retained = nodes.node(1).cluster.retainedSync;
        nodes.until("the node has stopped asking", retained::wasWhole);
        retained.joined(false);
        assertThat(view(nodes.node(1)).logReason()).contains("retained messages are still being replicated");
        assertThat(retained.isWhole()).isTrue();
        assertThat(view(nodes.node(1)).logReason()).isEmpty();
    }
}
