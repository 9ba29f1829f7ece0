package org.rmqtt.bridge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.mqtt.Message;

/** A feed in memory, on the thread of a test. */
final class ModelFeed implements Feed {
    private static final int BATCH = 8;

    private final int window;
    private final Deque<Message> waiting = new ArrayDeque<>();
    private int inFlight;

    /** Null if nothing is persisted. */
    private ModelJournal journal;

    Predicate<Message> isInherited = message -> false;

    ModelFeed(int window) {
        this.window = window;
    }

    /** Begins with the messages of a journal, and persists its changes there. */
    void recover(ModelJournal from) {
        journal = from;
        waiting.addAll(from.messages);
    }

    @Override
    public Optional<FeedState> state() {
        return Optional.ofNullable(journal);
    }

    void add(Message message) {
        waiting.add(message);
        if (journal != null) {
            journal.messages.add(message);
        }
    }

    /** The messages that were never offered. */
    List<Message> waiting() {
        return List.copyOf(waiting);
    }

    /** Offers as many messages as the window has room for. */
    void offerTo(Consumer<Batch> reader) {
        while (!waiting.isEmpty() && inFlight < window) {
            List<Message> messages = new ArrayList<>();
            for (; !waiting.isEmpty() && inFlight < window && messages.size() < BATCH; inFlight++) {
                messages.add(waiting.remove());
            }
            reader.accept(new Offered(messages, new BitSet()));
        }
    }

    private final class Offered implements Batch {
        private final List<Message> messages;
        private final BitSet acknowledged;

        Offered(List<Message> messages, BitSet acknowledged) {
            this.messages = messages;
            this.acknowledged = acknowledged;
        }

        @Override
        public List<Message> messages() {
            return messages;
        }

        @Override
        public void acknowledge(int count) {
            for (int i = 0; i < count; i++) {
                acknowledgeOne(i);
            }
        }

        @Override
        public void acknowledgeOne(int index) {
            if (journal != null && !acknowledged.get(index)) {
                journal.acknowledge(messages.get(index));
            }
            inFlight -= acknowledged.get(index) ? 0 : 1;
            acknowledged.set(index);
        }

        @Override
        public boolean isInherited(int index) {
            return isInherited.test(messages.get(index));
        }

        @Override
        public boolean isWithdrawn() {
            return false;
        }
    }

    @Override
    public Feed.Queue queue() {
        return new Feed.Queue((long) waiting.size() + inFlight, 0, 0, 0);
    }

    @Override
    public Optional<Message> newest() {
        return Optional.ofNullable(waiting.peekLast());
    }

    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isHere() {
        return true;
    }

    @Override
    public void setPaused(boolean paused) {}

    @Override
    public void addRetained(Set<String> filters) {}

    @Override
    public CompletionStage<Long> clear() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
