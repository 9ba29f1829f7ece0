package org.rmqtt.core.broker;

import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.broadcast.BroadcastNode;

/** Whole brokers as a broadcast cluster in one process, with a network that can be cut. */
final class TestMesh implements AutoCloseable {
    final TestBrokers brokers;
    private final List<Long> nodes;
    private final Map<Long, Port> ports = new ConcurrentHashMap<>();
    private final Set<Long> cut = ConcurrentHashMap.newKeySet();
    private boolean refusesAbsent;
    private volatile String ignoredSubject = "";

    TestMesh(int count) {
        brokers = new TestBrokers(count);
        nodes = LongStream.rangeClosed(1, count).boxed().toList();
        nodes.forEach(this::join);
        nodes.forEach(node -> awaitNodes(node, count));
    }

    void join(long node) {
        BroadcastNode broadcast = brokers.broker(node).broadcast();
        broadcast.join(
                ports.computeIfAbsent(node, Port::new),
                new Broadcast.Terms(
                        "test", Duration.ofSeconds(30), refusesAbsent, 8, 100_000, 1L << 30, Duration.ofDays(1)));
        broadcast.begin();
        heal(node);
    }

    void refuseAbsent() {
        refusesAbsent = true;
        nodes.forEach(this::join);
    }

    /** Questions of this subject fail, as they do with a release that lacks it. */
    void ignoreSubject(String subject) {
        ignoredSubject = subject;
    }

    void leave(long node) {
        brokers.broker(node).broadcast().leave();
        ports.remove(node);
    }

    void kill(long node) {
        ports.remove(node);
        brokers.kill(node);
    }

    void start(long node) {
        brokers.start(node);
        join(node);
    }

    /** Frames from and to a node are lost, and questions fail. */
    void cut(long node) {
        cut.add(node);
    }

    void heal(long node) {
        cut.remove(node);
        ports.values().forEach(port -> nodes.forEach(other -> port.listener.onReady(other, 0, true)));
    }

    NodeRuntime runtime(long node) {
        return new NodeRuntime(brokers.broker(node));
    }

    /** Returns when a node sees so many, itself included. */
    void awaitNodes(long node, int count) {
        until(
                node + " sees " + count,
                () -> runtime(node)
                                .cluster()
                                .toCompletableFuture()
                                .join()
                                .nodes()
                                .size()
                        == count);
    }

    /** Whether the session is present. */
    boolean connect(TestClient client, long node) {
        return brokers.connect(client, node, 0).orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public void close() {
        ports.clear();
        brokers.close();
    }

    private final class Port implements PeerNetwork {
        private final long id;
        private volatile PeerListener listener;
        private final Map<String, Function<Question, CompletionStage<byte[]>>> answerers = new ConcurrentHashMap<>();

        Port(long id) {
            this.id = id;
        }

        private Optional<Port> reach(long node) {
            return Optional.ofNullable(ports.get(node))
                    .filter(other -> other.listener != null
                            && ports.get(id) == this
                            && !cut.contains(id)
                            && !cut.contains(node));
        }

        @Override
        public void listen(PeerListener newListener) {
            listener = newListener;
        }

        @Override
        public Collection<Long> peers() {
            return nodes.stream().filter(node -> node != id).toList();
        }

        @Override
        public boolean send(long node, int lane, byte[] frame) {
            reach(node).ifPresent(other -> other.listener.onFrame(id, lane, frame));
            return true;
        }

        @Override
        public boolean reply(long node, int lane, byte[] frame) {
            reach(node).ifPresent(other -> other.listener.onReply(id, lane, frame));
            return true;
        }

        @Override
        public void reconnect(long node) {
            listener.onReady(node, 0, true);
        }

        @Override
        public CompletionStage<byte[]> ask(long node, String subject, byte[] question) {
            CompletableFuture<byte[]> answer = reach(node)
                    .filter(other -> !subject.equals(ignoredSubject))
                    .map(other -> other.answerers.get(subject))
                    .map(other -> other.apply(new Question(id, question)).toCompletableFuture())
                    .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no way")));
            watch(node, ports.get(node), answer);
            return answer;
        }

        /** A process that dies closes its connections. */
        private void watch(long node, Port asked, CompletableFuture<byte[]> answer) {
            if (ports.get(node) != asked) {
                answer.completeExceptionally(new IOException("closed"));
            } else if (!answer.isDone()) {
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> watch(node, asked, answer));
            }
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> newAnswerer) {
            answerers.compute(subject, (key, old) -> newAnswerer);
        }
    }
}
