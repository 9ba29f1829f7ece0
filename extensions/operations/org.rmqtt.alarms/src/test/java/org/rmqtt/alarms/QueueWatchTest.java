package org.rmqtt.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.queue.QueueControl.View;

class QueueWatchTest {
    private final QueueWatch watch = new QueueWatch();

    private static View queue(long messages, long consumers, long dropped) {
        return new View(
                "jobs",
                "a/#",
                true,
                true,
                false,
                0,
                Map.of("dropped", dropped),
                Map.of("messages", messages, "consumers", consumers, "in_flight", consumers));
    }

    private List<String> at(long seconds, View queue) {
        return watch.check(List.of(queue), TimeUnit.SECONDS.toNanos(seconds)).stream()
                .map(Finding::text)
                .toList();
    }

    @Test
    void messagesWithoutAConsumerRaiseAnAlarmAfterAMinute() {
        assertThat(at(0, queue(0, 0, 0))).isEmpty();
        assertThat(at(100, queue(0, 0, 0))).isEmpty();
        assertThat(at(159, queue(5, 0, 0))).isEmpty();
        assertThat(at(160, queue(5, 0, 0))).containsExactly("queue jobs has messages but no consumer");
        assertThat(at(165, queue(5, 1, 0))).isEmpty();
        assertThat(at(170, queue(5, 0, 0))).isEmpty();
    }

    @Test
    void aDropRaisesAnAlarmForAMinute() {
        assertThat(at(0, queue(1, 1, 7))).as("drops of unknown age").isEmpty();
        assertThat(at(5, queue(1, 1, 8))).containsExactly("queue jobs has dropped messages in the last minute");
        assertThat(at(64, queue(1, 1, 8))).hasSize(1);
        assertThat(at(65, queue(1, 1, 8))).isEmpty();
        assertThat(at(70, queue(1, 1, 0))).as("the plug-in has restarted").isEmpty();
        assertThat(at(75, queue(1, 1, 1))).hasSize(1);
    }

    @Test
    void eachConditionIsAnAlarmOfItsOwn() {
        List<Finding> found = watch.check(
                List.of(
                        new View("jobs", "a/#", true, true, true, 0, Map.of(), Map.of("dead_letters", 1L)),
                        new View("old", "", false, false, false, 0, Map.of(), Map.of())),
                0);

        assertThat(found)
                .extracting(Finding::text)
                .containsExactly(
                        "queue jobs is full and rejects publishers",
                        "queue jobs has dead letters; retry or purge them",
                        "queue old is not configured but still has messages; configure or delete it");
        assertThat(found).extracting(Finding::key).doesNotHaveDuplicates();
    }

    private static View busy(long acknowledged, long redelivered, long inFlight) {
        return new View(
                "jobs",
                "a/#",
                true,
                true,
                false,
                0,
                Map.of("acknowledged", acknowledged, "redelivered", redelivered),
                Map.of("messages", 9L, "consumers", 1L, "in_flight", inFlight));
    }

    @Test
    void consumersThatFinishNothingRaiseAnAlarmAfterAMinute() {
        assertThat(at(0, busy(0, 0, 1))).isEmpty();
        assertThat(at(600, busy(0, 0, 1))).as("a long job").isEmpty();
        assertThat(at(605, busy(1, 0, 1))).isEmpty();
        assertThat(at(664, busy(1, 3, 1))).isEmpty();
        assertThat(at(665, busy(1, 3, 1))).containsExactly("queue jobs has consumers but makes no progress");
        assertThat(at(670, busy(2, 3, 1))).isEmpty();
        assertThat(at(730, busy(2, 3, 0))).as("nothing can be delivered").hasSize(1);
        assertThat(at(735, busy(2, 3, 1))).hasSize(1);
    }
}
