package org.rmqtt.queue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.deadletter.DropMeter;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.queue.QueueControl;

/** One configured queue on this node: its agent, its dead letters, and its dispatcher while this node reads it. Any thread may call; the parts run on one loop. */
final class LocalQueue {
    private static final String INHERITED = "it was queued for a removed queue with the same name";

    private final Host host;
    private final QueueDefinition definition;
    private final QueueCounters counters;
    private final SessionLoop loop;
    private final Link.Context context;
    private final WorkQueue store;
    private final DropMeter drops;
    private final QueueDeadLetters deadLetters;
    private final Agent agent;
    private final AtomicBoolean isFlushDue = new AtomicBoolean();

    private @Nullable Dispatching dispatching;
    private boolean isClosed;
    private volatile int inFlight;
    private volatile int consumers;

    private final class Dispatching {
        final Dispatcher dispatcher = new Dispatcher(
                definition, context.ticks(), new SplittableRandom(host.linkIds().getAsLong()), counters, this::giveUp);
        final AgentLinks links = new AgentLinks(definition, context, dispatcher, host.linkIds());

        private void giveUp(Job job, String reason) {
            deadLetters.add(job.lease, job.message, reason, () -> {
                dispatcher.complete(job);
                flushSoon();
            });
        }
    }

    LocalQueue(Host host, QueueDefinition definition, QueueCounters counters) {
        WorkQueues core = host.runtime().workQueues();
        this.host = host;
        this.definition = definition;
        this.counters = counters;
        this.loop = core.loop(definition.name());
        this.context = new Link.Context(definition.name(), new Ticks(), this::send);
        this.store = core.open(definition.settings(), leases -> loop.execute(() -> leased(leases)));
        this.agent = new Agent(definition, core, store::isOwnedBy, context, counters, loop, this::flushSoon);
        this.drops = new DropMeter(store);
        this.deadLetters = new QueueDeadLetters(host, definition, store, counters, loop);
    }

    void start() {
        loop.execute(this::tick);
    }

    QueueDefinition definition() {
        return definition;
    }

    QueueCounters counters() {
        return counters;
    }

    CompletionStage<Void> ready() {
        return store.ready();
    }

    private void tick() {
        if (isClosed) {
            return;
        }
        loop.schedule(this::tick, Ticks.MILLIS, TimeUnit.MILLISECONDS);
        context.ticks().advance();
        agent.tick();
        if (store.isHere()) {
            Set<Long> nodes = new TreeSet<>(host.mailbox().peers());
            nodes.add(host.runtime().nodeId());
            dispatching().dispatcher.tick(host.clock().getAsLong());
            dispatching().links.tick(nodes);
        } else {
            stopDispatching();
        }
        counters.add(QueueCounters.Name.DROPPED, drops.poll());
        deadLetters.tick();
        flush();
    }

    private Dispatching dispatching() {
        if (dispatching == null) {
            dispatching = new Dispatching();
        }
        return dispatching;
    }

    private void stopDispatching() {
        if (dispatching != null) {
            dispatching.links.close();
            dispatching = null;
        }
    }

    private void leased(List<WorkQueue.Lease> leases) {
        if (!isClosed) {
            for (WorkQueue.Lease lease : leases) {
                if (lease.isInherited()) {
                    deadLetters.add(lease, Envelope.unwrap(lease.message()), INHERITED, lease::acknowledge);
                } else {
                    dispatching().dispatcher.add(lease);
                }
            }
            flushSoon();
        }
    }

    private void send(long node, Frame frame) {
        if (node == host.runtime().nodeId()) {
            receive(node, frame);
        } else {
            host.mailbox().send(frame.toMail(node));
        }
    }

    void receive(long node, Frame frame) {
        loop.execute(() -> {
            if (isClosed) {
                return;
            }
            if (frame.isForAgent()) {
                agent.onFrame(node, frame);
            } else if (dispatching != null) {
                dispatching.links.onFrame(node, frame);
            }
            flushSoon();
        });
    }

    private void flushSoon() {
        if (!isFlushDue.get() && isFlushDue.compareAndSet(false, true)) {
            loop.execute(() -> {
                isFlushDue.set(false);
                if (!isClosed) {
                    flush();
                }
            });
        }
    }

    private void flush() {
        agent.flush();
        if (dispatching == null) {
            inFlight = 0;
            consumers = 0;
            store.setWindow(0);
        } else {
            dispatching.links.flush();
            inFlight = dispatching.dispatcher.inFlight();
            consumers = dispatching.dispatcher.workers();
            store.setWindow(dispatching.dispatcher.wantedLeases());
        }
    }

    QueueControl.View view() {
        Feed.Queue stored = store.queue();
        Map<String, Long> gauges = new LinkedHashMap<>();
        gauges.put("messages", stored.messages());
        gauges.put("bytes", stored.bytes());
        gauges.put("in_flight", (long) inFlight);
        gauges.put("consumers", (long) consumers);
        gauges.put("dead_letters", deadLetters.store().count());
        return new QueueControl.View(
                definition.name(),
                definition.topicFilter(),
                true,
                store.isHere(),
                store.isHere() && store.isFull(),
                stored.oldestMillis(),
                counters.byName(),
                gauges);
    }

    CompletionStage<Long> purge() {
        return drops.purge();
    }

    CompletionStage<Boolean> skip() {
        return CompletableFuture.supplyAsync(() -> dispatching != null && dispatching.dispatcher.skip(), loop);
    }

    DeadLetterStore<?> deadLetters() {
        return deadLetters.store();
    }

    /** The messages stay stored, and a queue of the same name can be opened at once. */
    void close() {
        store.close();
        deadLetters.store().feed().close();
        loop.execute(() -> {
            isClosed = true;
            agent.close();
            stopDispatching();
            deadLetters.close();
        });
    }
}
