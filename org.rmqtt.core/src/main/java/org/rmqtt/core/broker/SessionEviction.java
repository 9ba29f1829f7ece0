package org.rmqtt.core.broker;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.EvictionPlan;
import org.rmqtt.core.limits.space.EvictionPlan.Candidate;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.InboxPlace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires the sessions that have been offline longest while the journal or the memory for client state is nearly full. It begins before the
 * last tenth, where the first publishers are refused. Thread-safe; one round runs at a time.
 *
 * <p>{@link EvictionPlan} chooses the sessions.
 */
final class SessionEviction {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEviction.class);
    private static final int SESSIONS_PER_BATCH = 100;

    /** The journal needs a moment to record the drops of a round. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** After a round that has scanned all sessions in vain. */
    private static final long IDLE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** No client could connect while the node was down, so all get this long to return. */
    private static final long RETURN_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private final Broker broker;
    private volatile long minOfflineMillis;
    private volatile boolean isRunning;
    private volatile long nextNanos;

    /** Confined to the loop that ticks. */
    private long startedNanos;

    SessionEviction(Broker broker) {
        this.broker = broker;
        this.nextNanos = broker.env().nanoTime();
        this.startedNanos = nextNanos;
    }

    /** Sets how long a session must have been offline; zero evicts none. */
    void setMinOffline(Duration duration) {
        minOfflineMillis = duration.toMillis();
    }

    /** Once a second, on one loop. */
    void tick() {
        long now = broker.env().nanoTime();
        if (broker.isStarting()) {
            startedNanos = now;
        }
        if (minOfflineMillis == 0
                || isRunning
                || now - nextNanos < 0
                || TimeUnit.NANOSECONDS.toMillis(now - startedNanos) < Math.min(minOfflineMillis, RETURN_MILLIS)
                || !(isJournalFull() || stateUsage().isNearReserve())) {
            return;
        }
        isRunning = true;
        ExecutorService thread = broker.env().newExecutor("rmqtt-space", 1);
        CompletableFuture.completedFuture(thread)
                .thenComposeAsync(this::select, thread)
                .thenCompose(selected -> evict(selected, thread))
                .thenAccept(evicted -> finish(evicted, thread))
                .exceptionally(failure -> {
                    LOG.warn("Failed to evict offline sessions from a full store", failure);
                    finish(0, thread);
                    return null;
                });
    }

    private void finish(int evicted, ExecutorService thread) {
        thread.shutdown();
        if (evicted > 0) {
            LOG.warn(
                    "Evicted {} offline sessions because the journal or the memory for client state is more than 85% full;"
                            + " see mqtt.store_full.session_expiry_interval",
                    evicted);
        }
        nextNanos = broker.env().nanoTime() + (evicted > 0 ? PAUSE_NANOS : IDLE_PAUSE_NANOS);
        isRunning = false;
    }

    // ---- how full the stores are

    private boolean isJournalFull() {
        NodeJournal journal = broker.nodeDelivery().journal();
        return journal.usage().isNearReserve() && !journal.isCrowdedOut();
    }

    private StoreUsage stateUsage() {
        return broker.memory().state().fill();
    }

    // ---- which sessions

    /** For the journal, or if that needs none for the client state. */
    private CompletableFuture<List<Candidate>> select(Executor thread) {
        JournalAttachment journal = broker.nodeDelivery().journal().current();
        StoreUsage live = journal != null && isJournalFull()
                ? new StoreUsage(journal.usedBytes() - journal.reclaimableBytes(), journal.limitBytes())
                : StoreUsage.UNLIMITED;
        return select(Store.JOURNAL, live, thread)
                .thenCompose(selected -> selected.isEmpty() && stateUsage().isNearReserve()
                        ? select(Store.STATE, stateUsage(), thread)
                        : CompletableFuture.completedFuture(selected));
    }

    private CompletableFuture<List<Candidate>> select(Store store, StoreUsage usage, Executor thread) {
        return usage.isAbove(EvictionPlan.TARGET_PERCENT)
                ? new EvictionCandidates(broker, store, usage, this::isEligible).select(thread)
                : CompletableFuture.completedFuture(List.of());
    }

    private boolean isEligible(ClientRecord client) {
        long minOffline = minOfflineMillis;
        return minOffline > 0
                && !client.isOnline()
                && broker.env().currentTimeMillis() - client.timeMillis() > minOffline
                && SessionKind.of(client.clientId()) == SessionKind.Client.ORDINARY
                && isStoredHere(client);
    }

    private boolean isStoredHere(ClientRecord client) {
        long node = broker.services().node().id();
        InboxPlace place = client.inbox();
        return place == null ? client.owner().id() == node : place.copies().contains(node);
    }

    // ---- the commands

    /** Completes with the number of evicted sessions. */
    private CompletionStage<Integer> evict(List<Candidate> selected, ExecutorService thread) {
        if (selected.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        int size = Math.min(selected.size(), broker.env().batchLimit(SESSIONS_PER_BATCH));
        return broker.cluster()
                .read(state -> commands(state, selected.subList(0, size)))
                .thenComposeAsync(this::submitAll, thread)
                .thenComposeAsync(
                        count -> evict(selected.subList(size, selected.size()), thread)
                                .thenApply(rest -> count + rest),
                        thread);
    }

    /** Each session is tested again while nothing is applied, so that the epoch is that of an offline session. */
    private List<Command.Terminated> commands(BrokerState state, List<Candidate> batch) {
        return batch.stream()
                .map(candidate -> state.client(candidate.clientId()))
                .filter(client -> client != null && isEligible(client))
                .map(client -> Command.Terminated.eviction(broker.services().node(), client.clientId(), client.epoch()))
                .toList();
    }

    private CompletionStage<Integer> submitAll(List<Command.Terminated> commands) {
        return commands.stream()
                .map(this::submit)
                .reduce(CompletableFuture.completedFuture(0), (a, b) -> a.thenCombine(b, Integer::sum));
    }

    /** Completes behind the end of a local session, and within the budget of its loop. */
    private CompletableFuture<Integer> submit(Command.Terminated command) {
        Session session = broker.registry().get(command.clientId());
        LogSwitch log = broker.services().log();
        CompletableFuture<Integer> evicted = new CompletableFuture<>();
        log.submit(command, reply -> evicted.complete(reply instanceof CommandReply.Accepted ? 1 : 0));
        return session == null ? evicted : evicted.thenApplyAsync(count -> count, session.context()::executePaced);
    }
}
