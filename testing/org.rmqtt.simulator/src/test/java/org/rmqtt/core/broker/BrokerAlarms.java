package org.rmqtt.core.broker;

import java.util.List;
import org.rmqtt.api.operation.AlarmSource.Condition;

/** Gives scenarios the alarms of {@link MessageAlarms}. */
public final class BrokerAlarms {
    private BrokerAlarms() {}

    /** The texts of one kind. */
    public static List<String> of(Broker broker, String kind) {
        return MessageAlarms.conditions(broker).stream()
                .filter(condition -> condition.kind().equals(kind))
                .map(Condition::text)
                .toList();
    }
}
