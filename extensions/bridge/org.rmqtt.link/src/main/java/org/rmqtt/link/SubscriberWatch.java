package org.rmqtt.link;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.tenant.Tenant;

/**
 * Feeds {@link SubscriberWaits} with the broker's subscriptions and nodes, and persists the filters. Confined to the plug-in's thread, except
 * for {@link #waits}, {@link #configure} and {@link #awaitWrites}.
 */
final class SubscriberWatch {

    private final BrokerRuntime runtime;
    private final Executor thread;
    private final BooleanSupplier isShuttingDown;
    private final FilterFile file;
    private final AbsentFilters filters;
    private final SubscriberWaits waits;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory(LinkIds.PLUGIN + "-filters", true));

    private RouteListener.@Nullable Registration routes;
    private Set<String> topics = Set.of();
    private List<Long> nodes = List.of();
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
    private boolean isDirty;
    private boolean isClosed;

    /** Blocks while it reads the last filters. Create it before the local filters are first updated. */
    SubscriberWatch(
            BrokerRuntime runtime, LocalFilters local, Executor thread, Path dataDir, BooleanSupplier isShuttingDown) {
        this.runtime = runtime;
        this.thread = thread;
        this.isShuttingDown = isShuttingDown;
        this.file = new FilterFile(dataDir, System.nanoTime());
        this.filters = new AbsentFilters(local, file.read(), System::nanoTime);
        this.waits = new SubscriberWaits(System::nanoTime, () -> thread.execute(this::updateWaits));
    }

    SubscriberWaits waits() {
        return waits;
    }

    void configure(List<Table> links, List<Table> grants) {
        Map<String, Duration> lingers = new HashMap<>();
        Set<String> in = new HashSet<>();
        for (Table link : links) {
            lingers.put(link.text("name"), link.duration("linger"));
            in.addAll(link.texts("in"));
        }
        for (Table grant : grants) {
            lingers.put(grant.text("name"), grant.duration("linger"));
            grant.texts("in").forEach(filter -> in.add(grant.text("prefix") + filter));
        }
        waits.configure(lingers);
        thread.execute(() -> watch(in));
    }

    private void watch(Set<String> in) {
        if (isClosed || (routes != null && in.equals(topics))) {
            return;
        }
        if (routes != null) {
            routes.close();
        }
        topics = in;
        filters.setRelevant(filter -> overlaps(filter, in));
        routes = runtime.watchRoutes(filters);
    }

    /** The tenant of a grant is not known before its site has connected. */
    private static boolean overlaps(String filter, Set<String> topics) {
        Tenant tenant = Tenant.of(filter);
        String local = tenant == null ? null : tenant.local(filter);
        return topics.stream()
                .anyMatch(topic -> Topics.common(filter, topic).isPresent()
                        || (local != null && Topics.common(local, topic).isPresent()));
    }

    private void updateWaits() {
        if (isShuttingDown.getAsBoolean()) {
            filters.nodeStopping();
        }
        waits.update(filters);
    }

    /** Call it several times a second. */
    void update() {
        runtime.cluster().thenAcceptAsync(this::onCluster, thread);
        updateWaits();
        isDirty |= filters.takeChange() || !written.getNow(true);
        if (isDirty && written.isDone() && file.mayWrite(filters.size(), System.nanoTime())) {
            write();
        }
    }

    private void onCluster(ClusterView view) {
        if (!view.nodes().containsAll(nodes)) {
            filters.nodeLost();
        }
        nodes = view.nodes();
    }

    private void write() {
        List<String> all = filters.toPersist();
        isDirty = false;
        written = CompletableFuture.supplyAsync(() -> file.write(all), writer);
    }

    void close() {
        isClosed = true;
        if (routes != null) {
            routes.close();
        }
        updateWaits();
        if (isDirty || filters.takeChange()) {
            write();
        }
        writer.shutdown();
    }

    /** After {@link #close}, returns whether the file is written within a time. */
    boolean awaitWrites(long seconds) throws InterruptedException {
        return writer.awaitTermination(seconds, TimeUnit.SECONDS);
    }
}
