package org.rmqtt.bridge.mqtt;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.RetryRouter;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-ingress-mqtt: subscribes at another broker. */
@Component(
        name = "org.rmqtt.bridge.ingress.mqtt",
        service = {Readiness.class, PluginFigures.class, BrokerListener.class},
        property = BrokerListener.TYPES + "=ClientConnected",
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + MqttIngress.NAME + ")")
public final class MqttIngress extends BridgePlugin implements BrokerListener {
    static final String NAME = "rmqtt-bridge-ingress-mqtt";

    /** Whether an ingress bridge of another broker has connected to this node. */
    private volatile boolean isFetchedFrom;

    /** Without bridges so far. */
    public MqttIngress() {
        super(NAME, MqttKeys.Ingress.class);
    }

    @Override
    protected Link link(Site site) {
        return new MqttLink(site, () -> isFetchedFrom);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return OutRule.of(bridge, false).stream().map(OutRule::route).toList();
    }

    @Override
    protected RetryRouter retryRouter(Table bridge) {
        return new InRuleRouter(bridge, true);
    }

    @Override
    protected boolean storesState(Table bridge) {
        return MqttLink.receivesQos2(bridge, true);
    }

    @Override
    protected boolean isShared(Table bridge) {
        return !bridge.has("client_id")
                && InRule.of(bridge, true).stream()
                        .allMatch(rule -> rule.filter().isShared());
    }

    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.ClientConnected connected
                && connected.client().clientId().contains(":ingress:")) {
            isFetchedFrom = true;
        }
    }
}
