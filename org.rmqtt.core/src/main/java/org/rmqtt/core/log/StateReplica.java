package org.rmqtt.core.log;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.CommandLog.Failure;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.memory.StoreSize;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCodec;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;
import org.rmqtt.state.StateImage;
import org.rmqtt.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the state that a cluster shares, and the way of its commands into the cluster's log. Replies do not
 * travel: a command carries the number of its submit, and when this node applies it, whoever waits for that number gets
 * what applying it gave. So nobody is answered before this node has applied the command.
 *
 * <p>The state is written by the log's applier, under a lock that {@link #with} shares with whoever exchanges read models.
 */
public final class StateReplica implements StateMachine, StateLog {
    private static final Logger LOG = LoggerFactory.getLogger(StateReplica.class);
    private static final StateObserver NOBODY = new StateObserver() {};
    private static final int MAX_TRIES = 3;
    private static final long CATCH_UP_MILLIS = 10_000;

    /** The least time between two complaints about the clock: one minute. */
    private static final long AHEAD_PAUSE = 60_000_000_000L;

    private final long instance;
    private final Environment env;
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong ahead = new AtomicLong();
    private final AtomicLong submits = new AtomicLong();
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private final Object lock = new Object();
    private final DigestHistory digests = new DigestHistory();
    private final List<Answer> answers = new ArrayList<>();
    private long aheadSaid;
    private volatile long applied;
    private volatile boolean isRewound;
    private volatile long committedNanos;
    private volatile BrokerState state = new BrokerState(NOBODY);
    private StateObserver observer = NOBODY;
    private StateObserver replayObserver = NOBODY;
    private Watcher watcher;
    private volatile CommandLog log;
    private volatile Runnable beforeEntry = () -> {};
    private volatile StoreSize storeSize = new StoreSize();
    private boolean insideEntry;

    /** A log of an older release does not take it, and begins with a state of its own: then it means nothing any more. */
    private final AtomicReference<String> bookmark = new AtomicReference<>("");

    private record Answer(CommandCodec.Entry entry, long index, CommandReply reply) {}

    private record Pending(Command command, byte[] bytes, ReplyHandler reply, int tries, boolean mayResend) {
        Pending retried() {
            return new Pending(command, bytes, reply, tries + 1, mayResend);
        }

        Pending withoutResend() {
            return new Pending(command, bytes, reply, tries, false);
        }
    }

    /** Is told of what no observer can see. Called by the applier. */
    public interface Watcher {
        /** A snapshot has taken the place of the whole state; under the lock. */
        void replaced(BrokerState before, BrokerState now);

        /** A claim of this process was granted, but nobody waits for the reply any more. */
        void orphaned(Command.Claim claim, CommandReply.Claimed granted);
    }

    /** An empty state. */
    public StateReplica(Environment env) {
        this.env = env;
        this.instance = env.randomLong();
        this.aheadSaid = env.nanoTime() - AHEAD_PAUSE;
    }

    /** Does something with the state while nothing is applied. */
    public <T> T with(Function<BrokerState, T> action) {
        synchronized (lock) {
            return action.apply(state);
        }
    }

    /** What is known of a client, or null; any thread, where the record says so. */
    public ClientRecord client(String clientId) {
        return state.client(clientId);
    }

    /** Where this node is and what its digest is there. */
    public long[] position() {
        return digests.position();
    }

    /** Whether this node has had another digest at an index than another node says. */
    public boolean contradicts(long index, long digest) {
        return digests.contradicts(index, digest);
    }

    /** Does something before the commands of each log entry are applied, without a lock; the applier. */
    public void beforeEntry(Runnable action) {
        beforeEntry = action;
    }

    /** Sets who estimates the heap that snapshots need. */
    public void measureSnapshotsIn(StoreSize size) {
        storeSize = size;
    }

    /** Uses a log from now on; null for none. */
    public void use(CommandLog newLog) {
        log = newLog;
        if (newLog == null) {
            bookmark.set("");
        }
    }

    /** The number that makes this process recognisable in a NodeUp. */
    public long instance() {
        return instance;
    }

    /** Reports changes to a read model from now on; call it inside {@link #with}. */
    public void observe(StateObserver newObserver, Watcher newWatcher) {
        observer = newObserver;
        watcher = newWatcher;
        state.observe(newObserver);
    }

    /** Reports to no read model any more; call it inside {@link #with}. */
    public void observeNothing() {
        observe(replayObserver, null);
    }

    /** Sets who is told of the commands that no read model follows; before the first one. */
    public void observeReplay(StateObserver newObserver) {
        replayObserver = newObserver;
        observeNothing();
    }

    // ---- the log calls

