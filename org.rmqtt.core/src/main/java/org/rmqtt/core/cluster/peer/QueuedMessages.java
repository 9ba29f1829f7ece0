package org.rmqtt.core.cluster.peer;

import java.util.Arrays;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.QueuedProto;
import org.rmqtt.wire.codec.WireMessages;

/** A message for one client on its way between nodes, with how the client is to get it. */
public final class QueuedMessages {
    private static final int RETAIN = 4;

    private QueuedMessages() {}

    /**
     * What goes to another node.
     *
     * @param message null if the client has it, and only PUBCOMP is awaited
     * @param subscriptionIds as for a session; may be null
     * @param share the shared subscription by which it came, or null
     */
    public static QueuedProto.Builder encode(
            Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        QueuedProto.Builder proto = QueuedProto.newBuilder().setFlags(qos.value() | (retain ? RETAIN : 0));
        if (message != null) {
            proto.setMessage(WireMessages.encode(message));
        }
        if (subscriptionIds != null) {
            Arrays.stream(subscriptionIds).forEach(proto::addSubscriptionIds);
        }
        if (share != null) {
            proto.setShare(share.filter().text());
        }
        return proto;
    }

    /** The QoS with which the client gets it. */
    public static QoS qos(QueuedProto proto) {
        return QoS.of(proto.getFlags() & 3);
    }

    /** The RETAIN flag with which the client gets it. */
    public static boolean retain(QueuedProto proto) {
        return (proto.getFlags() & RETAIN) != 0;
    }

    /** The shared subscription by which it came, or null. */
    public static Share share(QueuedProto proto) {
        return proto.getShare().isEmpty()
                ? null
                : TopicFilter.parse(proto.getShare()).map(Share::new).orElse(null);
    }

    /** Subscription identifiers as a session has them: null if there are none. */
    public static int[] ids(List<Integer> list) {
        return list.isEmpty() ? null : list.stream().mapToInt(Integer::intValue).toArray();
    }
}
