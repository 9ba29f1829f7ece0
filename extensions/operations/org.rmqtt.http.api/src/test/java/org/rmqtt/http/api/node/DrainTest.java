package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.ClusterView;

class DrainTest {
    private final Map<String, Long> metrics = new HashMap<>(Map.of("members", 2L, "voters", 2L));
    private final Queue<Runnable> attempts = new ArrayDeque<>();
    private CompletableFuture<Void> plugins = CompletableFuture.completedFuture(null);
    private boolean isShutDown;
    private final Drain drain = new Drain(
            () -> CompletableFuture.completedFuture(
                    new ClusterView(1, true, List.of(1L, 2L), 1, "c", "leader", "", 0, 0, 6, metrics)),
            () -> plugins,
            () -> isShutDown = true,
            attempts::add);

    private boolean attempt() {
        attempts.remove().run();
        return isShutDown;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sessions_under_replicated",
                "sessions_backfilling",
                "sessions_waiting_for_node_3",
                "nodes_with_unreplicated_data"
            })
    void waitsUntilAllDataIsReplicated(String metric) {
        metrics.put(metric, 1L);
        drain.start();
        assertThat(attempt()).isFalse();
        metrics.put(metric, 0L);
        assertThat(attempt()).isTrue();
    }

    @Test
    void retriesAPluginThatCouldNotMoveItsData() {
        plugins = CompletableFuture.failedFuture(new IOException("unreachable"));
        drain.start();
        assertThat(attempt()).isFalse();
        plugins = new CompletableFuture<>();
        assertThat(attempt()).isFalse();
        plugins.complete(null);
        assertThat(isShutDown).isTrue();
    }

    @Test
    void isRefusedIfTheOtherNodesWouldLoseTheirQuorum() {
        metrics.putAll(Map.of("members", 3L, "voters", 3L));
        assertThatThrownBy(drain.start().toCompletableFuture()::join).hasMessageContaining("quorum");
        assertThat(attempts).isEmpty();
    }

    @Test
    void waitsUntilARestartedNodeHasItsVoteAgain() {
        metrics.put("voters", 1L);
        drain.start();
        assertThat(attempt()).isFalse();
        metrics.put("voters", 2L);
        assertThat(attempt()).isTrue();
    }
}
