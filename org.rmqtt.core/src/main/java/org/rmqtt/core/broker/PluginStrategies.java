package org.rmqtt.core.broker;

import java.util.Arrays;
import java.util.Collections;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.core.delivery.SharedPicker;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.routing.SharedGroup;

/** Asks the shared subscription strategies of plug-ins, and picks nobody if all abstain. Any thread. */
record PluginStrategies(Hooks hooks) implements SharedPicker {
    @Override
    public SharedGroup.Member pick(Message message, SharedGroup group) {
        SharedGroup.Member[] members = group.members();
        if (members.length == 0) {
            return null;
        }
        for (Guarded<SharedSubscriptionStrategy> each : hooks.sharedStrategies().all()) {
            SharedGroup.Member picked = each.callOrNull(strategy -> {
                int index = strategy.select(
                        message, members[0].filter(), Collections.unmodifiableList(Arrays.asList(members)));
                return index == SharedSubscriptionStrategy.ABSTAIN ? null : members[index];
            });
            if (picked != null) {
                return picked;
            }
        }
        return null;
    }
}
