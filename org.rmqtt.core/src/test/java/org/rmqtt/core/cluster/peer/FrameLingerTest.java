package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.loop.ManualLoop;

class FrameLingerTest {
    private final ManualLoop loop = ManualLoop.queueing();
    private long now;
    private int flushes;
    private final FrameLinger linger = new FrameLinger(
            loop,
            new SeededEnvironment(1) {
                @Override
                public long nanoTime() {
                    return now;
                }
            },
            () -> flushes++);

    private boolean lingers(String publisher, int queued, int batchSize) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, publisher, null, null);
        linger.onQueued(
                new Message("t", new byte[0], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, 0),
                queued,
                batchSize);
        return linger.isLingering();
    }

    private boolean lingers(String publisher, int queued) {
        return lingers(publisher, queued, 128);
    }

    @Test
    void anIdleLaneSendsAtOnce() {
        assertThat(lingers("a", 1)).isFalse();
        linger.onSent();
        now += FrameLinger.INTERVAL_NANOS;
        assertThat(lingers("b", 1)).isFalse();
        assertThat(loop.timers()).isZero();
    }

    @Test
    void aBusyLaneIsFlushedOnceAtTheDeadline() {
        linger.onSent();
        assertThat(lingers("a", 1)).isTrue();
        assertThat(lingers("b", 2)).isTrue();
        loop.reach(4);
        assertThat(flushes).isZero();
        loop.reach(5);
        assertThat(flushes).isEqualTo(1);
        assertThat(linger.isLingering()).isFalse();
    }

    @Test
    void aRecentPublisherEndsTheLingerOfItsFrame() {
        lingers("fast", 1);
        linger.onSent();
        assertThat(lingers("a", 1)).isTrue();
        assertThat(lingers("fast", 2)).isFalse();
        assertThat(lingers("b", 3)).isFalse();
    }

    @Test
    void anItemThatIsNotAMessageEndsTheLinger() {
        linger.onSent();
        assertThat(lingers("a", 1)).isTrue();
        linger.onQueued(null, 2, 128);
        assertThat(linger.isLingering()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"128, 16", "4, 4", "1, 1"})
    void aLargeFrameDoesNotLinger(int batchSize, int sentAt) {
        linger.onSent();
        for (int queued = 1; queued <= sentAt; queued++) {
            assertThat(lingers("p" + queued, queued, batchSize)).isEqualTo(queued < sentAt);
        }
    }
}
