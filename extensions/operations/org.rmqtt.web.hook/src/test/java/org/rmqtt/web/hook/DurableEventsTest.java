package org.rmqtt.web.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.web.hook.Sender.Outcome;
import org.rmqtt.web.hook.Sender.Result;

/** The events of QoS 1 and 2 messages have only the limits that are set. */
class DurableEventsTest {
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger failures = new AtomicInteger(2);

    private record Event(boolean isDurable, CompletableFuture<Outcome> outcome) implements QueuedEvent {
        @Override
        public String json() {
            return "{}";
        }

        @Override
        public void settle(Result result) {
            outcome.complete(result.outcome());
        }
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    private Target target(HookSettings settings) {
        Sender sender = events -> CompletableFuture.completedFuture(
                failures.getAndDecrement() > 0 ? new Result(Outcome.RETRY, "HTTP status 503") : Result.OK);
        return new Target(
                "http://down", sender, 1, 0, new Target.Surroundings(() -> settings, new HookFigures(), executor));
    }

    /** The retry time is over at once. */
    private Outcome send(boolean isDurable, boolean limitsRetries) throws Exception {
        HookSettings settings = new HookSettings(
                List.of(),
                1,
                1,
                1,
                1,
                Duration.ZERO,
                Duration.ZERO,
                1,
                "",
                new HookSettings.DurableLimits(1, limitsRetries));
        Event event = new Event(isDurable, new CompletableFuture<>());
        target(settings).add("client", event);
        return event.outcome.get(1, TimeUnit.MINUTES);
    }

    @Test
    void aDurableEventOutlastsTheDefaultRetryTime() throws Exception {
        assertThat(send(true, false)).isEqualTo(Outcome.SENT);
    }

    @Test
    void anyOtherEventAndARetryTimeThatIsSetEndTheRetries() throws Exception {
        assertThat(send(false, false)).isEqualTo(Outcome.RETRY);
        assertThat(send(true, true)).isEqualTo(Outcome.RETRY);
    }

    @Test
    void rulesWithTheSameActionAndUrlShareAQueueWhoseLimitIsSetOrNone() {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "urls", "http://down/",
                "rule.message_publish.0.topics", "a/#",
                "rule.message_publish.1.topics", "b",
                "rule.message_publish.2.action", "all"));
        HookSettings settings = HookSettings.of(properties);
        Map<String, Target> targets = Map.of("http://down/", target(settings));
        assertThat(QueueSpec.of(settings, targets).values())
                .allMatch(spec -> spec.feed().maxMessages() == Integer.MAX_VALUE)
                .extracting(spec -> spec.feed().filters())
                .containsExactly(Set.of("a/#", "b"), Set.of("#", "$tenant/#"));

        properties.put("queue_capacity", 5);
        assertThat(QueueSpec.of(HookSettings.of(properties), targets).values())
                .allMatch(spec -> spec.feed().maxMessages() == 5);
    }

    /** A new name would leave the stored queues behind. */
    @Test
    void theNameOfAQueueIsStable() {
        assertThat(QueueSpec.name("to file", "file:///a")).isEqualTo("to_file-9b4a09b7a996");
    }
}
