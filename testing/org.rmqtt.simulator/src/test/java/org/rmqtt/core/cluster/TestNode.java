package org.rmqtt.core.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.session.ConnectionHistory;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.topic.tree.TopicTrees;

/** A real broker with one loop, in a simulated process. A test drives its sessions with commands, without connections. */
final class TestNode {
    private static final long AMPLE_MEMORY = 64 << 20;

    final long id;
    final Scheduler scheduler;
    final SimProcess process;
    final Broker broker;
    final Cluster cluster;

    /** A standalone node with a scheduler of its own. */
    TestNode(long id) {
        this(TestScheduler.create(), id);
    }

    TestNode(Scheduler scheduler, long id) {
        this.id = id;
        this.scheduler = scheduler;
        process = new SimProcess(scheduler, "node-" + id, 1);
        broker = new Broker(process, id, process, new TopicTrees());
        cluster = broker.cluster();
    }

    SimLoop loop() {
        return process.loop(0);
    }

    private LoopDelivery delivery() {
        return cluster.parts.nodeDelivery().on(loop());
    }

    OpenWills wills() {
        return cluster.parts.homes().apply("").services().wills();
    }

    /** Attaches a journal, and recovers what an earlier process has left in it. */
    void use(TestDisk disk) {
        try {
            broker.journal().use(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Detaches a journal. */
    void leave(TestDisk disk) {
        broker.journal().leave(disk);
    }

    /** Limits the memory for messages. */
    void setMemory(long bytes) {
        broker.memory().setLimit(bytes);
    }

    /** Submits a command of this node to its current log. */
    CompletableFuture<CommandReply> submit(Function<NodeRef, Command> command) {
        LogSwitch log = cluster.parts.log();
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        log.submit(command.apply(log.node()), reply::complete);
        return reply;
    }

    /** Makes a session, as a CONNECT does. */
    void open(String clientId) {
        broker.registry().getOrMake(clientId, cluster.parts.shells());
    }

    /** Null if the node has none. */
    Session session(String clientId) {
        return broker.registry().get(clientId);
    }

    boolean has(String clientId) {
        return session(clientId) != null;
    }

    /** Whether the session, or its content, is still to come. */
    boolean isAwaited(String clientId) {
        return !has(clientId) || session(clientId).residence().isRecovering();
    }

    int nextPacketId(String clientId) {
        return onLoop(() -> QueuedPayloads.nextPacketId(session(clientId)));
    }

    /** Consumes the queued messages of a session, and returns their payloads. */
    List<String> take(String clientId) {
        long memory = broker.memory().limit();
        setMemory(AMPLE_MEMORY);
        List<String> taken = await(onLoop(() -> QueuedPayloads.take(session(clientId))));
        setMemory(memory);
        return taken;
    }

    /** The client of a session has disconnected, and no command says so. */
    void clientLeaves(String clientId) {
        session(clientId).history().setLeaving(new ConnectionHistory.Leaving(0, false));
    }

    /**
     * The node leaves the cluster; returns when it has.
     *
     * @param ends whether its process is about to end
     */
    void leave(boolean ends) {
        cluster.unsetLog(cluster.log(), ends);
    }

    boolean terminate(String clientId) {
        return await(new Termination(cluster, broker.registry(), cluster.parts.log()).of(clientId));
    }

    /** Publishes a message; completes when its publisher would be acknowledged. */
    CompletableFuture<Void> publish(Message message) {
        CompletableFuture<Void> accepted = new CompletableFuture<>();
        loop().execute(() -> {
            Ticket ticket = delivery().route(message).ticket();
            if (ticket == null) {
                accepted.complete(null);
            } else {
                ticket.whenDone(() -> accepted.complete(null));
            }
        });
        return accepted;
    }

    /** Routes a QoS 2 message, and returns the members of shared groups that are to get it. */
    List<SharedPick> pick(Message message) {
        return onLoop(() -> delivery().route(message).picked());
    }

    /** The publisher of a QoS 2 message repeats it at this node; these members were picked for it. */
    void repeat(Message message, List<SharedPick> picked) {
        run(() -> {
            delivery().follow(picked);
            delivery().routeAgain(message);
        });
    }

    /** Returns when the loop has run an action. */
    void run(Runnable action) {
        await(CompletableFuture.runAsync(action, loop()));
    }

    private <T> T onLoop(Supplier<T> action) {
        return await(CompletableFuture.supplyAsync(action, loop()));
    }

    /** Returns when the loop has run the tasks that it has now. */
    void settle() {
        run(() -> {});
    }

    <T> T await(CompletionStage<T> stage) {
        return TestScheduler.await(scheduler, stage);
    }
}
