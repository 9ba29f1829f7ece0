package org.rmqtt.core.cluster.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.cluster.TestNode;
import org.rmqtt.core.loop.ManualLoop;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;

/** For whom a session waits before it goes to node 2, with time that passes when the test says so. */
class DepartingSessionTest {
    private static final long LIMIT = 1000;

    private final TestNode node = new TestNode(1);
    private final ManualLoop loop = new ManualLoop();
    private DepartingSession departing;

    @BeforeEach
    void begin() {
        Session session = new Session("c", new LoopContext(null, loop, null, null), 0);
        departing = new DepartingSession(session, 7, 2, List.of(), List.of(2L, 3L), Set.of(), 0, node.handovers());
        departing.begin(LIMIT);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private boolean isGone() {
        return node.counters.sum(Counter.SESSION_HANDED_OVER) == 1;
    }

    @Test
    void itGoesWhenAllHaveSaidThatTheyHaveNoMore() {
        node.run(() -> departing.barrier(2, 0, 1));
        assertThat(isGone()).isFalse();
        node.run(() -> departing.barrier(3, 0, 1));
        assertThat(isGone()).isTrue();
    }

    @Test
    void afterTheLimitItWaitsForItsNewOwnerOnly() {
        node.run(() -> loop.reach(LIMIT));
        assertThat(isGone()).isFalse();
        node.run(() -> departing.barrier(2, 0, 1));
        assertThat(isGone()).isTrue();
    }

    @Test
    void itDoesNotWaitForItsNewOwnerForEver() {
        node.run(() -> departing.barrier(3, 0, 1));
        node.run(() -> loop.reach(2 * LIMIT - 1));
        assertThat(isGone()).isFalse();
        node.run(() -> loop.reach(2 * LIMIT));
        assertThat(isGone()).isTrue();
    }

    @Test
    void aNodeThatIsGoneHasNoMore() {
        node.run(() -> departing.nodeGone(3));
        node.run(() -> departing.nodeGone(2));
        assertThat(isGone()).isTrue();
    }
}
