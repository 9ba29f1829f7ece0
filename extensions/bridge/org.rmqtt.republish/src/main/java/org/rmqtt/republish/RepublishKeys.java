package org.rmqtt.republish;

import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;
import org.rmqtt.bridge.settings.CommonKeys.TopicTemplate;

/** The keys of {@code rmqtt-republish}. */
public final class RepublishKeys {

    private RepublishKeys() {}

    /** {@code rmqtt-republish}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class},
            manual = "expressions.md#Republish",
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "entries.#.remote.topic",
                        required = true,
                        takes = @Takes(check = TopicTemplate.class)),
                @MoreKeys.Key(name = "entries.#.remote.qos", type = int.class, takes = @Takes(from = "0", to = "2")),
                @MoreKeys.Key(name = "entries.#.remote.retain", type = boolean.class)
            })
    public interface Config {}
}
