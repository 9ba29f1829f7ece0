package org.rmqtt.link;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The accepting side of one link, whose queue is the session of the other side. Confined to the plug-in's thread, except for the interface. */
final class AcceptedLink implements BridgeControl {

    private static final Logger LOG = LoggerFactory.getLogger(AcceptedLink.class);

    /** Besides the current control connection there may be a test, and some whose end has not been noticed. */
    private static final int MAX_ANNOUNCERS = 4;

    private final LinkContext context;
    private final Deque<Announcer> announcers = new ArrayDeque<>();
    private volatile Table grant;

    /** Mounted, once it is known to have a tenant. */
    private volatile String sessionId;

    // guarded by this
    private State state = State.STANDBY;
    private String server = "";
    private String lastError = "";
    private long lastErrorMillis;
    private long backlog;
    private long dropped;
    private long drainedMillis = System.currentTimeMillis();

    AcceptedLink(LinkContext context, Table grant) {
        this.context = context;
        this.grant = grant;
        this.sessionId = LinkIds.PREFIX + grant.text("name");
    }

    void change(Table next) {
        if (!next.equalsBut(grant, Set.of())) {
            close(next.flag("paused") ? Grants.PAUSED : "its grant has changed");
        }
        grant = next;
    }

    void locate(String mountedSessionId) {
        sessionId = mountedSessionId;
    }

    /** A control connection has been accepted. */
    void announceTo(String controlId) {
        sessionId = controlId.substring(0, controlId.lastIndexOf('/'));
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
        context.runtime()
                .client(sessionId)
                .thenAcceptBothAsync(context.runtime().owner(sessionId), this::sample, context.thread());
        context.runtime().drops(sessionId).thenAccept(this::sampleDrops);
    }

    private synchronized void sample(Optional<ClientView> session, long owner) {
        State before = state;
        long now = System.currentTimeMillis();
        backlog = session.map(view -> (long) view.queueMessages() + view.inflightMessages())
                .orElse(0L);
        drainedMillis = session.filter(view -> view.queueMessages() > 0).isPresent() ? drainedMillis : now;
        server = session.map(view -> view.client().connection().remoteText()).orElse("");
        if (grant.flag("paused")) {
            state = session.isEmpty() && owner != 0 ? State.STANDBY : State.PAUSED;
        } else if (session.isEmpty()) {
            state = owner == 0 ? State.CONNECTING : State.STANDBY;
        } else {
            state = session.get().connected() ? State.CONNECTED : State.DOWN;
        }
        if (state == State.DOWN && before != State.DOWN) {
            lastError = "the other side is not connected: "
                    + Objects.requireNonNullElse(
                            session.orElseThrow().disconnectedReason(), "this node has restarted or taken over");
            lastErrorMillis = now;
            LOG.warn("Link {} is down, and its messages are queued: {}", grant.text("name"), lastError);
        } else if (state == State.CONNECTED && before != State.CONNECTED) {
            LOG.info("Link {} from {} is connected", grant.text("name"), server);
        }
    }

    private synchronized void sampleDrops(Optional<DropView> drops) {
        dropped = Math.max(dropped, drops.map(DropView::total).orElse(0L));
    }

    /** Whether no node has been found to have its session. */
    synchronized boolean isMissing() {
        return state == State.CONNECTING;
    }

    void close(String reason) {
        announcers.forEach(announcer -> announcer.close(reason));
        announcers.clear();
    }

    @Override
    public synchronized View view() {
        return new View(
                LinkIds.PLUGIN,
                grant.text("name"),
                grant.path() + "paused",
                server,
                state,
                lastError,
                lastErrorMillis,
                Map.of("dropped", dropped),
                Map.of(
                        "queue_messages",
                        backlog,
                        "queue_age_seconds",
                        backlog == 0 ? 0 : Math.max(0, System.currentTimeMillis() - drainedMillis) / 1000));
    }

    /** Ends the session. The other side subscribes again when it reconnects. */
    @Override
    public synchronized CompletionStage<Long> dropQueue() {
        long count = backlog;
        return count == 0
                ? CompletableFuture.completedFuture(0L)
                : context.runtime().kick(sessionId).thenApply(existed -> count);
    }

    @Override
    public synchronized CompletionStage<Void> test() {
        return state == State.CONNECTED || state == State.STANDBY
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(
                        new IllegalStateException("the other side is not connected; test the link there"));
    }
}
