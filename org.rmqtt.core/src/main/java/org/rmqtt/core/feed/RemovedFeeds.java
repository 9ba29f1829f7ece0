package org.rmqtt.core.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.RemovedFeed;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.session.GrantedQueue;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.InnerIds;

/**
 * Lists and deletes the backlogs that this node owns of removed feeds and grants. Thread-safe.
 *
 * @param terminator ends the session with a client id
 */
public record RemovedFeeds(
        Feeds feeds,
        StateReader states,
        SessionRegistry registry,
        Function<String, CompletionStage<Boolean>> terminator) {
    private record Stored(String name, String clientId, boolean isRemoved) {}

    /** See {@code BrokerRuntime}. */
    public CompletionStage<List<RemovedFeed>> list() {
        return forEach(
                        Stored::isRemoved,
                        stored -> sample(stored)
                                .thenApply(queue -> queue.isPresent()
                                                && queue.get().messages() == 0
                                        ? Optional.<RemovedFeed>empty()
                                        : Optional.of(new RemovedFeed(stored.name, queue.orElse(Feed.Queue.NONE)))))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** See {@code BrokerRuntime}. */
    public CompletionStage<Long> delete(String name) {
        return forEach(
                        stored -> stored.name.equals(name),
                        stored -> sample(stored)
                                .thenCompose(queue -> terminator
                                        .apply(stored.clientId)
                                        .thenApply(existed ->
                                                queue.orElse(Feed.Queue.NONE).messages())))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
    }

    private <T> CompletionStage<List<T>> forEach(
            Predicate<Stored> wanted, Function<Stored, CompletionStage<T>> action) {
        return states.read(this::unopened).thenCompose(all -> {
            List<CompletableFuture<T>> results = all.stream()
                    .filter(wanted)
                    .map(stored -> action.apply(stored).toCompletableFuture())
                    .toList();
            return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done ->
                            results.stream().map(CompletableFuture::resultNow).toList());
        });
    }

    /** This node's queues of feeds that are not open here, and of grants that it knows to be removed. */
    private List<Stored> unopened(BrokerState state) {
        List<Stored> found = new ArrayList<>();
        for (String clientId : state.feeds()) {
            Seat.Seen seen = Seat.Seen.of(state, clientId);
            String name = InnerIds.nameOfFeed(clientId);
            if (seen.owner() == feeds.self() && !feeds.isOpen(name)) {
                found.add(new Stored(
                        name,
                        clientId,
                        seen.filters().isEmpty() && !seen.removalMarkers().isEmpty()));
            }
        }
        Map<String, LinkQueues.Grant> grants = registry.linkGrants();
        for (String clientId : state.linkSessions()) {
            if (grants != null
                    && GrantedQueue.grantOf(clientId, grants) == null
                    && state.client(clientId).owner().id() == feeds.self()) {
                found.add(new Stored(LinkIds.PLUGIN + "/" + LinkIds.nameOfSession(clientId), clientId, true));
            }
        }
        return found;
    }

    /** Empty while the queue is being recovered. */
    private CompletionStage<Optional<Feed.Queue>> sample(Stored stored) {
        Session session = registry.get(stored.clientId);
        return session == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.supplyAsync(
                        () -> session.isEnded() || session.residence().isRecovering()
                                ? Optional.empty()
                                : Optional.of(session.outbound().feed().view()),
                        session.loop());
    }
}
