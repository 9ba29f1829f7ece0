package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.topic.tree.TopicTrees;

/** One process of a broker that is not in a cluster, with two loops and a journal. */
final class SingleNode implements AutoCloseable {
    final Broker broker;

    private final NettyLoops loops = new NettyLoops(2, "nio");
    private int connections;

    SingleNode(Environment env, Journal journal, long memory) throws IOException {
        broker = new Broker(env, 1, loops, new TopicTrees());
        broker.memory().setLimit(memory);
        broker.journal().use(journal);
    }

    /** Connects a client, on each loop in turn; returns whether its session was present. */
    boolean connect(TestClient client) {
        return client.connect(broker, loops.all().get(connections++ % 2))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    /** Connects the client of a session that must be present. */
    TestClient resume(String clientId) {
        TestClient client = new TestClient(clientId);
        assertThat(connect(client)).as("session of %s", clientId).isTrue();
        return client;
    }

    boolean isOnline(String clientId) {
        return broker.cluster()
                .read(state -> state.client(clientId).isOnline())
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        broker.cluster().close();
        broker.events().close();
        loops.close();
    }
}
