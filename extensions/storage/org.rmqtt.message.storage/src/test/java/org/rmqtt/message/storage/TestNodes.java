package org.rmqtt.message.storage;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.topic.tree.TopicTrees;

/** The message stores of three nodes, on a network in memory. Their timers fire only when the test says so. */
final class TestNodes implements AutoCloseable {
    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final Map<Long, Node> nodes = new ConcurrentHashMap<>();

    /** The nodes that do not answer. */
    final Set<Long> hung = ConcurrentHashMap.newKeySet();

    /** The size of each answer. */
    final List<Integer> answerSizes = new CopyOnWriteArrayList<>();

    TestNodes(long memoryBytes) {
        IDS.forEach(id -> start(id, memoryBytes, Archive.none()));
    }

    Node node(long id) {
        return nodes.get(id);
    }

    /** Starts a node, in place of the running one. */
    void start(long id, long memoryBytes, Archive archive) {
        stop(id);
        nodes.put(id, new Node(id, memoryBytes, archive));
    }

    void stop(long id) {
        Node node = nodes.get(id);
        if (node != null) {
            node.cluster.close();
            nodes.remove(id);
        }
    }

    /** Waits for the requests in flight, and for those that follow from their answers. */
    void settle() {
        for (int round = 0; round < 4; round++) {
            nodes.values().forEach(Node::drain);
        }
    }

    /** One tick of every node. */
    void tick() {
        settle();
        nodes.values().forEach(node -> node.execute(node.tick));
        settle();
    }

    @Override
    public void close() {
        IDS.forEach(this::stop);
    }

    /** A node, which is also its own cluster thread and network. */
    final class Node extends ScheduledThreadPoolExecutor implements PeerNetwork {
        final ClusterStore cluster;
        private final long id;
        private final Store store;
        private final Map<String, Function<Question, CompletionStage<byte[]>>> answerers = new ConcurrentHashMap<>();
        private final Map<ScheduledFuture<?>, Long> timers = new ConcurrentHashMap<>();
        private Runnable tick = () -> {};

        private Node(long id, long memoryBytes, Archive archive) {
            super(1, new ThreadPoolExecutor.DiscardPolicy());
            setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            this.id = id;
            CompletableFuture<Void> ready = new CompletableFuture<>();
            store = new Store(
                    new Bounds(1 << 30, 100_000, 100_000, 0, memoryBytes), archive, () -> ready.complete(null));
            store.use(new TopicTrees());
            ready.join();
            cluster = new ClusterStore(store, this);
            cluster.use(this);
        }

        void drain() {
            store.addReceipts(List.of()).toCompletableFuture().join();
            CompletableFuture.runAsync(() -> {}, this).join();
        }

        /** Fires the pending timers that have this delay. */
        void fire(long millis) {
            Map.copyOf(timers).forEach((timer, delay) -> {
                if (delay == millis) {
                    execute((RunnableScheduledFuture<?>) timer);
                }
            });
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> timer = super.schedule(task, delay == 0 ? 0 : 1, TimeUnit.DAYS);
            timers.put(timer, unit.toMillis(delay));
            return timer;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            tick = task;
            return super.scheduleWithFixedDelay(task, 1, 1, TimeUnit.DAYS);
        }

        @Override
        public Collection<Long> peers() {
            return IDS.stream().filter(other -> other != id).toList();
        }

        @Override
        public CompletionStage<byte[]> ask(long nodeId, String subject, byte[] question) {
            if (hung.contains(nodeId)) {
                return new CompletableFuture<>();
            }
            return Stream.ofNullable(nodes.get(nodeId))
                    .flatMap(node -> Stream.ofNullable(node.answerers.get(subject)))
                    .map(answerer -> answerer.apply(new Question(id, question))
                            .whenComplete((answer, failure) -> answerSizes.add(answer.length)))
                    .findAny()
                    .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no handler for " + subject)));
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> answerer) {
            answerers.compute(subject, (same, previous) -> answerer);
        }

        @Override
        public void listen(PeerListener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean send(long nodeId, int lane, byte[] frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean reply(long nodeId, int lane, byte[] frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void reconnect(long nodeId) {
            throw new UnsupportedOperationException();
        }
    }
}
