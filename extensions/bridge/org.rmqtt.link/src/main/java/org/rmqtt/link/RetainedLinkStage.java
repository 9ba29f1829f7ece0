package org.rmqtt.link;

import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.link.retained.Comparison;
import org.rmqtt.link.retained.ComparisonTask;
import org.rmqtt.link.retained.Frame;
import org.rmqtt.link.retained.Repairs;
import org.rmqtt.link.retained.Side;
import org.rmqtt.link.retained.Stamps;

/**
 * The retained messages of a link at the accepting side. The node with the data connection compares them, since it has the queue. The
 * control connection only tells the time, and carries that node's frames past the backlog.
 */
final class RetainedLinkStage implements LinkStage {
    /** The User Property of the data connection's CONNECT that has the last level of the control connection's client id. */
    static final String CONTROL = LinkIds.PREFIX + "control";

    private final LinkContext context;
    private final RetainedState state;
    private final LinkPeer peer;
    private final @Nullable Tenant tenant;
    private final boolean isControl;
    private final boolean hasCausality;
    private final String sessionId;

    /** Null for a control connection. */
    private @Nullable ComparisonTask task;

    RetainedLinkStage(LinkContext context, LinkPeer peer) {
        this.context = context;
        this.state = context.runtime().retainedState();
        this.peer = peer;
        this.tenant = Tenant.of(peer.client().clientId());
        this.isControl = peer.isControl();
        this.hasCausality = Features.has(peer.connect().properties().userProperties(), Features.CAUSALITY);
        this.sessionId = peer.sessionId();
    }

    @Override
    public void onConnected() {
        if (isControl) {
            return;
        }
        TopicMapping mapping = peer.mapping();
        Side side = new Side(
                peer.sessionId(), mounted("in"), mounted("out"), mapping::mountedToSite, mapping::siteToMounted);
        String receiver = peer.sessionId() + "/" + peer.control();
        if (hasCausality) {
            send(receiver, new Frame.Causality());
        }
        long nodeId = context.runtime().nodeId();
        task = new ComparisonTask(
                context.sweeper(),
                wake -> new Comparison(state, side, side.link(), nodeId, frame -> send(receiver, frame), wake));
        task.start();
    }

    private FilterSet mounted(String key) {
        return new FilterSet(peer.grant().texts(key).stream()
                .map(peer.mapping()::siteToMounted)
                .filter(Objects::nonNull)
                .toList());
    }

    private String mount(String topic) {
        return tenant == null ? topic : Objects.requireNonNullElse(tenant.mount(topic), topic);
    }

    private void send(String clientId, Frame frame) {
        Origin origin = new Origin(Origin.Kind.SYSTEM, context.runtime().nodeId(), LinkIds.PLUGIN, null, null);
        context.runtime()
                .send(
                        clientId,
                        new Message(
                                mount(Frame.TOPIC),
                                frame.encode(),
                                QoS.AT_LEAST_ONCE,
                                false,
                                MessageProperties.NONE,
                                origin,
                                BrokerTime.millis()));
    }

    @Override
    public void onClosed() {
        if (task != null) {
            task.close();
        }
    }

    @Override
    public Interception onPublish(Message message) {
        if (isControl) {
            return message.topic().equals(Frame.TOPIC) ? tellTime(message.payload()) : Interception.PROCEED;
        }
        if (message.topic().equals(Frame.TOPIC)) {
            Objects.requireNonNull(task).comparison().receive(message.payload());
            return LinkConnection.CONSUMED;
        }
        Message next = Stamps.incoming(message, 0);
        return next == null ? LinkConnection.CONSUMED : replace(message, next);
    }

    private Interception tellTime(byte[] payload) {
        if (Frame.decode(payload).orElse(null) instanceof Frame.Ping ping) {
            String id = peer.client().clientId();
            send(
                    id,
                    new Frame.Pong(
                            ping.nanos(),
                            state.nowMillis(),
                            id.substring(peer.sessionId().length() + 1)));
        }
        return LinkConnection.CONSUMED;
    }

    @Override
    public Interception onDeliver(Message message) {
        if (isControl) {
            return Interception.PROCEED;
        }
        boolean isState = Repairs.isRepair(message) || message.retain();
        String topic = isState ? mount(message.topic()) : message.topic();
        if (isState && !Objects.requireNonNull(task).comparison().sends(message, topic)) {
            return replace(message, Stamps.voided(message));
        }
        return replace(message, Stamps.outgoing(message, topic, sessionId, state, 0, hasCausality));
    }

    @SuppressWarnings("ReferenceEquality")
    private static Interception replace(Message message, Message next) {
        return next == message ? Interception.PROCEED : new Interception.Replace(next);
    }
}
