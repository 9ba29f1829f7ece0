package org.rmqtt.link;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Words;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The accepting side of one link, whose queue is the session of the other side. Confined to the plug-in's thread, except for the interface. */
final class AcceptedLink implements BridgeControl {

    private static final Logger LOG = LoggerFactory.getLogger(AcceptedLink.class);

    /** Besides the current control connection there may be a test, and some whose end has not been noticed. */
    private static final int MAX_ANNOUNCERS = 4;

    private static final String NEVER_CONNECTED = "the other side has never connected, so nothing is queued for it";

    /** The reason of a session that was not connected to this process. */
    private static final String RESTORED = "unknown";

    private final LinkContext context;
    private final LinkTraffic traffic;
    private final RefusedFilters refused;
    private final RefusedConnects refusedConnects;
    private final Deque<Announcer> announcers = new ArrayDeque<>();
    private volatile Table grant;
    private volatile String standbyWarning = "";

    // guarded by this
    private State state = State.STANDBY;
    private String server = "";
    private String lastError = "";
    private long lastErrorMillis;
    private Feed.Queue queue = Feed.Queue.NONE;
    private long dropped;

    AcceptedLink(
            LinkContext context,
            Table grant,
            LinkTraffic traffic,
            RefusedFilters refused,
            RefusedConnects refusedConnects) {
        this.refused = refused;
        this.refusedConnects = refusedConnects;
        this.context = context;
        this.traffic = traffic;
        this.grant = grant;
    }

    void change(Table next) {
        if (!next.equalsBut(grant, Set.of())) {
            close(next.flag("paused") ? Grants.PAUSED : "its grant has changed");
        }
        grant = next;
    }

    /** A control connection has been accepted. */
    void announceTo(String controlId) {
        String sessionId = controlId.substring(0, controlId.lastIndexOf('/'));
        if (announcers.size() == MAX_ANNOUNCERS) {
            announcers.remove().close("another connection has the same link name");
        }
        Announcer announcer = new Announcer(context, controlId, sessionId);
        announcers.add(announcer);
        announcer.start(grant);
    }

    /** Call it once a second. */
    void check() {
        announcers.removeIf(Announcer::isClosed);
        announcers.forEach(Announcer::check);
        var unused = refresh();
    }

    private CompletionStage<Void> refresh() {
        return context.runtime().linkQueues().status(grant.text("name")).thenCompose(status -> {
            CompletionStage<Optional<ClientView>> session = status.filter(
                            each -> each.queue().isPresent())
                    .map(each -> context.runtime().client(each.clientId()))
                    .orElse(CompletableFuture.completedFuture(Optional.empty()));
            return session.thenAccept(view -> sample(status, view));
        });
    }

    private synchronized void sample(Optional<LinkQueues.Status> status, Optional<ClientView> session) {
        State before = state;
        long now = BrokerTime.millis();
        Feed.Queue next = status.flatMap(LinkQueues.Status::queue).orElse(Feed.Queue.NONE);
        // the count of a queue begins anew when it returns to this node
        dropped += Math.max(0, next.dropped() - queue.dropped());
        queue = next;
        server = session.map(view -> view.client().connection().remoteText()).orElse("");
        if (status.isPresent() && session.isEmpty()) {
            state = State.STANDBY;
        } else if (grant.flag("paused")) {
            state = State.PAUSED;
        } else if (session.isEmpty()) {
            state = State.CONNECTING;
        } else {
            state = session.get().connected() ? State.CONNECTED : State.DOWN;
        }
        String name = grant.text("name");
        if (grant.flag("paused")
                || status.filter(LinkQueues.Status::isConnected).isPresent()) {
            refusedConnects.forget(name);
        }
        String refusal = refusedConnects.last(name);
        // the node that a site dials need not be the one that has its queue
        standbyWarning = state == State.STANDBY && !refusal.isEmpty() ? "is down: " + refusal : "";
        if (status.isEmpty()) {
            setError(refusal.isEmpty() ? NEVER_CONNECTED : NEVER_CONNECTED + "; " + refusal, now);
        } else if (state == State.DOWN) {
            setError(refusal.isEmpty() ? disconnection(session.orElseThrow()) : refusal, now);
        } else if (lastError.startsWith(NEVER_CONNECTED)) {
            setError("", 0);
        }
        if (state == State.DOWN && before != State.DOWN) {
            lastErrorMillis = now;
            LOG.warn("Link {} is down, and its messages are queued: {}", name, lastError);
        } else if (state == State.CONNECTED && before != State.CONNECTED) {
            LOG.info("Link {} from {} is connected", name, server);
        }
    }

    private void setError(String error, long millis) {
        if (!error.equals(lastError)) {
            lastError = error;
            lastErrorMillis = millis;
        }
    }

    private static String disconnection(ClientView session) {
        String reason = Objects.requireNonNullElse(session.disconnectedReason(), RESTORED);
        return "the other side is not connected: "
                + (reason.equals(RESTORED) ? "it has not connected since this node started or took over" : reason)
                + "; check the link at the site, which last connected from "
                + session.client().connection().remote().getHostString();
    }

    void close(String reason) {
        announcers.forEach(announcer -> announcer.close(reason));
        announcers.clear();
    }

    @Override
    public synchronized View view() {
        return context.waits()
                .withMetrics(new View(
                        LinkIds.PLUGIN,
                        grant.text("name"),
                        grant.path() + "paused",
                        server,
                        state,
                        lastError,
                        lastErrorMillis,
                        new TreeMap<>(
                                Map.of("sent", traffic.sent(), "received", traffic.received(), "dropped", dropped)),
                        gauges(queue)));
    }

    static Map<String, Long> gauges(Feed.Queue queue) {
        long ageMillis = queue.oldestMillis() == 0 ? 0 : BrokerTime.millis() - queue.oldestMillis();
        Map<String, Long> gauges = new LinkedHashMap<>();
        gauges.put("queue_messages", queue.messages());
        gauges.put("queue_bytes", queue.bytes());
        gauges.put("queue_age_seconds", Math.max(0, ageMillis) / 1000);
        gauges.put("dead_letters", 0L);
        return gauges;
    }

    @Override
    public String warning() {
        String name = grant.text("name");
        return Words.all(standbyWarning, context.names().warning(name), refused.warning(name));
    }

    @Override
    public String withoutDeadLetters() {
        return "the accepting side of a link has no dead letters and no failed message to skip; the dialing side"
                + " stores the messages that either side rejects";
    }

    @Override
    public CompletionStage<Long> dropQueue() {
        return context.runtime()
                .linkQueues()
                .purge(grant.text("name"))
                .thenCompose(count -> refresh().thenApply(done -> count));
    }

    @Override
    public synchronized CompletionStage<Void> test() {
        return switch (state) {
            case CONNECTED, STANDBY -> CompletableFuture.completedFuture(null);
            case DISABLED -> failure("the grant is disabled");
            case PAUSED -> failure("the link is paused; resume it first");
            case CONNECTING -> failure("the other side has never connected; test the link there");
            case DOWN -> failure("the other side is not connected; test the link there");
        };
    }

    private static CompletionStage<Void> failure(String reason) {
        return CompletableFuture.failedFuture(new IllegalStateException(reason));
    }
}
