package org.rmqtt.bridge.reductstore;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-egress-reductstore: writes records. */
@Component(
        name = "org.rmqtt.bridge.egress.reductstore",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ReductEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-reductstore";

    /** Without bridges so far. */
    public ReductEgress() {
        super(NAME, ReductKeys.Egress.class);
    }

    @Override
    protected Link link(Site site) {
        return new ReductLink(site);
    }
}
