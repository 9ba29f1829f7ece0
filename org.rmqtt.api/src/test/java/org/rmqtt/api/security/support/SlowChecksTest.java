package org.rmqtt.api.security.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.AuthDecision;

class SlowChecksTest {
    private final SlowChecks checks = new SlowChecks("test");
    private final List<String> checked = new CopyOnWriteArrayList<>();
    private final CompletableFuture<AuthDecision> gate = new CompletableFuture<>();

    @BeforeEach
    void useOneThread() {
        checks.setThreads(1);
    }

    private PendingResult<AuthDecision> occupy() {
        return checks.run(new ClientSource("nat", "slow", "slow"), 0, gate::join);
    }

    private PendingResult<AuthDecision> login(String user) {
        return checks.run(new ClientSource("nat", user, user), 0, () -> {
            checked.add(user);
            return user.equals("outdated") ? AuthDecision.BAD_CREDENTIALS : AuthDecision.ALLOW;
        });
    }

    @Test
    void dropsQueuedChecksOfClientsThatLeftAndFinishesARunningOne() {
        PendingResult<AuthDecision> running = occupy();
        PendingResult<AuthDecision> inFirstStep = login("left").andThen(found -> login("left"));
        PendingResult<AuthDecision> query = new PendingResult<>();
        PendingResult<AuthDecision> inSecondStep = query.andThen(found -> login("left"));
        query.complete(AuthDecision.UNKNOWN);
        List.of(running, inFirstStep, inSecondStep).forEach(PendingResult::abandon);
        gate.complete(AuthDecision.ALLOW);
        assertThat(List.of(running.join(), login("stays").join())).containsOnly(AuthDecision.ALLOW);
        assertThat(checked).containsExactly("stays");
        assertThat(List.of(inFirstStep, inSecondStep)).allMatch(PendingResult::wasDropped);
    }

    @Test
    void aClientThatWasDeniedGoesLast() {
        login("outdated").join();
        CompletableFuture<Void> all = CompletableFuture.allOf(occupy(), login("outdated"), login("new"));
        gate.complete(AuthDecision.ALLOW);
        all.join();
        assertThat(checked).containsExactly("outdated", "new", "outdated");
    }
}