    @Override
    public void apply(byte[] bytes, long takenMillis) {
        if (!insideEntry) {
            insideEntry = true;
            beforeEntry.run();
        }
        CommandCodec.Entry entry = null;
        CommandReply reply = null;
        synchronized (lock) {
            long index = state.appliedIndex() + 1;
            try {
                entry = CommandCodec.decode(bytes);
                reply = state.apply(index, takenMillis, entry.command());
            } catch (InvalidProtocolBufferException e) {
                LOG.error("Skipped the command at index {}, which cannot be parsed: {}", index, e.getMessage());
                state.skip(index);
            } catch (RuntimeException e) {
                throw new IllegalStateException("failed to apply the command at index " + index, e);
            }
            applied = index;
            digests.add(index, state.digest());
        }
        if (entry != null && entry.instance() == instance) {
            answers.add(new Answer(entry, applied, reply));
        }
    }

    @Override
    public void entryApplied() {
        insideEntry = false;
        for (Answer answer : answers) {
            answer(answer.entry(), answer.index(), answer.reply());
        }
        if (!answers.isEmpty()) {
            committedNanos = env.nanoTime();
        }
        answers.clear();
    }

    private void answer(CommandCodec.Entry entry, long index, CommandReply reply) {
        if (reply instanceof CommandReply.Refused refused && refused.reason() == Reason.CLOCK_AHEAD) {
            clockRefused(entry.command());
        }
        Pending waiting = pending.remove(entry.submit());
        if (waiting != null) {
            try {
                waiting.reply().onReply(reply);
            } catch (RuntimeException e) {
                LOG.error(
                        "Failed to handle the reply to command {}",
                        entry.command().getClass().getSimpleName(),
                        e);
            }
        } else if (reply instanceof CommandReply.Claimed granted && granted.epoch() == index && watcher != null) {
            // with an earlier epoch it is a retry of a claim that still holds, and whose grant has been handled
            watcher.orphaned((Command.Claim) entry.command(), granted);
        }
    }

    private void clockRefused(Command command) {
        ahead.incrementAndGet();
        if (!LocalLog.mayBeRefused(command)) {
            lost.incrementAndGet();
        }
        long now = env.nanoTime();
        if (now - aheadSaid >= AHEAD_PAUSE) {
            aheadSaid = now;
            LOG.error(
                    "The clock of this node is more than {} s ahead of the leader's; its commands are"
                            + " rejected until it has the cluster's time. Check the node port",
                    BrokerState.MAX_AHEAD_MILLIS / 1000);
        }
    }

