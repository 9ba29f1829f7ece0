package org.rmqtt.core.broker;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.lease.Mailbox;
import org.rmqtt.api.lease.QueueConsumer;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.feed.GuardedReader;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.core.session.GroupConsumer;
import org.rmqtt.state.InnerIds;

/** The work queues of the running broker. */
record NodeWorkQueues(Broker broker) implements WorkQueues {
    @Override
    public WorkQueue open(WorkQueue.Settings settings, Consumer<List<WorkQueue.Lease>> reader) {
        return broker.feeds()
                .workQueue(
                        settings,
                        new GuardedReader<>(
                                broker.hooks().monitor().guard("the reader of queue " + settings.name(), reader)));
    }

    @Override
    public void retireOthers(Set<String> configured) {
        broker.feeds().retire(InnerIds.WORK_QUEUE, configured);
    }

    /** The client ids of the stored queues. A queue has several while nodes join or leave. */
    private CompletionStage<List<String>> sessions() {
        return broker.feeds()
                .begun()
                .thenApply(begun -> broker.routing().clients().stream()
                        .filter(id -> InnerIds.workQueue(id).isPresent())
                        .sorted()
                        .toList());
    }

    @Override
    public CompletionStage<Set<String>> stored() {
        return sessions()
                .thenApply(ids -> ids.stream()
                        .flatMap(id -> InnerIds.workQueue(id).stream())
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public CompletionStage<Boolean> delete(String name) {
        return sessions()
                .thenCompose(ids -> ids.stream()
                        .filter(id -> InnerIds.workQueue(id).equals(Optional.of(name)))
                        .map(broker.runtime()::kick)
                        .reduce(
                                CompletableFuture.completedFuture(false),
                                (one, other) -> one.thenCombine(other, Boolean::logicalOr)));
    }

    @Override
    public List<QueueConsumer> consumers(TopicFilter shared) {
        SharedGroup group = broker.routing().group(shared);
        return group == null ? List.of() : GroupConsumer.of(group);
    }

    @Override
    public Mailbox mailbox(String name, Consumer<Mailbox.Mail> receiver) {
        Guarded<Consumer<Mailbox.Mail>> guarded =
                broker.hooks().monitor().guard("the receiver of mailbox " + name, receiver);
        return broker.feeds().mailbox(name, broker.systemContext(), mail -> guarded.run(each -> each.accept(mail)));
    }

    @Override
    public SessionLoop loop(String name) {
        return broker.feeds().someLoop(Integer.toUnsignedLong(name.hashCode()));
    }
}
