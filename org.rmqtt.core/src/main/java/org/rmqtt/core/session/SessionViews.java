package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;

/**
 * Looks into sessions from other threads: each is read on its own loop, a thousand at a time and within the work budget, so that neither a loop nor
 * the memory is held up however many there are.
 */
public final class SessionViews {
    private static final int STEP = 1000;

    /** All scans together take the turns of one client. */
    private static final List<String> SOURCE = List.of("session scans");

    private final Iterator<Session> sessions;
    private final Predicate<Session> visitor;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Map<SessionLoop, WorkAccount> accounts = new ConcurrentHashMap<>();
    private volatile boolean enough;

    private SessionViews(Iterable<Session> sessions, Predicate<Session> visitor) {
        this.sessions = sessions.iterator();
        this.visitor = visitor;
    }

    /** The view of one session; null if {@link ClientViews#of} is. */
    public static CompletionStage<ClientView> of(Session session) {
        CompletableFuture<ClientView> view = new CompletableFuture<>();
        session.loop().execute(() -> view.complete(ClientViews.of(session)));
        return view;
    }

    /** The views of sessions for which a test holds, at most so many; the test runs on their loops. */
    public static CompletionStage<List<ClientView>> of(
            Iterable<Session> sessions, Predicate<ClientView> wanted, int limit) {
        Queue<ClientView> found = new ConcurrentLinkedQueue<>();
        AtomicInteger places = new AtomicInteger(limit);
        SessionViews views = new SessionViews(sessions, session -> {
            ClientView view = ClientViews.of(session);
            if (view != null && wanted.test(view) && places.getAndDecrement() > 0) {
                found.add(view);
            }
            return places.get() > 0;
        });
        views.next();
        return views.done.thenApply(nothing -> List.copyOf(found));
    }

    /** What a client has lost on this node. */
    public static CompletionStage<Optional<DropView>> drops(SessionRegistry registry, String clientId) {
        Session session = registry.get(clientId);
        return session == null
                ? CompletableFuture.completedFuture(registry.drops().view(clientId, Map.of()))
                : CompletableFuture.supplyAsync(
                        () -> registry.drops().view(clientId, session.currentDrops()), session.loop()::execute);
    }

    /** Of the clients that have lost a message since some time, those that have lost most. */
    public static CompletionStage<List<DropView>> drops(SessionRegistry registry, long sinceMillis, int limit) {
        Map<String, DropView> byClient = new LinkedHashMap<>();
        registry.drops().largest(sinceMillis, limit).forEach(view -> byClient.put(view.clientId(), view));
        Comparator<DropView> order = Comparator.comparingLong(DropView::total);
        Queue<DropView> worst = new PriorityQueue<>(order);
        SessionViews views = new SessionViews(registry.all(), session -> {
            if (session.currentDrops().isEmpty()) {
                return true;
            }
            registry.drops()
                    .view(session.clientId(), session.currentDrops())
                    .filter(view -> view.lastMillis() >= sinceMillis)
                    .ifPresent(view -> {
                        synchronized (worst) {
                            worst.add(view);
                            if (worst.size() > limit) {
                                worst.poll();
                            }
                        }
                    });
            return true;
        });
        views.next();
        return views.done.thenApply(nothing -> {
            worst.forEach(view -> byClient.put(view.clientId(), view));
            return byClient.values().stream()
                    .sorted(order.reversed())
                    .limit(limit)
                    .toList();
        });
    }

    /** How many messages wait for all sessions, and how many are on their way to or from them, by RMQTT's names. */
    public static CompletionStage<Map<String, Long>> load(Iterable<Session> sessions) {
        LongAdder queued = new LongAdder();
        LongAdder sent = new LongAdder();
        LongAdder received = new LongAdder();
        SessionViews views = new SessionViews(sessions, session -> {
            session.outbound().capacity().updateQuota();
            queued.add(session.outbound().queued());
            sent.add(session.outbound().inflight());
            received.add(session.unreleased().size());
            return true;
        });
        views.next();
        return views.done.thenApply(nothing -> {
            Map<String, Long> load = new LinkedHashMap<>();
            load.put("message_queues", queued.sum());
            load.put("out_inflights", sent.sum());
            load.put("in_inflights", received.sum());
            return load;
        });
    }

    /** The sessions of which the journal has messages that are not in memory. */
    static CompletionStage<Collection<Session>> unread(Iterable<Session> sessions) {
        Queue<Session> found = new ConcurrentLinkedQueue<>();
        SessionViews views = new SessionViews(sessions, session -> {
            if (session.outbound().queue().hasUnread()) {
                found.add(session);
            }
            return true;
        });
        views.next();
        return views.done.thenApply(nothing -> found);
    }

    /** Sessions that hold more than others could get give back some of it: memory for messages is tight. */
    public static void shed(Iterable<Session> sessions) {
        new SessionViews(sessions, session -> {
                    session.outbound().shed();
                    return true;
                })
                .next();
    }

    /** Passes each session to a visitor, on its loop. */
    public static CompletableFuture<Void> forEach(Iterable<Session> sessions, Consumer<Session> visitor) {
        SessionViews views = new SessionViews(sessions, session -> {
            visitor.accept(session);
            return true;
        });
        views.next();
        return views.done;
    }

    /** Lets full sessions drop what has expired, and accept messages again if they can. */
    public static void reviewLimits(Iterable<Session> sessions) {
        new SessionViews(sessions, session -> {
                    session.outbound().reviewLimit();
                    return true;
                })
                .next();
    }

    private void next() {
        Map<SessionLoop, List<Session>> step = new LinkedHashMap<>();
        for (int i = 0; i < STEP && sessions.hasNext(); i++) {
            Session session = sessions.next();
            step.computeIfAbsent(session.loop(), loop -> new ArrayList<>()).add(session);
        }
        if (step.isEmpty() || enough) {
            done.complete(null);
            return;
        }
        AtomicInteger left = new AtomicInteger(step.size());
        step.forEach((loop, those) -> loop.execute(() -> visit(
                those.iterator(),
                accounts.computeIfAbsent(
                        loop,
                        same -> new WorkAccount(
                                those.get(0).context().delivery().budget())),
                left)));
    }

    private void visit(Iterator<Session> rest, WorkAccount account, AtomicInteger pendingLoops) {
        while (rest.hasNext() && !enough) {
            if (account.isExhausted()) {
                account.suspend(SOURCE, () -> visit(rest, account, pendingLoops));
                return;
            }
            account.charge(Steps.SESSION_VISIT);
            if (!visitor.test(rest.next())) {
                enough = true;
            }
        }
        if (pendingLoops.decrementAndGet() == 0) {
            next();
        }
    }
}
