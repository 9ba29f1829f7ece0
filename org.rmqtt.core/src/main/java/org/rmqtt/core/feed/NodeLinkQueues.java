package org.rmqtt.core.feed;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.session.GrantedQueue;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionNames;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.InnerIds;

/** Applies the grants to the link sessions that this node owns, and protects the queues of links on both sides. Thread-safe. */
public final class NodeLinkQueues implements LinkQueues {
    private static final long REVIEW_MILLIS = 1000;

    private record Owned(String clientId, long node, boolean isOnline) {}

    private final Feeds feeds;
    private final StateReader states;
    private final LoopContext context;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** Does nothing until it is configured. Its timer runs on the loop of the context. */
    public NodeLinkQueues(Feeds feeds, StateReader states, LoopContext context) {
        this.feeds = feeds;
        this.states = states;
        this.context = context;
    }

    /** See {@link SessionKind#outlivesExpiry}. */
    public static boolean outlivesExpiry(String clientId, @Nullable ClientRecord client) {
        SessionKind kind = SessionKind.of(clientId);
        return kind.outlivesExpiry(kind.isSiteLink() && client != null && hasInterest(client));
    }

    private static boolean hasInterest(ClientRecord client) {
        return client.subscriptionCount() > 0
                || (client.hasSubscriptions() && RemovalMarker.of(client).isEmpty());
    }

    /** Completes with why an operator may not delete a session; empty if it is not the queue of a configured link. */
    public CompletionStage<Optional<String>> refusalToDelete(String clientId) {
        return states.read(state -> Optional.ofNullable(state.client(clientId))
                .filter(this::isConfigured)
                .map(client -> "session " + SessionNames.quote(clientId) + " is the queue of a configured link;"
                        + " purge or pause the link under /api/v1/bridges/" + LinkIds.PLUGIN
                        + ", or remove it from the configuration of " + LinkIds.PLUGIN + " while that plug-in runs"));
    }

    private boolean isConfigured(ClientRecord client) {
        SessionKind kind = SessionKind.of(client.clientId());
        if (kind instanceof SessionKind.LinkFeed) {
            return client.isOnline() || hasInterest(client);
        }
        Map<String, Grant> grants = services().registry().linkGrants();
        return kind == SessionKind.Client.LINK_SESSION
                && (grants == null
                        ? client.subscriptionCount() > 0
                        : GrantedQueue.grantOf(client.clientId(), grants) != null);
    }

    private SessionServices services() {
        return context.services();
    }

    @Override
    public void configure(Collection<Grant> grants, Set<String> disabledLinks) {
        services()
                .registry()
                .setLinkGrants(grants.stream()
                        .collect(Collectors.toUnmodifiableMap(
                                grant -> grant.queue().name(), grant -> grant)));
        feeds.suspendOnRetirement(
                disabledLinks.stream().map(name -> LinkIds.PLUGIN + "/" + name).collect(Collectors.toSet()));
        Runnable first = isStarted.getAndSet(true) ? () -> reviewAll(false) : this::tick;
        feeds.begun().thenRunAsync(first, context.loop());
    }

    @Override
    public CompletionStage<Void> whenApplied() {
        CompletionStage<Boolean> none = CompletableFuture.completedFuture(true);
        return Poll.until(
                context.loop(),
                () -> localSessions(BrokerState::linkSessions)
                        .thenCompose(all -> all.stream()
                                .map(session -> onLoop(session, () -> applyGrant(session)))
                                .reduce(none, (one, other) -> one.thenCombine(other, Boolean::logicalAnd))));
    }

    /** Returns whether the session follows its grant. */
    private boolean applyGrant(Session session) {
        review(session, false);
        return isResident(session)
                && Objects.requireNonNull(session.outbound().feed().granted()).isApplied();
    }

    private CompletionStage<List<Session>> localSessions(Function<BrokerState, List<String>> clientIds) {
        return states.read(state -> sessions(state, clientIds.apply(state)))
                .thenApply(all ->
                        all.stream().map(this::local).filter(Objects::nonNull).toList());
    }

    private void tick() {
        context.loop().schedule(this::tick, REVIEW_MILLIS, TimeUnit.MILLISECONDS);
        reviewAll(true);
    }

    private void reviewAll(boolean mayEnd) {
        states.read(state -> sessions(state, state.linkSessions()))
                .thenAccept(all -> all.forEach(each -> {
                    Session session = local(each);
                    if (session != null) {
                        session.loop().execute(() -> review(session, mayEnd));
                    }
                }));
    }

