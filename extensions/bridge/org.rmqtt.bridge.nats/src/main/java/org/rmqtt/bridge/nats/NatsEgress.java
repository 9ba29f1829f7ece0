package org.rmqtt.bridge.nats;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-egress-nats: publishes to subjects. */
@Component(
        name = "org.rmqtt.bridge.egress.nats",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + NatsEgress.NAME + ")")
public final class NatsEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-nats";

    /** Without bridges so far. */
    public NatsEgress() {
        super(NAME, NatsKeys.Egress.class);
    }

    @Override
    protected Link link(Site site) {
        return new NatsOut(site);
    }
}
