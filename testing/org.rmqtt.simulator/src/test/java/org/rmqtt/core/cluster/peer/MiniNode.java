package org.rmqtt.core.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.cluster.TestScheduler;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.routing.Share;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.StateObservers;
import org.rmqtt.test.support.format.Stub;
import org.rmqtt.topic.tree.TopicTrees;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.ItemProto;

/** The state, routing table and lanes of one node with one simulated loop. Its clients only record what they get. */
final class MiniNode {
    final long id;
    final Map<String, List<String>> received = new HashMap<>();
    final Map<String, Share> shares = new HashMap<>();
    final Counters counters;
    final BrokerState state = new BrokerState(new StateObserver() {});
    private final Map<Long, MiniNode> all;
    private final Map<String, LocalClient> clients = new HashMap<>();
    private final Scheduler scheduler;
    private final SimProcess process;
    private final SimLoop loop;
    private final Routing routing;
    private final NodeDelivery nodeDelivery;
    final PeerHub hub;
    boolean cut;
    Consumer<ItemProto> watch = item -> {};

    /** Gets each reply that it sends on a lane. */
    Consumer<byte[]> watchReplies = frame -> {};

    /** Runs when another node comes up, before the command that says so is done. */
    Runnable duringUp = () -> {};

    private MiniNode(Scheduler scheduler, long id, Map<Long, MiniNode> all) {
        this.scheduler = scheduler;
        this.id = id;
        process = new SimProcess(scheduler, "node-" + id, 1);
        loop = process.loop(0);
        counters = new Counters(process, 1);
        this.all = all;
        RoutingTable table =
                new RoutingTable(id, 1, name -> clients.computeIfAbsent(name, Receiver::new), new TopicTrees());
        routing = new Routing(table);
        nodeDelivery =
                new NodeDelivery(process, List.of(loop), routing, new MemoryBudget(process, process.maxHeapBytes()));
        nodeDelivery.journal().setReplicated(true);
        hub = new PeerHub(routing, nodeDelivery, List.of(loop), counters);
        hub.start(items(), message -> null);
        state.observe(new StateObservers(List.of(hub.early(), table, hub, new During())));
        all.put(id, this);
    }

    /** Fills a map with three members of a cluster at the current state level, and returns their incarnations. */
    static List<NodeRef> start(Map<Long, MiniNode> all) {
        Scheduler scheduler = TestScheduler.create();
        // no test may last until the lanes repeat a frame by themselves
        scheduler.setJitterMicros(1);
        List<Long> ids = List.of(1L, 2L, 3L);
        ids.forEach(id -> new MiniNode(scheduler, id, all));
        up(all, 1, 1, 1);
        apply(all, new Command.SetLevel(BrokerState.LEVEL));
        List<NodeRef> refs = ids.stream().map(id -> up(all, id, id, id)).toList();
        refs.forEach(ref -> all.get(ref.id()).join(ref));
        run(all);
        return refs;
    }

    /** Registers a process of a node, and returns its incarnation. */
    static NodeRef up(Map<Long, MiniNode> all, long id, long instance, long store) {
        Command up = new Command.NodeUp(id, instance, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 1, store);
        return ((CommandReply.Up) apply(all, up)).node();
    }

    private final class During implements StateObserver {
        @Override
        public void nodeUp(NodeRef node) {
            duringUp.run();
        }
    }

    /** Applies a command on all nodes. */
    static CommandReply apply(Map<Long, MiniNode> all, Command command) {
        CommandReply reply = null;
        for (MiniNode node : all.values()) {
            reply = node.state.apply(node.state.appliedIndex() + 1, command);
        }
        run(all);
        return reply;
    }

    /** Until nothing is left to do anywhere. */
    static void run(Map<Long, MiniNode> all) {
        TestScheduler.runUntil(
                all.values().iterator().next().scheduler,
                "all nodes are idle",
                () -> all.values().stream().allMatch(node -> node.process.isIdle()));
    }

    void join(NodeRef ref) {
        hub.join(ref, state.nodes());
        hub.use(new Network());
    }

