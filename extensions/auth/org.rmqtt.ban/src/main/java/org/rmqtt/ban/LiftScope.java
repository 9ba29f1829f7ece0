package org.rmqtt.ban;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;

/**
 * The records that lift or shorten a ban, in the Raft log. Each is the key of a removal, which the log forgets when it needs the room.
 *
 * @param merger merges committed records into the table
 */
record LiftScope(Function<List<BanRecord>, CompletionStage<Void>> merger) implements ConfigScope {
    private static final String NAME = "bans";
    private static final long TIMEOUT_SECONDS = 5;

    static boolean requiresLog(ClusterConfig config, BanRecord record) {
        return config.requiresLog(NAME, record.line());
    }

    static CompletionStage<Long> commit(ClusterConfig config, BanRecord record) {
        return config.change("(rmqtt-ban)", NAME, Collections.singletonMap(record.line(), null));
    }

    @Override
    public String name() {
        return NAME;
    }

    /** None: the nodes compare their bans themselves. */
    @Override
    public Map<String, String> values() {
        return Map.of();
    }

    @Override
    public void apply(Map<String, String> changes) throws IOException {
        try {
            merger.apply(changes.keySet().stream().map(BanRecord::parse).toList())
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("rmqtt-ban has not lifted the ban: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is shutting down", e);
        }
    }

    /** Ban the client again instead. */
    @Override
    public boolean isReversible() {
        return false;
    }
}
