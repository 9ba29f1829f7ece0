package org.rmqtt.core.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.log.LocalLog;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.recovery.PersistentClients;
import org.rmqtt.core.recovery.StandaloneState;
import org.rmqtt.core.session.ConnectionHistory;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionReaper;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state and the log of this node while it is in no cluster. Confined to the cluster's thread, except for {@link #read}, {@link #flush} and the methods of its interfaces. */
public final class StandaloneLog implements StandaloneState, Inboxes {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);
    private static final long LOOPS_MILLIS = 10_000;

    /** What the standalone log asks of the cluster that may replace it. */
    public interface Host {
        /** Whether the node's sessions are in a cluster's state, and not in this one. */
        boolean isMember();

        /** Lets commands through again after this log was sealed: to this log, or to one that refuses them. */
        void openGate();

        /** The command that registers this node in a state; {@code store} identifies the storage of its replicas. */
        Command.NodeUp nodeUp(long instance, long store);
    }

    private final NodeParts parts;
    private final Operations operations;
    private final StateInstaller installer;
    private final SessionReaper reaper;
    private BrokerState state;
    private volatile LocalLog log;

    /** The state of {@link #log}. */
    private volatile BrokerState readable;

    private NodeRef self;
    private volatile boolean isSealed;

    /** Sessions with epochs up to this one are from an earlier process, and their clients have not returned. */
    private long unclaimedUpTo;

    // set before the first state is installed
    private Host host;
    private SessionMover mover;
    private Optional<PersistentClients> persistence = Optional.empty();
    private Function<BrokerState, StateObserver> observer = next -> new StateObserver() {};

    StandaloneLog(NodeParts parts, Operations operations, StateInstaller installer, SessionReaper reaper) {
        this.parts = parts;
        this.operations = operations;
        this.installer = installer;
        this.reaper = reaper;
    }

    /** Installs an empty state, and accepts commands. */
    public void start(Host newHost, SessionMover newMover) {
        host = newHost;
        mover = newMover;
        reset(List.of(), false);
        install();
        open();
    }

    /** Completes when all commands so far are applied; any thread. */
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        read(current -> applied.complete(null));
        return applied;
    }

    /** How the connection of a client has ended; null if it is connected, or has not been connected to this process. */
    public ConnectionHistory.Leaving leaving(String clientId) {
        Session session = parts.registry().get(clientId);
        return session == null || session.isOnline() ? null : session.history().leaving();
    }

    /** Reads the state while nothing is applied; any thread. */
    public void read(Consumer<BrokerState> reader) {
        log.execute(() -> reader.accept(readable));
    }

    /** A later connection may have come and gone before a claim gets its session. */
    @Override
    public boolean isDisowned(String clientId) {
        BrokerState current = isSealed ? null : readable;
        return current != null && current.client(clientId) == null;
    }

    /** Sets who persists the state; before {@link #start}. */
    public void persistWith(PersistentClients clients) {
        persistence = Optional.of(clients);
    }

    /** Sets who else observes each state; before {@link #start}. */
    public void observeWith(Function<BrokerState, StateObserver> newObserver) {
        observer = newObserver;
    }

    /** The cluster's state has the sessions now. */
    public void dropPersisted() {
        persistence.ifPresent(PersistentClients::leave);
        persistence.ifPresent(PersistentClients::moved);
    }

    @Override
    public void with(Consumer<BrokerState> action) {
        parts.env().join(operations.submit(() -> {
            if (host.isMember()) {
                action.accept(null);
                return Operations.DONE;
            }
            return CompletableFuture.runAsync(() -> action.accept(state), log::execute);
        }));
    }

    @Override
    public void refill(Filler filler) {
        parts.env().join(operations.submit(() -> {
            if (host.isMember()) {
                return Operations.DONE;
            }
            parts.obligations().hold();
            return seal().thenRunAsync(() -> recover(filler), operations.thread());
        }));
    }

    @Override
    public void settle() {
        parts.obligations().release();
    }

    /** Lets commands through to this log. */
    public void open() {
        if (isSealed) {
            renewLog();
            parts.log().open(log, self);
        } else {
            parts.log().reopen(log);
        }
    }

    private void renewLog() {
        log = new LocalLog(
                state,
                operations.thread(),
                parts.env().batchLimit(LocalLog.BUDGET),
                () -> parts.counters().add(Counter.COMMAND_BUSY),
                () -> persistence.map(PersistentClients::awaited).orElse(null));
        readable = state;
        isSealed = false;
    }

    /** Ends this log, and lets the loops finish what it has told them; later commands wait at the gate. */
    public CompletableFuture<Void> seal() {
        parts.log().close();
        CompletableFuture<Void> sealed = new CompletableFuture<>();
        if (isSealed) {
            sealed.complete(null);
        } else {
            isSealed = true;
            log.seal(parts.log()::submit, () -> sealed.complete(null));
        }
        return operations.then(sealed, this::flushLoops);
    }

    /** Completes when every loop has run what it has been given. */
    public CompletableFuture<Void> flushLoops() {
        return operations.within(Futures.flush(parts.loops()), LOOPS_MILLIS).thenAccept(isInTime -> {
            if (!isInTime) {
                LOG.warn("A session loop has been unresponsive for {} ms", LOOPS_MILLIS);
            }
        });
    }

    /** The sessions; the log must be sealed. */
    public List<Imports.Session> sessions() {
        return Imports.of(state, self, false);
    }

    /** The wills that no returning client can discard any more. */
    public List<Obligation> dueWills() {
        return state.obligations().stream()
                .filter(each -> each.isWill() && !each.equals(state.pendingWill(each.clientId())))
                .toList();
    }

    /** Whether a session is from an earlier process, and its client has not connected to this one. */
    public boolean isUnclaimed(Imports.Session session) {
        return session.client().epoch() <= unclaimedUpTo;
    }

    /**
     * Starts over with a state that has these sessions. The gate stays as it is.
     *
     * @param isPresumedDown whether the cluster that the node has left reports its clients as disconnected
     */
    public void reset(List<Imports.Session> sessions, boolean isPresumedDown) {
        begin();
        unclaimedUpTo = 0;
        importAll(sessions, isPresumedDown);
        for (Imports.Session each : sessions) {
            String clientId = each.client().clientId();
            ConnectionHistory.Leaving leaving = leaving(clientId);
            // the cluster may no longer have accepted the news that a client has disconnected
            if (leaving != null) {
                apply(new Command.Disconnected(
                        self,
                        clientId,
                        state.client(clientId).epoch(),
                        leaving.expirySeconds(),
                        leaving.sendWill(),
                        parts.env().currentTimeMillis()));
            }
        }
    }

    /** Starts over with what an earlier process has left, and the current sessions beside it; the log must be sealed. */
    private void recover(Filler filler) {
        List<Imports.Session> here = sessions();
        Set<String> known = here.stream().map(each -> each.client().clientId()).collect(Collectors.toSet());
        List<Obligation> wills = dueWills();
        begin();
        filler.fill(state, self, known::contains);
        unclaimedUpTo = state.appliedIndex();
        importAll(here, false);
        install(wills);
        host.openGate();
    }

    /** Puts the state of {@link #reset} behind the broker. */
    public void install() {
        install(List.of());
    }

    private void install(List<Obligation> wills) {
        List<StateObserver> after = new ArrayList<>(List.of(reaper, observer.apply(state)));
        persistence.ifPresent(clients -> clients.follow(state));
        persistence.ifPresent(after::add);
        RouteSweeper sweeper = new RouteSweeper(
                parts.routing(), task -> operations.thread().execute(() -> log.execute(task)), parts.env());
        after.add(sweeper);
        state.observe(installer.install(state, mover, List.of(), after, () -> {}));
        sweeper.attach();
        parts.obligations().reset(state, wills);
        persistence.ifPresent(PersistentClients::moved);
    }

    /** The new state is sealed: readers go on with the previous one until {@link #open}. */
    private void begin() {
        BrokerState next = new BrokerState(new StateObserver() {});
        // nobody hears of the store, whose number may still come with the journal
        Command up = host.nodeUp(parts.env().nanoTime(), 0);
        self = ((CommandReply.Up) next.apply(BrokerState.FIRST_STANDALONE_INDEX, up)).node();
        state = next;
        isSealed = true;
    }

    private void importAll(List<Imports.Session> sessions, boolean renumbers) {
        long now = parts.env().currentTimeMillis();
        sessions.forEach(session -> apply(session.command(self, renumbers, now)));
    }

    private void apply(Command command) {
        state.apply(state.appliedIndex() + 1, command);
    }
}
