package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.api.lease.QueueConsumer.Timeout;
import org.rmqtt.api.mqtt.QoS;

class AckTimersTest {
    private final AckTimers timers = new AckTimers();
    private final List<Inflight> awaited = new ArrayList<>();
    private SendProgress progress = SendProgress.UNKNOWN;
    private boolean isReadPaused;
    private int probes;

    /** Sends messages, and starts their timers. */
    private void send(int count) {
        for (int i = 0; i < count; i++) {
            awaited.add(new Inflight(i + 1, null, QoS.AT_LEAST_ONCE, false, null, null));
            timers.sent(awaited.get(i));
        }
        assertThat(check()).containsOnly(0L);
    }

    /** For how many checks each message has been without progress. */
    private List<Long> check() {
        timers.update(awaited, () -> {
            probes++;
            return progress;
        });
        return awaited.stream()
                .map(each -> timers.advance(each, 1, isReadPaused))
                .toList();
    }

    @Test
    void anAcknowledgementRestartsOnlyTheTimersBehindIt() {
        send(4);
        timers.acknowledged(awaited.remove(1));
        assertThat(check()).containsExactly(1L, 0L, 0L);
        timers.duplicateAcknowledged();
        assertThat(check()).containsExactly(2L, 0L, 0L);
        assertThat(probes).isZero();

        assertThat(check()).containsExactly(3L, 1L, 1L);
        assertThat(awaited).map(timers::classify).containsExactly(Timeout.PASSED_OVER, Timeout.OLDEST, Timeout.WAITING);
    }

    @Test
    void bytesBehindAMessageAreNoProgress() {
        send(1);
        List<Long> idle = new ArrayList<>();
        for (int delivered = 100; delivered <= 500; delivered += 100) {
            progress = new SendProgress(delivered, 200);
            idle.addAll(check());
        }

        assertThat(idle).containsExactly(0L, 0L, 0L, 1L, 2L);
    }

    @Test
    void aMessageThatHasNotArrivedIsNotTheCauseOfItsTimeout() {
        progress = new SendProgress(0, 100);
        send(1);

        assertThat(check()).containsExactly(1L);
        assertThat(timers.classify(awaited.get(0))).isEqualTo(Timeout.WAITING);
    }

    @Test
    void onlyASkippedMessageAgesWhileTheBrokerDoesNotRead() {
        send(3);
        timers.acknowledged(awaited.remove(1));
        isReadPaused = true;

        assertThat(check()).containsExactly(1L, 0L);
        assertThat(check()).containsExactly(2L, 0L);
    }
}
