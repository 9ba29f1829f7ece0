package org.rmqtt.bridge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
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

/** {@code rmqtt-bridge-egress-influxdb}: writes points through the v1 or v2 API. */
@Component(
        name = "org.rmqtt.bridge.egress.influxdb",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + InfluxEgress.NAME + ")")
public final class InfluxEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-influxdb";

    /** What InfluxDB recommends. */
    private static final int BATCH_SIZE = 5000;

    /** Has no bridges until it is configured. */
    public InfluxEgress() {
        super(NAME, HttpKeys.Influx.class);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return Route.mapped(bridge, "remote.tags", "remote.fields", "remote.time");
    }

    @Override
    protected Link link(Site site) {
        List<LineProtocol> entries = entries(site.settings());
        return new PostLink(
                site,
                new PostLink.Format(
                        url(site.settings()),
                        "Token",
                        "text/plain; charset=utf-8",
                        BATCH_SIZE,
                        parcel -> entries.get(parcel.route()).lines(parcel),
                        Collectors.joining("\n"),
                        true));
    }

    @Override
    protected String describe(Table bridge, Parcel parcel) {
        return entries(bridge).get(parcel.route()).lines(parcel);
    }

    private static List<LineProtocol> entries(Table bridge) {
        return bridge.tables("entries").stream().map(LineProtocol::new).toList();
    }

    private static String url(Table bridge) {
        return bridge.text("url").replaceFirst("/+$", "")
                + (bridge.has("bucket")
                        ? "/api/v2/write?precision=ns" + parameter(bridge, "org", "org")
                                + parameter(bridge, "bucket", "bucket")
                        : "/write?precision=n" + parameter(bridge, "database", "db")
                                + parameter(bridge, "retention_policy", "rp"));
    }

    private static String parameter(Table bridge, String key, String name) {
        return bridge.has(key) ? "&" + name + "=" + URLEncoder.encode(bridge.text(key), UTF_8) : "";
    }
}
