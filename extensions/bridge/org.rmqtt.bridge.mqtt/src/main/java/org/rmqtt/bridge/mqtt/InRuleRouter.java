package org.rmqtt.bridge.mqtt;

import java.util.List;
import java.util.Objects;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.RetryRouter;

/** Publishes a retried dead letter by the incoming rules that match its remote topic. */
final class InRuleRouter implements RetryRouter {
    private final List<InRule> rules;

    /** Whether a subscription fetches the server's retained messages, which an older dead letter must not replace. */
    private final boolean syncsRetained;

    InRuleRouter(Table bridge, boolean withEntries) {
        rules = InRule.of(bridge, withEntries);
        syncsRetained = bridge.flag("sync_retained");
    }

    @Override
    public boolean route(Inlet inlet, Arrival arrival, Message original) {
        List<InRule> matching =
                rules.stream().filter(rule -> rule.matches(original.topic())).toList();
        for (InRule rule : matching) {
            if (rule.accepts(arrival.payload())) {
                inlet.take(
                        arrival,
                        rule.mapping(),
                        rule.topic().apply(original.topic()),
                        rule.qosFor(original.qos()),
                        Objects.requireNonNullElse(rule.retain(), original.retain() && !syncsRetained));
            }
        }
        return !matching.isEmpty();
    }
}
