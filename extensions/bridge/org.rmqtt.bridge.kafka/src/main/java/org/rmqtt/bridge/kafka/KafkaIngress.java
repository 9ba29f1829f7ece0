package org.rmqtt.bridge.kafka;

import java.io.IOException;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;

/** rmqtt-bridge-ingress-kafka: consumes records. */
@Component(
        name = "org.rmqtt.bridge.ingress.kafka",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@SatisfyingConditionTarget(BridgePlugin.STARTED + KafkaIngress.NAME + ")")
public final class KafkaIngress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-ingress-kafka";

    /** Without bridges so far. */
    public KafkaIngress() {
        super(NAME, KafkaKeys.Ingress.class);
    }

    @Override
    public void test(BundleContext context, BrokerRuntime broker, Map<String, Object> properties) throws IOException {
        RecordSizeLimit.install(context);
        super.test(context, broker, properties);
    }

    @Override
    protected Link link(Site site) {
        return new KafkaIn(site);
    }

    @Override
    protected boolean isShared(Table bridge) {
        return bridge.tables("entries").stream().allMatch(entry -> entry.number("remote.start_partition") < 0);
    }
}
