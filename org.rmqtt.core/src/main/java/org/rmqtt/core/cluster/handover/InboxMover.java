package org.rmqtt.core.cluster.handover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.copies.CopyJournal;
import org.rmqtt.core.copies.CopyKeeper;
import org.rmqtt.core.copies.CopyLoop;
import org.rmqtt.core.copies.CopyStore;
import org.rmqtt.core.copies.LedInbox;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.core.state.StateObserver;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopiesProto;

/**
 * Lets sessions that have copies on other nodes follow their clients: what a session holds comes from any one of its copies, and the
 * node before has nothing more to say. Told by the applier before the routes change; the rest happens on the loops of the sessions.
 */
public final class InboxMover implements StateObserver, Inboxes {
    /** What could not be done is tried again after so long. */
    private static final long AGAIN_MILLIS = 20;

    private final long ownNode;
    private final SessionRegistry registry;
    private final Function<String, Session> shells;
    private final Function<String, ClientRecord> clients;
    private final NodeDelivery nodeDelivery;
    private final PeerHub hub;
    private final CopyStore store;
    private final CopyJournal kept;
    private final CopyLoop[] copies;
    private final CopyKeeper keeper;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean looksSoon = new AtomicBoolean();
    private final Map<Long, InboxLoading> loading = new ConcurrentHashMap<>();
    private final LoadingLine line = new LoadingLine();
    private final ContentLink link;
    private final FollowingMessages following;
    private final List<Runnable> afterwards = new ArrayList<>();
    private boolean hasPlaced;

    /** Whether this node follows the shared state of a cluster. */
    private volatile boolean isMember;

    private volatile boolean rests;

    /**
     * The mover of this node.
     *
     * @param shells makes a session without a connection
     * @param clients what is known of a client now, or null; any thread
     * @param allClients what is known of all
     * @param thread the cluster's thread, on which {@link #look} is called
     */
    public InboxMover(
            long ownNode,
            List<SessionLoop> loops,
            SessionRegistry registry,
            Function<String, Session> shells,
            Function<String, ClientRecord> clients,
            Supplier<Collection<ClientRecord>> allClients,
            NodeDelivery nodeDelivery,
            PeerHub hub,
            LogSwitch log,
            ScheduledExecutorService thread) {
        this.ownNode = ownNode;
        this.registry = registry;
        this.shells = shells;
        this.clients = clients;
        this.nodeDelivery = nodeDelivery;
        this.hub = hub;
        MemoryBudget budget = nodeDelivery.on(loops.get(0)).memory().budget();
        LongSupplier room = () -> budget.hasPlenty() ? budget.free() : 0;
        this.store = new CopyStore(nodeDelivery.journal(), clients, room);
        this.kept = new CopyJournal(store, room, this::requestResend);
        this.following = new FollowingMessages(clients, registry, hub);
        this.link = new ContentLink(ownNode, hub, store, this::place, this::loading);
        this.copies = new CopyLoop[loops.size()];
        for (SessionLoop loop : loops) {
            copies[loop.index()] =
                    new CopyLoop(loop, nodeDelivery.journal(), new LoopLink(ownNode, loop, hub, clients));
        }
        this.keeper = new CopyKeeper(clients, allClients, this::fill, log, this::lookSoon);
        this.thread = thread;
        hub.whenSilenceChanges(() -> {
            onLoops(CopyLoop::heard);
            lookSoon();
        });
    }

    long ownNode() {
        return ownNode;
    }

    CopyStore store() {
        return store;
    }

    /** The same copies in the journal of this node. */
    public CopyJournal kept() {
        return kept;
    }

    /** The journal of this node, or null. */
    Journal journal() {
        return nodeDelivery.journal().current();
    }

    CopyLoop on(SessionLoop loop) {
        return copies[loop.index()];
    }

    boolean hears(long node) {
        return node == ownNode || hub.hears(node);
    }

    /** Where the inbox of a client is kept, or null; any thread. */
    public InboxPlace place(String clientId) {
        ClientRecord client = clients.apply(clientId);
        return client == null ? null : client.inbox();
    }

    // ---- who keeps copies

    private void lookSoon() {
        lookIn(0);
    }

