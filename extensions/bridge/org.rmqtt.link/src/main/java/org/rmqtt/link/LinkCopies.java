package org.rmqtt.link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;
import org.rmqtt.api.tenant.Tenant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the configured links mean for the retained messages: whose deletions are remembered, and whose copies may stay. Thread-safe. */
final class LinkCopies {
    private static final Logger LOG = LoggerFactory.getLogger(LinkCopies.class);

    private static final int BATCH = 256;

    /** Messages that were in flight are stored by then. */
    private static final long REMOVAL_SECONDS = 2;

    /** After a start. The other nodes of a cluster may have a newer configuration. */
    private static final long START_SECONDS = 30;

    private final RetainedState state;
    private final ScheduledExecutorService thread;
    private final long startNanos = System.nanoTime();
    private final Map<String, Long> lingerNanos = new ConcurrentHashMap<>();

    /** The topics that each link may bring, by its name. */
    private volatile Map<String, FilterSet> incoming = Map.of();

    private boolean isConfigured;

    LinkCopies(RetainedState state, ScheduledExecutorService thread) {
        this.state = state;
        this.thread = thread;
    }

    /** The enabled links and grants. */
    synchronized void configure(List<Table> links, List<Table> grants) {
        List<String> topics = new ArrayList<>();
        Map<String, Set<String>> in = new HashMap<>();
        BiConsumer<Table, Function<String, List<String>>> add = (table, filtersOf) -> {
            topics.addAll(filtersOf.apply("in"));
            topics.addAll(filtersOf.apply("out"));
            in.computeIfAbsent(table.text("name"), name -> new HashSet<>()).addAll(filtersOf.apply("in"));
            lingerNanos.put(table.text("name"), table.duration("linger").toNanos());
        };
        links.forEach(link -> add.accept(link, link::texts));
        grants.forEach(grant -> add.accept(grant, key -> mounted(grant, key)));
        lingerNanos.keySet().retainAll(in.keySet());
        state.rememberDeletions(new FilterSet(topics));
        Map<String, FilterSet> before = incoming;
        incoming = in.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> new FilterSet(each.getValue())));
        if (!isConfigured
                || before.entrySet().stream()
                        .anyMatch(each -> !in.getOrDefault(each.getKey(), Set.of())
                                .containsAll(each.getValue().filters()))) {
            schedule(isConfigured ? REMOVAL_SECONDS : START_SECONDS);
        }
        isConfigured = true;
    }

    private static List<String> mounted(Table grant, String key) {
        Optional<String> tenant = ActiveGrant.tenantOf(grant);
        return grant.texts(key).stream()
                .map(new TopicMapping(null, grant.text("prefix"))::siteToLocal)
                .filter(Objects::nonNull)
                .flatMap(topic -> mounted(topic, tenant))
                .toList();
    }

    /** A grant that names no tenant can have any. */
    private static Stream<String> mounted(String topic, Optional<String> tenant) {
        return tenant.map(name -> Stream.ofNullable(name.isEmpty() ? topic : new Tenant(name).mount(topic)))
                .orElseGet(() -> Stream.of(topic, Tenant.ROOT + "+/" + topic));
    }

    private boolean isOrphan(Entry copy) {
        return !incoming.getOrDefault(nameOf(copy.link()), FilterSet.EMPTY).covers(copy.topic());
    }

    private void schedule(long seconds) {
        var unused = thread.schedule(this::discardOrphans, seconds, TimeUnit.SECONDS);
    }

    private void discardOrphans() {
        try {
            if (state.isAvailable()) {
                discard(RetainedState.ALL, this::isOrphan);
                return;
            }
        } catch (IllegalStateException e) {
            LOG.warn("Failed to delete the retained messages of removed links, retrying: {}", e.getMessage());
        }
        schedule(START_SECONDS);
    }

    private static String nameOf(String sessionId) {
        return sessionId.substring(sessionId.lastIndexOf(LinkIds.PREFIX) + LinkIds.PREFIX.length());
    }

    /** For how long a link's copies still wait for their subscribers to return after the start; not positive afterwards. */
    long lingerNanos(String sessionId) {
        return lingerNanos.getOrDefault(nameOf(sessionId), 0L) - (System.nanoTime() - startNanos);
    }

    /** Discards the copies and the deletions from links that a filter matches and a test accepts. Blocks. */
    void discard(String filter, Predicate<Entry> isObsolete) {
        List<Entry> batch = new ArrayList<>();
        Consumer<Entry> collector = entry -> {
            if (!entry.link().isEmpty() && isObsolete.test(entry) && batch.add(entry) && batch.size() == BATCH) {
                state.discard(List.copyOf(batch));
                batch.clear();
            }
        };
        state.list(filter, collector);
        state.listDeletions(filter, collector);
        if (!batch.isEmpty()) {
            state.discard(batch);
        }
    }
}
