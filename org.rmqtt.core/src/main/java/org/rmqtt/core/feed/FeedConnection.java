package org.rmqtt.core.feed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.core.client.InnerConnection;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.inbox.ReaderState;
import org.rmqtt.core.session.FeedQueue;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.BrokerState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one queue of a feed: makes batches of what the session sends, and PUBACKs of acknowledgements. */
class FeedConnection extends InnerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(FeedConnection.class);

    private static final int BATCH = 256;
    private static final long WINDOW_BYTES = 8L << 20;
    private static final Duration LEAST_EXPIRY = Duration.ofDays(1);

    private final FeedSettings settings;
    private final Set<String> filters;
    private final Consumer<Feed.Batch> reader;
    private final Runnable whenChanged;
    private final ConnectionState state;
    /** What is not acknowledged, the oldest first. */
    private final Set<Part> parts = new LinkedHashSet<>();

    private final Set<String> retainedDue = new HashSet<>();
    private Part filling;
    private int messages;
    private long bytes;
    private boolean isFlowing;
    private boolean isAsking;

    /** Messages that were published up to this time are inherited. */
    private long removedMillis = Long.MIN_VALUE;

    private volatile boolean isChanging;
    private volatile boolean isSubscribed;
    private volatile Feed.Queue queue;
    private volatile Message newest;

    private final class Part implements Feed.Batch {
        final List<Message> all = new ArrayList<>();
        int[] packetIds = new int[8];
        /** The first message that is not acknowledged. */
        int cursor;

        final BitSet acknowledged = new BitSet();
        final BitSet inherited = new BitSet(0);
        volatile boolean isDropped;

        @Override
        public List<Message> messages() {
            return Collections.unmodifiableList(all);
        }

        @Override
        public void acknowledge(int count) {
            Objects.checkIndex(count, all.size() + 1);
            acknowledge(0, count);
        }

        @Override
        public void acknowledgeOne(int index) {
            Objects.checkIndex(index, all.size());
            acknowledge(index, index + 1);
        }

        @Override
        public void recordDrop(int index, DropReason reason) {
            if (!isWithdrawn()) {
                droppedByReader(all.get(index), reason);
            }
        }

        private void acknowledge(int from, int to) {
            if (!isWithdrawn()) {
                onLoop(() -> {
                    advance(from, to);
                    goOn();
                });
            }
        }

        void advance(int from, int to) {
            // the window opens afterwards, so that the session sends a batch and not one for each
            boolean wasFlowing = isFlowing;
            isFlowing = false;
            for (int i = acknowledged.nextClearBit(from); i < to; i = acknowledged.nextClearBit(i)) {
                acknowledged.set(i);
                messages--;
                bytes -= FeedQueue.bytesOf(all.get(i));
                if (packetIds[i] != 0) {
                    say(new PubAck(packetIds[i], ReasonCode.SUCCESS, PropertySet.NONE));
                }
            }
            cursor = acknowledged.nextClearBit(cursor);
            isFlowing = wasFlowing;
            if (cursor == all.size()) {
                parts.remove(this);
            }
        }

        @Override
        public boolean isInherited(int index) {
            return inherited.get(index);
        }

        @Override
        public boolean isWithdrawn() {
            return isDropped || isClosed();
        }
    }

    FeedConnection(
            SessionLoop loop,
            int window,
            FeedSettings settings,
            Set<String> filters,
            Consumer<Feed.Batch> reader,
            Runnable whenChanged) {
        super(loop, window, FeedQueue.sessionBound(settings));
        this.settings = settings;
        this.filters = filters;
        this.reader = reader;
        this.whenChanged = whenChanged;
        this.state = new ConnectionState(this, settings.name());
    }

    /** Connects; this and all that follows up to {@link #connected} on any thread. */
    FeedConnection open(LoopContexts gate, String clientId) {
        long seconds = Math.min(
                BrokerState.NEVER_EXPIRES,
                Math.max(LEAST_EXPIRY.toSeconds(), settings.maxAge().toSeconds()));
        connect(gate, new Connect(MqttVersion.V5, clientId, false, 0, null, null, null, expiry(seconds)));
        return this;
    }

    /** Subscribes, unless that is done or under way. */
    void subscribe() {
        onLoop(() -> {
            if (!isSubscribed()) {
                subscribe(filters, settings.retained());
            }
        });
    }

    private void subscribe(Set<String> filters, Set<String> withRetained) {
        ask(new Subscribe(
                1,
                filters.stream()
                        .map(filter -> new Subscribe.Entry(
                                filter,
                                new SubscriptionOptions(
                                        QoS.AT_LEAST_ONCE, false, true, withRetained.contains(filter) ? 0 : 2, 0)))
                        .toList(),
                PropertySet.NONE));
    }

    /** Subscribes to these again when no other request is in flight. */
    void addRetained(Set<String> filters) {
        onLoop(() -> retainedDue.addAll(filters));
    }

    void unsubscribe(List<String> filters) {
        if (!filters.isEmpty()) {
            onLoop(() -> {
                isSubscribed &= Collections.disjoint(filters, this.filters);
                ask(new Unsubscribe(1, filters, PropertySet.NONE));
            });
        }
    }

    /** Subscribes to further filters, with the retained messages of those that the present ones do not cover. */
    void addFilters(List<String> added, FilterSet present) {
        change(() -> subscribe(
                new LinkedHashSet<>(added),
                added.stream().filter(filter -> !present.covers(filter)).collect(Collectors.toSet())));
    }

    void removeFilters(List<String> removed) {
        change(() -> ask(new Unsubscribe(1, removed, PropertySet.NONE)));
    }

    private void change(Runnable request) {
        isChanging = true;
        onLoop(() -> {
            request.run();
            isChanging = isAsking;
        });
    }

    /** Whether {@link #addFilters} or {@link #removeFilters} is in flight. */
    boolean isChanging() {
        return isChanging;
    }

    private void ask(MqttPacket packet) {
        if (isConnected() && !isAsking) {
            isAsking = true;
            say(packet);
        }
    }

    boolean isSubscribed() {
        return isConnected() && (isSubscribed || filters.isEmpty());
    }

    /** Says whether batches may come, and looks at the queue. */
    void flow(boolean flows, List<String> removalMarkers) {
        onLoop(() -> {
            if (isConnected()) {
                isFlowing = flows;
                removedMillis = RemovalMarker.millis(removalMarkers);
                if (isSubscribed && !isAsking && !retainedDue.isEmpty()) {
                    Set<String> due = new LinkedHashSet<>(retainedDue);
                    retainedDue.clear();
                    subscribe(due, due);
                }
                goOn();
                look();
                if (!removalMarkers.isEmpty() && isSubscribed() && !isChanging && !hasInherited()) {
                    ask(new Unsubscribe(1, removalMarkers, PropertySet.NONE));
                }
            }
        });
    }

    /** Dead letters wait for an operator anyway. The oldest message has no time while it is only in the journal. */
    boolean hasInherited() {
        Feed.Queue sampled = queue();
        return sampled.messages() > 0
                && sampled.oldestMillis() <= removedMillis
                && !settings.name().endsWith(DeadLetterStore.SUFFIX);
    }

    /** See {@link Feed.Batch#isInherited}. */
    boolean isInherited(Message message) {
        return message.createdMillis() <= removedMillis;
    }

    FeedState state() {
        return state;
    }

    /** Runs an action on the loop, or another one if the connection has ended. */
    void withState(Consumer<ReaderState> action, Runnable otherwise) {
        onLoop(() -> {
            if (isConnected()) {
                action.accept(session().inbox().readerState());
            } else {
                otherwise.run();
            }
        });
    }

    void look() {
        Feed.Queue waiting = session().outbound().feed().view();
        long oldest = parts.stream()
                .mapToLong(part -> part.all.get(part.cursor).createdMillis())
                .findFirst()
                .orElse(waiting.oldestMillis());
        // the session knows nothing of those with QoS 0 that are under way
        long unknown = parts.stream()
                .mapToLong(part -> IntStream.range(part.cursor, part.all.size())
                        .filter(i -> part.packetIds[i] == 0 && !part.acknowledged.get(i))
                        .count())
                .sum();
        queue = new Feed.Queue(waiting.messages() + unknown, waiting.bytes() + bytes, oldest, waiting.dropped());
        newest = session().outbound().feed().newest();
    }

    Optional<Message> newest() {
        return isClosed() ? Optional.empty() : Optional.ofNullable(newest).map(FeedConnection::forReader);
    }

    static Message forReader(Message message) {
        return DirectTopics.isAppended(message.topic())
                ? message.withTopic(Feed.APPENDED)
                : LinkIds.PLUGIN.equals(message.origin().clientId()) ? DirectTopics.shown(message) : message;
    }

    Feed.Queue queue() {
        return queue == null || isClosed() ? Feed.Queue.NONE : queue;
    }

    CompletionStage<Long> clear() {
        CompletableFuture<CompletionStage<Long>> begun = new CompletableFuture<>();
        onLoop(() -> begun.complete(isConnected() ? purge() : CompletableFuture.completedFuture(0L)));
        return begun.thenCompose(committed -> committed);
    }

    private CompletionStage<Long> purge() {
        boolean wasFlowing = isFlowing;
        isFlowing = false;
        int inFlight = messages;
        filling = null;
        for (Part part : List.copyOf(parts)) {
            part.isDropped = true;
            part.advance(0, part.all.size());
        }
        CompletionStage<Long> committed = session().outbound().feed().clear(inFlight);
        isFlowing = wasFlowing;
        look();
        return committed;
    }

    /** Leaves the session to whoever comes next. */
    void release() {
        disconnect();
    }

    /** Ends the session, unless it holds something. */
    void endIfEmpty() {
        onLoop(() -> {
            if (isConnected()) {
                look();
                if (queue.messages() == 0) {
                    say(new Disconnect(ReasonCode.SUCCESS, expiry(0)));
                }
            }
        });
    }

    @Override
    protected void connected() {
        session().outbound().feed().bound(settings);
        look();
        whenChanged.run();
    }

    @Override
    protected void answered(MqttPacket packet) {
        isAsking = false;
        boolean wasChanging = isChanging;
        isChanging = false;
        switch (packet) {
            case SubAck answer
            when answer.reasons().stream().noneMatch(ReasonCode::isError) -> {
                isSubscribed = true;
                whenChanged.run();
            }
            case UnsubAck answer
            when wasChanging && answer.reasons().stream().noneMatch(ReasonCode::isError) -> whenChanged.run();
            default -> {}
        }
    }

    @Override
    protected void closed() {
        parts.clear();
        state.closed();
    }

    @Override
    public boolean publish(
            Message message,
            SharedFrames shared,
            QoS qos,
            boolean retain,
            boolean dup,
            int packetId,
            int[] subscriptionIds) {
        if (filling == null || filling.all.size() == BATCH) {
            Part next = new Part();
            filling = next;
            parts.add(next);
            onLoop(() -> handOver(next));
        }
        int place = filling.all.size();
        if (place == filling.packetIds.length) {
            filling.packetIds = Arrays.copyOf(filling.packetIds, 2 * place);
        }
        filling.packetIds[place] = packetId;
        // a topic's retained message is its present state, which the new owner may have asked for
        if (isInherited(message) && !session().context().services().retained().isCurrent(message)) {
            filling.inherited.set(place);
        }
        Message read = forReader(message);
        filling.all.add(read);
        messages++;
        bytes += FeedQueue.bytesOf(read);
        return true;
    }

    private void handOver(Part part) {
        if (filling == part) {
            filling = null;
        }
        if (!part.isWithdrawn()) {
            read(() -> reader.accept(part));
        }
    }

    /** Any thread. */
    void droppedByReader(Message message, DropReason reason) {
        onLoop(() -> {
            if (isConnected()) {
                session().context().clientEvents().drops().droppedByReader(session(), message, reason);
            }
        });
    }

    boolean isFlowing() {
        return isFlowing;
    }

    /** Calls the plug-in. */
    void read(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            if (!(e instanceof GuardedReader.ReaderFailedException)) {
                LOG.error("Failed to read feed {}", settings.name(), e);
            }
            // all that it has not acknowledged comes again, in order
            say(new Disconnect(ReasonCode.SUCCESS));
        }
    }

    @Override
    public boolean isWritable() {
        return isFlowing && messages < settings.window() && bytes < WINDOW_BYTES;
    }

    /** It says nothing that would have to wait. */
    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}
}