    private void lookIn(long millis) {
        if (looksSoon.compareAndSet(false, true)) {
            try {
                thread.schedule(this::lookAsAsked, millis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                // the broker is ending
            }
        }
    }

    private void lookAsAsked() {
        looksSoon.set(false);
        look();
        if (!rests && keeper.hasMore()) {
            lookIn(AGAIN_MILLIS);
        }
    }

    /** Whether this node is without a network for a moment: then it is not the others that are silent. Any thread. */
    public void rest(boolean isResting) {
        rests = isResting;
    }

    /** Looks whether each inbox of this node has two copies, and does something about it; the cluster's thread. */
    public void look() {
        if (rests) {
            return;
        }
        if (isMember) {
            List<NodeRef> heard =
                    hub.peers().stream().filter(node -> hub.hears(node.id())).toList();
            keeper.look(hub.own(), heard);
        } else {
            keeper.forget();
        }
    }

    /** Whether sessions would be gone with this node; the cluster's thread. */
    public boolean hasOnlyCopies() {
        look();
        return isMember && !hub.peers().isEmpty() && (keeper.single() > 0 || keeper.onlyHere() > 0);
    }

    private void fill(String clientId, long configuration, Set<Long> nodes, Consumer<Boolean> done) {
        Session session = registry.get(clientId);
        if (session == null) {
            done.accept(false);
            return;
        }
        session.loop().execute(() -> {
            LedInbox inbox = session.inbox();
            if (inbox == null || inbox.hasEnded()) {
                done.accept(false);
            } else {
                inbox.fill(configuration, nodes, done);
            }
        });
    }

    // ---- sessions that begin here

    @Override
    public boolean begin(Session session) {
        ClientRecord client = clients.apply(session.clientId());
        InboxPlace place = client == null || client.owner().id() != ownNode ? null : client.inbox();
        if (place == null || session.epoch() < place.id() || session.transfer().isAwaited()) {
            return false;
        }
        lead(session, place);
        return true;
    }

    @Override
    public List<Long> silentNodes() {
        return hub.silentNodes();
    }

    /** This node is the primary, with what the session holds. */
    private void lead(Session session, InboxPlace place) {
        nodeDelivery.on(session.loop()).keeping().journal().hasSessions();
        CopyLoop here = on(session.loop());
        if (session.epoch() == place.id()
                && place.id() == place.term()
                && place.copies().size() > 1) {
            session.lead(here.begin(session.clientId(), place));
        } else {
            LedInbox inbox = here.take(session.clientId(), place);
            session.lead(inbox);
            here.started(inbox, ownNode);
        }
    }

    // ---- what the shared state says

    @Override
    public void placed(ClientRecord client) {
        nodeDelivery.journal().share(true);
        store.placed(client, ownNode);
        keeper.placed(client);
        hasPlaced = true;
        Session session = client.owner().id() == ownNode ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop().execute(() -> placed(session));
        }
    }

    private void placed(Session session) {
        InboxPlace place = place(session.clientId());
        if (place == null || session.isEnded()) {
            return;
        }
        LedInbox inbox = session.inbox();
        if (inbox != null && inbox.term() == place.term()) {
            inbox.placed(place);
        } else if (inbox == null && isOlder(session, place)) {
            // the session is older than its copies, and has always been here
            lead(session, place);
        }
    }

    private static boolean isOlder(Session session, InboxPlace place) {
        return place.id() < 0 ? !session.hasCopies() : place.term() == place.id() && session.epoch() < place.id();
    }

    /** A client has another node; {@code oldOwner} may be an earlier life of this one. */
    @Override
    public void moved(ClientRecord client, NodeRef oldOwner, boolean handover) {
        if (client.inbox() == null) {
            return;
        }
        if (oldOwner.id() == ownNode) {
            Session session = registry.get(client.clientId());
            if (session != null) {
                session.transfer().lost();
            }
            leaves(client.inbox(), session);
        }
        if (client.owner().id() == ownNode) {
            comes(client, oldOwner.id());
        }
    }

    private void leaves(InboxPlace place, Session session) {
        store.expect(place.id());
        if (session == null) {
            store.surrendered(place.id(), null);
            return;
        }
        registry.remove(session);
        SessionLoop home = session.loop();
        afterwards.add(() -> home.execute(() ->
                // a DISCONNECT that has come counts, even if nobody has read that yet
                home.afterInput(() ->
                        store.surrendered(place.id(), session.surrender("the client belongs to another node now")))));
    }

    private void comes(ClientRecord client, long before) {
        Session session = StateInstaller.place(client, registry, shells);
        // not the index of now: if this node has just come, others have sent messages here since the term began
        long epoch = client.inbox().term();
        session.transfer().gained(epoch, client.formerSince());
        session.transfer().expectCopy(epoch);
        InboxLoading next = new InboxLoading(this, session, client.inbox(), before, epoch);
        loading.put(next.inbox(), next);
        nodeDelivery.on(session.loop()).keeping().journal().hasSessions();
        afterwards.add(() -> session.loop().execute(() -> {
            if (client.isOnline()) {
                next.begin();
            } else {
                line.add(next);
            }
        }));
    }

    void loaded(InboxLoading done) {
        loading.remove(done.inbox(), done);
        line.next(done);
    }

    /** Whether something is still wanted: not if the session waits for more by now, or there is no cluster any more. */
    boolean isLoading(InboxLoading some) {
        return loading.get(some.inbox()) == some;
    }

    /** Nobody answers: others need not wait for that. */
    void isLate(InboxLoading waiting) {
        line.next(waiting);
    }

    @Override
    public boolean follow(Session session, Kept message, Runnable taken) {
        return following.follow(session, message, taken);
    }

    @Override
    public boolean hasMoved(String clientId, long index) {
        return following.hasMoved(clientId, index);
    }

