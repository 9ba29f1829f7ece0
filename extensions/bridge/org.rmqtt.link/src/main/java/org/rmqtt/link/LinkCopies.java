package org.rmqtt.link;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    private boolean isConfigured;

    LinkCopies(RetainedState state, ScheduledExecutorService thread) {
        this.state = state;
        this.thread = thread;
    }

    /** The enabled links and grants. */
    synchronized void configure(List<Table> links, List<Table> grants) {
        List<String> topics = new ArrayList<>();
        links.forEach(link -> topicsOf(link).forEach(topics::add));
        for (Table grant : grants) {
            TopicMapping mapping = new TopicMapping(null, grant.text("prefix"));
            // a grant's tenant is known only once its site has connected
            topicsOf(grant).map(mapping::siteToLocal).filter(Objects::nonNull).forEach(topic -> {
                topics.add(topic);
                topics.add(Tenant.ROOT + "+/" + topic);
            });
        }
        state.rememberDeletions(new FilterSet(topics));
        Set<String> names = new HashSet<>();
        Stream.concat(links.stream(), grants.stream()).forEach(table -> {
            names.add(table.text("name"));
            lingerNanos.put(table.text("name"), table.duration("linger").toNanos());
        });
        if (lingerNanos.keySet().retainAll(names) || !isConfigured) {
            schedule(isConfigured ? REMOVAL_SECONDS : START_SECONDS);
        }
        isConfigured = true;
    }

    private static Stream<String> topicsOf(Table table) {
        return Stream.concat(table.texts("in").stream(), table.texts("out").stream());
    }

    private void schedule(long seconds) {
        var unused = thread.schedule(this::discardOrphans, seconds, TimeUnit.SECONDS);
    }

    private void discardOrphans() {
        try {
            if (state.isAvailable()) {
                discard(RetainedState.ALL, copy -> !lingerNanos.containsKey(nameOf(copy.link())));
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
