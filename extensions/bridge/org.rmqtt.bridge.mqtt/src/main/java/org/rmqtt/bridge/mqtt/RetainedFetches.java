package org.rmqtt.bridge.mqtt;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Asks the server for single retained messages, each with a subscription that lasts until its SUBACK. Thread-safe.
 */
final class RetainedFetches {
    /** The most fetches in flight. */
    static final int MAX_IN_FLIGHT = SessionHandler.PACKET_IDS;

    private static final int FIRST_PACKET_ID = SessionHandler.FIRST_PACKET_ID;

    /** The filter to unsubscribe from, by packet identifier; empty if it is one of the bridge's own. */
    private final Map<Integer, String> inFlight = new HashMap<>();

    /** Whether a packet identifier is reserved for fetches. */
    static boolean reserves(int packetId) {
        return packetId >= FIRST_PACKET_ID && packetId < FIRST_PACKET_ID + MAX_IN_FLIGHT;
    }

    /** Removes the subscriptions that a lost connection has left in the session. */
    synchronized void connected(Channel channel, boolean isSessionPresent) {
        inFlight.values().removeIf(filter -> filter.isEmpty() || !isSessionPresent);
        inFlight.forEach((packetId, filter) -> unsubscribe(channel, packetId, filter));
    }

    /**
     * Starts a fetch; returns false if too many are in flight.
     *
     * @param temporaryFilter empty if the subscription is to stay
     * @param subscribe sends the SUBSCRIBE with a packet identifier
     */
    synchronized boolean start(String temporaryFilter, IntConsumer subscribe) {
        for (int packetId = FIRST_PACKET_ID; reserves(packetId); packetId++) {
            if (inFlight.putIfAbsent(packetId, temporaryFilter) == null) {
                subscribe.accept(packetId);
                return true;
            }
        }
        return false;
    }

    synchronized void subscribed(Channel channel, int packetId) {
        String filter = inFlight.getOrDefault(packetId, "");
        if (filter.isEmpty()) {
            inFlight.remove(packetId);
        } else {
            unsubscribe(channel, packetId, filter);
        }
    }

    synchronized boolean isActive() {
        return !inFlight.isEmpty();
    }

    synchronized void unsubscribed(int packetId) {
        inFlight.remove(packetId);
    }

    private static void unsubscribe(Channel channel, int packetId, String filter) {
        MqttMessage packet = MqttMessageBuilders.unsubscribe()
                .messageId(packetId)
                .addTopicFilter(filter)
                .build();
        channel.writeAndFlush(packet).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
}
