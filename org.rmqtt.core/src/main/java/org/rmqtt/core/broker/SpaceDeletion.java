package org.rmqtt.core.broker;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceOwner.Data;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.retain.RetainedReader;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionViews;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what one owner has, at an operator's request. One batch is in flight at a time, and the first failure ends the deletion. */
final class SpaceDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceDeletion.class);
    private static final int SESSIONS_PER_BATCH = 100;

    private final Broker broker;
    private final SpaceOwner owner;
    private final IntConsumer progress;
    private final ExecutorService thread;
    private final AtomicLong deleted = new AtomicLong();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    SpaceDeletion(Broker broker, SpaceOwner owner, IntConsumer progress) {
        this.broker = broker;
        this.owner = owner;
        this.progress = progress.andThen(deleted::addAndGet);
        this.thread = broker.env().newExecutor("rmqtt-space", 1);
    }

    CompletionStage<Void> start(boolean offlineOnly) {
        switch (owner.data()) {
            case SESSIONS -> findSessions(offlineOnly);
            case RETAINED ->
                then(
                        CompletableFuture.supplyAsync(
                                () -> broker.retained().owners().candidates(owner), thread),
                        slots -> deleteRetained(slots, 0));
            case DELAYED -> then(broker.delayed().views(), this::deleteDelayed);
        }
        return done.whenComplete((nothing, failure) -> {
            thread.shutdown();
            LOG.info(
                    "An operator has deleted {} {}{} of {}{}",
                    deleted,
                    owner.data().name().toLowerCase(Locale.ROOT),
                    owner.data() == Data.SESSIONS ? "" : " messages",
                    SpaceAlarms.describe(owner),
                    failure == null ? "" : "; the rest has failed: " + failure.getMessage());
        });
    }

    private <T> void then(CompletionStage<T> step, Consumer<T> next) {
        step.thenAcceptAsync(next, thread).exceptionally(failure -> {
            done.completeExceptionally(failure);
            return null;
        });
    }

    private void afterBatch(Stream<CompletionStage<Boolean>> deletions, Runnable next) {
        then(
                deletions
                        .map(each -> each.thenApply(existed -> existed ? 1 : 0))
                        .reduce(CompletableFuture.completedFuture(0), (a, b) -> a.thenCombine(b, Integer::sum)),
                count -> {
                    progress.accept(count);
                    next.run();
                });
    }

    private void findSessions(boolean offlineOnly) {
        Predicate<Session> isWanted = session -> !session.isEnded()
                && !(offlineOnly && session.isOnline())
                && session.kind() == SessionKind.Client.ORDINARY
                && Owners.of(session.knownClient()).contains(owner);
        Queue<Session> found = new ConcurrentLinkedQueue<>();
        then(
                SessionViews.forEach(broker.registry().all(), session -> {
                    if (isWanted.test(session)) {
                        found.add(session);
                    }
                }),
                nothing -> deleteSessions(found, isWanted));
    }

    /** Each is tested again, since its client may have connected meanwhile. */
    private void deleteSessions(Queue<Session> rest, Predicate<Session> isWanted) {
        if (rest.isEmpty()) {
            done.complete(null);
            return;
        }
        afterBatch(
                Stream.generate(rest::poll)
                        .limit(broker.env().batchLimit(SESSIONS_PER_BATCH))
                        .filter(Objects::nonNull)
                        .map(session -> paced(
                                session.context(),
                                () -> isWanted.test(session)
                                        ? broker.runtime().kick(session.clientId())
                                        : CompletableFuture.completedFuture(false))),
                () -> deleteSessions(rest, isWanted));
    }

    private void deleteRetained(List<RetainedSlot> slots, int from) {
        if (from == slots.size()) {
            done.complete(null);
            return;
        }
        List<RetainedSlot> batch = RetainedReader.batch(slots, from);
        then(
                broker.retained().reader().read(batch, false, Runnable::run),
                found -> afterBatch(
                        found.values().stream()
                                .filter(message -> Owners.of(Data.RETAINED, message.origin())
                                        .contains(owner))
                                .map(message -> paced(broker.systemContext(), () -> deleteUnlessReplaced(message))),
                        () -> deleteRetained(slots, from + batch.size())));
    }

    private CompletionStage<Boolean> deleteUnlessReplaced(Message message) {
        RetainedSlot slot = broker.retained().slot(message.topic());
        if (slot == null || !slot.holds(message)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        broker.operatorWrites().deleteRetained(new NodeRuntime(broker).empty(message.topic()), true, durable);
        return durable;
    }

    private void deleteDelayed(List<DelayedView> all) {
        Set<Origin> origins = all.stream()
                .map(each -> each.message().origin())
                .filter(origin -> Owners.of(Data.DELAYED, origin).contains(owner))
                .collect(Collectors.toSet());
        then(broker.delayed().delete(origins), count -> {
            progress.accept(count);
            done.complete(null);
        });
    }

    private static CompletionStage<Boolean> paced(LoopContext context, Supplier<CompletionStage<Boolean>> deletion) {
        return CompletableFuture.supplyAsync(deletion, context::executePaced).thenCompose(result -> result);
    }
}
