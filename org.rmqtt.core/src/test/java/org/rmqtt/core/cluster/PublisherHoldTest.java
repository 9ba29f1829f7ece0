package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.SystemEnvironment;

class PublisherHoldTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final PublisherHold publishers = new PublisherHold(SystemEnvironment.INSTANCE, this::tellLoop);
    private boolean isHeld;
    private boolean anotherComes;

    private CompletableFuture<Void> tellLoop(BooleanSupplier held) {
        isHeld = held.getAsBoolean();
        if (!isHeld && anotherComes) {
            anotherComes = false;
            publishers.end(publishers.begin(LONG).number());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Test
    void clientsAreReadAgainThoughAnotherHoldBeganAndEndedMeanwhile() {
        long hold = publishers.begin(LONG).number();
        assertThat(isHeld).isTrue();
        anotherComes = true;
        publishers.end(hold);
        assertThat(isHeld).isFalse();
    }

    @Test
    void aHoldDoesNotEndWithTheOneThatItHasReplaced() {
        long first = publishers.begin(LONG).number();
        long second = publishers.begin(LONG).number();
        publishers.end(first);
        assertThat(isHeld).isTrue();
        publishers.end(second);
        assertThat(isHeld).isFalse();
    }
}
