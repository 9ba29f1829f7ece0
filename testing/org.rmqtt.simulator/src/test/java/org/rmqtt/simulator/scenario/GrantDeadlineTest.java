package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A connection that is granted for a duration lasts that long, whatever the system clock does. */
class GrantDeadlineTest extends ClusterScenario {
    @ParameterizedTest
    @ValueSource(longs = {30, -30})
    void aClockStepDoesNotMoveTheDeadline(long days) {
        create(1, SimCluster.Settings.of(1)).start();
        Grant grant = Grant.NONE.withDeadline(cluster.node(1).brokerMillis() + 60_000);
        BrokerAccess.append(broker(1), new Authenticator() {
            @Override
            public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
                return CompletableFuture.completedFuture(new AuthDecision.Allow(false, grant));
            }

            @Override
            public boolean looksAtAnonymous() {
                return true;
            }
        });
        SimClient device = clean("device", 1);

        cluster.node(1).process().setClockOffset(Duration.ofDays(days).toMillis());

        cluster.scheduler().runFor(55_000);
        assertThat(device.isConnected()).isTrue();
        cluster.scheduler().runFor(10_000);
        assertThat(device.isConnected()).isFalse();
    }
}
