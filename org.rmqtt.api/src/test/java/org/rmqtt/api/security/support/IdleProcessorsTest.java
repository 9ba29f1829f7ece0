package org.rmqtt.api.security.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.security.AuthDecision;

class IdleProcessorsTest {
    private static final long MILLI = 1_000_000;

    private static int limitAfter(IdleProcessors idle, int cpuPercent) {
        for (int i = 0; i < 5000; i++) {
            idle.record(MILLI, MILLI * cpuPercent / 100);
        }
        return idle.limit();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "8, 4"})
    void yieldsHalfOfTheProcessorsOnlyWhileOthersNeedThem(int processors, int half) {
        IdleProcessors idle = new IdleProcessors(processors);
        assertThat(List.of(limitAfter(idle, 90), limitAfter(idle, 60), limitAfter(idle, 90)))
                .containsExactly(processors, half, processors);
    }

    @Test
    void checksRunOnMoreThanHalfOfAnIdleMachine() {
        int count = Runtime.getRuntime().availableProcessors() / 2 + 1;
        SlowChecks checks = new SlowChecks("test");
        Phaser allRunning = new Phaser(count);
        List<CompletableFuture<AuthDecision>> results = IntStream.range(0, count)
                .mapToObj(i -> checks.run(0, () -> {
                            allRunning.arriveAndAwaitAdvance();
                            return AuthDecision.ALLOW;
                        })
                        .toCompletableFuture())
                .toList();
        assertThat(results).allSatisfy(result -> assertThat(result).succeedsWithin(Duration.ofMinutes(1)));
    }
}
