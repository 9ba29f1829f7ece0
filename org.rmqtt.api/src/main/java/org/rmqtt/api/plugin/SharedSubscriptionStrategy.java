package org.rmqtt.api.plugin;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;

/**
 * Selects the member of a shared subscription group that receives a message. The first result other than {@link #ABSTAIN}
 * decides; without one, the configured strategy does. It is not asked about wills, for which all nodes must select the same
 * member.
 *
 * <p>Called on all loops concurrently, on the node that routes the message: it must be thread-safe and quick, and must not
 * block. An exception or an index out of range is counted and logged, and counts as {@link #ABSTAIN}.
 */
@ConsumerType
public interface SharedSubscriptionStrategy {
    /** Leaves the selection to the next strategy. */
    int ABSTAIN = -1;

    /** A member of a group, on any node. */
    @ProviderType
    interface Member {
        /** Its client id. */
        String clientId();

        /** The node that has its session. */
        long nodeId();

        /** Whether it is connected, as far as this node knows. A message for an offline member is queued in its session. */
        boolean isOnline();
    }

    /**
     * Selects a member.
     *
     * @param filter the group's name and topic filter
     * @param members the candidates, at least one; unmodifiable
     * @return an index into {@code members}, or {@link #ABSTAIN}
     */
    int select(Message message, TopicFilter filter, List<Member> members);
}
