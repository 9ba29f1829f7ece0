package org.rmqtt.core.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counters;

/** Which errors of a hook mean that its jar is defective. */
class LinkageErrorTest {
    private final HookMonitor monitor =
            new HookMonitor(SystemEnvironment.INSTANCE, new Counters(SystemEnvironment.INSTANCE, 1));
    private final Guarded<Runnable> hook = monitor.guard("demo", Runnable.class, () -> {});

    private void fail(Error error) {
        hook.run(unused -> {
            throw error;
        });
    }

    @ParameterizedTest
    @CsvSource({"0, true", "99, true", "100, false"})
    void onlyTheFirstCallsCount(int earlierCalls, boolean isDefective) {
        for (int i = 0; i < earlierCalls; i++) {
            hook.run(Runnable::run);
        }
        fail(new NoClassDefFoundError("com/Library"));

        assertThat(monitor.linkageError("demo", 0).isPresent()).isEqualTo(isDefective);
        assertThat(monitor.linkageError("demo", Long.MAX_VALUE))
                .as("of a later revision")
                .isEmpty();
    }

    @Test
    void anAsynchronousResultCountsToo() {
        CompletableFuture<String> result =
                CompletableFuture.failedFuture(new CompletionException(new NoSuchMethodError("a.b()")));

        assertThat(hook.await(result, hook.deadline(), value -> value, "")).isDone();
        assertThat(monitor.linkageError("demo", 0)).contains("its Runnable threw java.lang.NoSuchMethodError: a.b()");
    }

    @Test
    void anotherErrorDoesNotCount() {
        fail(new StackOverflowError());

        assertThat(monitor.linkageError("demo", 0)).isEmpty();
    }
}
