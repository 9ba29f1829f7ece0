package org.rmqtt.simulator.world;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.Subscribe;

/** The time in which a client had one subscription in one session. Times are simulated milliseconds, or {@code NEVER}. */
public final class SubscriptionPeriod {
    private static final String SHARE = "$share/";

    final Subscribe.Entry entry;
    private final String topicFilter;
    private final int session;
    private final long subscribeMillis;
    long subAckMillis = NEVER;
    long unsubscribeMillis = NEVER;
    long unsubAckMillis = NEVER;
    long sessionGoneMillis = NEVER;

    SubscriptionPeriod(Subscribe.Entry entry, int session, long subscribeMillis) {
        this.entry = entry;
        this.topicFilter = isShared() ? entry.filter().split("/", 3)[2] : entry.filter();
        this.session = session;
        this.subscribeMillis = subscribeMillis;
    }

    /** Whether it belongs to a shared group. */
    public boolean isShared() {
        return entry.filter().startsWith(SHARE);
    }

    /** Whether its filter matches a topic. */
    public boolean matches(String topic) {
        return Topics.matches(topicFilter, topic);
    }

    /** The requested QoS. */
    public QoS qos() {
        return entry.options().qos();
    }

    /** See {@link SimClient#session}. */
    public int session() {
        return session;
    }

    /** When the first SUBSCRIBE was sent. */
    public long subscribeMillis() {
        return subscribeMillis;
    }

    /** When the SUBACK arrived. */
    public long subAckMillis() {
        return subAckMillis;
    }

    /** When the first UNSUBSCRIBE was sent. */
    public long unsubscribeMillis() {
        return unsubscribeMillis;
    }

    /** When the UNSUBACK arrived. */
    public long unsubAckMillis() {
        return unsubAckMillis;
    }

    /** When a CONNACK said that the session is gone. */
    public long sessionGoneMillis() {
        return sessionGoneMillis;
    }
}
