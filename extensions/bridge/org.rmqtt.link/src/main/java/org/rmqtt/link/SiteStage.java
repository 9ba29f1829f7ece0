package org.rmqtt.link;

import java.time.Duration;
import java.util.List;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.Site;

/** Identifies the dialing side, and tells {@link SubscriberWaits} of its connections. */
final class SiteStage implements DialerStage {

    private final LinkContext context;
    private final Site site;

    SiteStage(LinkContext context, Site site) {
        this.context = context;
        this.site = site;
    }

    @Override
    public List<UserProperty> connectProperties() {
        ClusterView cluster = context.runtime().cluster().toCompletableFuture().join();
        Duration retry = site.settings().duration("reconnect_interval");
        return List.of(new UserProperty(
                SiteIdentity.PROPERTY,
                context.history().identity(cluster, retry).text()));
    }

    @Override
    public void opening(Server server) {
        context.waits().connected(site.settings().text("name"));
    }
}
