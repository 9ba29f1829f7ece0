package org.rmqtt.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.SessionLoop;

class FlushQueueTest implements SessionLoop {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> nextTurn = new ArrayList<>();
    private final List<Client> flushed = new ArrayList<>();
    private final FlushQueue queue = new FlushQueue(this);

    private final class Client implements FlushQueue.Flushable {
        final int bytes;
        boolean isUrgent;
        int writes = 1;

        Client(int bytes, boolean isUrgent) {
            this.bytes = bytes;
            this.isUrgent = isUrgent;
            queue.add(this);
        }

        @Override
        public boolean isUrgent() {
            return isUrgent;
        }

        @Override
        public long pendingBytes() {
            return writes == 0 ? 0 : bytes;
        }

        @Override
        public void flushTurn() {
            if (writes > 0) {
                flushed.add(this);
                if (--writes > 0) {
                    queue.add(this);
                }
            }
        }
    }

    /** Returns the connections that it has flushed. */
    private List<Client> turn() {
        flushed.clear();
        tasks.addAll(nextTurn);
        nextTurn.clear();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return flushed;
    }

    @ParameterizedTest
    @CsvSource({"100, false, 32", "500000, false, 9", "500000, true, 9"})
    void anAcknowledgementDoesNotWaitForAFanOut(int bytes, boolean isUrgent, int perTurn) {
        List<Client> fleet =
                Stream.generate(() -> new Client(bytes, isUrgent)).limit(1500).toList();
        Client publisher = new Client(4, true);

        assertThat(turn()).hasSize(perTurn + 1).contains(publisher);
        while (!nextTurn.isEmpty()) {
            assertThat(turn()).hasSizeLessThanOrEqualTo(perTurn);
        }
        assertThat(fleet).allMatch(client -> client.writes == 0);
    }

    @Test
    void aSubscriberThatGetsAReplyIsFlushedAheadOfItsFanOut() {
        Client last = Stream.generate(() -> new Client(100, false))
                .limit(1500)
                .toList()
                .get(1499);
        turn();
        last.isUrgent = true;
        queue.add(last);

        assertThat(turn()).contains(last);
    }

    @Test
    void aFastReaderOfABacklogDoesNotProlongTheTurn() {
        new Client(WaterMarks.HIGH, true).writes = 10_000;

        assertThat(turn()).hasSize(FlushQueue.BULK_SLICE_BYTES / WaterMarks.HIGH);
        assertThat(turn()).hasSize(FlushQueue.BULK_SLICE_BYTES / WaterMarks.HIGH);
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
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        nextTurn.add(task);
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return type.cast(this);
    }
}
