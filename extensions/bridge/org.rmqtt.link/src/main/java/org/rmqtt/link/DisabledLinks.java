package org.rmqtt.link;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkQueues;

/** Lists the disabled links and grants among the bridges, so that their queues can be inspected and purged. Confined to the plug-in's thread. */
final class DisabledLinks {
    private static final String GRANTS = "grants";
    private static final List<String> LISTS = List.of("links", GRANTS);

    /** What a row shows of a table. */
    private record Entry(String name, String path, boolean isGrant) {}

    private record Registered(Control control, ServiceRegistration<BridgeControl> registration) {}

    private final LinkQueues queues;
    private final BundleContext bundle;
    private final Map<Entry, Registered> registered = new HashMap<>();

    DisabledLinks(LinkQueues queues, BundleContext bundle) {
        this.queues = queues;
        this.bundle = bundle;
    }

    /** An enabled table hides the disabled ones with its name. */
    void configure(Table settings) {
        Set<String> names = new HashSet<>(Set.of(""));
        LISTS.forEach(list -> LinkKeys.enabled(settings, list).forEach(table -> names.add(table.text("name"))));
        Set<Entry> wanted = new HashSet<>();
        for (String list : LISTS) {
            for (Table table : settings.tables(list)) {
                if (names.add(table.text("name"))) {
                    wanted.add(new Entry(table.text("name"), table.path(), list.equals(GRANTS)));
                }
            }
        }
        retain(wanted);
        wanted.forEach(entry -> registered.computeIfAbsent(entry, this::register));
    }

    private Registered register(Entry entry) {
        Control control = new Control(entry, queues);
        return new Registered(control, bundle.registerService(BridgeControl.class, control, null));
    }

    private void retain(Set<Entry> wanted) {
        registered.forEach((entry, each) -> {
            if (!wanted.contains(entry)) {
                each.registration.unregister();
            }
        });
        registered.keySet().retainAll(wanted);
    }

    /** Samples the queues. */
    CompletableFuture<Void> refresh() {
        return CompletableFuture.allOf(registered.values().stream()
                .map(each -> each.control.refresh().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    void close() {
        retain(Set.of());
    }

    /** Thread-safe. */
    private static final class Control implements BridgeControl {
        private static final String DISABLED = "the link is disabled; set enable = true first";

        private final Entry entry;
        private final LinkQueues queues;
        private volatile Feed.Queue queue = Feed.Queue.NONE;

        Control(Entry entry, LinkQueues queues) {
            this.entry = entry;
            this.queues = queues;
        }

        CompletionStage<Void> refresh() {
            return queues.disabledQueue(entry.name, entry.isGrant).thenAccept(sampled -> queue = sampled);
        }

        @Override
        public View view() {
            Feed.Queue sampled = queue;
            return new View(
                    LinkIds.PLUGIN,
                    entry.name,
                    entry.path + "paused",
                    "",
                    State.DISABLED,
                    "",
                    0,
                    Map.of("dropped", sampled.dropped()),
                    AcceptedLink.gauges(sampled));
        }

        @Override
        public String withoutDeadLetters() {
            return DISABLED;
        }

        @Override
        public CompletionStage<Long> dropQueue() {
            return queues.purgeDisabled(entry.name, entry.isGrant)
                    .thenCompose(count -> refresh().thenApply(done -> count));
        }

        @Override
        public CompletionStage<Void> test() {
            return CompletableFuture.failedFuture(new IllegalStateException(DISABLED));
        }
    }
}
