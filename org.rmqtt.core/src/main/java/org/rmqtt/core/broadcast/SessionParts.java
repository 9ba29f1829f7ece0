package org.rmqtt.core.broadcast;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.peer.QueuedMessages;
import org.rmqtt.core.session.SessionContent;
import org.rmqtt.wire.OwedRetainedProto;
import org.rmqtt.wire.QueuedProto;
import org.rmqtt.wire.SessionPartProto;
import org.rmqtt.wire.codec.WireMessages;

/** The content of a session in parts that fit into frames, and back. */
final class SessionParts {
    /** The first part is not paced, so that a small session does not wait behind large ones. */
    private static final int FIRST_PART_BYTES = 16 * 1024;

    private SessionParts() {}

    /** The parts of a content; at least one. */
    static List<SessionPartProto> of(String clientId, long epoch, SessionContent content, boolean last) {
        List<SessionPartProto> parts = new ArrayList<>();
        SessionPartProto.Builder part = part(clientId, epoch, content).addAllUnreleased(content.unreleased());
        int size = 0;
        for (SessionContent.Entry entry : content.entries()) {
            QueuedProto queued = encode(entry);
            if (size > 0 && size + queued.getMessage().size() > maxBytes(parts)) {
                parts.add(part.build());
                part = part(clientId, epoch, content);
                size = 0;
            }
            part.addEntries(queued);
            size += queued.getMessage().size();
        }
        for (SessionContent.Owed owed : content.retained()) {
            OwedRetainedProto.Builder group = encode(owed);
            for (String topic : owed.topics()) {
                if (size > maxBytes(parts)) {
                    parts.add(part.addRetained(group).build());
                    part = part(clientId, epoch, content);
                    group = encode(owed);
                    size = 0;
                }
                group.addTopics(topic);
                size += topic.length();
            }
            part.addRetained(group);
        }
        parts.add(part.setLast(last).build());
        return parts;
    }

    private static int maxBytes(List<SessionPartProto> earlier) {
        return earlier.isEmpty() ? FIRST_PART_BYTES : PeerRequests.CHUNK_BYTES;
    }

    /** What is owed, without its topics. */
    private static OwedRetainedProto.Builder encode(SessionContent.Owed owed) {
        OwedRetainedProto.Builder proto =
                OwedRetainedProto.newBuilder().setQos(owed.qos().value());
        if (owed.subscriptionIds() != null) {
            Arrays.stream(owed.subscriptionIds()).forEach(proto::addSubscriptionIds);
        }
        return proto;
    }

    private static SessionPartProto.Builder part(String clientId, long epoch, SessionContent content) {
        return SessionPartProto.newBuilder()
                .setClientId(clientId)
                .setEpoch(epoch)
                .setLastPacketId(content.lastPacketId())
                .setMaxQueue(content.maxQueue());
    }

    private static QueuedProto encode(SessionContent.Entry entry) {
        return QueuedMessages.encode(
                        entry.message(), entry.qos(), entry.retain(), entry.subscriptionIds(), entry.share())
                .setPacketId(entry.packetId())
                .setReleased(entry.released())
                .build();
    }

    /** The content of a part. */
    static SessionContent content(SessionPartProto part) throws InvalidProtocolBufferException {
        List<SessionContent.Entry> entries = new ArrayList<>(part.getEntriesCount());
        for (QueuedProto proto : part.getEntriesList()) {
            Message message = proto.getReleased() ? null : WireMessages.decode(proto.getMessage());
            entries.add(new SessionContent.Entry(
                    message,
                    QueuedMessages.qos(proto),
                    QueuedMessages.retain(proto),
                    QueuedMessages.ids(proto.getSubscriptionIdsList()),
                    proto.getPacketId(),
                    proto.getReleased(),
                    QueuedMessages.share(proto)));
        }
        List<SessionContent.Owed> retained = part.getRetainedList().stream()
                .map(owed -> new SessionContent.Owed(
                        owed.getTopicsList(), QoS.of(owed.getQos()), QueuedMessages.ids(owed.getSubscriptionIdsList())))
                .toList();
        return new SessionContent(
                entries, part.getUnreleasedList(), part.getLastPacketId(), part.getMaxQueue(), retained);
    }
}
