package org.rmqtt.core.limits.space;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rmqtt.core.limits.capacity.StoreUsage;

/**
 * Chooses the offline sessions that one round evicts from a nearly full store. Pure.
 *
 * <p>A large owner that cannot be evicted would take whatever an eviction frees, until it is stopped at 90 %. Small sessions therefore stay
 * until small owners have used half of the reserve too.
 */
public final class EvictionPlan {
    /** How full a store is after an eviction. */
    public static final int TARGET_PERCENT = 80;

    private static final int LATE_PERCENT = 95;
    private static final int LATE_TARGET_PERCENT = 90;
    private static final int MAX_SESSIONS = 10_000;

    /** Nothing is evicted unless all candidates together have this part of the limit. */
    private static final int MIN_GAIN_PARTS = 50;

    /** A session is spared if it is this many times smaller than the one to which a typical byte of the candidates belongs. */
    private static final int NEGLIGIBLE_FACTOR = 16;

    private static final Comparator<Candidate> OLDEST_FIRST =
            Comparator.comparingLong(Candidate::offlineSinceMillis).thenComparing(Candidate::clientId);

    /**
     * A session that has been offline for long enough.
     *
     * @param isEstimated whether it is a follower's replica, whose size only its primary knows. That node acts first, and this one from 90 %
     */
    public record Candidate(String clientId, long offlineSinceMillis, long bytes, boolean isEstimated) {}

    private EvictionPlan() {}

    /**
     * The sessions to evict, the oldest first.
     *
     * @param usage without what the store can reclaim by itself
     * @param hasOtherLargeOwner whether a large owner is no candidate
     */
    public static List<Candidate> of(
            StoreUsage usage, boolean hasOtherLargeOwner, Supplier<Stream<Candidate>> candidates) {
        boolean isLate = usage.isAbove(LATE_PERCENT);
        Supplier<Stream<Candidate>> due = () -> candidates
                .get()
                .filter(each -> isLate
                        || ((!each.isEstimated || usage.isInReserve())
                                && (!hasOtherLargeOwner || usage.isLarge(each.bytes))));
        double total = due.get().mapToDouble(Candidate::bytes).sum();
        if (total < (double) usage.limit() / MIN_GAIN_PARTS) {
            return List.of();
        }
        double typical =
                due.get().mapToDouble(each -> (double) each.bytes * each.bytes).sum() / total;
        Queue<Candidate> oldest = new PriorityQueue<>(OLDEST_FIRST.reversed());
        due.get().filter(each -> each.bytes >= typical / NEGLIGIBLE_FACTOR).forEach(each -> {
            oldest.add(each);
            if (oldest.size() > MAX_SESSIONS) {
                oldest.remove();
            }
        });
        double target = hasOtherLargeOwner && isLate ? LATE_TARGET_PERCENT : TARGET_PERCENT;
        double excess = 1 - target / 100 * usage.limit() / Math.max(1, usage.used());
        // sessions share payloads, so their sizes may add up to more than the store; the next round measures again
        return covering(oldest.stream().sorted(OLDEST_FIRST).toList(), excess * Math.max(total, (double) usage.used()));
    }

    private static List<Candidate> covering(List<Candidate> sorted, double bytes) {
        int count = 0;
        for (double freed = 0; freed < bytes && count < sorted.size(); count++) {
            freed += sorted.get(count).bytes;
        }
        return sorted.subList(0, count);
    }
}
