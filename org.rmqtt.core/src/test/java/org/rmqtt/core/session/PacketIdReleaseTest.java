package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SessionLoop;

class PacketIdReleaseTest {
    private static final int MAX_ID = 10;
    private static final int WINDOW = 4;
    private static final int IN_FLIGHT = 2;

    private final List<Runnable> timers = new ArrayList<>();
    private final List<Integer> sent = new ArrayList<>();
    private int wakeUps;
    private final PacketIdRelease release =
            new PacketIdRelease(new Loop(), id -> id != IN_FLIGHT && sent.add(id), () -> wakeUps++);

    private boolean isReleased(int packetId) {
        return release.isReleased(packetId, WINDOW, MAX_ID);
    }

    private void answer(Integer... expected) {
        assertThat(sent).containsExactly(expected);
        sent.forEach(id -> assertThat(release.onPubComp(id, MAX_ID)).isTrue());
        sent.clear();
    }

    @Test
    void eachIdentifierIsReleasedOnceBeforeItsUseUnlessItIsInFlight() {
        assertThat(isReleased(9)).isFalse();
        assertThat(isReleased(9)).isFalse();
        assertThat(release.onPubComp(5, MAX_ID)).isFalse();
        answer(9, 10, 1);
        assertThat(wakeUps).isEqualTo(1);
        assertThat(List.of(9, 10, 1, 2)).allMatch(this::isReleased);

        assertThat(isReleased(4)).isFalse();
        answer(3, 4, 5, 6);
        assertThat(isReleased(7)).isFalse();
        answer(7, 8);
        assertThat(List.of(7, 8, 9, 10, 1, 3)).allMatch(this::isReleased);
        assertThat(sent).isEmpty();
    }

    @Test
    void aClientThatHasAnsweredIsAwaitedThroughTimeoutsAndReconnects() {
        assertThat(isReleased(5)).isFalse();
        assertThat(release.onPubComp(5, MAX_ID)).isTrue();
        timers.forEach(Runnable::run);
        release.onDisconnected();
        sent.clear();

        assertThat(isReleased(5)).isFalse();
        answer(5, 6, 7, 8);
        assertThat(isReleased(5)).isTrue();
    }

    @Test
    void aClientThatIgnoresTheReleaseGetsItsMessagesAfterTheTimeout() {
        assertThat(isReleased(5)).isFalse();
        timers.forEach(Runnable::run);

        assertThat(wakeUps).isEqualTo(1);
        assertThat(List.of(5, 1)).allMatch(this::isReleased);
        assertThat(release.onPubComp(5, MAX_ID))
                .as("a late answer is no protocol error")
                .isTrue();
    }

    @Test
    void aClientThatDisconnectsOnTheReleaseIsNotAskedAgain() {
        assertThat(isReleased(5)).isFalse();
        release.onDisconnected();

        assertThat(List.of(5, 1)).allMatch(this::isReleased);
    }

    private final class Loop implements SessionLoop {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public int index() {
            return 0;
        }

        @Override
        public boolean isInside() {
            return true;
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            timers.add(task);
        }

        @Override
        public <T> T unwrap(Class<T> type) {
            return type.cast(this);
        }
    }
}
