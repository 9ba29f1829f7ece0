package org.rmqtt.transport.quic;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Property;
import org.rmqtt.transport.connection.StreamChooser;

/** Tells an {@link IdleTimer} the Keep Alive that CONNECT and CONNACK have agreed on. Confined to the connection's loop. */
final class KeepAliveObserver implements StreamChooser {
    private final StreamChooser streams;
    private final IdleTimer timer;
    private final double backoff;
    private int requestedSeconds;

    /** {@code backoff} is the listener's {@code keepalive_backoff}. */
    KeepAliveObserver(StreamChooser streams, IdleTimer timer, double backoff) {
        this.streams = streams;
        this.timer = timer;
        this.backoff = backoff;
    }

    @Override
    public void received(MqttPacket packet) {
        if (packet instanceof Connect connect) {
            requestedSeconds = connect.keepAliveSeconds();
        }
        streams.received(packet);
    }

    @Override
    public ByteBuf before(MqttPacket packet) {
        if (packet instanceof ConnAck connAck) {
            long seconds = connAck.properties().integer(Property.SERVER_KEEP_ALIVE, requestedSeconds);
            timer.keepAliveTimeout(Duration.ofMillis((long) (seconds * 2 * backoff * 1000)));
        }
        return streams.before(packet);
    }

    @Override
    public ByteBuf before(String topic) {
        return streams.before(topic);
    }
}
