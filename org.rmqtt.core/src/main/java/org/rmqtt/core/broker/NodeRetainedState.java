package org.rmqtt.core.broker;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.retain.LinkedEntries;
import org.rmqtt.core.session.Outbound;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.topic.DirectTopics;

/** The retained messages of this node, for links between sites. */
final class NodeRetainedState implements RetainedState {
    private static final long TIMEOUT_MILLIS = 10_000;

    private final Broker broker;
    private final NodeRuntime runtime;
    private final LinkedEntries entries;

    NodeRetainedState(Broker broker, NodeRuntime runtime) {
        this.broker = broker;
        this.runtime = runtime;
        this.entries = broker.retained().linkedEntries();
    }

    @Override
    public long nowMillis() {
        return broker.env().currentTimeMillis();
    }

    @Override
    public long clockCorrectionMillis() {
        return broker.env().clockCorrectionMillis();
    }

    @Override
    public boolean isAvailable() {
        NodeJournal storage = broker.nodeDelivery().journal();
        return broker.retained().isAvailable()
                && broker.retained().isComplete()
                && !storage.awaitsRecovery()
                && broker.feeds().begun().toCompletableFuture().isDone()
                && broker.cluster().isSettled();
    }

    @Override
    public void rememberDeletions(FilterSet topics) {
        broker.retained().linkedWrites().rememberDeletions(topics);
    }

    @Override
    public Optional<Entry> get(String topic) {
        return Optional.ofNullable(entries.get(topic));
    }

    @Override
    public void list(String filter, Consumer<Entry> visitor) {
        entries.list(filter, visitor);
    }

    @Override
    public void listHashed(String filter, Predicate<Entry> wanted, Consumer<Entry> visitor) {
        entries.listHashed(filter, wanted, visitor);
    }

    @Override
    public void listDeletions(String filter, Consumer<Entry> visitor) {
        entries.listDeletions(filter, visitor);
    }

    @Override
    public void read(List<String> topics, Predicate<Message> sink) {
        entries.read(topics, sink);
    }

    @Override
    public void discard(List<Entry> copies) {
        onSystemLoop(() -> {
            for (Entry copy : copies) {
                if (broker.retained().linkedWrites().discard(copy)) {
                    replicate(runtime.empty(copy.topic()));
                }
            }
        });
    }

    @Override
    public void adopt(Entry copy) {
        read(List.of(copy.topic()), message -> {
            onSystemLoop(() -> {
                Message renumbered =
                        message.withNumber(broker.systemContext().delivery().nextNumber());
                if (broker.retained().linkedWrites().adopt(copy, renumbered)) {
                    replicate(runtime.empty(copy.topic()));
                }
            });
            return false;
        });
    }

    /** Other nodes get the present state of the message's topic. */
    private void replicate(Message message) {
        var unused = broker.systemContext().delivery().replicateRetained(message);
    }

    private void onSystemLoop(Runnable task) {
        await(CompletableFuture.supplyAsync(
                () -> {
                    task.run();
                    return true;
                },
                broker.systemLoop()));
    }

    private <T> T await(CompletableFuture<T> result) {
        if (!broker.env().await(result, TIMEOUT_MILLIS) || result.isCompletedExceptionally()) {
            throw new IllegalStateException("the broker has not responded");
        }
        return broker.env().join(result);
    }

    @Override
    public long changeCount() {
        return entries.changeCount();
    }

    @Override
    public boolean hasChanged(long sinceCount, Predicate<Change> concerns) {
        return entries.hasChanged(sinceCount, concerns);
    }

    @Override
    public Queue open(String name, Consumer<String> onNewFilter) {
        return new LinkQueue(name, entries.compare(name, onNewFilter));
    }

    private final class LinkQueue implements Queue {
        private final String name;
        private final Runnable onClose;

        LinkQueue(String name, Runnable onClose) {
            this.name = name;
            this.onClose = onClose;
        }

        private Session session() {
            Optional<String> clientId =
                    name.startsWith(LinkIds.PLUGIN) ? broker.feeds().appendTarget(name) : Optional.of(name);
            return clientId.map(broker.services().registry()::get)
                    .orElseThrow(() -> new IllegalStateException("this node does not have the queue"));
        }

        @Override
        public View view() {
            Session session = session();
            // by way of the loop that routes the added messages
            return await(CompletableFuture.supplyAsync(session::clientId, broker.systemLoop())
                    .thenCompose(runtime::drops)
                    .thenApplyAsync(
                            drops -> viewOf(
                                    session.outbound(),
                                    drops.map(DropView::total).orElse(0L)),
                            session.loop()));
        }

        private static View viewOf(Outbound outbound, long dropped) {
            return new View(outbound.queued(), outbound.spareRoom(), dropped, outbound.readable());
        }

        @Override
        public List<String> filters() {
            return await(runtime.subscriptions(session().clientId()).toCompletableFuture()).stream()
                    .map(RouteView::text)
                    .toList();
        }

        @Override
        public void add(Message message) {
            Message addressed = message.withTopic(DirectTopics.of(session().clientId(), message.topic()));
            broker.systemLoop().execute(() -> {
                var unused = broker.systemContext().delivery().route(addressed);
            });
        }

        @Override
        public void close() {
            onClose.run();
        }
    }
}
