package org.rmqtt.bridge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.mqtt.Message;

/** What a crash leaves of a {@link ModelFeed}. Changes become durable in order, when a test says so. */
public final class ModelJournal implements FeedState {
    final List<Message> messages = new ArrayList<>();
    private final Map<Long, Long> entries = new HashMap<>();
    private final Deque<Runnable> unwritten = new ArrayDeque<>();

    /** Writes at most so many changes. */
    public void write(int count) {
        for (int i = 0; i < count && !unwritten.isEmpty(); i++) {
            unwritten.remove().run();
        }
    }

    /** Whether it has no message and no entry. */
    public boolean isEmpty() {
        return messages.isEmpty() && entries.isEmpty();
    }

    void crash() {
        unwritten.clear();
    }

    void acknowledge(Message message) {
        unwritten.add(() -> messages.remove(message));
    }

    @Override
    public CompletionStage<Map<Long, Long>> read() {
        return CompletableFuture.completedFuture(Map.copyOf(entries));
    }

    @Override
    public void put(long key, long value) {
        unwritten.add(() -> entries.put(key, value));
    }

    @Override
    public void remove(long key) {
        unwritten.add(() -> entries.remove(key));
    }

    @Override
    public CompletionStage<Void> commit() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        unwritten.add(() -> done.complete(null));
        return done;
    }
}
