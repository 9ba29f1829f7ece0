package org.rmqtt.web.hook;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.event.BrokerEvent;

/** Opens, replaces and retires the durable queues of the {@code message_publish} rules. Thread-safe. */
final class MessageQueues {
    private record Key(String action, String url) {}

    private final BrokerRuntime runtime;
    private final Function<BridgeControl, Runnable> registrar;
    private final PacketIds packetIds = new PacketIds();

    /** Replaced as a whole, so that a queue that is being reopened is never missing. */
    private volatile Map<Key, MessageQueue> queues = Map.of();

    // guarded by this
    private final Map<Key, Runnable> registrations = new HashMap<>();
    private long generation;

    /** The registrar registers a service, and returns what unregisters it. */
    MessageQueues(BrokerRuntime runtime, Function<BridgeControl, Runnable> registrar) {
        this.runtime = runtime;
        this.registrar = registrar;
    }

    /** Completes when the queues collect. Only then are the former ones retired, so that no message is in neither. */
    synchronized CompletionStage<Void> update(Map<String, QueueSpec> specs, Executor executor) {
        Map<Key, MessageQueue> next = new HashMap<>();
        queues.forEach((key, queue) -> {
            if (queue.spec().equals(specs.get(queue.spec().name()))) {
                next.put(key, queue);
            } else {
                close(key, queue);
            }
        });
        for (QueueSpec spec : specs.values()) {
            next.computeIfAbsent(new Key(spec.rule().action(), spec.url()), key -> open(key, spec));
        }
        queues = Map.copyOf(next);
        long change = ++generation;
        return CompletableFuture.allOf(next.values().stream()
                        .map(queue -> queue.feed().ready().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> retire(change, specs.keySet()), executor);
    }

    private MessageQueue open(Key key, QueueSpec spec) {
        MessageQueue queue = new MessageQueue(runtime, spec, packetIds);
        registrations.put(key, registrar.apply(new MessageQueueControl(queue)));
        return queue;
    }

    private void close(Key key, MessageQueue queue) {
        Optional.ofNullable(registrations.remove(key)).ifPresent(Runnable::run);
        queue.close();
    }

    private synchronized void retire(long change, Set<String> configured) {
        if (change == generation) {
            runtime.retireFeeds(QueueSpec.PREFIX, configured);
        }
    }

    /** Returns whether the queue of a rule and a URL has the message of an event, and so sends it. */
    boolean accept(HookRule rule, String url, BrokerEvent.MessagePublished event) {
        MessageQueue queue = queues.get(new Key(rule.action(), url));
        if (queue == null || event.isDirect() || !queue.spec().collects(event.topic())) {
            return false;
        }
        packetIds.put(event.message().number(), event.packetId());
        queue.send();
        return true;
    }

    void tick() {
        queues.values().forEach(MessageQueue::tick);
    }

    long size() {
        return queues.values().stream()
                .mapToLong(queue -> queue.feed().queue().messages())
                .sum();
    }

    /** No further messages are read. */
    void pause() {
        queues.values().forEach(queue -> queue.feed().setPaused(true));
    }

    /** The queues stay stored, and go on collecting. */
    synchronized void close() {
        generation++;
        queues.forEach(this::close);
        queues = Map.of();
    }
}
