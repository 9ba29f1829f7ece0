package org.rmqtt.bridge.nats;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-ingress-nats: subscribes to subjects, or reads durable consumers. */
@Component(
        name = "org.rmqtt.bridge.ingress.nats",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + NatsIngress.NAME + ")")
public final class NatsIngress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-ingress-nats";

    /** Without bridges so far. */
    public NatsIngress() {
        super(NAME, NatsKeys.Ingress.class);
    }

    @Override
    protected Link link(Site site) {
        return new NatsIn(site);
    }

    @Override
    protected boolean isShared(Table bridge) {
        return bridge.tables("entries").stream().allMatch(entry -> entry.has("remote.group"));
    }
}
