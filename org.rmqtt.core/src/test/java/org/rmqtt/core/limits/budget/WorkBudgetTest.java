package org.rmqtt.core.limits.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.loop.ManualLoop;

class WorkBudgetTest {
    private final ManualLoop loop = ManualLoop.queueing();
    private final List<String> resumed = new ArrayList<>();
    private long millis;
    private boolean isOtherLoopBehind;
    private final WorkBudget budget = new WorkBudget(
            new SeededEnvironment(1) {
                @Override
                public long nanoTime() {
                    return TimeUnit.MILLISECONDS.toNanos(millis);
                }
            },
            loop,
            () -> isOtherLoopBehind);

    private void turn() {
        loop.reach(1);
        loop.runTasks();
    }

    private WorkAccount suspended(String address, String id, long steps) {
        WorkAccount account = new WorkAccount(budget);
        account.charge(steps);
        account.suspend(List.of(address, id), () -> resumed.add(id));
        return account;
    }

    @Test
    void aLightClientDoesNotYieldInASpentRoundAndOneBurstIsNotReported() {
        suspended("a", "greedy", budget.roundSteps());
        WorkAccount light = new WorkAccount(budget);
        light.charge(budget.quantum() - 1);
        assertThat(light.isExhausted()).isFalse();

        light.charge(1);
        assertThat(light.isExhausted()).isTrue();
        assertThat(light.suspend(List.of("b"), () -> {})).isFalse();
    }

    @Test
    void lightClientsDoNotUseUpTheRound() {
        for (int i = 0; i < 1000; i++) {
            new WorkAccount(budget).charge(budget.quantum() - 1);
        }
        WorkAccount publisher = new WorkAccount(budget);
        publisher.charge(budget.roundSteps() / 2);

        assertThat(publisher.isExhausted()).isFalse();
    }

    @Test
    void workThatIsSlowerThanItsEstimateYieldsEarly() {
        WorkAccount account = new WorkAccount(budget);
        account.charge(budget.quantum());
        account.charge(budget.quantum());
        assertThat(account.isExhausted()).isFalse();

        millis += 20;
        account.charge(budget.quantum());
        assertThat(account.isExhausted()).isTrue();
        assertThat(account.isOutOfSteps()).isFalse();
    }

    @Test
    void workForALoopThatIsBehindYieldsEarly() {
        WorkAccount account = new WorkAccount(budget);
        account.charge(budget.quantum());
        assertThat(account.isExhausted()).isFalse();

        isOtherLoopBehind = true;
        account.charge(budget.quantum());
        assertThat(account.isExhausted()).isTrue();
    }

    @Test
    void anAddressWithManyConnectionsDoesNotDelayAnotherOne() {
        for (int i = 0; i < 100; i++) {
            suspended("a", "greedy" + i, budget.roundSteps());
        }
        suspended("b", "other", budget.roundSteps());
        turn();
        turn();

        assertThat(resumed).hasSize(2).contains("other");
    }

    @Test
    void aCancelledAccountDoesNotResume() {
        suspended("a", "closed", 1).cancel();
        suspended("a", "open", 1);
        turn();

        assertThat(resumed).containsExactly("open");
    }

    @Test
    void aStuckLoopDelaysARoundByAtMostOneSecond() {
        isOtherLoopBehind = true;
        suspended("a", "client", budget.roundSteps());
        turn();
        assertThat(resumed).isEmpty();

        millis += 1000;
        turn();
        assertThat(resumed).containsExactly("client");
    }
}
