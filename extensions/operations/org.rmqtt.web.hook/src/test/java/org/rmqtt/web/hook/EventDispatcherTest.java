package org.rmqtt.web.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EventDispatcherTest {
    @Test
    void closingEndsTheThreadOfTheHttpClientWithoutAGarbageCollection() throws InterruptedException {
        Duration minute = Duration.ofMinutes(1);
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        EventDispatcher hooks = new EventDispatcher(
                1,
                Path.of(""),
                new HookSettings(List.of(), 10, 1, 1, 1, minute, minute, 1, "", HookSettings.DurableLimits.NONE),
                ModelRuntime.noQueues());
        Thread selector = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.getName().endsWith("-SelectorManager"))
                .findAny()
                .orElseThrow();

        hooks.close();

        try {
            assertThat(selector.join(minute)).as("%s has ended", selector).isTrue();
        } finally {
            Reference.reachabilityFence(hooks);
        }
    }
}
