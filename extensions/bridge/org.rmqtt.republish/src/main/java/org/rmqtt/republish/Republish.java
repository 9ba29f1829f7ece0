package org.rmqtt.republish;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.Placeholders;

/** {@code rmqtt-republish}: an egress bridge to this broker. */
@Component(
        name = "org.rmqtt.republish",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Republish extends BridgePlugin {
    static final String NAME = "rmqtt-republish";

    /** Has no bridges until it is configured. */
    public Republish() {
        super(NAME, RepublishKeys.Config.class);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return bridge.tables("entries").stream()
                .map(entry -> Route.of(entry, false))
                .toList();
    }

    @Override
    protected Link link(Site site) {
        return new LocalLink(
                site,
                site.settings().tables("entries").stream().map(Target::new).toList());
    }

    @Override
    protected String describe(Table bridge, Parcel parcel) {
        return new Target(bridge.tables("entries").get(parcel.route())).topic(parcel) + " "
                + super.describe(bridge, parcel);
    }

    /** The QoS and the RETAIN flag are null for those of the message. */
    private record Target(Placeholders template, boolean isReserved, Integer qos, Boolean retain) {
        Target(Table entry) {
            this(
                    new Placeholders(entry.text("remote.topic")),
                    entry.text("remote.topic").matches("\\$(?!\\{).*"),
                    entry.number("remote.qos"),
                    entry.flag("remote.retain"));
        }

        /** A client id or a topic level must not lead into {@code $SYS} or to a tenant. */
        String topic(Parcel parcel) {
            String topic = template.fill(parcel::value);
            if (!Topics.isValidName(topic) || Topics.hasControl(topic) || (topic.startsWith("$") && !isReserved)) {
                throw new IllegalArgumentException("remote.topic yields an invalid or reserved topic: " + topic);
            }
            return topic;
        }
    }

    private record LocalLink(Site site, List<Target> targets) implements Link {
        @Override
        public void open() {}

        @Override
        public boolean send(Parcel parcel) throws InterruptedException, ExecutionException {
            Target target = targets.get(parcel.route());
            site.inlet()
                    .republish(
                            parcel,
                            target.topic(parcel),
                            target.qos == null ? parcel.message().qos() : QoS.of(target.qos),
                            Objects.requireNonNullElse(
                                    target.retain, parcel.message().retain()));
            site.inlet().awaitRoom();
            return true;
        }

        @Override
        public void close() {}
    }
}
