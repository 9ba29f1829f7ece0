package org.rmqtt.web.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What waits for a server that is slow. */
class TargetTest {
    private static final HookSettings SETTINGS = new HookSettings(
            List.of(),
            300_000,
            1,
            1,
            1000,
            Duration.ofSeconds(5),
            Duration.ofSeconds(5),
            2,
            "",
            HookSettings.DurableLimits.NONE);
    private static final String LARGE = "x".repeat(1 << 20);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final HookFigures figures = new HookFigures();
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final Target target = new Target(
            "http://slow", this::send, 1, 0, new Target.Surroundings(() -> SETTINGS, figures, executor, 10 << 20));

    private record Request(List<String> events, CompletableFuture<Sender.Result> answer) {}

    private CompletionStage<Sender.Result> send(List<String> events) {
        Request request = new Request(events, new CompletableFuture<>());
        requests.add(request);
        return request.answer();
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void largeEventsAreBoundedBySize() throws Exception {
        for (int i = 0; i < 15; i++) {
            target.add("client", LARGE);
        }
        target.add("client", "");
        assertThat(figures.counters())
                .containsEntry("webhook.dropped.memory", 5L)
                .containsEntry("webhook.dropped.queue.full", 0L);
        List<Integer> sizes = new ArrayList<>();
        for (int taken = 0; taken < 11; ) {
            Request request = requests.poll(30, TimeUnit.SECONDS);
            taken += request.events().size();
            sizes.add(request.events().size());
            request.answer().complete(Sender.Result.OK);
        }
        target.drained().get(30, TimeUnit.SECONDS);
        assertThat(sizes).as("no request is much larger than 4 MB").allMatch(size -> size <= 4);
        assertThat(figures.waitingSize).hasValue(0);
    }
}
