package org.rmqtt.link;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.mqtt.SessionHandler;

/** The dialing side of a link: a control connection and a data connection, which open and fail together. */
final class Dialer implements Link {

    private record Control(ControlSession session, Link connection) {}

    private final LinkContext context;
    private final Site site;
    private final List<String> out;
    private final DialerStage stages;
    private final DataSession session;
    private final Link data;
    private @Nullable Control control;
    private @Nullable Interest interest;

    Dialer(LinkContext context, Site site) {
        this.context = context;
        this.site = site;
        this.out = BridgeSettings.topics(site.settings(), false);
        this.stages = DialerStages.of(context, site);
        this.session = new DataSession(context, site, stages);
        this.data = SessionHandler.link(site, session);
    }

    @Override
    public void open() throws Exception {
        String obstacle = context.obstacle().toCompletableFuture().get();
        if (!obstacle.isEmpty()) {
            throw new IOException(obstacle);
        }
        // first, so that no message goes to a server that has not granted the link
        ControlSession announcements =
                new ControlSession(site.settings().text("name"), this::setServerInterest, session::counted, stages);
        Link connection = SessionHandler.link(site, announcements);
        control = new Control(announcements, connection);
        connection.open();
        ControlSession.Greeting greeting =
                announcements.awaitGreeting(site.settings().duration("connect_timeout"));
        if (!site.isTest()) {
            Set<String> in = Interest.intersect(greeting.offered(), BridgeSettings.topics(site.settings(), true));
            interest = context.filters().watch(List.copyOf(in), site::wake);
            session.begin(greeting.subscribed());
            stages.opening(announcements);
            data.open();
        }
    }

    private void setServerInterest(Set<String> announced) {
        FilterSet filters = new FilterSet(Interest.intersect(announced, out));
        session.setServerInterest(filters);
        site.setFilters(filters.filters());
    }

    @Override
    public boolean send(Parcel parcel) throws Exception {
        return data.send(parcel);
    }

    @Override
    public void flush() throws Exception {
        FilterSet filters = interest == null ? null : interest.filters();
        if (filters != null) {
            session.reconcile(filters);
        }
        stages.flush();
        data.flush();
    }

    @Override
    public String trouble() throws Exception {
        if (control != null) {
            control.session.checkHeartbeat();
        }
        return data.trouble();
    }

    @Override
    public String warning() {
        return session.warning();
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
            session.end();
            if (control != null) {
                control.connection.close();
                control = null;
            }
            stages.closed();
        }
    }
}
