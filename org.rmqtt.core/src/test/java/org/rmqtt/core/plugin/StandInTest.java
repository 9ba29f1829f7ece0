package org.rmqtt.core.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.session.BrokerMessages;

class StandInTest {
    private static final ClientInfo CLIENT = BrokerMessages.unconnected("pump", false);

    private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
    private final StandIn standIn = new StandIn(timedOut, null);
    private final CompletionStage<AuthDecision> login = standIn.authenticate(CLIENT, null);
    private final CompletionStage<Verdict> request = ((Verdict.Later) publish()).stage();

    private Verdict publish() {
        return standIn.authorize(CLIENT, Authorizer.Action.PUBLISH, "valve", QoS.AT_LEAST_ONCE, false);
    }

    @Test
    void requestsWaitForTheSuccessor() {
        assertThat(login).isNotDone();
        assertThat(request).isNotDone();
        timedOut.complete(false);
        assertThat(login).isCompletedWithValue(AuthDecision.UNKNOWN);
        assertThat(request).isCompletedWithValue(Verdict.ABSTAIN);
    }

    @Test
    void requestsAreRefusedAfterTheTimeout() {
        timedOut.complete(true);
        assertThat(login).isCompletedWithValue(AuthDecision.UNAVAILABLE);
        assertThat(request).isCompletedWithValueMatching(Verdict.Unavailable.class::isInstance);
        assertThat(standIn.authenticate(CLIENT, null)).isCompletedWithValue(AuthDecision.UNAVAILABLE);
        assertThat(publish()).isInstanceOf(Verdict.Unavailable.class);
    }
}
