package org.rmqtt.core.limits.capacity;

/**
 * How full a shared store is. Its last tenth is reserved for owners of at most a tenth.
 *
 * @param limit 0 if the store has none
 */
public record StoreUsage(long used, long limit) {
    /** Of a store to which the rule does not apply. */
    public static final StoreUsage UNLIMITED = new StoreUsage(0, 0);

    /** Whether more than a percentage of the limit is used. */
    public boolean isAbove(int percent) {
        return limit > 0 && used * 100.0 > (double) limit * percent;
    }

    /** Whether large owners get no more. */
    public boolean isInReserve() {
        return isAbove(90);
    }

    /** Whether the alarm is raised. A queue that was closed in the reserve stays closed as long, so that it does not flap. */
    public boolean isNearReserve() {
        return isAbove(85);
    }

    /** Whether an owner of so many bytes is large. */
    public boolean isLarge(long bytes) {
        return limit > 0 && bytes > limit / 10;
    }
}
