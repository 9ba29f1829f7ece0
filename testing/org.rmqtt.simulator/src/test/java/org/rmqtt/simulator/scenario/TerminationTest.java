package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator ends the session of a client that is on another node. */
class TerminationTest extends ScriptedScenario {
    @BeforeEach
    void startCluster() {
        start(3);
    }

    private boolean kick(String client) {
        return await(runtime(1).kick(client));
    }

    @Test
    void aSessionEndsOnWhateverNodeItIs() {
        subscriber("far", 2);
        subscriber("near", 1);
        subscriber("stays", 2);
        assertThat(kick("far")).isTrue();
        assertThat(kick("near")).isTrue();
        assertThat(state("far")).isNull();
        assertThat(state("near")).isNull();
        assertThat(state("stays").isOnline()).isTrue();
        until("its node has ended it", () -> !hasSession("far", 2));
        assertThat(hasSession("stays", 2)).isTrue();
        assertThat(kick("far")).as("it is gone").isFalse();
    }

    @Test
    void aSessionThatMovesMeanwhileEndsAllTheSame() {
        subscriber("c", 2);
        cluster.log().setHeld(1, true);
        CompletableFuture<Boolean> ended = runtime(1).kick("c").toCompletableFuture();
        propagate();
        move("c", 3);
        cluster.log().setHeld(1, false);
        assertThat(await(ended)).isTrue();
        assertThat(state("c")).isNull();
        until("no node has it any more", () -> !hasSession("c", 3));
    }
}
