package org.rmqtt.core.inbox;

import java.util.List;
import java.util.Map;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptOwedProto;

/**
 * What a session continues with after recovery.
 *
 * @param released QoS 2 messages that the client has received, and for which PUBCOMP is awaited
 * @param entries the oldest unacknowledged messages, in order
 * @param sent how many of these the client may have received already
 * @param evicted the messages that follow, which stay in the journal for now; null if there are none
 * @param lastPacketId the packet identifier of the newest message, or 0
 * @param pendingRetained retained messages that have not been sent since the client subscribed
 * @param delayed messages that are to be published later, by their records
 */
public record RecoveredContent(
        List<InboxEntry> released,
        List<InboxEntry> entries,
        int sent,
        EvictedQueue evicted,
        int lastPacketId,
        List<KeptOwedProto> pendingRetained,
        Map<Long, KeptDelayedProto> delayed) {}