    private void review(Session session, boolean mayEnd) {
        if (!isResident(session)) {
            return;
        }
        GrantedQueue queue = Objects.requireNonNull(session.outbound().feed().granted());
        queue.review();
        if (mayEnd && queue.isFinished()) {
            // the epoch protects a connection that has claimed the session meanwhile
            long now = context.env().currentTimeMillis();
            services()
                    .log()
                    .submit(
                            new Command.Terminated(services().node(), session.clientId(), session.epoch(), now),
                            ReplyHandler.NONE);
            return;
        }
        queue.adjustInterest(then -> states.read(state -> subscriptions(state.client(session.clientId())))
                .whenCompleteAsync((subscriptions, failure) -> then.accept(subscriptions), session.loop()));
    }

    private static Map<String, SubscriptionOptions> subscriptions(@Nullable ClientRecord client) {
        Map<String, SubscriptionOptions> all = new LinkedHashMap<>();
        if (client != null) {
            client.subscriptions().forEach(each -> all.put(each.text(), each.options()));
        }
        return all;
    }

    private static boolean isResident(Session session) {
        return !session.isEnded() && !session.residence().isRecovering();
    }

    /** The one that was connected last comes first. */
    private static List<Owned> sessions(BrokerState state, List<String> clientIds) {
        return clientIds.stream()
                .map(state::client)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(ClientRecord::isOnline)
                        .thenComparingLong(ClientRecord::timeMillis)
                        .reversed())
                .map(client -> new Owned(client.clientId(), client.owner().id(), client.isOnline()))
                .toList();
    }

    private @Nullable Session local(Owned session) {
        return session.node() == feeds.self() ? services().registry().get(session.clientId()) : null;
    }

    private static <T> CompletionStage<T> onLoop(Session session, Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, session.loop());
    }

    @Override
    public CompletionStage<Optional<Status>> status(String name) {
        return states.read(state -> sessions(state, granted(state, name))).thenCompose(all -> {
            if (all.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            Owned owned = all.get(0);
            Session session = local(owned);
            Function<Boolean, Optional<Status>> status = isHere -> Optional.of(new Status(
                    owned.clientId(),
                    owned.node(),
                    owned.isOnline(),
                    Optional.ofNullable(isHere ? session : null)
                            .map(here -> here.outbound().feed().view())));
            return session == null
                    ? CompletableFuture.completedFuture(status.apply(false))
                    : onLoop(session, () -> status.apply(isResident(session)));
        });
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return purge(state -> granted(state, name));
    }

    @Override
    public boolean isHeld(String clientId) {
        return GrantedQueue.isHeld(feeds.routing().client(clientId));
    }

    @Override
    public CompletionStage<Void> release(String name) {
        return localSessions(state -> granted(state, name))
                .thenAccept(all -> all.forEach(session -> session.loop().execute(() -> {
                    Objects.requireNonNull(session.outbound().feed().granted()).release();
                    review(session, false);
                })));
    }

    @Override
    public CompletionStage<Long> purgeDisabled(String name, boolean isGrant) {
        return purge(state -> clientIds(state, name, isGrant));
    }

    @Override
    public CompletionStage<Feed.Queue> disabledQueue(String name, boolean isGrant) {
        CompletionStage<Feed.Queue> none = CompletableFuture.completedFuture(Feed.Queue.NONE);
        return localSessions(state -> clientIds(state, name, isGrant))
                .thenCompose(all -> all.stream()
                        .map(session -> onLoop(
                                session,
                                () -> isResident(session)
                                        ? session.outbound().feed().view()
                                        : Feed.Queue.NONE))
                        .reduce(none, (one, other) -> one.thenCombine(other, (a, b) -> NodeFeed.sum(List.of(a, b)))));
    }

    /** The sessions of a link, without those in another tenant than its grant's. */
    private List<String> granted(BrokerState state, String name) {
        Map<String, Grant> grants = services().registry().linkGrants();
        Grant grant = grants == null ? null : grants.get(name);
        return state.linkSessions(name).stream()
                .filter(clientId -> grant == null || grant.covers(clientId))
                .toList();
    }

    private List<String> clientIds(BrokerState state, String name, boolean isGrant) {
        String feed = LinkIds.PLUGIN + "/" + name;
        return isGrant ? granted(state, name) : List.of(InnerIds.feed(0, feed), InnerIds.feed(feeds.self(), feed));
    }

    private CompletionStage<Long> purge(Function<BrokerState, List<String>> clientIds) {
        CompletionStage<Long> none = CompletableFuture.completedFuture(0L);
        return localSessions(clientIds)
                .thenCompose(all -> all.stream()
                        .map(session -> onLoop(session, () -> purge(session)).thenCompose(committed -> committed))
                        .reduce(none, (one, other) -> one.thenCombine(other, Long::sum)));
    }

    private static CompletionStage<Long> purge(Session session) {
        if (!isResident(session)) {
            throw new IllegalStateException("the link's queue is moving between nodes; try again");
        }
        return session.outbound().feed().clear(0);
    }
}
