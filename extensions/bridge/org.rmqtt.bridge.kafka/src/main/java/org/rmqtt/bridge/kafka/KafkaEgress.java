package org.rmqtt.bridge.kafka;

import java.io.IOException;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-egress-kafka: produces records. */
@Component(
        name = "org.rmqtt.bridge.egress.kafka",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + KafkaEgress.NAME + ")")
public final class KafkaEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-kafka";

    /** Without bridges so far. */
    public KafkaEgress() {
        super(NAME, KafkaKeys.Egress.class);
    }

    @Override
    public void test(BundleContext context, BrokerRuntime broker, Map<String, Object> properties) throws IOException {
        RecordSizeLimit.install(context);
        super.test(context, broker, properties);
    }

    @Override
    protected Link link(Site site) {
        return new KafkaOut(site);
    }
}
