package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.test.support.format.Stub;

/** Access on a node whose Config Admin has a full disk, or that is not a member. */
class ClusterConfigSyncTest {
    private final RevocationNode.Cluster cluster = new RevocationNode.Cluster();
    private RevocationNode node;
    private ClusterConfigSync sync;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        TestNode files = new TestNode(directory, cluster.log);
        Files.writeString(files.main, "");
        Files.writeString(files.plugin, "");
        files.start();
        node = new RevocationNode(directory.resolve("replica"), cluster);
        Stub.Answer fail = call -> {
            throw new IOException("No space left on device");
        };
        sync = new ClusterConfigSync(
                Stub.of(
                        BundleContext.class,
                        Map.of(
                                "getProperty",
                                directory.toString(),
                                "registerService",
                                Stub.of(ServiceRegistration.class))),
                node,
                files,
                Stub.of(KeyCatalog.class),
                Stub.of(ConfigurationAdmin.class, Map.of("getConfiguration", fail)));
        sync.offered.add(node);
    }

    @AfterEach
    void stop() {
        sync.deactivate();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** Commits a removal together with other changes, and leaves it to the component to apply them. */
    private void commitRemoval(Change... others) {
        List<Change> changes = new ArrayList<>(List.of(others));
        changes.add(new Change("users/pump", "hash", null));
        await(cluster.log.append("ada", changes));
        node.replicate();
        node.users.put("pump", "hash");
    }

    @Test
    void aRemovalIsNotReportedAsFailed() {
        commitRemoval();

        await(sync.whenApplied(1));

        assertThat(node.users).isEmpty();
    }

    @Test
    void aSettingThatFailsDoesNotHoldARemovalBack() {
        commitRemoval(new Change("settings/" + TestNode.PLUGIN + "/number", null, "5"));

        assertThatThrownBy(() -> await(sync.whenApplied(1))).hasMessageContaining("No space left");

        assertThat(node.users).isEmpty();
    }

    @Test
    void aNodeThatHasNotJoinedItsRaftClusterGrantsNothing() {
        node.isMember = false;
        assertThat(sync.requiresLog("users", "pump")).as("on a single node").isFalse();

        PluginView raft = new PluginView("rmqtt-cluster-raft", "1.0", PluginView.State.ACTIVE, "");
        sync.registry = Stub.of(PluginRegistry.class, Map.of("plugins", List.of(raft)));

        assertThat(sync.requiresLog("users", "pump")).isTrue();
        assertThatThrownBy(() -> await(sync.change("ada", "users", Map.of("pump", "hash"))))
                .hasMessageContaining("has not joined");
    }
}
