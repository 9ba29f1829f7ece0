package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceOwner.Data;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.broker.SpaceView.Share;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.limits.space.OwnerTally;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.retain.RetainedOwners;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.LastConnects;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionSpace;
import org.rmqtt.core.session.SessionViews;
import org.rmqtt.state.ClientRecord;

/**
 * One count of the largest owners of all stores. Counting on demand spares each message and session the bookkeeping. Sessions are read on
 * their loops, and everything else on a thread that exists only meanwhile.
 */
final class SpaceCensus {
    private static final long READ_TIMEOUT_MILLIS = 2000;

    private final Broker broker;
    private final Map<Store, Count> counts = new EnumMap<>(Store.class);

    private record Count(StoreUsage usage, OwnerTally<SpaceOwner> tally) {}

    SpaceCensus(Broker broker, Function<Store, StoreUsage> usage) {
        this.broker = broker;
        for (Store store : Store.values()) {
            counts.put(store, new Count(usage.apply(store), new OwnerTally<>()));
        }
    }

    CompletableFuture<List<SpaceView>> start() {
        ExecutorService thread = broker.env().newExecutor("rmqtt-space", 1);
        return SessionViews.forEach(broker.registry().all(), this::addSession)
                .thenCompose(done -> broker.delayed().views())
                .thenComposeAsync(
                        delayed -> {
                            addDelayed(delayed);
                            addRemoteSessions();
                            RetainedOwners retained = broker.retained().owners();
                            return orNone(retained.inMemory(of(Store.RETAINED).usage()))
                                    .thenCombine(
                                            orNone(retained.inJournal(
                                                    of(Store.JOURNAL).usage())),
                                            (inMemory, inJournal) ->
                                                    views(Map.of(Store.RETAINED, inMemory, Store.JOURNAL, inJournal)));
                        },
                        thread)
                .whenComplete((views, failure) -> thread.shutdown());
    }

    private CompletableFuture<List<Share>> orNone(CompletableFuture<List<Share>> read) {
        return broker.env().withTimeout(read, List.of(), READ_TIMEOUT_MILLIS);
    }

    private Count of(Store store) {
        return Objects.requireNonNull(counts.get(store));
    }

    private void add(Store store, Owners owners, long bytes) {
        of(store).tally().add(owners.client(), owners.account(), bytes, 1);
    }

    private void addSession(Session session) {
        ClientRecord record = broker.routing().client(session.clientId());
        if (record == null || session.isEnded()) {
            return;
        }
        Owners owners = Owners.of(session.knownClient());
        add(Store.STATE, owners, SessionSpace.stateBytes(session));
        Will will = record.will();
        add(Store.WILLS, owners, will == null ? 0 : Weight.of(will));
        // a queue is filled by others, so it does not count for the account
        of(Store.STATE).tally().add(owners.client(), null, SessionSpace.indexBytes(session), 0);
        of(Store.JOURNAL)
                .tally()
                .add(owners.client(), null, SessionSpace.journalBytes(session), SessionSpace.storedMessages(session));
    }

    private void addRemoteSessions() {
        RoutingTable routing = broker.routing();
        for (String clientId : routing.clients()) {
            ClientRecord record = broker.registry().get(clientId) == null ? routing.client(clientId) : null;
            if (record != null) {
                add(Store.STATE, LastConnects.owners(record), routing.weightOf(record));
            }
        }
    }

    private void addDelayed(List<DelayedView> delayed) {
        for (DelayedView each : delayed) {
            Owners owners = Owners.of(Data.DELAYED, each.message().origin());
            add(Store.DELAYED, owners, DelayedMessages.weightOf(each.message()));
            add(Store.JOURNAL, owners, Weight.of(each.message()));
        }
    }

    private List<SpaceView> views(Map<Store, List<Share>> retained) {
        List<SpaceView> views = new ArrayList<>();
        counts.forEach((store, count) -> {
            Stream<Share> others = count.tally().largest(count.usage()).stream()
                    .map(total -> new Share(total.owner(), total.bytes(), total.count(), total.isLarge()));
            views.add(new SpaceView(
                    store,
                    count.usage().used(),
                    count.usage().limit(),
                    Stream.concat(others, retained.getOrDefault(store, List.of()).stream())
                            .sorted(Comparator.comparingLong(share -> -share.bytes()))
                            .toList()));
        });
        return List.copyOf(views);
    }
}
