package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.broker.MessagePage.Item;
import org.rmqtt.api.broker.MessagePage.State;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.EvictedQueue;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.inbox.QueuePositions;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.session.BrowseCursor.MessageKey;
import org.rmqtt.core.session.BrowseCursor.Series;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Collects one page of the messages of a session, and changes nothing. After each read from the journal it seeks its cursor again, because
 * messages have moved meanwhile. Confined to the session's loop.
 */
public final class QueueBrowser {

    /** The size of an evicted message is unknown until it is read. */
    private static final int RECORDS_PER_READ = 16;

    private final Session session;
    private final Outbound outbound;
    private final Environment env;
    private final QueuePositions positions;
    private final BrowseCursor cursor;
    private final int limit;
    private final CompletableFuture<Optional<MessagePage>> result;
    private final List<Item> items = new ArrayList<>();
    private long bytes;

    /** It is bounded, because a queue may drop messages faster than they are read. */
    private int missing;

    private QueueBrowser(
            Session session, @Nullable BrowseCursor from, int limit, CompletableFuture<Optional<MessagePage>> result) {
        this.session = session;
        this.outbound = session.outbound();
        this.env = session.context().env();
        this.positions = session.inbox().positions();
        this.cursor = from == null ? BrowseCursor.start(positions.generation(env)) : from;
        this.limit = Math.max(1, Math.min(limit, MessagePage.MAX_ITEMS));
        this.result = result;
    }

    /** See {@code BrokerRuntime}; any thread. */
    public static CompletionStage<Optional<MessagePage>> browse(Session session, String cursor, int limit) {
        BrowseCursor from;
        try {
            from = cursor.isEmpty() ? null : BrowseCursor.parse(cursor);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("the cursor is malformed", e));
        }
        CompletableFuture<Optional<MessagePage>> result = new CompletableFuture<>();
        session.loop().execute(() -> new QueueBrowser(session, from, limit, result).collect());
        return result;
    }

    private void collect() {
        if (session.residence().state().isFinal()) {
            result.complete(Optional.empty());
        } else if (session.residence().isRecovering()) {
            fail("the session is being recovered from a replica; try again");
        } else if (cursor.generation() != positions.generation(env)) {
            fail("the cursor has expired: the session was restarted, moved or replaced; start at the first page");
        } else if (addUnreleased()
                && addInflight()
                && addLeased()
                && addQueued(outbound.queue().beforeEvicted(this::hasPassed))) {
            collectEvicted();
        } else {
            finish(true);
        }
    }

    private void collectEvicted() {
        ClientQueue queue = outbound.queue();
        EvictedQueue evicted = queue.evicted();
        List<EvictedQueue.Slot> slots = queue.evictedAfter(this::hasPassed, env.batchLimit(RECORDS_PER_READ));
        if (slots.isEmpty()) {
            finish(!addQueued(queue.behindEvicted(this::hasPassed)));
        } else if (isFull()) {
            finish(true);
        } else if (!evicted.peek(slots, found -> addEvicted(slots, found))) {
            if (items.isEmpty()) {
                fail("the next messages are not in the session storage of this node now: it is stopped, or they are"
                        + " still being copied from another node; try again");
            } else {
                finish(true);
            }
        }
    }

    // ---- each of these returns false if the page has no room for a message

    private boolean addUnreleased() {
        for (int packetId : session.unreleased().toList().stream().sorted().toList()) {
            MessageKey key = new MessageKey(Series.RECEIVED, packetId);
            if (!cursor.hasPassed(key) && !add(key, withoutMessage(State.AWAITING_PUBREL, packetId))) {
                return false;
            }
        }
        return true;
    }

    private boolean addInflight() {
        for (Inflight sent : outbound.inflightMessages().window().inOrder(each -> !cursor.hasPassed(keyOf(each)))) {
            Item item = sent.state == InflightState.RELEASED
                    ? withoutMessage(State.AWAITING_PUBCOMP, sent.packetId)
                    : item(State.IN_FLIGHT, sent.packetId, sent.qos, sent.retain, sent.message);
            if (!add(keyOf(sent), item)) {
                return false;
            }
        }
        return true;
    }

    private boolean addLeased() {
        LeaseWindow leases = outbound.isFeed() ? outbound.feed().leases() : null;
        return leases == null || addAll(State.LEASED, leases.after(this::hasPassed));
    }

    private boolean addQueued(Iterable<Queued> messages) {
        return addAll(State.QUEUED, messages);
    }

    private boolean addAll(State state, Iterable<Queued> messages) {
        for (Queued each : messages) {
            if (!add(keyOf(each.position()), item(state, 0, each.qos(), each.retain(), each.message()))) {
                return false;
            }
        }
        return true;
    }

    private boolean add(MessageKey key, Item item) {
        if (isFull()) {
            return false;
        }
        items.add(item);
        bytes += item.message().map(LoopMemory::weigh).orElse(0);
        cursor.pass(key);
        return true;
    }

    /** A message that was not found has been delivered or dropped meanwhile, or its record is damaged. */
    private void addEvicted(List<EvictedQueue.Slot> slots, Map<Long, InboxEntry> found) {
        for (EvictedQueue.Slot slot : slots) {
            InboxEntry entry = found.get(slot.number());
            MessageKey key = keyOf(slot.position());
            if (entry == null) {
                missing++;
                cursor.pass(key);
            } else if (!add(key, item(State.QUEUED, 0, entry.qos(), entry.retain(), entry.message()))) {
                finish(true);
                return;
            }
        }
        collect();
    }

    private boolean isFull() {
        return items.size() == limit || bytes > MessagePage.MAX_BYTES || missing > MessagePage.MAX_ITEMS;
    }

    private boolean hasPassed(int position) {
        return cursor.hasPassed(keyOf(position));
    }

    private MessageKey keyOf(int position) {
        return new MessageKey(QueuePositions.isEven(position) ? Series.EVEN : Series.ODD, positions.expand(position));
    }

    private MessageKey keyOf(Inflight sent) {
        return sent.queuePosition == 0 ? new MessageKey(Series.SENT, sent.sequence) : keyOf(sent.queuePosition);
    }

    private static Item withoutMessage(State state, int packetId) {
        return new Item(state, packetId, QoS.EXACTLY_ONCE, false, Optional.empty(), 0);
    }

    private Item item(State state, int packetId, QoS qos, boolean retain, Message message) {
        Message shown = DirectTopics.shown(message);
        long lifetime = outbound.lifetimeMillis(message);
        long expires = lifetime < 0 ? 0 : shown.createdMillis() + lifetime;
        return new Item(state, packetId, qos, retain, Optional.of(shown), expires);
    }

    private void finish(boolean hasMore) {
        Optional<String> next = hasMore ? Optional.of(cursor.toString()) : Optional.empty();
        result.complete(Optional.of(new MessagePage(items, next)));
    }

    private void fail(String reason) {
        result.completeExceptionally(new IllegalStateException(reason));
    }
}
