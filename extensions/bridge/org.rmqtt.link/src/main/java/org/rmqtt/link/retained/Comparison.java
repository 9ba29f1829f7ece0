package org.rmqtt.link.retained;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The comparisons of one side during one connection. It compares all topics at the start, whenever a change may have been lost, and once a
 * minute; and a new filter's topics at once. It also answers the other side's queries. One thread calls {@link #step}; the other methods
 * are for any thread.
 */
public final class Comparison implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Comparison.class);

    /** How far the write time of a copy may be from this side's clock. */
    static final long CLOCK_ERROR_MILLIS = 2000;

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /** After comparing all topics, it pauses for this multiple of the time that the first digest took, up to a limit. */
    private static final int PAUSE_FACTOR = 10;

    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Beyond these, all topics are compared instead of the new filters, and frames are dropped. */
    private static final int MAX_FILTER_CHARS = 256 << 10;

    private static final int MAX_INBOX_BYTES = 16 << 20;
    private static final int FRAME_OVERHEAD_BYTES = 64;

    /** Why topics are compared. The later ones include the earlier. */
    private enum Cause {
        NONE,
        /** It skips the buckets that are as they were. */
        PERIOD,
        /** Repairs have been sent. */
        CONFIRMATION,
        LOSS,
        /** It repairs every difference, however often that has failed. */
        START
    }

    private final RetainedState state;
    private final Side side;
    private final FilterSet twoWay;
    private final Consumer<Frame> sender;
    private final Runnable wake;
    private final RetainedState.Queue queue;
    private final Repairer repairer;

    // guarded by this
    private final Queue<byte[]> inbox = new ArrayDeque<>();
    private int inboxBytes;
    private final Set<String> newFilters = new LinkedHashSet<>();
    private int newFilterChars;
    private Cause cause = Cause.START;

    /** A message from before this time may undo a write that was lost behind it. */
    private volatile long lossMillis;

    // confined to the thread that steps
    private final Attempts attempts = new Attempts();
    private @Nullable Round round;

    /** {@link Cause#NONE} for a round of new filters. */
    private Cause roundCause = Cause.NONE;

    private List<Long> settled = List.of();
    private int queryId;
    private boolean isStarted;
    private boolean wasAvailable = true;
    private long changeCount;
    private long dropped = -1;
    private long nowNanos;
    private long askedNanos;
    private long checkedNanos;
    private long comparedNanos;
    private long pauseNanos;

    /**
     * Takes over the retained messages for the new filters of a link's queue.
     *
     * @param wake has {@link #step} called soon, which is also called once a second
     */
    public Comparison(
            RetainedState state, Side side, String queueName, long nodeId, Consumer<Frame> sender, Runnable wake) {
        this.state = state;
        this.side = side;
        this.twoWay = new FilterSet(side.twoWay());
        this.sender = sender;
        this.wake = wake;
        this.changeCount = state.changeCount();
        this.lossMillis = state.nowMillis();
        this.queue = state.open(queueName, this::subscribed);
        this.repairer = new Repairer(state, queue, twoWay, nodeId);
    }

    private void subscribed(String filter) {
        if (side.toWire().apply(filter) == null) {
            return;
        }
        synchronized (this) {
            if (newFilterChars > MAX_FILTER_CHARS) {
                request(Cause.START);
            } else if (newFilters.add(filter)) {
                newFilterChars += filter.length();
            }
        }
        wake.run();
    }

    private synchronized void request(Cause next) {
        cause = next.compareTo(cause) > 0 ? next : cause;
    }

    /** A frame of the other side has arrived. */
    public void receive(byte[] frame) {
        synchronized (this) {
            if (inboxBytes < MAX_INBOX_BYTES) {
                inbox.add(frame);
                inboxBytes += FRAME_OVERHEAD_BYTES + frame.length;
            }
        }
        wake.run();
    }

    /** A message has reached the head of the link's queue. Returns false for an outdated repair, whose mounted topic is given. */
    public boolean sends(Message message, String topic) {
        if (message.retain() && message.createdMillis() <= lossMillis) {
            request(Cause.LOSS);
        }
        if (!Repairs.isRepair(message)) {
            return true;
        }
        if (repairer.passed()) {
            wake.run();
        }
        boolean isCurrent = Repairs.isCurrent(message, topic, state);
        if (message.createdMillis() <= lossMillis) {
            request(Cause.LOSS);
        }
        return isCurrent;
    }

    /** Does a bounded part of the work: at most one answer, and one page or batch of its own. Blocks. */
    public void step(long nanos) {
        nowNanos = nanos;
        if (!isStarted) {
            isStarted = true;
            checkedNanos = nanos - CHECK_NANOS;
            comparedNanos = nanos;
        }
        try {
            readFrames();
            if (nanos - checkedNanos >= CHECK_NANOS) {
                checkedNanos = nanos;
                check();
            }
            proceed();
        } catch (IllegalStateException e) {
            LOG.debug("Cannot compare the retained messages of {} now: {}", side.link(), e.getMessage());
            abort();
        }
    }

    private void abort() {
        round = null;
        request(Cause.START);
        comparedNanos = nowNanos;
        pauseNanos = CHECK_NANOS;
    }

    private synchronized List<byte[]> takeFrames() {
        List<byte[]> frames = List.copyOf(inbox);
        inbox.clear();
        inboxBytes = 0;
        return frames;
    }

    private void readFrames() {
        Frame.Query latest = null;
        List<Frame> others = new ArrayList<>();
        for (byte[] bytes : takeFrames()) {
            Frame frame = Frame.decode(bytes).orElse(null);
            if (frame instanceof Frame.Query query) {
                latest = query;
            } else if (frame != null) {
                others.add(frame);
            }
        }
        if (latest != null) {
            answer(latest);
        }
        others.forEach(this::read);
    }

    private void answer(Frame.Query query) {
        try {
            new Responder(query, sender).answer(state, side);
        } catch (IllegalStateException e) {
            wasAvailable = false;
            sender.accept(new Frame.Summary(query.id(), -1, List.of()));
        }
    }

    private void read(Frame frame) {
        switch (frame) {
            case Frame.Changed _ -> request(Cause.LOSS);
            case Frame.Entries entries -> {
                if (round != null && round.awaits(entries.id())) {
                    round.receive(entries);
                }
            }
            case Frame.Summary summary -> {
                if (round != null && round.awaits(summary.id())) {
                    if (roundCause != Cause.NONE) {
                        pauseNanos = Math.min(
                                MAX_PAUSE_NANOS, Math.max(CHECK_NANOS, PAUSE_FACTOR * (nowNanos - askedNanos)));
                    }
                    round.receive(summary);
                }
            }
            case Frame.Query _, Frame.Ping _, Frame.Pong _, Frame.Causality _ -> {}
        }
    }

    /** Looks for signs that the sides may differ. */
    private void check() {
        boolean isAvailable = state.isAvailable();
        long count = state.changeCount();
        boolean isBack = isAvailable && !wasAvailable;
        if (isBack
                || hasChanged(
                        count, change -> change.link().isEmpty() && side.in().covers(change.topic()))) {
            sender.accept(new Frame.Changed());
        }
        if (isBack
                || hasChanged(
                        count,
                        change ->
                                !change.link().equals(side.link()) && side.out().covers(change.topic()))) {
            request(Cause.LOSS);
        }
        wasAvailable = isAvailable;
        changeCount = count;
        long droppedNow = queue.view().dropped();
        if (dropped >= 0 && droppedNow != dropped) {
            lossMillis = state.nowMillis();
            request(Cause.LOSS);
        }
        dropped = droppedNow;
        if (round != null && round.isWaiting() && nowNanos - askedNanos >= TIMEOUT_NANOS) {
            abort();
        } else if (round == null && attempts.hasDue(nowNanos)) {
            request(Cause.CONFIRMATION);
        } else if (round == null && nowNanos - comparedNanos >= PERIOD_NANOS) {
            request(Cause.PERIOD);
        }
    }

    private boolean hasChanged(long count, Predicate<RetainedState.Change> concerns) {
        return count != changeCount && state.hasChanged(changeCount, concerns);
    }

    private void proceed() {
        if (!state.isAvailable()) {
            if (round != null) {
                abort();
            }
            return;
        }
        if (round != null && !repairer.hasPending() && !round.isWaiting() && !round.isDone()) {
            round.proceed().forEach(this::repair);
            wake.run();
        }
        if (repairer.hasPending()) {
            repairer.proceed();
        }
        if (round != null && !repairer.hasPending() && round.isDone()) {
            finish(round);
        }
        if (round == null && !repairer.hasPending()) {
            begin();
        }
    }

    private void repair(Round.Difference difference) {
        boolean isFirst = roundCause == Cause.START || roundCause == Cause.NONE;
        if (attempts.admit(Digests.keyOf(difference.topic()), difference.version(), isFirst, nowNanos)) {
            repairer.add(difference.topic());
            if (roundCause != Cause.CONFIRMATION) {
                request(Cause.CONFIRMATION);
            }
        }
    }

    private void finish(Round done) {
        round = null;
        if (roundCause != Cause.NONE) {
            settled = done.compared();
            comparedNanos = nowNanos;
        }
        if (roundCause.compareTo(Cause.PERIOD) > 0) {
            attempts.sweep();
        }
        if (roundCause == Cause.START) {
            // messages that were in flight have been applied by then
            request(Cause.LOSS);
        }
    }

    private void begin() {
        List<String> filters = new ArrayList<>();
        synchronized (this) {
            boolean isDue = cause != Cause.NONE && nowNanos - comparedNanos >= pauseNanos;
            // new filters and all topics take turns
            if (isDue && (cause == Cause.START || newFilters.isEmpty() || roundCause == Cause.NONE)) {
                roundCause = cause;
                cause = Cause.NONE;
            } else if (newFilters.isEmpty()) {
                return;
            } else {
                roundCause = Cause.NONE;
                takeNewFilters(filters);
            }
            if (roundCause == Cause.START) {
                newFilters.clear();
                newFilterChars = 0;
            }
        }
        List<String> wireFilters = side.allToWire(filters);
        FilterSet scope = new FilterSet(roundCause == Cause.NONE ? filters : queue.filters());
        Predicate<String> allowed = queue.view().readable().and(side.out()::covers);
        if (roundCause.compareTo(Cause.PERIOD) > 0) {
            attempts.mark();
        }
        Scan originals = new Scan(state, side, "", scope, twoWay, allowed);
        round = new Round(originals, wireFilters, roundCause == Cause.PERIOD ? settled : List.of(), this::ask);
    }

    private void takeNewFilters(List<String> filters) {
        int chars = 0;
        for (Iterator<String> oldest = newFilters.iterator(); oldest.hasNext() && chars < Frame.TARGET_BYTES; ) {
            String filter = oldest.next();
            oldest.remove();
            filters.add(filter);
            chars += filter.length();
        }
        newFilterChars -= chars;
    }

    private int ask(Frame.Query query) {
        queryId = queryId % Integer.MAX_VALUE + 1;
        askedNanos = nowNanos;
        sender.accept(new Frame.Query(queryId, query.filters(), query.twoWay(), query.buckets(), query.listed()));
        return queryId;
    }

    @Override
    public void close() {
        queue.close();
    }
}
