package org.rmqtt.core.broker;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.broker.SpaceView.Share;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.limits.space.SpaceGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the last tenth of each store for small owners. It reads the usage of a store for each decision, and the large owners from the last
 * {@link SpaceCensus}. Queues are checked by {@code SessionSpace} instead. Thread-safe.
 */
final class SpaceMonitor implements SpaceGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceMonitor.class);

    /** Early enough that the owners are known when the reserve begins. */
    private static final int CENSUS_PERCENT = 70;

    /** A store is counted again when it has grown by this part of its limit. */
    private static final int GROWTH_PARTS = 40;

    /** A nearly full store is also counted after a pause of so many times the duration of a census. */
    private static final int PAUSE_FACTOR = 30;

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Broker broker;
    private volatile Map<Store, SpaceView> counted = Map.of();
    private volatile long nextNanos;
    private volatile boolean areOwnersWanted;
    private final AtomicLong censuses = new AtomicLong();
    private final AtomicReference<CompletableFuture<List<SpaceView>>> census =
            new AtomicReference<>(CompletableFuture.completedFuture(List.of()));

    SpaceMonitor(Broker broker) {
        this.broker = broker;
        this.nextNanos = broker.env().nanoTime();
    }

    StoreUsage usage(Store store) {
        return switch (store) {
            case JOURNAL -> broker.nodeDelivery().journal().usage();
            case STATE -> broker.memory().state().fill();
            case RETAINED -> broker.retained().indexUsage();
            case DELAYED -> broker.delayed().usage();
            case WILLS -> broker.memory().willUsage();
        };
    }

    @Override
    public boolean refuses(Store store, Supplier<Owners> owners) {
        StoreUsage usage = usage(store);
        countIfGrown(store, usage);
        if (!usage.isInReserve() && !(store == Store.JOURNAL && isAnyPeerInReserve())) {
            return false;
        }
        Owners asking = owners.get();
        return shares(store).anyMatch(share -> share.isLarge() && asking.contains(share.owner()));
    }

    /** Every node stores the retained messages. */
    private boolean isAnyPeerInReserve() {
        ClusterCapacity nodes = broker.nodeDelivery().journal().clusterCapacity();
        return !nodes.isAvailable() && nodes.nodes().keySet().stream().anyMatch(nodes::isPeerInReserve);
    }

    @Override
    public @Nullable String largeQueue() {
        return shares(Store.JOURNAL)
                .filter(share -> share.isLarge() && share.owner().data() == SpaceOwner.Data.SESSIONS)
                .map(share -> share.owner().name())
                .findFirst()
                .orElse(null);
    }

    /** The largest owners at the last census, the largest first. */
    Stream<Share> shares(Store store) {
        return Stream.ofNullable(counted.get(store)).flatMap(view -> view.owners().stream());
    }

    private void countIfGrown(Store store, StoreUsage usage) {
        if (usage.isAbove(CENSUS_PERCENT)) {
            SpaceView last = counted.get(store);
            if (last == null || usage.used() - last.used() > usage.limit() / GROWTH_PARTS) {
                startCensus();
            }
        }
    }

    /** Once a second. */
    void tick() {
        if (broker.journal().isRecovering()) {
            return;
        }
        boolean isDue = areOwnersWanted || isAnyPeerInReserve();
        for (Store store : Store.values()) {
            StoreUsage usage = usage(store);
            countIfGrown(store, usage);
            isDue |= usage.isNearReserve();
            SpaceView last = counted.get(store);
            // a store that was drained may be filled by another owner next
            isDue |= last != null
                    && !usage.isAbove(CENSUS_PERCENT)
                    && new StoreUsage(last.used(), last.limit()).isAbove(CENSUS_PERCENT);
        }
        if (isDue && broker.env().nanoTime() - nextNanos >= 0) {
            startCensus();
        }
    }

    /** The result of the running census, or of a new one. */
    CompletionStage<List<SpaceView>> count() {
        startCensus();
        return Objects.requireNonNull(census.get()).copy();
    }

    private void startCensus() {
        CompletableFuture<List<SpaceView>> last = Objects.requireNonNull(census.get());
        CompletableFuture<List<SpaceView>> next = new CompletableFuture<>();
        if (!last.isDone() || !census.compareAndSet(last, next)) {
            return;
        }
        long start = broker.env().nanoTime();
        CompletionStage<List<SpaceView>> running = new SpaceCensus(broker, this::usage).start();
        running.whenComplete((views, failure) -> {
            long now = broker.env().nanoTime();
            nextNanos = now + Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - start)));
            if (failure == null) {
                counted = views.stream().collect(Collectors.toMap(SpaceView::store, view -> view));
                next.complete(views);
            } else {
                LOG.warn("Failed to count the largest owners", failure);
                next.completeExceptionally(failure);
            }
            censuses.incrementAndGet();
        });
    }

    /** How many censuses have ended. */
    long censuses() {
        return censuses.get();
    }

    /** Sets whether an alarm names the largest owners, so that they are counted although no store is nearly full. */
    void setOwnersWanted(boolean isWanted) {
        areOwnersWanted = isWanted;
    }
}
