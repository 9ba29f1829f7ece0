package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** The majority is lost for good, and the commands that help then. */
@Tag("long")
class DisasterIT {
    @TempDir
    Path directory;

    private ClusterNodes nodes;

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** Asks node 1; the words that it says are expected sooner or later. */
    private void untilItSays(String words, String... command) throws Exception {
        List<String> all = Jvm.rmqttd("cluster");
        all.addAll(List.of(command));
        all.addAll(List.of("--data-dir", directory.resolve("node1/data").toString()));
        until(
                "the command prints " + words,
                () -> Tools.execute(directory, "", all).output(),
                said -> said.contains(words));
    }

    @Test
    void aSurvivingNodeGoesOnAloneAndItsClientsStay() throws Exception {
        nodes = new ClusterNodes(directory, 2)
                .key("node_down_timeout", "\"1s\"")
                .startAll();
        try (Client client = Client.durable("d", nodes.port(1))) {
            client.subscribe("d/#", 1);
            nodes.kill(2);
            untilItSays("is now the only member of cluster", "recover", "--yes-lose-uncommitted");
            nodes.await(1, "Node 2 is declared down");
            // commands may fail at once for a moment after those that failed before
            until("a subscription is granted", () -> client.subscribe("more", 1) == 1);
            client.publish("d/1", "still subscribed", 1);
            assertThat(client.next()).isEqualTo("d/1=still subscribed");
            assertThat(client.stayedConnected()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void aRestoreDisconnectsClientsAndBringsSessionsBack() throws Exception {
        nodes = new ClusterNodes(directory, 1).startAll();
        String backup = directory.resolve("backup").toString();
        try (Client kept = Client.durable("kept", nodes.port(1))) {
            kept.subscribe("kept/#", 1);
            Client lost = Client.durable("lost", nodes.port(1));
            lost.subscribe("lost/#", 1);
            lost.disconnect();
            untilItSays("the backup contains the secrets", "backup", backup);
            assertThat(Files.getPosixFilePermissions(Path.of(backup)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            Client.clean("lost", nodes.port(1)).close();
            nodes.mark(1);
            untilItSays("is now the only member of cluster", "restore", backup);
            nodes.awaitMember(1);
            kept.awaitDisconnected();
        }
        try (Client kept = Client.durable("kept", nodes.port(1))) {
            kept.publish("kept/1", "here", 1);
            assertThat(kept.next()).isEqualTo("kept/1=here");
            kept.publish("lost/1", "queued", 1);
        }
        try (Client back = Client.durable("lost", nodes.port(1))) {
            assertThat(back.sessionPresent()).isTrue();
            assertThat(back.next()).isEqualTo("lost/1=queued");
        }
    }
}
