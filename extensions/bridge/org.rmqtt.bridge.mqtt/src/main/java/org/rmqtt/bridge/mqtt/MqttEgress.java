package org.rmqtt.bridge.mqtt;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.RetryRouter;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Trail;

/** rmqtt-bridge-egress-mqtt: publishes at another broker, and turns away what that one bridges back. */
@Component(
        name = "org.rmqtt.bridge.egress.mqtt",
        service = {Readiness.class, PluginFigures.class, PublishInterceptor.class, BrokerListener.class},
        property = BrokerListener.TYPES + "=ClientConnected",
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + MqttEgress.NAME + ")")
public final class MqttEgress extends BridgePlugin implements PublishInterceptor, BrokerListener {
    static final String NAME = "rmqtt-bridge-egress-mqtt";

    /** Without bridges so far. */
    public MqttEgress() {
        super(NAME, MqttKeys.Egress.class);
    }

    @Override
    protected Link link(Site site) {
        return new MqttLink(site, () -> false);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return OutRule.of(bridge, true).stream().map(OutRule::route).toList();
    }

    @Override
    protected RetryRouter retryRouter(Table bridge) {
        return new InRuleRouter(bridge, false);
    }

    @Override
    protected boolean storesState(Table bridge) {
        return MqttLink.receivesQos2(bridge, false);
    }

    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.ClientConnected connected) {
            BridgeClients.connected(
                    connected.client().clientId(),
                    connected.client().connection().remoteText());
        }
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        return Trail.isEcho(message) && !client.connection().isInner()
                ? Interception.refuse(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Trail.ECHO)
                : Interception.PROCEED;
    }
}