    @Override
    public Image capture() {
        synchronized (lock) {
            StateImage image = state.capture();
            return new Image() {
                @Override
                public long applied() {
                    return image.applied();
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    image.writeTo(out);
                }

                @Override
                public void close() {
                    image.close();
                }
            };
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        BrokerState restored = MeasuredSnapshots.read(in, NOBODY, storeSize);
        List<Pending> lost = new ArrayList<>();

        synchronized (lock) {
            bookmark.set("");
            BrokerState before = state;
            isRewound |= restored.appliedIndex() < applied;
            restored.dateSubscriptions(before);
            state = restored;
            applied = restored.appliedIndex();
            digests.restart(applied, state.digest());
            restored.observe(observer);
            if (watcher != null) {
                watcher.replaced(before, restored);
            }
            new TreeMap<>(pending).forEach((number, waiting) -> {
                if (waiting.command() instanceof Command.Claim claim
                        && restored.isUp(claim.origin())
                        && restored.grantOf(claim) == null) {
                    awaitAfterSnapshot(number);
                } else {
                    Optional.ofNullable(pending.remove(number)).ifPresent(lost::add);
                }
            });
        }
        // what was applied inside the snapshot has no reply here, and is submitted again
        for (Pending waiting : lost) {
            if (waiting.command() instanceof Command.Claim claim) {
                // except a claim, which must not be applied twice
                waiting.reply()
                        .onReply(Objects.requireNonNullElse(
                                restored.grantOf(claim), new CommandReply.Refused(Reason.UNAVAILABLE)));
            } else {
                submit(waiting.command(), waiting.reply());
            }
        }
    }

    /**
     * A claim that a snapshot does not show usually follows it in the log. But it may also have been applied and superseded inside the
     * snapshot: then it gets no reply, and must not be applied again.
     */
    private void awaitAfterSnapshot(long number) {
        pending.computeIfPresent(number, (key, claim) -> claim.withoutResend());
        env.schedule(() -> fail(number, Failure.UNAVAILABLE), CATCH_UP_MILLIS);
    }

    /** A back-up has no queues: its sessions are to continue with their subscriptions, and not to be ended as lost. */
    @Override
    public Set<Long> convertBackup(InputStream in, OutputStream out, long nodeId) throws IOException {
        BrokerState backup = BrokerState.read(in, NOBODY);
        Set<Long> others = backup.restoreOn(nodeId);
        try (StateImage image = backup.capture()) {
            image.writeTo(out);
        }
        return others;
    }

    @Override
    public void reset() {
        synchronized (lock) {
            bookmark.set("");
            BrokerState before = state;
            isRewound |= applied > 0;
            state = new BrokerState(observer);
            applied = 0;
            digests.restart(applied, state.digest());
            if (watcher != null) {
                watcher.replaced(before, state);
            }
        }
    }

    /** Whether the state has gone back to an earlier index since this node last {@link #joined}; any thread. */
    public boolean isRewound() {
        return isRewound;
    }

    /** This node has a new incarnation in the current state; call it inside {@link #with}. */
    public void joined() {
        isRewound = false;
    }

    /** A node that has left its cluster begins with what the disk has, which an operator may have changed. */
    @Override
    public void leaveBookmark(String text) {
        bookmark.set(log == null ? "" : text);
    }

    @Override
    public String takeBookmark() {
        return bookmark.getAndSet("");
    }

    @Override
    public long applied() {
        return applied;
    }

    @Override
    public int level() {
        return state.level();
    }

    /** See {@link BrokerState#isClustered}. It is false again while an emptied state replays the start of its log. Any thread. */
    public boolean isClustered() {
        return state.isClustered();
    }

    @Override
    public Map<Long, String> zones() {
        return state.zones().labels();
    }

    @Override
    public int highestLevel() {
        return BrokerState.LEVEL;
    }

    @Override
    public long stampMillis() {
        return env instanceof ClusterClock clock ? clock.agreedMillis() : env.currentTimeMillis();
    }

    @Override
    public int lowestLevel() {
        return BrokerState.ROLLBACK_LEVEL;
    }

    // ---- the core calls

    @Override
    public void submit(Command command, ReplyHandler reply) {
        long number = submits.incrementAndGet();
        byte[] bytes = CommandCodec.encode(new CommandCodec.Entry(command, instance, number));
        // the next leader judges by its own contact with that node
        boolean mayResend = !(command instanceof Command.NodeDown);
        pending.put(number, new Pending(command, bytes, reply, 1, mayResend));
        send(number, bytes);
    }

    private void send(long number, byte[] bytes) {
        CommandLog current = log;
        if (current == null) {
            fail(number, Failure.UNAVAILABLE);
        } else {
            current.submit(bytes, failure -> fail(number, failure));
        }
    }

    private void fail(long number, Failure failure) {
        Pending waiting = pending.get(number);
        if (failure == Failure.UNKNOWN && waiting != null && waiting.tries() < MAX_TRIES && waiting.mayResend()) {
            // it stays in the map, because the applier may be answering an earlier attempt
            if (!pending.replace(number, waiting, waiting.retried())) {
                fail(number, failure);
            } else if (waiting.command() instanceof Command.Claim) {
                resendClaim(number, waiting.bytes());
            } else {
                send(number, waiting.bytes());
            }
            return;
        }
        Pending failed = pending.remove(number);
        if (failed == null) {
            return;
        }
        if (!LocalLog.mayBeRefused(failed.command())) {
            lost.incrementAndGet();
        }
        Reason reason = failure == Failure.BUSY ? Reason.BUSY : Reason.UNAVAILABLE;
        failed.reply().onReply(new CommandReply.Refused(reason));
    }

    /**
     * A claim that is applied again after a later one would take the session back, and publish its will twice. So it is sent again
     * only when this node has caught up and has not seen it.
     */
    private void resendClaim(long number, byte[] bytes) {
        CommandLog current = log;
        if (current == null) {
            fail(number, Failure.UNAVAILABLE);
            return;
        }
        env.withTimeout(
                        current.barrier()
                                .handle((reached, failure) -> failure == null)
                                .toCompletableFuture(),
                        false,
                        CATCH_UP_MILLIS)
                .thenAccept(isCaughtUp -> {
                    Pending claim = pending.get(number);
                    if (isCaughtUp && claim != null && claim.mayResend()) {
                        send(number, bytes);
                    } else {
                        fail(number, Failure.UNAVAILABLE);
                    }
                });
    }

    /** Completes with true when this node has applied all that was committed before the call, or with false if the log fails. */
    public CompletableFuture<Boolean> barrier() {
        CommandLog current = log;
        return current == null
                ? CompletableFuture.completedFuture(false)
                : current.barrier()
                        .handle((reached, failure) -> failure == null)
                        .toCompletableFuture();
    }

    /** Takes back what waits for a reply, in the order of the submits; it may be applied all the same. */
    public void takeBack(BiConsumer<Command, ReplyHandler> taker) {
        for (Long number : pending.keySet().stream().sorted().toList()) {
            Pending waiting = pending.remove(number);
            if (waiting != null) {
                taker.accept(waiting.command(), waiting.reply());
            }
        }
    }

    /** How many commands that tell what has happened the log has not taken. */
    public long lost() {
        return lost.get();
    }

    /** How many commands of this node were refused because its clock is ahead. */
    public long ahead() {
        return ahead.get();
    }

    /** All clients, in no order; any thread. */
    public Collection<ClientRecord> clients() {
        return state.clients();
    }

    /** How many inboxes each set of nodes keeps; any thread. */
    public Map<Set<Long>, Integer> copies() {
        return state.copies();
    }

    /** The version of the cluster configuration; any thread. */
    public long settingsVersion() {
        return state.settings().version();
    }

    /** How many commands wait for a reply. */
    public int waiting() {
        return pending.size();
    }

    /** When a command of this process was last applied; any thread. */
    public long committedNanos() {
        return committedNanos;
    }

    /** The current read model; call it inside {@link #with}. */
    public StateObserver observer() {
        return observer;
    }
}
