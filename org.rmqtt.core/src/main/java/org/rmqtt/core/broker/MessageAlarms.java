package org.rmqtt.core.broker;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.operation.AlarmSource;

/** Raises alarms for retained messages that are refused, lost or unavailable, and for messages dropped at a tenant's quota. */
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
        return Stream.concat(broker.retained().conditions().stream(), TenantViews.conditions(broker).stream())
                .toList();
    }
}
