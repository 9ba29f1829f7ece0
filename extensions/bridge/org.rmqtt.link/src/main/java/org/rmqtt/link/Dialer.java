package org.rmqtt.link;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.mqtt.ServerList;
import org.rmqtt.bridge.mqtt.SessionHandler;

/** The dialing side of a link: a control connection and a data connection, which open and fail together. */
final class Dialer implements Link {

    private record Control(ControlSession session, Link connection, InterestBarrier barrier) {}

    private final LinkContext context;
    private final Site site;
    private final List<String> out;
    private final DialerStage stages;
    private final DataSession session;
    private final ServerList servers;
    private final Link data;
    private final LoopAlarm loops;
    private volatile @Nullable Control control;
    private @Nullable Interest interest;
    private @Nullable SubscribeAhead ahead;

    /** Whether the filters have been sent for the messages until the next flush, which were all queued before the first of them. */
    private boolean isPrepared;

    Dialer(LinkContext context, Site site) {
        this.context = context;
        this.site = site;
        this.loops = new LoopAlarm(site::looped);
        this.out = BridgeSettings.topics(site.settings(), false);
        this.stages = DialerStages.of(context, site);
        this.session = new DataSession(context, site, stages);
        this.servers = new ServerList(site);
        this.data = SessionHandler.link(site, session, servers);
    }

    @Override
    public void open() throws Exception {
        String obstacle = context.obstacle().toCompletableFuture().get();
        if (!obstacle.isEmpty()) {
            throw new IOException(obstacle);
        }
        // first, so that no message goes to a server that has not granted the link
        InterestBarrier barrier = new InterestBarrier(
                index -> Objects.requireNonNull(control).session.request(index),
                System::nanoTime,
                site.timeout().toNanos());
        ControlSession announcements = new ControlSession(
                site.settings().text("name"),
                this::setServerInterest,
                index -> barrier.announced(index, site.filtersApplied()),
                session::counted,
                stages);
        Link connection = SessionHandler.link(site, announcements, servers);
        control = new Control(announcements, connection, barrier);
        connection.open();
        ControlSession.Greeting greeting =
                announcements.awaitGreeting(site.settings().duration("connect_timeout"));
        if (!site.isTest()) {
            Set<String> in = Interest.intersect(greeting.offered(), BridgeSettings.topics(site.settings(), true));
            Interest watched = context.filters().watch(session.clientId(), List.copyOf(in), site::wake);
            interest = watched;
            session.begin(greeting.subscribed(), barrier);
            stages.opening(announcements);
            data.open();
            stages.opened();
            isPrepared = false;
            ahead = new SubscribeAhead(
                    context.filters().cursor(List.copyOf(in)),
                    () -> refresh(watched),
                    session.subscriptions(),
                    site.timeout().toNanos());
        }
        servers.succeeded();
    }

    private @Nullable FilterSet refresh(Interest watched) throws InterruptedException, ExecutionException {
        context.thread()
                .submit(() -> context.filters().refresh(watched, System.nanoTime()))
                .get();
        return watched.filters();
    }

    private void setServerInterest(Set<String> announced) {
        FilterSet filters = new FilterSet(Interest.intersect(announced, out));
        session.setServerInterest(filters);
        // the feed restricts them itself, so that a wider out applies during an outage too
        site.setFilters(announced);
    }

    @Override
    public boolean send(Parcel parcel) throws Exception {
        isPrepared = isPrepared || Objects.requireNonNull(ahead).prepare(System.nanoTime());
        return isPrepared && data.send(parcel);
    }

    @Override
    public void flush() throws Exception {
        isPrepared = false;
        FilterSet filters = interest == null ? null : interest.filters();
        if (filters != null) {
            session.reconcile(filters);
        }
        stages.flush();
        data.flush();
    }

    @Override
    public String trouble() throws Exception {
        Control current = control;
        if (current != null) {
            current.session.checkHeartbeat();
            if (current.barrier.checkTimeout()) {
                site.complain("timeout: the server's new subscriptions have not taken effect here within "
                        + site.settings().text("timeout") + "; its messages go on, and responses to them may be lost");
            }
        }
        return data.trouble();
    }

    @Override
    public String describe(Throwable failure) {
        return servers.describe(failure);
    }

    @Override
    public String warning() {
        return Words.all(session.warning(), loops.warning());
    }

    @Override
    public boolean takeHeartbeat() {
        return session.takeHeartbeat();
    }

    @Override
    public boolean detectsTimeouts() {
        return data.detectsTimeouts();
    }

    @Override
    public boolean isolatesFailures() {
        return data.isolatesFailures();
    }

    @Override
    public void close() throws Exception {
        if (interest != null) {
            context.filters().unwatch(interest);
            interest = null;
        }
        try {
            data.close();
        } finally {
            servers.endAttempt();
            session.end();
            Control ended = control;
            if (ended != null) {
                ended.connection.close();
                control = null;
            }
            stages.closed();
        }
    }
}
