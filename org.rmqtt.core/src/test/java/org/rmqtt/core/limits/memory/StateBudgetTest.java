package org.rmqtt.core.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.SeededEnvironment;

class StateBudgetTest {

    /** What the parallel collector makes of {@code -Xmx512m}. */
    private static final Environment ENV = withHeap(455 << 20);

    private static final long PERCENT = MemoryBudget.heapShare(ENV, 1);

    private final MemoryBudget messages = new MemoryBudget(ENV, 40 * PERCENT);
    private final StateBudget budget = messages.state();
    private long replicated;
    private long index;
    private PeerLimit peers = PeerLimit.NONE;

    private static Environment withHeap(long bytes) {
        return new SeededEnvironment(1) {
            @Override
            public long maxHeapBytes() {
                return bytes;
            }
        };
    }

    @BeforeEach
    void measure() {
        budget.measureWith(new StateBudget.Usage() {
            @Override
            public long replicated() {
                return replicated;
            }

            @Override
            public long index() {
                return index;
            }

            @Override
            public PeerLimit peers() {
                return peers;
            }
        });
    }

    @Test
    void thirtyThousandConnectedClientsWithFiveSubscriptionsFitInto512Megabytes() {
        String id = "device-0000000000012345";
        long each = (long) StateWeight.SESSION
                + StateWeight.client(id, true, 0)
                + StateWeight.identity(id, "user")
                + StateWeight.connection("tcp.external")
                + 6 * StateWeight.JOURNAL_RECORD
                + 5L * (StateWeight.subscription("x".repeat(40)) + 2 * StateWeight.FILTER_LEVEL);

        assertThat(budget.reserve(30_000 * each)).isTrue();
    }

    @Test
    void commandsInFlightCountUntilTheyAreReleased() {
        replicated = 40 * PERCENT;
        assertThat(budget.reserve(6 * PERCENT)).isTrue();
        assertThat(budget.reserve(6 * PERCENT)).isFalse();
        budget.release(6 * PERCENT);
        assertThat(budget.reserve(10 * PERCENT)).isTrue();
    }

    @Test
    void eachNodeReservesItsShareOfWhatTheSmallestMemberHasFree() {
        replicated = 11 * PERCENT;
        peers = PeerLimit.of(2, 20 * PERCENT, false).and(PeerLimit.of(3, 50 * PERCENT, false));

        assertThat(budget.limit()).isEqualTo(20 * PERCENT);
        assertThat(budget.reserve(3 * PERCENT)).isTrue();
        assertThat(budget.reserve(1)).isFalse();
    }

    @Test
    void someClientsResumeHoweverFarTheStateIsOverItsLimit() {
        replicated = 80 * PERCENT;
        assertThat(budget.reserve(1)).isFalse();
        assertThat(budget.reserveToResume(PERCENT, false)).isTrue();
        budget.addConnection((int) (7 * PERCENT));
        assertThat(budget.reserveToResume(1, false)).isFalse();
    }

    @Test
    void duplicateDetectionAfterAFailoverHasAnAllowance() {
        assertThat(budget.addFailoverBytes(6 * PERCENT)).isTrue();
        assertThat(budget.addFailoverBytes(PERCENT)).isFalse();
        assertThat(budget.addFailoverBytes(-PERCENT)).isTrue();
    }

    @Test
    void messagesGetWhatTheStateLeaves() {
        replicated = 50 * PERCENT;
        budget.resizeMessageBudget();
        assertThat(messages.limit()).isEqualTo(15 * PERCENT);
        replicated = 0;
        budget.resizeMessageBudget();
        assertThat(messages.limit()).isEqualTo(40 * PERCENT);
    }

    @Test
    void messagesThatCannotBeEvictedLowerTheLimitAndKeepTheirBudget() {
        messages.add(Holder.RETAINED, 21 * PERCENT);
        assertThat(budget.limit()).isCloseTo(35 * PERCENT, within(10L));

        replicated = 60 * PERCENT;
        budget.resizeMessageBudget();
        assertThat(messages.free()).isCloseTo(21 * PERCENT / 4, within(10L));
    }

    @Test
    void aNodeThatIsFullOfSessionsStillQueuesMessages() {
        replicated = 50 * PERCENT;
        index = 12 * PERCENT;
        assertThat(budget.isIndexFull()).isFalse();
        index = 13 * PERCENT;
        assertThat(budget.isIndexFull()).isTrue();
        replicated = 0;
        assertThat(budget.isIndexFull()).isFalse();
    }

    @Test
    void aScanThatExhaustsTheHeapMeasuresToItsEndAndNamesAHeapThatFits() {
        StoreSize size = new StoreSize();
        List<Long> named = new ArrayList<>();
        StoreSize.Scan scan = size.scan("journal");
        assertThat(scan.add(300 << 20, 0)).isTrue();
        size.exhausted(named::add);
        assertThat(scan.add(300 << 20, 0)).isFalse();
        assertThat(named).isEmpty();

        assertThatThrownBy(scan::close).hasMessage("the journal does not fit in the heap");
        long limit = MemoryBudget.heapShare(withHeap(named.get(0) / 9 * 8), StateBudget.DEFAULT_PERCENT);
        assertThat(limit).isBetween(600L << 20, 660L << 20);
    }
}
