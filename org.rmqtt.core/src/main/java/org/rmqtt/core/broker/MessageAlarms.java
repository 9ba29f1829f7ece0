package org.rmqtt.core.broker;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.operation.AlarmSource;

/** Raises alarms for retained messages that are refused, lost or unavailable, for messages dropped at a tenant's quota, for exceeded queue limits, and for nearly full stores. */
@Component
public final class MessageAlarms implements AlarmSource {
    private final Broker broker;

    /** Works for the running broker. */
    @Activate
    public MessageAlarms(@Reference BrokerHolder holder) {
        broker = holder.broker();
    }

    @Override
    public List<Condition> conditions() {
        return conditions(broker);
    }

    static List<Condition> conditions(Broker broker) {
        return Stream.of(
                        broker.retained().conditions(),
                        TenantViews.conditions(broker),
                        ExceededQueues.conditions(broker.routing().full()),
                        broker.spaceAlarms().conditions())
                .flatMap(List::stream)
                .toList();
    }
}
