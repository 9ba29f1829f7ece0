package org.rmqtt.bridge.pulsar;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.PulsarKeys;

/** rmqtt-bridge-egress-pulsar: produces messages. */
@Component(
        name = "org.rmqtt.bridge.egress.pulsar",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + PulsarEgress.NAME + ")")
public final class PulsarEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-pulsar";

    /** Without bridges so far. */
    public PulsarEgress() {
        super(NAME, PulsarKeys.Egress.class);
    }

    @Override
    protected Link link(Site site) {
        return new PulsarOut(site);
    }
}
