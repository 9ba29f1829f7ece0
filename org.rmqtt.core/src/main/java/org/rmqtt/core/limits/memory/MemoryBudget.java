package org.rmqtt.core.limits.memory;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.SpaceGuard;

/**
 * The part of the heap that messages may take, and what they take of it. Any thread.
 *
 * <p>Whoever holds messages may hold as many bytes as are still free, or some times as many: the dynamic threshold of
 * switches with shared memory. One heavy holder gets half of all, ten leave an eleventh free, and
 * nothing is refused while there is room for it. A last part is left to what can be written to its client at once.
 */
public final class MemoryBudget {
    /** The share of the heap that messages may take unless somebody says otherwise, in percent. */
    public static final int DEFAULT_PERCENT = 40;

    /** One part of so many is for messages that do not have to wait, and one for each way on which publishers do. */
    private static final int PART = 8;

    private static final int TIGHT = 16;

    /** A small session holds at most one part in so many of the memory that others leave. */
    private static final int SMALL = 64;

    /** A broker without clients has so many bytes in the heap. */
    static final long OWN = 32 << 20;

    private static final long LEAST = 16 << 20;

    private static final Holder[] HOLDERS = Holder.values();

    private final AtomicLong used = new AtomicLong();
    private final AtomicLongArray held = new AtomicLongArray(HOLDERS.length);
    private final ConcurrentHashMap<byte[], Integer> payloads = new ConcurrentHashMap<>();
    private final MemoryNotices notices;
    private final StateBudget state;
    private volatile long configuredLimit;
    private volatile SpaceGuard space = SpaceGuard.NONE;

    /** What the client state leaves. Guarded by this. */
    private long cap = Long.MAX_VALUE;

    private volatile long limit;

    /** A budget of so many bytes. */
    public MemoryBudget(Environment env, long limit) {
        this.notices = new MemoryNotices(env, this);
        this.state = new StateBudget(this, heapShare(env, 1));
        this.configuredLimit = limit;
        this.limit = limit;
    }

    /** So many percent of the largest heap that this process may have, without what the broker itself takes. */
    public static long heapShare(Environment env, int percent) {
        return Math.max(LEAST, env.maxHeapBytes() - OWN) / 100 * percent;
    }

    /** Changes the bound; what is held beyond it goes as new messages come. */
    public synchronized void setLimit(long newLimit) {
        configuredLimit = newLimit;
        limit = Math.min(configuredLimit, cap);
    }

    synchronized void setCap(long newCap) {
        cap = newCap;
        limit = Math.min(configuredLimit, cap);
    }

    long configuredLimit() {
        return configuredLimit;
    }

    /** The least limit that admits the messages which cannot be evicted, so that a restarted or new node accepts all of them. */
    long pinnedLimit() {
        long retained = held(Holder.RETAINED);
        long delayed = held(Holder.DELAYED);
        long wills = held(Holder.WILLS);
        // retained messages may use four times the free memory, the others as much as is free
        long free = Math.max(retained / 4, Math.max(delayed, wills));
        return Math.min(configuredLimit, limitWithFree(retained + delayed + wills + free));
    }

    /** The limit of which so many bytes are {@link #free} while nothing is used. */
    static long limitWithFree(long bytes) {
        return bytes + bytes / (PART - 1);
    }

    /** The budget of sessions, subscriptions and connections, which shares the heap with this one. */
    public StateBudget state() {
        return state;
    }

    /** Decides who may use the last tenth of a store. */
    public SpaceGuard space() {
        return space;
    }

    /** Sets that. */
    public void setSpace(SpaceGuard guard) {
        space = guard;
    }

    /** The wills in relation to what {@link #admitsWill} allows. */
    public StoreUsage willUsage() {
        long wills = held(Holder.WILLS);
        return new StoreUsage(wills, Math.max(limit / PART, (wills + free()) / 2));
    }

    /** How many bytes messages may take. */
    public long limit() {
        return limit;
    }

    /** How many bytes messages take. */
    public long used() {
        return used.get();
    }

    /** How many bytes one kind of holder has. */
    public long held(Holder holder) {
        return held.get(holder.ordinal());
    }

    /** Who is told when something was refused. */
    public MemoryNotices notices() {
        return notices;
    }

    /**
     * Whether somebody may hold more that may have to wait for long.
     *
     * @param has how many bytes he has
     * @param more how many would be added
     * @param times how many times the bytes that are free he may have
     */
    public boolean admits(long has, long more, int times) {
        long free = free() - more;
        return free >= 0 && has + more <= free * times;
    }

    /** As {@link #admits}, for a message that can be written to its client at once. */
    public boolean admitsAtOnce(long has, long more) {
        return has + more <= limit - used.get() - more;
    }

    /**
     * The bytes that a session may hold even if nothing is {@link #free}. Messages in transit can take all free memory for a moment, and
     * messages in flight to stalled clients can take it for long.
     *
     * @param isConnected a connected client also has a share of the reserve
     */
    public long smallShare(boolean isConnected) {
        return (free() + inTransit() + (isConnected ? limit / PART : 0)) / SMALL;
    }

    private long inTransit() {
        return held(Holder.HANDOVER) + held(Holder.LANES) + held(Holder.EVENTS);
    }

    /** Whether more bytes fit into the whole budget, including its reserve, once the messages in transit have arrived. */
    public boolean fits(long more) {
        return used.get() - inTransit() + more <= limit;
    }

    /** How many bytes are free for what may have to wait; negative if there are too many. */
    public long free() {
        return limit - limit / PART - used.get();
    }

    /** Whether a quarter is free: enough for those who could do without. */
    public boolean hasPlenty() {
        return free() > limit / 4;
    }

    /** Whether so little is free that those who hold much and get nothing new have to give back some. */
    public boolean isTight() {
        return free() < limit / TIGHT;
    }

    /** Whether more is taken than may wait, and nearly all: by messages that are on their way. */
    public boolean isFull() {
        return used.get() > limit - limit / TIGHT;
    }

    /** Whether a kind of holder that can make publishers wait has more than its part, an eighth. */
    public boolean isCrowded(Holder holder) {
        return held(holder) >= limit / PART;
    }

    /** Whether a client may leave a will of so many bytes: small ones are not refused because others hold much. */
    public boolean admitsWill(long bytes) {
        long wills = held(Holder.WILLS);
        return wills + bytes <= limit / PART || admits(wills, bytes, 1);
    }

    /** Adds to what a kind of holder has; a negative number takes away. */
    public void add(Holder holder, long bytes) {
        held.addAndGet(holder.ordinal(), bytes);
        used.addAndGet(bytes);
    }

    /** A loop holds a message with a large payload; true if no other loop does. */
    boolean isFirstHold(Message message) {
        // arrays are equal only to themselves
        return payloads.merge(message.payload(), 1, Integer::sum) == 1;
    }

    /** A loop does not hold it any longer; true if no other loop does. */
    boolean isLastRelease(Message message) {
        return payloads.computeIfPresent(message.payload(), (key, loops) -> loops == 1 ? null : loops - 1) == null;
    }

    /** How many large payloads loops hold. */
    int payloads() {
        return payloads.size();
    }
}
