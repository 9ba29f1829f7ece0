package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.bridge.BridgeControl;

class BridgeHandleTest {

    private record Stub(long queued) implements BridgeControl {

        @Override
        public View view() {
            return new View("p", "b", "bridges.1.paused", "", State.DOWN, "", 0, Map.of(), Map.of());
        }

        @Override
        public CompletionStage<Long> dropQueue() {
            return CompletableFuture.completedFuture(queued);
        }

        @Override
        public CompletionStage<Void> test() {
            return CompletableFuture.completedFuture(null);
        }
    }

    private final BridgeHandle handle = new BridgeHandle(new Stub(0));

    @Test
    void aRestartingBridgeHasThePauseKeyOfItsNewSettings() {
        handle.stopping("bridges.0.paused");

        assertThat(handle.view().pauseKey()).isEqualTo("bridges.0.paused");
    }

    @Test
    void anActionWaitsForTheSuccessorOfTheLastEdit() {
        handle.stopping("key");
        CompletionStage<Long> dropped = handle.restarted().thenCompose(done -> handle.dropQueue());
        CompletableFuture<Void> opened = new CompletableFuture<>();
        handle.started(new Stub(1), opened);
        handle.stopping("key");
        opened.cancel(false);
        handle.started(new Stub(2), CompletableFuture.completedFuture(null));

        assertThat(dropped).isCompletedWithValue(2L);
    }

    @Test
    void anActionFailsIfThereIsNoSuccessor() {
        handle.stopping("key");
        CompletionStage<Void> restarted = handle.restarted();
        handle.removed();

        assertThat(restarted).isCompletedExceptionally();
    }
}
