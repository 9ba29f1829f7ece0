package org.rmqtt.core.session;

import java.util.EnumMap;
import java.util.Map;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.topic.DirectTopics;

/** What one session has lost, and why. Confined to its loop. */
final class SessionDrops {
    private static final DropReason[] REASONS = DropReason.values();
    private static final int TOPIC_CHARS = 256;

    private final long[] counts = new long[REASONS.length];
    private DropReason lastReason;
    private String lastTopic;
    private long lastMillis;
    private boolean isLogged;

    boolean isLogged() {
        return isLogged;
    }

    void setLogged() {
        isLogged = true;
    }

    void add(DropReason reason, int count, long nowMillis) {
        counts[reason.ordinal()] += count;
        lastReason = reason;
        lastMillis = nowMillis;
    }

    void lastWas(Message message) {
        String topic = DirectTopics.shown(message).topic();
        lastTopic = topic.length() > TOPIC_CHARS ? topic.substring(0, TOPIC_CHARS) : topic;
    }

    DropView view(String clientId) {
        Map<DropReason, Long> some = new EnumMap<>(DropReason.class);
        for (DropReason reason : REASONS) {
            if (counts[reason.ordinal()] > 0) {
                some.put(reason, counts[reason.ordinal()]);
            }
        }
        return new DropView(clientId, some, lastReason, lastTopic, lastMillis);
    }
}
