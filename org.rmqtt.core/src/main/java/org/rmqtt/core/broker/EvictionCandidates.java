package org.rmqtt.core.broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.EvictionPlan;
import org.rmqtt.core.limits.space.EvictionPlan.Candidate;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionSpace;
import org.rmqtt.core.session.SessionViews;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InboxPlace;

/** Measures the sessions in one store for one round of {@link SessionEviction}. Local sessions are read on their loops. */
final class EvictionCandidates {
    private final Broker broker;
    private final Store store;
    private final StoreUsage usage;
    private final Predicate<ClientRecord> isEligible;

    /** The sizes of the local sessions that are not empty. */
    private final Map<String, Long> sizes = new ConcurrentHashMap<>();

    EvictionCandidates(Broker broker, Store store, StoreUsage usage, Predicate<ClientRecord> isEligible) {
        this.broker = broker;
        this.store = store;
        this.usage = usage;
        this.isEligible = isEligible;
    }

    /** Completes with the sessions to evict. */
    CompletableFuture<List<Candidate>> select(Executor thread) {
        return SessionViews.forEach(broker.registry().all(), this::measure).thenApplyAsync(done -> plan(), thread);
    }

    private void measure(Session session) {
        long bytes = store == Store.JOURNAL
                ? SessionSpace.journalBytes(session)
                : SessionSpace.stateBytes(session) + SessionSpace.indexBytes(session);
        if (bytes > 0) {
            sizes.put(session.clientId(), bytes);
        }
    }

    private List<Candidate> plan() {
        Map<Long, Integer> replicas =
                store == Store.JOURNAL ? broker.cluster().replicas().recordCounts() : Map.of();
        long records = replicas.values().stream().mapToLong(Integer::longValue).sum();
        long localBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        long recordBytes = Math.max(1, (usage.used() - localBytes) / Math.max(1, records));
        return EvictionPlan.of(
                usage,
                hasOtherLargeOwner() || hasOtherLargeReplica(replicas, recordBytes),
                () -> clients().filter(isEligible).map(client -> candidate(client, replicas, recordBytes)));
    }

    private Stream<ClientRecord> clients() {
        RoutingTable routing = broker.routing();
        return routing.clients().stream().flatMap(clientId -> Stream.ofNullable(routing.client(clientId)));
    }

    private Candidate candidate(ClientRecord client, Map<Long, Integer> replicas, long recordBytes) {
        String clientId = client.clientId();
        InboxPlace place = client.inbox();
        if (place == null || broker.registry().get(clientId) != null) {
            return new Candidate(clientId, client.timeMillis(), sizes.getOrDefault(clientId, 0L), false);
        }
        return store == Store.JOURNAL
                ? new Candidate(clientId, client.timeMillis(), replicas.getOrDefault(place.id(), 0) * recordBytes, true)
                : new Candidate(clientId, client.timeMillis(), broker.routing().weightOf(client), false);
    }

    /** The marker of a full queue reveals one with few but large records. */
    private boolean hasOtherLargeReplica(Map<Long, Integer> replicas, long recordBytes) {
        return !replicas.isEmpty()
                && clients().filter(isEligible.negate()).anyMatch(client -> {
                    InboxPlace place = client.inbox();
                    int records = place == null ? 0 : replicas.getOrDefault(place.id(), 0);
                    return usage.isLarge(records * recordBytes)
                            || (records > 0 && broker.routing().full().contains(client.clientId()));
                });
    }

    /** A large session that cannot be evicted, or a large publisher of retained or delayed messages. */
    private boolean hasOtherLargeOwner() {
        return broker.space()
                        .shares(store)
                        .anyMatch(share -> share.isLarge() && share.owner().data() != SpaceOwner.Data.SESSIONS)
                || sizes.entrySet().stream()
                        .filter(size -> usage.isLarge(size.getValue()))
                        .flatMap(size -> Stream.ofNullable(broker.routing().client(size.getKey())))
                        .anyMatch(isEligible.negate());
    }
}
