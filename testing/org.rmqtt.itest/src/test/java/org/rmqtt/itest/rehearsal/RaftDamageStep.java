package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;

/** A stopped node loses the entries of its open Raft segment. The operator only starts it again. */
final class RaftDamageStep {
    private RaftDamageStep() {}

    static void run(Stage stage) throws Exception {
        Node node = stage.anyNode();
        Path identity = node.path(Node.DATA + "/raft/identity");
        String before = Files.readString(identity);
        NodeSteps.restart(stage, node, () -> node.exec("truncate -s 8 data/raft/log/*/current/log_inprogress_*"));
        assertThat(identity)
                .content()
                .as("the node has rejoined as a new Raft peer")
                .isNotEqualTo(before);
    }
}
