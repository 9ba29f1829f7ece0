package org.rmqtt.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.mqtt.SessionHandler;

/**
 * The persistent session of the dialing side at the server, from connection to connection. A queued message that its receiving side no
 * longer subscribes to loses its RETAIN flag, because nothing would keep the copy up to date. Thread-safe.
 */
final class DataSession implements SessionHandler {

    private final Site site;
    private final String clientId;
    private final RetainedCopies copies;
    private final DialerStage stages;
    private final AtomicBoolean hasHeartbeat = new AtomicBoolean();
    private volatile Set<String> listed = Set.of();
    private volatile @Nullable InterestBarrier barrier;
    private volatile boolean hasSwept;
    private volatile @Nullable RemoteSubscriptions subscriptions;
    private volatile @Nullable FilterSet serverInterest;

    DataSession(LinkContext context, Site site, DialerStage stages) {
        this.stages = stages;
        this.site = site;
        this.clientId = LinkIds.PREFIX + site.settings().text("name");
        this.copies = new RetainedCopies(context, clientId, this::subscribed);
    }

    /** Prepares a connection, with the subscriptions that the server has listed. */
    void begin(Set<String> subscribed, InterestBarrier newBarrier) {
        listed = subscribed;
        hasSwept = false;
        barrier = newBarrier;
    }

    /** Those of the open connection. */
    RemoteSubscriptions subscriptions() {
        return Objects.requireNonNull(subscriptions);
    }

    /** The connection has ended. */
    void end() {
        subscriptions = null;
    }

    void setServerInterest(FilterSet filters) {
        serverInterest = filters;
    }

    /** Subscribes and unsubscribes as far as necessary. */
    void reconcile(FilterSet interest) {
        RemoteSubscriptions current = subscriptions;
        if (current != null) {
            current.reconcile(interest, System.nanoTime());
            if (!hasSwept) {
                hasSwept = true;
                // copies that an earlier connection has left
                copies.sweep(BridgeSettings.topics(site.settings(), true));
            }
        }
    }

    void counted(int count) {
        RemoteSubscriptions current = subscriptions;
        if (current != null) {
            current.counted(count);
        }
    }

    String warning() {
        RemoteSubscriptions current = subscriptions;
        return current == null ? "" : current.warning();
    }

    private @Nullable FilterSet subscribed() {
        RemoteSubscriptions current = subscriptions;
        return current == null ? null : current.possible();
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public boolean isClean() {
        return false;
    }

    @Override
    public void connected(Channel channel) {
        stages.connected(channel, this);
        subscriptions = new RemoteSubscriptions(new Requests(channel), listed, copies::sweep);
    }

    @Override
    public boolean consume(MqttMessage packet) {
        RemoteSubscriptions current = subscriptions;
        if (current != null && packet instanceof MqttSubAckMessage ack) {
            current.subscribed(ack.variableHeader().messageId(), ack.payload().reasonCodes());
        } else if (current != null && packet instanceof MqttUnsubAckMessage ack) {
            current.unsubscribed(ack.variableHeader().messageId());
        } else {
            if (isHeartbeat(packet)) {
                hasHeartbeat.set(true);
            }
            return false;
        }
        site.wake();
        return true;
    }

    /** While the server waits for its subscribers, it acknowledges a packet identifier that no message uses. */
    private static boolean isHeartbeat(MqttMessage packet) {
        return packet.fixedHeader().messageType() == MqttMessageType.PUBACK
                && packet.variableHeader() instanceof MqttMessageIdVariableHeader header
                && header.messageId() == FIRST_PACKET_ID;
    }

    boolean takeHeartbeat() {
        return hasHeartbeat.getAndSet(false);
    }

    @Override
    public List<UserProperty> connectProperties() {
        return stages.connectProperties();
    }

    @Override
    public @Nullable CompletionStage<?> delay(MqttPublishMessage packet) {
        CompletionStage<?> delay = Objects.requireNonNull(barrier).delay(stamp(packet));
        return delay == null ? stages.delay(packet) : delay;
    }

    private static long stamp(MqttPublishMessage packet) {
        long stamp = 0;
        for (MqttProperties.MqttProperty<?> user :
                packet.variableHeader().properties().getProperties(MqttProperties.USER_PROPERTY)) {
            if (user.value() instanceof MqttProperties.StringPair pair && pair.key.equals(InterestStamps.PROPERTY)) {
                stamp = InterestStamps.parse(pair.value);
            }
        }
        return stamp;
    }

    @Override
    public @Nullable Message incoming(Message message) {
        return stages.incoming(InterestStamps.remove(message));
    }

    @Override
    public boolean sends(Message message) {
        return stages.sends(message);
    }

    @Override
    public Message outgoing(Message message) {
        return stages.outgoing(message);
    }

    @Override
    public boolean retainsIncoming(String topic) {
        return mayCover(subscribed(), topic);
    }

    @Override
    public boolean retainsOutgoing(String topic) {
        return mayCover(serverInterest, topic);
    }

    private static boolean mayCover(@Nullable FilterSet filters, String topic) {
        return filters == null || filters.covers(topic);
    }

    private record Requests(Channel channel) implements RemoteSubscriptions.Server {

        @Override
        public void subscribe(int packetId, List<String> filters, Set<String> withoutRetained) {
            MqttMessageBuilders.SubscribeBuilder packet =
                    MqttMessageBuilders.subscribe().messageId(packetId);
            for (String filter : filters) {
                RetainedHandlingPolicy retained = withoutRetained.contains(filter)
                        ? RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE
                        : RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS;
                packet.addSubscription(filter, new MqttSubscriptionOption(MqttQoS.EXACTLY_ONCE, true, true, retained));
            }
            send(packet.build());
        }

        @Override
        public void unsubscribe(int packetId, List<String> filters) {
            MqttMessageBuilders.UnsubscribeBuilder packet =
                    MqttMessageBuilders.unsubscribe().messageId(packetId);
            filters.forEach(packet::addTopicFilter);
            send(packet.build());
        }

        private void send(MqttMessage packet) {
            channel.writeAndFlush(packet).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
    }
}
