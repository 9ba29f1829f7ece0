package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReader;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.topic.DirectTopics;

/**
 * The retained messages of one new subscription. They are matched as the client and the work budget allow. A message that is retained
 * after the subscription is skipped, because the client gets it as a live message. Confined to the session's loop.
 */
public final class RetainedReplay {
    /** Matching runs ahead of sending, so that evicted payloads are read in batches. */
    private static final int LOOKAHEAD = 256;

    private final RetainedMessages store;
    private final QoS granted;
    private final int @Nullable [] subscriptionIds;
    private final long revision;

    /** Null for a list of topics. */
    private final @Nullable String filter;

    /** The matches, of which those from {@link #next} on are not sent yet. */
    private final List<RetainedSlot> slots = new ArrayList<>(0);

    /** The traversals that have not finished, the current one last. */
    private final List<TopicIndex.Cursor<RetainedSlot>> cursors = new ArrayList<>(2);

    /** The slots that have been sent; null until a message has to be sent out of turn. */
    private @Nullable Set<RetainedSlot> sent;

    private int next;
    private boolean replaced;

    /** A later subscription to the same filter, which follows this one. */
    @Nullable
    RetainedReplay repeat;

    private RetainedReplay(Session session, @Nullable String filter, QoS granted, int @Nullable [] subscriptionIds) {
        this.store = session.context().services().retained();
        this.filter = filter;
        this.granted = granted;
        this.subscriptionIds = subscriptionIds;
        this.revision = store.revision();
        if (filter != null) {
            match(DirectTopics.of(session.clientId(), filter));
            match(filter);
        }
    }

    /** The replay for a subscription that is in the routing table. */
    public static RetainedReplay of(Session session, String filter, SubscriptionOptions options) {
        int id = options.subscriptionId();
        return new RetainedReplay(session, filter, options.qos(), id == 0 ? null : new int[] {id});
    }

    /** Continues what {@link #left} has returned on another node. */
    static RetainedReplay of(Session session, SessionContent.Owed owed) {
        List<String> topics = owed.topics();
        String filter = topics.size() == 1 && hasWildcard(topics.get(0)) ? topics.get(0) : null;
        RetainedReplay replay = new RetainedReplay(session, filter, owed.qos(), owed.subscriptionIds());
        if (filter == null) {
            topics.forEach(topic -> replay.add(replay.store.current(topic)));
        }
        return replay;
    }

    private static boolean hasWildcard(String filter) {
        String shown = DirectTopics.shown(filter);
        return shown.indexOf('+') >= 0 || shown.endsWith("#");
    }

    private void match(String topics) {
        if (!hasWildcard(topics)) {
            add(store.current(topics));
            return;
        }
        TopicIndex.Cursor<RetainedSlot> cursor = store.cursor(topics);
        if (!cursor.isDone()) {
            cursors.add(cursor);
        }
    }

    private void add(@Nullable RetainedSlot slot) {
        // behind the prefix of a direct topic, a wildcard would match $ too
        if (slot != null && (filter == null || !DirectTopics.is(slot.topic()) || matches(slot))) {
            slots.add(slot);
        }
    }

    private boolean matches(RetainedSlot slot) {
        return filter != null && Topics.matches(filter, DirectTopics.shown(slot.topic()));
    }

    /** A list of topics has lost its filter, so it may match any. */
    boolean mayMatch(String topic) {
        return filter == null || Topics.matches(filter, DirectTopics.shown(topic));
    }

    /** Visits one node of the index, and returns the cost in steps. */
    private int advance() {
        int last = cursors.size() - 1;
        TopicIndex.Cursor<RetainedSlot> cursor = cursors.get(last);
        add(cursor.step());
        if (cursor.isDone()) {
            cursors.remove(last);
        }
        return Steps.ofIndexNode(filter == null ? "" : filter);
    }

    /** Equal for the replays of one filter. */
    Object key() {
        return filter == null ? this : filter;
    }

    /** The next message, which stays the next one until {@link #sent}; null at the end, or if the account is out of steps. */
    RetainedDebt.@Nullable Pending peek(long nowMillis, WorkAccount account) {
        while (!isDone() && !account.isOutOfSteps()) {
            if (next == slots.size()) {
                while (!cursors.isEmpty() && slots.size() - next < LOOKAHEAD && !account.isOutOfSteps()) {
                    account.charge(advance());
                }
            } else {
                RetainedDebt.Pending pending = pending(slots.get(next), nowMillis);
                if (pending != null) {
                    slots.set(next, pending.slot());
                    return pending;
                }
                next++;
                account.charge(1);
            }
        }
        return null;
    }

    private RetainedDebt.@Nullable Pending pending(RetainedSlot matched, long nowMillis) {
        RetainedSlot slot = store.currentIn(matched);
        if (slot == null || (sent != null && sent.contains(slot))) {
            return null;
        }
        // before the revision, which a writer sets first
        long number = slot.number();
        if (slot.revision() > revision) {
            replaced = true;
            return null;
        }
        return slot.isExpired(nowMillis) ? null : new RetainedDebt.Pending(slot, number, granted, subscriptionIds);
    }

    /** Takes the message of a slot out of turn; null if this replay would not send it, or has done so. */
    RetainedDebt.@Nullable Pending take(RetainedSlot slot, long nowMillis) {
        if (!matches(slot)) {
            return null;
        }
        Set<RetainedSlot> known = sent == null ? new HashSet<>(slots.subList(0, next)) : sent;
        sent = known;
        RetainedDebt.Pending pending = pending(slot, nowMillis);
        known.add(slot);
        return pending;
    }

    /** The slots to read, beginning with that of {@link #peek}. */
    List<RetainedSlot> batch() {
        return List.copyOf(RetainedReader.batch(slots, next));
    }

    /** The message of {@link #peek} has been sent. */
    void sent() {
        if (sent != null) {
            sent.add(slots.get(next));
        }
        next++;
    }

    boolean isDone() {
        return cursors.isEmpty() && next == slots.size();
    }

    /** Whether a message was skipped because a newer one is retained. */
    boolean hasReplaced() {
        return replaced;
    }

    /**
     * Adds the topics that another node must still send. If matching them takes too many steps, it adds the filter instead, and that
     * node starts again.
     *
     * @return the steps that are left
     */
    long left(Collection<SessionContent.Owed> into, long steps, long nowMillis) {
        long stepsLeft = steps;
        while (!cursors.isEmpty() && stepsLeft > 0) {
            stepsLeft -= advance();
        }
        List<String> topics = filter != null && !cursors.isEmpty()
                ? List.of(filter)
                : slots.subList(next, slots.size()).stream()
                        .filter(slot -> pending(slot, nowMillis) != null)
                        .map(RetainedSlot::topic)
                        .toList();
        into.add(new SessionContent.Owed(topics, granted, subscriptionIds));
        return repeat == null ? stepsLeft : repeat.left(into, stepsLeft, nowMillis);
    }
}
