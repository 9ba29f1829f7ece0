package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.test.support.format.Stub;

class ReplicatedScopesTest {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final StateReplica replica = new StateReplica(SystemEnvironment.INSTANCE);
    private final CompletableFuture<Void> barrier = new CompletableFuture<>();
    private final ScopeLog log = new ReplicatedScopes(
            SystemEnvironment.INSTANCE, () -> true, replica, new Operations(SystemEnvironment.INSTANCE, thread));

    @BeforeEach
    void join() {
        Stub.Answer commit = call -> {
            replica.apply((byte[]) call[0], 0);
            replica.entryApplied();
            return true;
        };
        replica.use(Stub.of(CommandLog.class, Map.of("submit", commit, "barrier", barrier)));
        replica.submit(new Command.NodeUp(1, 7, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 1000), reply -> {});
        replica.submit(new Command.SetLevel(BrokerState.SHARES_SETTINGS), reply -> {});
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    private void set(Snapshot expected, String key) {
        log.compareAndSet("author", expected, Map.of(key, "value"))
                .toCompletableFuture()
                .join();
    }

    @Test
    void onlyTheFirstChangeOfAScopesVersionIsApplied() {
        Snapshot empty = log.read("accounts");
        set(log.read("accounts0"), "other");
        set(empty, "first");
        set(log.read("account"), "other");

        set(empty, "second");
        set(log.read("accounts"), "third");

        assertThat(log.read("accounts"))
                .isEqualTo(new Snapshot("accounts", 4, Map.of("first", "value", "third", "value")));
    }

    @Test
    void catchingUpWaitsForTheQuorum() {
        assertThat(log.catchUp(Duration.ofMillis(1)).toCompletableFuture().join())
                .isFalse();

        barrier.complete(null);

        assertThat(log.catchUp(Duration.ofMinutes(1)).toCompletableFuture().join())
                .isTrue();
    }
}
