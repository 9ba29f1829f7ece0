package org.rmqtt.core.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.lease.Mailbox;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.core.client.InnerConnection;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.MessageSink;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.InnerIds;
import org.rmqtt.wire.MailProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A clean session that exists while the node is a member of a cluster. Mail is a direct message to such a session, with a topic that no client
 * can publish to. Confined to one loop, except for the methods of the interface.
 */
final class NodeMailbox implements Mailbox {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMailbox.class);
    private static final long CHECK_MILLIS = 250;

    private final LoopContext context;
    private final LoopContexts gate;
    private final MembershipView cluster;
    private final String name;
    private final Origin origin;
    private final Consumer<Mail> receiver;
    private @Nullable Inlet inlet;
    private volatile boolean isClosed;

    private final class Inlet extends InnerConnection implements MessageSink {
        Inlet() {
            super(context.loop(), 1, 1);
        }

        void open() {
            connect(gate, new Connect(MqttVersion.V5, origin.clientId(), true, 0, null, null, null, PropertySet.NONE));
        }

        void leave() {
            disconnect();
        }

        @Override
        public void accept(Message message) {
            if (DirectTopics.isAppended(message.topic())) {
                onLoop(() -> receive(message));
            }
        }

        @Override
        public boolean isWritable() {
            return false;
        }

        @Override
        public boolean publish(
                Message message, SharedFrames shared, QoS qos, boolean retain, boolean dup, int id, int[] ids) {
            return false;
        }

        @Override
        protected void connected() {}

        @Override
        protected void answered(MqttPacket packet) {}

        @Override
        protected void closed() {}

        @Override
        public void pauseReading() {}

        @Override
        public void resumeReading() {}
    }

    NodeMailbox(LoopContext context, LoopContexts gate, MembershipView cluster, String name, Consumer<Mail> receiver) {
        long self = context.services().node().id();
        this.context = context;
        this.gate = gate;
        this.cluster = cluster;
        this.name = name;
        this.origin = new Origin(Origin.Kind.SYSTEM, self, InnerIds.mailbox(self, name), null, null);
        this.receiver = receiver;
    }

    /** Keeps the session connected while it is needed. */
    void check() {
        boolean isNeeded = !isClosed && cluster.isMember();
        if (inlet != null && (inlet.isClosed() || !isNeeded)) {
            inlet.leave();
            inlet = null;
        }
        if (inlet == null && isNeeded) {
            inlet = new Inlet();
            inlet.open();
        }
        if (!isClosed) {
            context.loop().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public SortedSet<Long> peers() {
        SortedSet<Long> ids = new TreeSet<>();
        if (cluster.isMember()) {
            cluster.peers().forEach(peer -> ids.add(peer.id()));
        }
        return ids;
    }

    @Override
    public void send(Mail mail) {
        MailProto.Builder proto = MailProto.newBuilder().setHeader(ByteString.copyFrom(mail.header()));
        mail.messages().forEach(each -> proto.addMessages(WireMessages.encode(each)));
        Message message = new Message(
                DirectTopics.of(InnerIds.mailbox(mail.node(), name), Feed.APPENDED),
                proto.build().toByteArray(),
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                origin,
                context.env().currentTimeMillis());
        context.loop().execute(() -> context.delivery().route(message));
    }

    private void receive(Message message) {
        try {
            MailProto proto = MailProto.parseFrom(message.payload());
            List<Message> messages = new ArrayList<>(proto.getMessagesCount());
            for (ByteString each : proto.getMessagesList()) {
                messages.add(WireMessages.decode(each));
            }
            if (!isClosed) {
                receiver.accept(
                        new Mail(message.origin().nodeId(), proto.getHeader().toByteArray(), messages));
            }
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            LOG.error("Failed to decode a message for mailbox {}", name, e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        context.loop().execute(this::check);
    }
}
