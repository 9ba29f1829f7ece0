package org.rmqtt.api.overload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;

/**
 * A non-blocking semaphore whose waiters take turns in a {@link FairQueue}. Thread-safe.
 *
 * <p>Taking turns does not help while one user's requests hang in all slots. An eighth of the slots is therefore a reserve for users
 * that hold no regular slot and have not failed. One address or user name gets at most half of the reserve.
 *
 * <p>While waiters give up, the newest are served first. The oldest would leave before their work is done, so that all of it was wasted.
 */
public final class FairSlots {
    private static final int RESERVE_DIVISOR = 8;

    /** The memory of a waiting request without its payload. */
    private static final int REQUEST_BYTES = 2048;

    /** A client that leaves sooner has not left because of the queue. */
    private static final long MIN_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Bounds the search for a waiter that has not used up its half of the reserve. */
    private static final int MAX_SKIPPED = 4;

    private final LongSupplier clock;
    private final IntPredicate isBusy;

    // guarded by this
    private final FairQueue<Request> queue;

    /** The queued requests that may also use the reserve; bounded by the queue. */
    private final FairQueue<Request> reserveQueue = new FairQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, request -> {});

    private final Map<Object, Integer> reservedByName = new HashMap<>();
    private final Map<Object, Integer> regularByUser = new HashMap<>();
    private final Map<Object, Integer> reservedByAddress = new HashMap<>();
    private final List<Runnable> callbacks = new ArrayList<>();
    private int limit;
    private int regular;
    private int reserved;
    private long overloadEndNanos;

    private enum State {
        NEW,
        QUEUED,
        REGULAR,
        RESERVED,
        ENDED
    }

    /** Has {@code limit} slots, and a queue of {@code maxBytes}. */
    public FairSlots(int limit, long maxBytes) {
        this(limit, maxBytes, inUse -> false, System::nanoTime);
    }

    /** {@code isBusy} gets the number of regular slots in use, and lowers the limit by returning true. It must not block. */
    public FairSlots(int limit, long maxBytes, IntPredicate isBusy, LongSupplier clock) {
        this.limit = limit;
        this.isBusy = isBusy;
        this.clock = clock;
        this.overloadEndNanos = clock.getAsLong();
        this.queue = new FairQueue<>(Integer.MAX_VALUE, maxBytes, request -> {
            request.enter(State.ENDED);
            callbacks.add(request.onDropped);
        });
    }

    /** Changes the number of slots. Requests that hold one keep it. */
    public void setLimit(int newLimit) {
        synchronized (this) {
            limit = newLimit;
        }
        dispatch();
    }

    /** How many requests were dropped because the queue was full. */
    public synchronized long dropped() {
        return queue.dropped();
    }

    /**
     * Prepares a request. Its callbacks run on any thread, without a lock, and should only hand work to an executor.
     *
     * @param onGranted called if the request gets a slot after it had to wait
     * @param onDropped called instead if the queue is full
     */
    public Request request(ClientSource source, Consumer<Request> onGranted, Runnable onDropped) {
        return new Request(source, onGranted, onDropped);
    }

    private boolean hasRegularSlot() {
        return regular < limit - limit / RESERVE_DIVISOR && (regular == 0 || !isBusy.test(regular));
    }

    private boolean mayUseReserve(ClientSource source) {
        return limit >= RESERVE_DIVISOR
                && !regularByUser.containsKey(source.userPath())
                && !queue.hasFailed(source.userPath());
    }

    private boolean hasReservedSlot(ClientSource source) {
        int reserve = limit / RESERVE_DIVISOR;
        return reserved < reserve
                && 2 * reservedByAddress.getOrDefault(source.address(), 0) < reserve
                && 2 * reservedByName.getOrDefault(source.user(), 0) < reserve;
    }

    private Request next(FairQueue<Request> waiters) {
        boolean isOverloaded = clock.getAsLong() - overloadEndNanos < 0;
        return Objects.requireNonNull(isOverloaded ? waiters.pollNewest() : waiters.poll());
    }

    private void grantReserve() {
        int skipped = 0;
        while (!reserveQueue.isEmpty() && reserved < limit / RESERVE_DIVISOR && skipped <= MAX_SKIPPED) {
            Request request = next(reserveQueue);
            if (!mayUseReserve(request.source)) {
                continue;
            }
            if (hasReservedSlot(request.source)) {
                request.grant(State.RESERVED);
            } else {
                request.awaitReserve();
                skipped++;
            }
        }
    }

    private void dispatch() {
        List<Runnable> due;
        synchronized (this) {
            while (!queue.isEmpty() && hasRegularSlot()) {
                next(queue).grant(State.REGULAR);
            }
            grantReserve();
            due = List.copyOf(callbacks);
            callbacks.clear();
        }
        due.forEach(Runnable::run);
    }

    private static void add(Map<Object, Integer> counts, Object key, int delta) {
        counts.merge(key, delta, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** A request for one slot. */
    public final class Request {
        private final ClientSource source;
        private final Consumer<Request> onGranted;
        private final Runnable onDropped;
        private State state = State.NEW;
        private FairQueue.@Nullable Ticket ticket;
        private FairQueue.@Nullable Ticket reserveTicket;
        private long queuedNanos;

        private Request(ClientSource source, Consumer<Request> onGranted, Runnable onDropped) {
            this.source = source;
            this.onGranted = onGranted;
            this.onDropped = onDropped;
        }

        /** Takes a slot and returns true, or else queues the request with a payload of {@code bytes}. Call it once. */
        public boolean acquire(long bytes) {
            synchronized (FairSlots.this) {
                if (state != State.NEW) {
                    throw new IllegalStateException("the request is " + state);
                }
                if (queue.isEmpty() && hasRegularSlot()) {
                    enter(State.REGULAR);
                    return true;
                }
                if (mayUseReserve(source) && hasReservedSlot(source)) {
                    enter(State.RESERVED);
                    return true;
                }
                enter(State.QUEUED);
                queuedNanos = clock.getAsLong();
                if (mayUseReserve(source)) {
                    awaitReserve();
                }
                ticket = queue.offer(
                        source.path(),
                        this,
                        bytes
                                + REQUEST_BYTES
                                + source.user().length()
                                + source.clientId().length());
            }
            dispatch();
            return false;
        }

        /** Whether it waits while its own user, at its address, holds most of the slots in use and has more requests queued. */
        public boolean waitsForOwnUser() {
            synchronized (FairSlots.this) {
                return state == State.QUEUED
                        && 2 * regularByUser.getOrDefault(source.userPath(), 0) > regular
                        && queue.size(source.userPath()) > 1;
            }
        }

        /** The client has left or timed out. Returns whether that removed the request from the queue; a slot stays taken. */
        public boolean abandon() {
            synchronized (FairSlots.this) {
                if (ticket == null || state == State.ENDED) {
                    return false;
                }
                long now = clock.getAsLong();
                if (now - queuedNanos >= MIN_PATIENCE_NANOS) {
                    overloadEndNanos = now + OVERLOAD_NANOS;
                }
                boolean wasQueued = state == State.QUEUED;
                if (wasQueued) {
                    enter(State.ENDED);
                }
                return wasQueued;
            }
        }

        /** Puts the client, and its user at its address, last until one of their requests has succeeded. */
        public void failed() {
            synchronized (FairSlots.this) {
                queue.failed(source.userPath());
                queue.failed(source.path());
            }
        }

        /** Reverts {@link #failed}. */
        public void succeeded() {
            synchronized (FairSlots.this) {
                queue.succeeded(source.userPath());
                queue.succeeded(source.path());
            }
        }

        /** Frees the slot or leaves the queue. Idempotent. */
        public void release() {
            synchronized (FairSlots.this) {
                enter(State.ENDED);
                if (queue.isEmpty()) {
                    return;
                }
            }
            dispatch();
        }

        private void awaitReserve() {
            reserveTicket = reserveQueue.offer(source.path(), this, 0);
        }

        private void grant(State slot) {
            enter(slot);
            callbacks.add(() -> onGranted.accept(this));
        }

        private void enter(State next) {
            if (ticket != null) {
                ticket.cancel();
            }
            if (reserveTicket != null) {
                reserveTicket.cancel();
            }
            count(-1);
            state = next;
            count(1);
        }

        private void count(int delta) {
            if (state == State.REGULAR) {
                regular += delta;
                add(regularByUser, source.userPath(), delta);
            } else if (state == State.RESERVED) {
                reserved += delta;
                add(reservedByName, source.user(), delta);
                add(reservedByAddress, source.address(), delta);
            }
        }
    }
}
