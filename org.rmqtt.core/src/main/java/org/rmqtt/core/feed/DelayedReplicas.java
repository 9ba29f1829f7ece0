package org.rmqtt.core.feed;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.core.client.InnerConnection;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.InnerIds;

/**
 * Stores the {@code $delayed} messages of this node in a persistent inner session, which it connects to when there is one to store.
 * Any thread may call; the queue, which {@link DelayedMessages} bounds, is confined to the loop.
 */
final class DelayedReplicas implements DelayedMessages.Replicas {
    private static final long RETRY_MILLIS = 200;

    private final String clientId;
    private final SessionLoop home;
    private final LoopContexts gate;
    private final MembershipView cluster;
    private final Queue<Unstored> queue = new ArrayDeque<>();

    /** Null while there is none. */
    private volatile Client connection;

    private record Unstored(Message message, long dueMillis, Consumer<Boolean> done) {}

    DelayedReplicas(long node, SessionLoop home, LoopContexts gate, MembershipView cluster) {
        this.clientId = InnerIds.delayed(node);
        this.home = home;
        this.gate = gate;
        this.cluster = cluster;
    }

    @Override
    public boolean isOn() {
        return cluster.acknowledgesForCluster();
    }

    @Override
    public int nodes() {
        return cluster.peerLimit().count() + 1;
    }

    @Override
    public void store(Message message, long dueMillis, Consumer<Boolean> done) {
        enqueue(new Unstored(message, dueMillis, done));
    }

    /** Leaves the stored messages to the cluster; false if this node has no connection to their session. */
    boolean release() {
        Client current = connection;
        if (current != null) {
            current.release();
        }
        return current != null;
    }

    private void enqueue(Unstored next) {
        home.execute(() -> {
            queue.add(next);
            proceed();
        });
    }

    private void proceed() {
        if (!isOn()) {
            while (!queue.isEmpty()) {
                queue.remove().done().accept(false);
            }
        } else if (connection == null && !queue.isEmpty()) {
            connection = new Client();
        }
        while (connection != null && connection.isConnected() && !queue.isEmpty()) {
            connection.store(queue.remove());
        }
    }

    private final class Client extends InnerConnection {
        Client() {
            super(home, 1, 1);
            connect(
                    gate,
                    new Connect(
                            MqttVersion.V5, clientId, false, 0, null, null, null, expiry(BrokerState.NEVER_EXPIRES)));
        }

        void store(Unstored next) {
            onLoop(() -> {
                if (isConnected() && session().inbox().isPersistent()) {
                    session().delayed().add(next.message(), next.dueMillis(), isCommitted -> stored(next, isCommitted));
                } else {
                    close(null);
                    enqueue(next);
                }
            });
        }

        void release() {
            disconnect();
        }

        private void stored(Unstored message, boolean isCommitted) {
            if (isCommitted) {
                message.done().accept(true);
            } else {
                enqueue(message);
            }
        }

        @Override
        protected void connected() {
            home.execute(DelayedReplicas.this::proceed);
        }

        @Override
        protected void closed() {
            home.execute(() -> home.schedule(
                    () -> {
                        connection = null;
                        proceed();
                    },
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS));
        }

        @Override
        protected void answered(MqttPacket packet) {
            // it sends nothing but CONNECT
        }

        @Override
        public void pauseReading() {}

        @Override
        public void resumeReading() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        /** It takes nothing, whatever an operator subscribes it to. */
        @Override
        public boolean publish(
                Message message,
                SharedFrames shared,
                QoS qos,
                boolean retain,
                boolean dup,
                int packetId,
                int[] subscriptionIds) {
            return false;
        }
    }
}
