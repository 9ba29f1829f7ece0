package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.ClusterView;

/** What operators read about a node that is not ready yet. */
class MemberReadinessTest extends ScriptedScenario {
    private ClusterView view(long node) {
        return await(runtime(node).cluster());
    }

    @Test
    void aNodeWithoutItsLogSaysWhatThePlugInSays() {
        start(1);
        assertThat(view(1).logState()).isEqualTo("none");
        assertThat(view(1).logReason()).isEmpty();
        broker(1).cluster().explainMissingLog(() -> "this node has been removed");
        assertThat(view(1).logState()).isEqualTo("down");
        assertThat(view(1).logReason()).isEqualTo("this node has been removed");
    }

    @Test
    void aMemberSaysThatRetainedMessagesAreOnTheirWay() {
        start(2);
        mute(1, 2);
        restart(2);
        assertThat(view(2).logReason()).contains("retained messages are still being replicated");
        unmute(1, 2);
        poll("node 2 has the retained messages", () -> view(2).logReason().isEmpty());
    }
}
