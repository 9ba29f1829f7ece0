package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.broker.TenantView;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.retain.RetainedUsage;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.TenantUsage;

/** Reports what tenants use on a node. Any thread. */
final class TenantViews {
    private TenantViews() {}

    static List<TenantView> of(Broker broker) {
        return Stream.concat(
                        broker.services().registry().usages().keySet().stream(),
                        broker.retained().usages().keySet().stream())
                .distinct()
                .sorted(Comparator.comparing(Tenant::name))
                .map(tenant -> view(broker, tenant))
                .toList();
    }

    private static TenantView view(Broker broker, Tenant tenant) {
        SessionRegistry registry = broker.services().registry();
        TenantUsage usage = registry.usage(tenant);
        RetainedUsage retained = broker.retained().usage(tenant);
        return new TenantView(
                tenant.name(),
                registry.size(tenant),
                retained.messages(),
                retained.bytes(),
                usage.queuedBytes(),
                broker.hooks().quotaOf(tenant).orElseGet(usage::quota));
    }

    /** One alarm for each tenant that has lost messages at its quota in the last minute. */
    static List<Condition> conditions(Broker broker) {
        long now = broker.env().nanoTime();
        List<Condition> found = new ArrayList<>();
        broker.services().registry().usages().forEach((tenant, usage) -> {
            long dropped = usage.recentlyDropped(now);
            if (dropped > 0) {
                found.add(new Condition(
                        AlarmKind.QUOTA,
                        tenant.name(),
                        "Tenant " + tenant.name() + " has reached max_queued_bytes: dropped " + dropped + " messages"));
            }
        });
        return found;
    }
}
