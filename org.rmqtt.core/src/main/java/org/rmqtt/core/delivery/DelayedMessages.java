package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Messages of {@code $delayed/{seconds}/{topic}} that wait for their time. They live on one loop; any thread may add. At
 * most so many wait as the key {@code mqtt.delayed_publish_max} says, and no more than there is memory for.
 *
 * <p>A single node stores them in its journal. A node of a cluster hands them to its {@link Replicas}, and whichever node is the
 * primary there {@linkplain #adopt adopts} them.
 */
public final class DelayedMessages {
    /** Unless {@code mqtt.delayed_publish_max} is set, only memory and the journal limit their number. */
    public static final int MAX_DEFAULT = Integer.MAX_VALUE;

    /** Why a message is refused. */
    public static final String FULL = "too many delayed messages are queued";

    /** A place in the row and the timer. */
    private static final int PLACE = 200;

    /** A new primary briefly holds the messages of an inbox three times: as records, parsed, and decoded. */
    private static final int MIN_CLUSTER_PARTS = 3;

    private static final int MOVE_MESSAGES = 1000;
    private static final long MOVE_BYTES = 1 << 20;
    private static final Comparator<Waiting> BY_DUE_TIME =
            Comparator.<Waiting>comparingLong(each -> each.dueNanos).thenComparingLong(each -> each.order);

    private final Environment env;
    private final MemoryBudget budget;
    private final SessionLoop loop;
    private final Executor paced;
    private final Publisher publisher;
    private final Passage passage;

    /** The messages that only this node stores. */
    private final PriorityQueue<Waiting> local = new PriorityQueue<>(BY_DUE_TIME);

    /** Those that it is moving to its replicas. */
    private final Set<Waiting> moving = new LinkedHashSet<>();

    private final PriorityQueue<Waiting> adopted = new PriorityQueue<>(BY_DUE_TIME);
    private final AtomicInteger unreplicated = new AtomicInteger();
    private final AtomicInteger count = new AtomicInteger();
    private volatile int max = MAX_DEFAULT;
    private volatile boolean immediate;
    private volatile Journal journal;
    private volatile Replicas replicas;
    private volatile Consumer<Message> expiryListener = message -> {};
    private long order;
    private boolean isReleasing;

    /** A message that waits, and its record. */
    private static final class Waiting {
        final Message message;
        final long dueMillis;
        final long dueNanos;
        long order;
        Journal journal;
        long number;

        /** Null unless a replicated inbox stores it. */
        Adopter adopter;

        Waiting(Message message, long dueMillis, long dueNanos, Journal journal, long number) {
            this.message = message;
            this.dueMillis = dueMillis;
            this.dueNanos = dueNanos;
            this.journal = journal;
            this.number = number;
        }
    }

    /** What becomes of a message. */
    public enum Outcome {
        /** It waits. */
        WAITS,
        /** Too many wait, or too large ones: the publisher is to route it at once. */
        PUBLISH_NOW,
        /** Too many wait, or too large ones: it is refused. */
        REFUSED
    }

    /** Takes each message that is due and has not expired, on the loop. */
    @FunctionalInterface
    public interface Publisher {
        /** Routes a message, and calls back on the loop when every receiver has accepted it. */
        void publish(Message message, Runnable whenAccepted);
    }

    /** Stores delayed messages on several nodes. Any thread. */
    public interface Replicas {
        /** Whether this node is in a cluster. */
        boolean isOn();

        /** How many nodes the cluster has. */
        int nodes();

        /** Stores a message; {@code done} gets true when it is committed and adopted, or false if the node has left its cluster. */
        void store(Message message, long dueMillis, Consumer<Boolean> done);
    }

    /** The replicated inbox that stores some messages. */
    @FunctionalInterface
    public interface Adopter {
        /** Every receiver has accepted the message with this record, or it has expired; any thread. */
        void published(long record);
    }

    /** Messages wait on the given loop, take from a budget, and leave by a passage. */
    public DelayedMessages(
            Environment env,
            SessionLoop loop,
            Executor paced,
            Publisher publisher,
            MemoryBudget budget,
            Passage passage) {
        this.env = env;
        this.passage = passage;
        this.budget = budget;
        this.loop = loop;
        this.paced = paced;
        this.publisher = publisher;
    }

    /**
     * Changes the limits; any thread.
     *
     * @param newMax how many may wait, at least 0
     * @param newImmediate whether a message over the limit is published at once; else it is refused
     */
    public void configure(int newMax, boolean newImmediate) {
        max = newMax;
        immediate = newImmediate;
    }

    /** Sets where messages are stored in a cluster; before the first one. */
    public void replicateTo(Replicas newReplicas) {
        replicas = newReplicas;
    }

    /**
     * A delayed message with the number under which it is routed: in a sequence of its own, since any number of later ones may have
     * overtaken it. One that is over the limit gets the same number, because its repeat may wait.
     */
    public static Message asPublished(Message message) {
        return MessageHeader.isOnce(message) ? message.withNumber(MessageNumbers.inOwnRow(message.number())) : message;
    }

    /** How many wait. */
    public int count() {
        return count.get();
    }

    /** After failures, one node may have to hold the delayed messages of all. */
    private int parts() {
        return replicas == null || !replicas.isOn() ? 1 : Math.max(MIN_CLUSTER_PARTS, replicas.nodes());
    }

    private long memoryLimit() {
        return Math.max(1, (budget.held(Holder.DELAYED) + budget.free()) / (parts() + 1));
    }

    /** The messages in relation to their memory limit. Their maximum number is exact, and has no reserve. */
    public StoreUsage usage() {
        return new StoreUsage(budget.held(Holder.DELAYED), memoryLimit());
    }

    /** A message's part of that. */
    public static int weightOf(Message message) {
        return PLACE + Weight.of(message);
    }

    /** Deletes the messages of some origins, apart from those that are moving to their replicas; completes with their number. */
    public CompletionStage<Integer> delete(Set<Origin> origins) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        loop.execute(() -> {
            List<Waiting> found = new ArrayList<>();
            Stream.of(local, adopted)
                    .forEach(queue ->
                            queue.removeIf(each -> origins.contains(each.message.origin()) && found.add(each)));
            discard(found.iterator(), () -> done.complete(found.size()));
        });
        return done;
    }

    private void discard(Iterator<Waiting> rest, Runnable done) {
        if (!rest.hasNext()) {
            done.run();
        } else if (passage.enter(() -> loop.execute(() -> discard(rest, done)))) {
            Waiting next = rest.next();
            unreplicated.addAndGet(next.adopter == null ? -1 : 0);
            uncount(next.message);
            forget(next);
            paced.execute(() -> discard(rest, done));
        }
    }

    /** Those that wait, in no order. */
    public CompletionStage<List<DelayedView>> views() {
        return CompletableFuture.supplyAsync(
                () -> {
                    long nanos = env.nanoTime();
                    long millis = env.currentTimeMillis();
                    return Stream.of(local, moving, adopted)
                            .flatMap(Collection::stream)
                            .map(each -> new DelayedView(
                                    DirectTopics.shown(each.message),
                                    millis + TimeUnit.NANOSECONDS.toMillis(each.dueNanos - nanos)))
                            .toList();
                },
                loop::execute);
    }

    /** Whether {@link #add} would refuse a message now. */
    public boolean refuses(Message message) {
        return !immediate && (count.get() >= max || !hasMemoryFor(message));
    }

    /** Whether it would do so even if no other message were pending. */
    public boolean alwaysRefuses(Message message) {
        return !immediate && (max == 0 || weightOf(message) > budget.limit() / 2);
    }

    /** Whether a CONNECT with a delayed will must be refused. */
    public boolean refusesWill(Will will) {
        return !immediate && (count.get() >= max || !fits(PLACE + Weight.of(will)));
    }

    private boolean hasMemoryFor(Message message) {
        boolean isLargeOwner = budget.space()
                .refuses(SpaceView.Store.DELAYED, () -> Owners.of(SpaceOwner.Data.DELAYED, message.origin()));
        return !isLargeOwner && fits(weightOf(message));
    }

    /** An empty store accepts one message although others use the memory, so a publisher waits only until earlier messages are due. */
    private boolean fits(long weight) {
        return budget.admits(parts() * budget.held(Holder.DELAYED), weight, 1)
                || (count.get() == 0 && weight <= budget.limit() / 2);
    }

    /**
     * Routes a message after a delay in seconds.
     *
     * @param withIt run if the message waits; a crash leaves the message and what this writes, or neither. May be null
     * @param whenStored run on any thread if the message waits: when it is replicated, or has been appended to the journal
     */
    public Outcome add(Message message, long delaySeconds, Runnable withIt, Runnable whenStored) {
        int weight = weightOf(message);
        // CONNACK has acknowledged a will, and no further one is accepted while the store is full
        boolean isLimited = immediate || message.origin().kind() != Origin.Kind.LASTWILL;
        if (isLimited && !hasMemoryFor(message)) {
            budget.notices().notDelayed(message.origin().clientId());
            return immediate ? Outcome.PUBLISH_NOW : Outcome.REFUSED;
        }
        if (count.incrementAndGet() > max && isLimited) {
            count.decrementAndGet();
            return immediate ? Outcome.PUBLISH_NOW : Outcome.REFUSED;
        }
        budget.add(Holder.DELAYED, weight);
        long delayMillis = TimeUnit.SECONDS.toMillis(delaySeconds);
        if (replicas == null || !replicas.isOn()) {
            storeHere(message, delayMillis, withIt);
            whenStored.run();
            return Outcome.WAITS;
        }
        Optional.ofNullable(withIt).ifPresent(Runnable::run);
        long dueMillis = env.currentTimeMillis() + delayMillis;
        replicas.store(message, dueMillis, isAdopted -> {
            if (isAdopted) {
                uncount(message);
            } else {
                storeHere(message, Math.max(0, dueMillis - env.currentTimeMillis()), null);
            }
            whenStored.run();
        });
        return Outcome.WAITS;
    }

    private void storeHere(Message message, long delayMillis, Runnable withIt) {
        Journal current = journal;
        long dueMillis = env.currentTimeMillis() + delayMillis;
        Runnable keep = () -> {
            long number = current == null ? 0 : current.append(new DelayedRecord(message, dueMillis));
            if (withIt != null) {
                withIt.run();
            }
            await(message, dueMillis, delayMillis, current, number, null);
        };
        if (current == null || withIt == null) {
            keep.run();
        } else {
            current.atOnce(keep);
        }
    }

    private void await(
            Message message, long dueMillis, long delayMillis, Journal keptIn, long number, Adopter adopter) {
        unreplicated.addAndGet(adopter == null ? 1 : 0);
        long due = env.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        loop.execute(() -> {
            Waiting added = new Waiting(message, dueMillis, due, keptIn, number);
            added.adopter = adopter;
            added.order = order++;
            (adopter == null ? local : adopted).add(added);
            if (delayMillis > 0) {
                loop.schedule(this::release, delayMillis, TimeUnit.MILLISECONDS);
            } else {
                release();
            }
        });
    }

    // ---- what outlives the process

    /** Keeps all that wait in a journal from now on, or nowhere if it is null; calls back when that is so. */
    public void keepIn(Journal newJournal, Runnable done) {
        journal = newJournal;
        loop.execute(() -> {
            for (Waiting each : Stream.concat(moving.stream(), local.stream()).toList()) {
                if (newJournal != null && each.journal != newJournal) {
                    long left = TimeUnit.NANOSECONDS.toMillis(each.dueNanos - env.nanoTime());
                    each.number = newJournal.append(new DelayedRecord(each.message, env.currentTimeMillis() + left));
                }
                each.journal = newJournal;
            }
            done.run();
        });
    }

    /** Takes back one that an earlier process has accepted, and so whatever the limits say. */
    public void addAgain(Message message, long dueMillis, long number) {
        addAgain(message, dueMillis, journal, number, null);
    }

    /** The same for one that a replicated inbox stores in a record. */
    public void adopt(Message message, long dueMillis, long record, Adopter adopter) {
        addAgain(message, dueMillis, null, record, adopter);
    }

    private void addAgain(Message message, long dueMillis, Journal keptIn, long number, Adopter adopter) {
        count.incrementAndGet();
        budget.add(Holder.DELAYED, weightOf(message));
        // a clock that is behind must not make it wait for longer than its whole delay
        long now = Math.max(env.currentTimeMillis(), message.createdMillis());
        await(message, dueMillis, Math.max(0, dueMillis - now), keptIn, number, adopter);
    }

    /** How many messages only this node stores. */
    public int unreplicated() {
        return unreplicated.get();
    }

    /** Moves the messages that this node has accepted outside its cluster to the replicas. */
    public void replicate() {
        if (unreplicated() > 0) {
            loop.execute(this::moveBatch);
        }
    }

    private void moveBatch() {
        if (!moving.isEmpty() || !replicas.isOn()) {
            return;
        }
        long nanos = env.nanoTime();
        long millis = env.currentTimeMillis();
        long bytes = 0;
        while (!local.isEmpty() && moving.size() < env.batchLimit(MOVE_MESSAGES) && bytes < MOVE_BYTES) {
            Waiting next = local.remove();
            moving.add(next);
            bytes += Weight.of(next.message);
            replicas.store(
                    next.message,
                    millis + TimeUnit.NANOSECONDS.toMillis(next.dueNanos - nanos),
                    isAdopted -> loop.execute(() -> moved(next, isAdopted)));
        }
    }

    /** After a crash before the drop, the message is moved again, and the inbox recognizes its number. */
    private void moved(Waiting message, boolean isAdopted) {
        moving.remove(message);
        if (isAdopted) {
            drop(message);
            uncount(message.message);
            unreplicated.decrementAndGet();
            moveBatch();
        } else {
            local.add(message);
            release();
        }
    }

    /** Another node publishes the messages of an inbox from now on. */
    public void withdraw(Adopter adopter) {
        loop.execute(() -> {
            adopted.stream().filter(each -> each.adopter == adopter).forEach(each -> uncount(each.message));
            adopted.removeIf(each -> each.adopter == adopter);
        });
    }

    private void uncount(Message message) {
        count.decrementAndGet();
        budget.add(Holder.DELAYED, -weightOf(message));
    }

    /** The queue whose first message is due first. */
    private PriorityQueue<Waiting> earliest() {
        return adopted.isEmpty() || !local.isEmpty() && BY_DUE_TIME.compare(local.peek(), adopted.peek()) < 0
                ? local
                : adopted;
    }

    private boolean isAnyDue() {
        return !earliest().isEmpty() && earliest().peek().dueNanos - env.nanoTime() <= 0;
    }

    private void release() {
        if (!isReleasing && isAnyDue()) {
            isReleasing = true;
            paced.execute(this::publishNext);
        }
    }

    /** Sets who is told, on the loop, of a message that has expired before it was due. */
    public void onExpired(Consumer<Message> listener) {
        expiryListener = listener;
    }

    private void publishNext() {
        isReleasing = false;
        if (!isAnyDue() || !passage.enter(() -> loop.execute(this::release))) {
            return;
        }
        Waiting due = earliest().poll();
        unreplicated.addAndGet(due.adopter == null ? -1 : 0);
        Message message = due.message;
        uncount(message);
        long now = env.currentTimeMillis();
        if (!message.isExpired(now)) {
            publisher.publish(dated(message, Math.min(due.dueMillis, now)), () -> forget(due));
        } else {
            expiryListener.accept(message);
            forget(due);
        }
        release();
    }

    /**
     * The message as if it had been published when it was due, so that no queue counts the delay as its age. A Message Expiry Interval
     * still ends when it would have [MQTT5-3.3.2-6].
     */
    private static Message dated(Message message, long dueMillis) {
        long waitedMillis = Math.max(0, dueMillis - message.createdMillis());
        MessageProperties properties = message.properties();
        if (properties.hasExpiry()) {
            waitedMillis -= waitedMillis % 1000;
            properties = properties.withExpiry(properties.expirySeconds() - waitedMillis / 1000);
        }
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                properties,
                message.origin(),
                message.createdMillis() + waitedMillis,
                message.number());
    }

    private void forget(Waiting published) {
        if (published.adopter != null) {
            published.adopter.published(published.number);
        } else if (published.journal == journal) {
            // after the end of its journal, sessions may have it in memory only
            drop(published);
        }
        passage.leave();
    }

    private static void drop(Waiting published) {
        if (published.journal != null) {
            published.journal.drop(published.number);
            published.journal = null;
        }
    }
}
