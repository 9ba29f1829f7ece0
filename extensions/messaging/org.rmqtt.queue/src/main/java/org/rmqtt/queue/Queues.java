package org.rmqtt.queue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.lease.Mailbox;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.api.security.ClientInfo;

/** The work of the plug-in on one node, without the framework. It has no threads of its own. Thread-safe. */
public final class Queues implements QueueControl, FilterInterceptor, AutoCloseable {
    /** The stored queues and the subscriptions are reviewed after a change, and then at intervals that double up to this. */
    private static final long MAX_REVIEW_SECONDS = 64;

    private final Host host;
    private final WorkQueues core;
    private final SessionLoop loop;
    private final Subscriptions subscriptions;
    private final Map<String, LocalQueue> queues = new ConcurrentSkipListMap<>();

    /** The stored queues, as of the last review. */
    private final Set<String> stored = ConcurrentHashMap.newKeySet();

    /** Counts the changes; the reviews of an earlier one end. */
    private final AtomicLong generation = new AtomicLong();

    /**
     * Starts without queues.
     *
     * @param clock the time in milliseconds
     * @param random a random number
     */
    public Queues(BrokerRuntime runtime, LongSupplier clock, long random) {
        core = runtime.workQueues();
        loop = core.loop(PLUGIN);
        host = new Host(runtime, core.mailbox(PLUGIN, this::receive), clock, new AtomicLong(random)::incrementAndGet);
        subscriptions = new Subscriptions(host, name -> queue(name).map(LocalQueue::definition));
    }

    private Optional<LocalQueue> queue(String name) {
        return Optional.ofNullable(queues.get(name));
    }

    private void receive(Mailbox.Mail mail) {
        Frame.of(mail).ifPresent(frame -> queue(frame.queue()).ifPresent(queue -> queue.receive(mail.node(), frame)));
    }

    /**
     * Applies the plug-in's properties. Only the queues whose settings differ restart.
     *
     * @return completes when all queues collect messages
     * @throws IllegalArgumentException if any is invalid; nothing changes then
     */
    public synchronized CompletionStage<Void> configure(Map<String, ?> properties) {
        List<QueueDefinition> definitions = QueueDefinition.read(properties);
        Set<String> removed = new TreeSet<>(queues.keySet());
        for (QueueDefinition definition : definitions) {
            removed.remove(definition.name());
            LocalQueue before = queues.get(definition.name());
            if (before == null || !before.definition().equals(definition)) {
                if (before != null) {
                    before.close();
                }
                LocalQueue opened =
                        new LocalQueue(host, definition, before == null ? new QueueCounters() : before.counters());
                queues.put(definition.name(), opened);
                opened.start();
            }
        }
        removed.forEach(name -> Optional.ofNullable(queues.remove(name)).ifPresent(LocalQueue::close));
        // the mistake in an unusable table may be its name, so no queue counts as removed then
        if (!QueueDefinition.hasUnusable(properties)) {
            core.retireOthers(Set.copyOf(queues.keySet()));
        }
        long change = generation.incrementAndGet();
        loop.execute(() -> review(change, 1));
        return CompletableFuture.allOf(queues.values().stream()
                .map(queue -> queue.ready().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private void review(long change, long nextSeconds) {
        if (generation.get() == change) {
            loop.schedule(
                    () -> review(change, Math.min(MAX_REVIEW_SECONDS, 2 * nextSeconds)), nextSeconds, TimeUnit.SECONDS);
            subscriptions.renew();
            readStored();
        }
    }

    private CompletionStage<Void> readStored() {
        return core.stored().thenAccept(all -> {
            Set<String> names = all.stream()
                    .map(name -> name.replace(DeadLetterStore.SUFFIX, ""))
                    .collect(Collectors.toSet());
            stored.addAll(names);
            stored.retainAll(names);
        });
    }

    @Override
    public String rewrite(ClientInfo client, String filter) {
        return subscriptions.rewrite(client, filter);
    }

    @Override
    public List<View> queues() {
        Map<String, View> views = new TreeMap<>();
        stored.forEach(name -> views.put(name, new View(name, "", false, false, false, 0, Map.of(), Map.of())));
        queues.forEach((name, queue) -> views.put(name, queue.view()));
        return List.copyOf(views.values());
    }

    private <T> CompletionStage<T> withDeadLetters(
            String name, T otherwise, Function<DeadLetterStore<?>, CompletionStage<T>> operation) {
        return queue(name)
                .map(queue -> operation.apply(queue.deadLetters()))
                .orElseGet(() -> CompletableFuture.completedFuture(otherwise));
    }

    @Override
    public CompletionStage<List<DeadLetter>> deadLetters(String queue, int limit) {
        return withDeadLetters(queue, List.of(), letters -> CompletableFuture.completedFuture(letters.list(limit)));
    }

    @Override
    public CompletionStage<Long> retryDeadLetters(String queue, String id) {
        return withDeadLetters(queue, 0L, letters -> CompletableFuture.completedFuture(letters.retry(id)));
    }

    @Override
    public CompletionStage<Long> purgeDeadLetters(String queue, String id) {
        return withDeadLetters(queue, 0L, letters -> letters.purge(id));
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return queue(name).map(LocalQueue::purge).orElseGet(() -> CompletableFuture.completedFuture(0L));
    }

    @Override
    public CompletionStage<Boolean> skip(String name) {
        return queue(name).map(LocalQueue::skip).orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public CompletionStage<Boolean> delete(String name) {
        if (queues.containsKey(name)) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "the queue " + name + " is configured; remove it from rmqtt-queue.toml first"));
        }
        if (name.contains("/")) {
            return CompletableFuture.completedFuture(false);
        }
        // another node may have deleted it
        return core.delete(name)
                .thenCombine(core.delete(name + DeadLetterStore.SUFFIX), Boolean::logicalOr)
                .thenApply(existed -> {
                    stored.remove(name);
                    return existed;
                });
    }

    /** The queues stay stored, and collect messages. */
    @Override
    public synchronized void close() {
        generation.incrementAndGet();
        queues.values().forEach(LocalQueue::close);
        host.mailbox().close();
    }
}
