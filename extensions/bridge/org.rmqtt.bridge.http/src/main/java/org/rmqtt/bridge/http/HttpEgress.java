package org.rmqtt.bridge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.rmqtt.expression.Values;

/** {@code rmqtt-bridge-egress-http}: posts messages as JSON arrays. */
@Component(
        name = "org.rmqtt.bridge.egress.http",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + HttpEgress.NAME + ")")
public final class HttpEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-http";

    /** Has no bridges until it is configured. */
    public HttpEgress() {
        super(NAME, HttpKeys.Http.class);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return Route.mapped(bridge);
    }

    @Override
    protected Link link(Site site) {
        Table bridge = site.settings();
        return new PostLink(
                site,
                new PostLink.Format(
                        bridge.text("url"),
                        "Bearer",
                        "application/json",
                        bridge.number("batch_size"),
                        parcel -> describe(bridge, parcel),
                        Collectors.joining(",", "[", "]"),
                        false));
    }

    @Override
    protected String describe(Table bridge, Parcel parcel) {
        return parcel.rows().stream()
                .map(row ->
                        row.isEmpty() ? new String(parcel.envelope(), UTF_8) : Values.json(row.get("remote.payload")))
                .collect(Collectors.joining(","));
    }
}
