package org.rmqtt.core.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.metrics.Histogram;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.recovery.JournalBinding;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.recovery.PersistentClients;
import org.rmqtt.core.recovery.PersistentInboxes;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.Leavers;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.core.session.SessionWills;
import org.rmqtt.core.session.Shelves;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;

/** The core of one node with one loop, without connections; log and network of the nodes are the {@link TestCluster}'s. */
public final class TestNode implements AutoCloseable {
    private final NettyLoops loops = new NettyLoops(1, "nio");
    private final SessionRegistry registry = new SessionRegistry();
    private final NodeDelivery nodeDelivery;
    private final LoopContext context;
    private final LogSwitch log;
    final long id;
    final Cluster cluster;

    /** Keeps clients only. */
    final JournalBinding keeper;

    private final JournalBinding all;
    public final Counters counters = new Counters(1);
    final OpenWills wills = new OpenWills(new MemoryBudget(1 << 20));

    /** Whether this node's clients are not to be read. */
    volatile boolean held;

    public TestNode(long id) {
        this.id = id;
        SessionLoop loop = loop();
        Hooks hooks = new Hooks(counters);
        Routing routing = new Routing(new RoutingTable(id, 1, registry::get));
        nodeDelivery = new NodeDelivery(loops.all(), routing);
        nodeDelivery.on(loop).memory().budget().notices().countIn(counters);
        log = new LogSwitch((client, before) -> before, () -> {}, Histogram.ofTimes());
        ClusterSide side = new ClusterSide();
        RetainedMessages retained = new RetainedMessages();
        ObligationRunner obligations = new ObligationRunner(id, wills);
        obligations.start(log, client -> {
            Session known = registry.get(client);
            return new SessionWills(known == null ? session(client) : known);
        });
        context = new LoopContext(
                new SessionServices(
                        log,
                        registry,
                        hooks,
                        new Events(counters, hooks),
                        retained,
                        new DelayedMessages(
                                loop, (message, drop, then) -> {}, new MemoryBudget(1 << 20), new Passage()),
                        side,
                        wills),
                loop,
                nodeDelivery.on(loop),
                counters.page(0));
        cluster = new Cluster(new ClusterParts(
                id,
                loops.all(),
                log,
                routing,
                nodeDelivery,
                registry,
                this::session,
                obligations,
                retained,
                side,
                counters,
                () -> {},
                reason -> {},
                new PublisherHold(hold -> held = hold)));
        PersistentClients clients = new PersistentClients(cluster);
        PersistentInboxes inboxes = new PersistentInboxes(nodeDelivery, loops.all(), registry, clients::sessionOf);
        keeper = new JournalBinding(List.of(clients), new Passage());
        all = new JournalBinding(
                List.of(
                        clients,
                        new KeptInboxCopies(cluster.copies(), cluster::keepCopiesHere, cluster::isMember),
                        inboxes),
                new Passage());
        cluster.keptBy(clients);
        cluster.startAlone();
    }

    /** Keeps what it has on a disk from now on, and goes on with what an earlier process has left there. */
    void use(MemoryJournal disk) {
        try {
            all.use(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Goes on without a disk that it {@linkplain #use uses}. */
    void leave(MemoryJournal disk) {
        all.leave(disk);
    }

    /** So many bytes of messages may be in memory from now on. */
    void setMemory(long bytes) {
        nodeDelivery.on(loop()).memory().budget().setLimit(bytes);
    }

    public Handovers handovers() {
        return cluster.handovers;
    }

    SessionLoop loop() {
        return loops.all().get(0);
    }

    /** Applies a command of this node to the log that it has now. */
    CompletableFuture<CommandReply> submit(Function<NodeRef, Command> command) {
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        log.submit(command.apply(log.node()), reply::complete);
        return reply;
    }

    private Session session(String clientId) {
        return new Session(clientId, context, 0);
    }

    /** Makes a session, as a CONNECT does. */
    void open(String clientId) {
        registry.getOrMake(clientId, this::session);
    }

    /** The packet identifier that a session has given last. */
    int lastPacketId(String clientId) {
        Session session = registry.get(clientId);
        return CompletableFuture.supplyAsync(() -> session.transfer().take().lastPacketId(), loop()::execute)
                .join();
    }

    /** Takes out what a session holds, by payload. */
    List<String> take(String clientId) {
        Session session = registry.get(clientId);
        long memory = nodeDelivery.on(loop()).memory().budget().limit();
        setMemory(1 << 20);
        Shelves.bringBack(List.of(session));
        setMemory(memory);
        CompletableFuture<List<String>> taken = new CompletableFuture<>();
        loop().execute(() -> taken.complete(session.transfer().take().entries().stream()
                .map(entry -> new String(entry.message().payload()))
                .toList()));
        return taken.join();
    }

    /** The client of a session is gone, and nobody else hears of it. */
    void clientLeaves(String clientId) {
        Leavers.leave(registry.get(clientId));
    }

    /**
     * The node leaves the cluster; returns when it has.
     *
     * @param ends whether its process is to end
     */
    void leave(boolean ends) {
        cluster.unsetLog(cluster.log(), ends);
    }

    boolean has(String clientId) {
        return registry.get(clientId) != null;
    }

    boolean terminate(String clientId) {
        return new Termination(cluster, registry, log)
                .of(clientId)
                .toCompletableFuture()
                .join();
    }

    CompletionStage<List<RouteView>> routes(Predicate<RouteView> wanted, int limit) {
        return new RouteScan(cluster, wanted, limit).start();
    }

    boolean isAwaited(String clientId) {
        Session session = registry.get(clientId);
        return session == null || session.transfer().isAwaited();
    }

    void route(Message message) {
        loop().execute(() -> nodeDelivery.on(loop()).route(message));
    }

    /** Publishes a message; done when its publisher would be acknowledged. */
    CompletableFuture<Void> publish(Message message) {
        CompletableFuture<Void> accepted = new CompletableFuture<>();
        loop().execute(() -> {
            Ticket ticket = nodeDelivery.on(loop()).route(message).ticket();
            if (ticket == null) {
                accepted.complete(null);
            } else {
                ticket.whenDone(() -> accepted.complete(null));
            }
        });
        return accepted;
    }

    /** Routes a QoS 2 message; gives the members of shared groups that are to have it. */
    List<SharedPick> pick(Message message) {
        return onLoop(() -> nodeDelivery.on(loop()).route(message).picked());
    }

    /** Its publisher brings it again here, and these members were to have it. */
    void offer(Message message, List<SharedPick> picked) {
        onLoop(() -> nodeDelivery.on(loop()).offer(message, picked));
    }

    /** Returns when the loop has done something. */
    public void run(Runnable action) {
        CompletableFuture.runAsync(action, loop()::execute).join();
    }

    private <T> T onLoop(Supplier<T> action) {
        return CompletableFuture.supplyAsync(action, loop()::execute).join();
    }

    /** Returns when the loop has come round. */
    void settle() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop().execute(() -> done.complete(null));
        done.join();
    }

    @Override
    public void close() {
        cluster.close();
        loops.close();
    }
}
