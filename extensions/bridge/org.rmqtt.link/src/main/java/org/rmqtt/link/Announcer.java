package org.rmqtt.link;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.time.BrokerTime;

/** Announces this side's interest on one control connection. Confined to the plug-in's thread. */
final class Announcer {

    private final LinkContext context;
    private final String controlId;
    private final String sessionId;
    private final @Nullable Tenant tenant;
    private TopicMapping mapping = TopicMapping.IDENTITY;
    private final Announcement out = new Announcement(this::send);
    private final RetainedCopies copies;
    private @Nullable Interest interest;

    /** Null before the first commit, and after the end. */
    private volatile @Nullable FilterSet announced;

    /** The filters that were withdrawn since the last check, and those withdrawn before it that the other side has not acknowledged. */
    private final Set<String> justRemoved = new HashSet<>();

    private final Set<String> removed = new HashSet<>();
    private long checks;
    private boolean isClosed;

    /** The client ids are mounted. */
    Announcer(LinkContext context, String controlId, String sessionId) {
        this.context = context;
        this.controlId = controlId;
        this.sessionId = sessionId;
        this.tenant = Tenant.of(controlId);
        this.copies = new RetainedCopies(context, sessionId, () -> announced);
    }

    void start(Table grant) {
        context.obstacle()
                .thenAcceptBothAsync(
                        context.runtime().subscriptions(sessionId),
                        (obstacle, subscriptions) -> {
                            if (!obstacle.isEmpty()) {
                                close(obstacle);
                            } else if (!isClosed) {
                                begin(grant, subscriptions);
                            }
                        },
                        context.thread());
    }

    private void begin(Table grant, List<RouteView> subscriptions) {
        mapping = new TopicMapping(tenant, grant.text("prefix"));
        out.add(Announcement.FEATURES, List.of(Features.LIST));
        out.add(Announcement.OFFERED, grant.texts("out"));
        out.add(Announcement.SUBSCRIBED, toSite(subscriptions.stream().map(RouteView::text)));
        List<String> topics = incoming(grant, mapping);
        // copies that an earlier connection has left
        justRemoved.addAll(topics);
        interest = context.filters().watch(controlId, topics, this::announce);
    }

    /** The mounted filters of a grant's {@code in}. */
    static List<String> incoming(Table grant, TopicMapping mapping) {
        return grant.texts("in").stream()
                .map(mapping::siteToMounted)
                .filter(Objects::nonNull)
                .toList();
    }

    @SuppressWarnings("ReferenceEquality")
    private void announce() {
        Interest current = Objects.requireNonNull(interest);
        FilterSet next = Objects.requireNonNull(current.filters());
        if (next != announced) {
            addChanges(next);
        }
        out.add(Announcement.INDEX, List.of(Long.toString(current.index())));
        out.add(Announcement.COMMIT, List.of(""));
        out.flush();
    }

    private void addChanges(FilterSet next) {
        Set<String> before =
                Objects.requireNonNullElse(announced, FilterSet.EMPTY).filters();
        List<String> gone = before.stream()
                .filter(filter -> !next.filters().contains(filter))
                .toList();
        announced = next;
        justRemoved.addAll(gone);
        out.add(Announcement.ADDED, toSite(next.filters().stream().filter(filter -> !before.contains(filter))));
        out.add(Announcement.REMOVED, toSite(gone.stream()));
    }

    private String mount(String topic) {
        return tenant == null
                ? topic
                : Objects.requireNonNull(tenant.mount(topic), "the filter is too long for a tenant");
    }

    private Collection<String> toSite(Stream<String> filters) {
        return filters.map(mapping::mountedToSite).filter(Objects::nonNull).toList();
    }

    private void send(byte[] payload) {

        Origin origin = new Origin(Origin.Kind.SYSTEM, context.runtime().nodeId(), LinkIds.PLUGIN, null, null);
        context.runtime()
                .send(
                        controlId,
                        new Message(
                                mount(Announcement.TOPIC),
                                payload,
                                QoS.AT_LEAST_ONCE,
                                false,
                                MessageProperties.NONE,
                                origin,
                                BrokerTime.millis()));
    }

    /** Call it once a second. */
    void check() {
        context.runtime().client(controlId).thenAcceptAsync(this::check, context.thread());
    }

    private void check(Optional<ClientView> client) {
        if (client.filter(ClientView::connected).isEmpty()) {
            close("the control connection has ended");
        } else if (announced != null) {
            // until the other side has removed a filter, it would not send the retained messages again if the filter
            // returned
            if (client.get().queueMessages() + client.get().inflightMessages() == 0) {
                copies.sweep(removed);
                removed.clear();
            }
            removed.addAll(justRemoved);
            justRemoved.clear();
            if (++checks % Announcement.HEARTBEAT_SECONDS == 0) {
                countSubscriptions().thenAcceptAsync(this::heartbeat, context.thread());
            }
        }
    }

    /** A session of this node knows its count, which saves a copy of its subscriptions. */
    private CompletionStage<Integer> countSubscriptions() {
        return context.runtime()
                .client(sessionId)
                .thenCompose(session -> session.isPresent()
                        ? CompletableFuture.completedFuture(session.get().subscriptions())
                        : context.runtime().subscriptions(sessionId).thenApply(List::size));
    }

    private void heartbeat(int subscriptions) {
        out.add(Announcement.COUNT, List.of(Integer.toString(subscriptions)));
        out.flush();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Tells the other side to end the link. Both sides keep the last interest. */
    void close(String reason) {
        if (!isClosed) {
            isClosed = true;
            announced = null;
            if (interest != null) {
                context.filters().unwatch(interest);
            }
            out.add(Announcement.ERROR, List.of(reason));
            out.flush();
        }
    }
}