    void route(Message message) {
        loop.execute(() -> nodeDelivery.on(loop).route(message));
        run(all);
    }

    LaneSet lanes() {
        return hub.lanes(loop);
    }

    /** Runs an action on the loop, and everything that follows from it. */
    void run(Runnable action) {
        loop.execute(action);
        run(all);
    }

    /** Forwards a message that was routed at an index, ahead of the tasks that the current command gives the loop. */
    void forwardLate(Message message, long toNode, long routedAt) {
        loop.input(() -> lanes().forward(message, toNode, routedAt, new Ticket(), true));
    }

    /** Lets simulated time pass on all nodes. */
    void runFor(long millis) {
        scheduler.runFor(millis);
    }

    /** Ends the process. */
    void kill() {
        all.remove(id);
        process.kill();
    }

    /** Whether publishers are not to be read. */
    boolean isCongested() {
        return hub.peers().stream().anyMatch(peer -> hub.lanes(loop).isFull(peer.id()));
    }

    /** The client that has got a message by a shared subscription is done with it. */
    void settle(String text) {
        run(() -> {
            lanes().settled(shares.get(text));
            lanes().tick();
        });
    }

    /** What a client has got, by payload. */
    List<String> of(String client) {
        return received.getOrDefault(client, List.of());
    }

    // ---- the network

    private final class Network implements PeerNetwork {
        @Override
        public void listen(PeerListener listener) {
            // frames are handed to the hub directly
        }

        @Override
        public Collection<Long> peers() {
            return all.keySet();
        }

        @Override
        public boolean send(long nodeId, int lane, byte[] frame) {
            MiniNode to = all.get(nodeId);
            if (lane != Detours.LANE) {
                watch(frame);
            }
            if (to != null && !cut) {
                to.hub.onFrame(id, lane, frame);
            }
            return true;
        }

        @Override
        public boolean reply(long nodeId, int lane, byte[] frame) {
            if (cut) {
                return false;
            }
            if (lane != Detours.LANE) {
                watchReplies.accept(frame);
            }
            all.get(nodeId).hub.onReply(id, lane, frame);
            return true;
        }

        private void watch(byte[] frame) {
            try {
                FrameProto.parseFrom(frame).getItemsList().forEach(watch);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void reconnect(long nodeId) {
            // nothing breaks here
        }

        @Override
        public CompletionStage<byte[]> ask(long nodeId, String subject, byte[] question) {
            return CompletableFuture.failedFuture(new IllegalStateException("nobody asks here"));
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> answerer) {
            // nobody asks here
        }
    }

    // ---- the clients

    private final class Receiver implements LocalClient {
        private final String name;

        Receiver(String name) {
            this.name = name;
        }

        private void got(Message message) {
            received.computeIfAbsent(name, key -> new ArrayList<>()).add(new String(message.payload()));
        }

        @Override
        public String clientId() {
            return name;
        }

        @Override
        public SessionLoop loop() {
            return loop;
        }

        @Override
        public boolean isOnline() {
            return true;
        }

        @Override
        public boolean takes(long index) {
            return true;
        }

        @Override
        public void deliver(Message message, LocalSubscription subscription, SharedFrames shared) {
            got(message);
        }

        @Override
        public void deliverShared(Message message, LocalSubscription subscription, Share share) {
            got(message);
            shares.put(new String(message.payload()), share);
        }

        @Override
        public void deliverRetained(Message message, LocalSubscription subscription) {
            got(message);
        }

        @Override
        public boolean gather(long turn, Message message, LocalSubscription subscription) {
            got(message);
            return false;
        }

        @Override
        public void deliverMerged(Message message, SharedFrames shared) {
            // taken when it was gathered
        }
    }

    /** These nodes have no replicas, retained messages or heartbeats, so only rerouted messages have an effect. */
    private PeerItems items() {
        Stub.Answer onFollow = arguments -> {
            new Receiver(((FollowProto) arguments[0]).getClientId()).got((Message) arguments[2]);
            return null;
        };
        return Stub.of(PeerItems.class, Map.of("spansZones", true, "minReplicas", 1, "onFollow", onFollow));
    }
}
