package org.rmqtt.support.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.test.support.Await;

class SignInLimitTest {
    private final AtomicLong now = new AtomicLong();
    private final SignInLimit limit = new SignInLimit(now::get);

    private void signIn(String source, String name, boolean isCorrect) throws LimitExceededException {
        assertThat(limit.attempt(source, name, () -> Optional.of(name).filter(any -> isCorrect))
                        .isPresent())
                .isEqualTo(isCorrect);
    }

    @Test
    void onlyFailuresCountAndTheBudgetRefills() throws LimitExceededException {
        for (int i = 0; i < SignInLimit.FAILURES_PER_NAME; i++) {
            signIn("a", "ada", true);
            signIn("a", "ada", false);
        }
        assertThatThrownBy(() -> signIn("a", "ada", true)).isInstanceOf(LimitExceededException.class);
        signIn("a", "bob", true);
        signIn("b", "ada", true);

        now.addAndGet(Duration.ofSeconds(30).toNanos());
        signIn("a", "ada", false);
        assertThatThrownBy(() -> signIn("a", "ada", true)).isInstanceOf(LimitExceededException.class);
    }

    @Test
    void oneSourceCannotTryManyNames() throws LimitExceededException {
        for (int i = 0; i < SignInLimit.FAILURES_PER_SOURCE; i++) {
            signIn(SignInLimit.network("[fd00:0:0:0:0:0:0:" + i + "]"), "name" + i, false);
        }
        assertThatThrownBy(() -> signIn(SignInLimit.network("[fd00:0:0:0:1:0:0:0]"), "ada", true))
                .isInstanceOf(LimitExceededException.class);
    }

    @ParameterizedTest
    @CsvSource({"true, 16", "false, 10"})
    void simultaneousAttemptsAreRefusedOnlyAfterFailures(boolean areCorrect, int checked) throws Exception {
        CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
        ConcurrentLinkedQueue<String> outcomes = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            Thread thread = new Thread(() -> {
                try {
                    outcomes.add(limit.attempt("a", "ada", verdict::join).orElse("wrong"));
                } catch (LimitExceededException e) {
                    outcomes.add("limited");
                }
            });
            threads.add(thread);
            thread.start();
        }
        Await.until(
                "all attempts have begun",
                () -> threads.stream()
                        .allMatch(thread -> thread.getState() == Thread.State.WAITING || !thread.isAlive()));

        verdict.complete(Optional.of("correct").filter(any -> areCorrect));
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(outcomes)
                .hasSize(16)
                .filteredOn(each -> !each.equals("limited"))
                .hasSize(checked);
    }
}