    /** What there is for sessions while this node leaves: none gets copies any more, but messages still go with their clients. */
    public Inboxes leaving() {
        return following;
    }

    @Override
    public void hurry(Session session) {
        InboxPlace place = place(session.clientId());
        if (place != null) {
            line.hurry(session.clientId(), place.id());
        }
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        if (client.inbox() != null) {
            store.removed(client);
            keeper.removed(client, why);
        }
        Session session = why == Removal.NODE_LEFT ? registry.get(client.clientId()) : null;
        if (session != null) {
            session.loop().execute(() -> Optional.ofNullable(session.inbox()).ifPresent(LedInbox::goOnAlone));
        }
    }

    @Override
    public void nodeUp(NodeRef node) {
        if (node.id() != ownNode) {
            afterwards.add(() -> onLoops(loop -> loop.restarted(node.id())));
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (node.id() != ownNode) {
            afterwards.add(() -> onLoops(loop -> loop.restarted(node.id())));
        }
    }

    private void onLoops(Consumer<CopyLoop> action) {
        for (CopyLoop loop : copies) {
            loop.loop().execute(() -> action.accept(loop));
        }
    }

    /**
     * What has to be told when the routes have changed: until then messages may still find a session here, and be taken for
     * accepted.
     */
    public StateObserver late() {
        return new StateObserver() {
            @Override
            public void end(long newIndex) {
                proceed();
                if (hasPlaced) {
                    hasPlaced = false;
                    lookSoon();
                }
            }
        };
    }

    private void proceed() {
        if (!afterwards.isEmpty()) {
            afterwards.forEach(Runnable::run);
            afterwards.clear();
        }
    }

    // ---- another state is behind the broker

    /**
     * A state takes the place of another one; before its routes do.
     *
     * @return whether the client of a session has copies, and this has seen to the session
     */
    boolean install(ClientRecord client, Session session) {
        InboxPlace place = client.inbox();
        if (place == null) {
            return false;
        }
        nodeDelivery.journal().share(true);
        boolean isHere = client.owner().id() == ownNode;
        if (isHere && session != null && session.isLedFrom(place.term())) {
            session.loop().execute(() -> placed(session));
        } else if (isHere && session != null && !session.hasCopies()) {
            // this node brings it into the cluster
            StateInstaller.place(client, registry, shells);
            session.loop().execute(() -> lead(session, place(session.clientId())));
        } else {
            if (session != null) {
                leaves(place, session);
            }
            if (isHere) {
                comes(client, ownNode);
            }
        }
        return true;
    }

    /** All sessions are where they belong: what this node is not named for goes. */
    public void follow(BrokerState state, NodeRef own) {
        store.follow(state.clients(), own);
        proceed();
        isMember = true;
        lookSoon();
    }

    /** The other nodes can be reached from now on: what sessions had for them goes there. */
    public void joined() {
        onLoops(CopyLoop::heard);
    }

    /** This node goes on without some clients. If nobody has taken them over, what their sessions hold stays here as a copy. */
    public void leaveBehind(List<ClientRecord> some) {
        for (ClientRecord client : some) {
            Session session = registry.get(client.clientId());
            if (session != null) {
                leaves(client.inbox(), session);
            }
        }
        proceed();
    }

    /** There is no cluster any more. */
    public void leave() {
        isMember = false;
        nodeDelivery.journal().share(false);
        loading.clear();
        line.clear();
        registry.all().forEach(session -> session.loop().execute(session::keepAlone));
    }

    /** The node has another journal; returns when all loops have given it what there is. */
    public void keepHereAgain() {
        CompletableFuture<?>[] done = new CompletableFuture<?>[copies.length];
        for (int i = 0; i < copies.length; i++) {
            done[i] = CompletableFuture.runAsync(copies[i]::keepHereAgain, copies[i].loop()::execute);
        }
        CompletableFuture.allOf(done).join();
    }

    // ---- what other nodes say

    /** Another node has sent changes of the copies that this one keeps. */
    public void onCopies(CopiesProto changes) {
        changes.getChangesList().forEach(store::take);
        if (changes.getResendTo() != 0) {
            onLoops(loop -> loop.resend(changes.getResendTo()));
        }
    }

    private void requestResend() {
        CopyLoop first = copies[0];
        store.primaries().stream().filter(node -> node != ownNode).forEach(node -> first.loop()
                .execute(() -> first.requestResend(node)));
    }

    /** The way to what other nodes have of inboxes. */
    ContentLink link() {
        return link;
    }

    /** Another node asks for what sessions hold, or answers. */
    public void onContents(long fromNode, ContentsProto contents, LoopDelivery delivery) {
        link.onContents(fromNode, contents, delivery.loop());
    }

    /** The session that waits for what an inbox has, or null. */
    private InboxLoading loading(long inbox) {
        return loading.get(inbox);
    }

    /** Messages for one client. */
    public FollowingMessages following() {
        return following;
    }
}
