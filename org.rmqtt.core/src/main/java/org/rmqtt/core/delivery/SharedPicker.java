package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.routing.SharedGroup;

/** Chooses the member of a shared group that gets a message. Called by all loops. */
public interface SharedPicker {
    /** The member, or null if the group has none. */
    SharedGroup.Member pick(Message message, SharedGroup group);

    /** Whether a full member is skipped while another has room. */
    default boolean avoidsFull() {
        return false;
    }

    /** The member for a message that did not fit into a queue; null if it must not go to another member. */
    default SharedGroup.Member pickInsteadOfFull(Message message, SharedGroup group) {
        return pick(message, group);
    }
}
