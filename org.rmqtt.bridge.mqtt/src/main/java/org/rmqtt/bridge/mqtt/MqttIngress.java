package org.rmqtt.bridge.mqtt;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.Table;

/** rmqtt-bridge-ingress-mqtt: subscribes at another broker. */
@Component(
        name = "org.rmqtt.bridge.ingress.mqtt",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + MqttIngress.NAME + ")")
public final class MqttIngress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-ingress-mqtt";

    /** Without bridges so far. */
    public MqttIngress() {
        super(NAME);
    }

    @Override
    protected Link link(Site site) {
        return new MqttLink(site);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return OutRule.of(bridge, false).stream().map(OutRule::route).toList();
    }

    @Override
    protected boolean isShared(Table bridge) {
        return !bridge.has("client_id")
                && InRule.of(bridge, true).stream()
                        .allMatch(rule -> rule.filter().isShared());
    }
}
