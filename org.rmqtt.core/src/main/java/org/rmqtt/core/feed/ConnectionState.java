package org.rmqtt.core.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.core.inbox.ReaderState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a feed while one connection reads its queue. The work runs on that connection's loop. */
final class ConnectionState implements FeedState {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionState.class);

    private final FeedConnection connection;
    private final String name;

    /** Confined to the loop. */
    private final List<CompletableFuture<Void>> commits = new ArrayList<>();

    ConnectionState(FeedConnection connection, String name) {
        this.connection = connection;
        this.name = name;
    }

    @Override
    public CompletionStage<Map<Long, Long>> read() {
        CompletableFuture<Map<Long, Long>> result = new CompletableFuture<>();
        connection.withState(
                state -> {
                    connection.look();
                    result.complete(state.toMap());
                },
                () -> fail(result));
        return result;
    }

    @Override
    public void put(long key, long value) {
        change(state -> {
            if (!state.put(key, value)) {
                LOG.error("Feed {} reconnects: its reader has stored more than {} state entries", name, MAX_ENTRIES);
                connection.close(null);
            }
        });
    }

    @Override
    public void remove(long key) {
        change(state -> state.remove(key));
    }

    private void change(Consumer<ReaderState> action) {
        connection.withState(action, () -> {});
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public CompletionStage<Void> commit() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        connection.withState(
                state -> {
                    commits.add(result);
                    state.commit(isCommitted -> {
                        commits.removeIf(pending -> pending == result);
                        if (isCommitted) {
                            result.complete(null);
                        } else {
                            fail(result);
                        }
                    });
                },
                () -> fail(result));
        return result;
    }

    /** The connection has ended. */
    void closed() {
        List.copyOf(commits).forEach(this::fail);
        commits.clear();
    }

    private void fail(CompletableFuture<?> result) {
        result.completeExceptionally(new IllegalStateException("this node no longer reads the queue " + name));
    }
}
