package org.rmqtt.bridge.pulsar;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.PulsarKeys;

/** rmqtt-bridge-ingress-pulsar: consumes messages. */
@Component(
        name = "org.rmqtt.bridge.ingress.pulsar",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + PulsarIngress.NAME + ")")
public final class PulsarIngress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-ingress-pulsar";

    /** Without bridges so far. */
    public PulsarIngress() {
        super(NAME, PulsarKeys.Ingress.class);
    }

    @Override
    protected Link link(Site site) {
        return new PulsarIn(site);
    }

    @Override
    protected boolean isShared(Table bridge) {
        return bridge.tables("entries").stream()
                .allMatch(entry -> !entry.text("remote.subscription_type").equals("exclusive"));
    }
}
