package org.rmqtt.simulator.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.simulator.kernel.Scheduler;

/** The subscriptions that a client wants, the request that gets it there, and their history. */
final class ClientSubscriptions {
    private static final int PACKET_ID = 65_000;

    private final Scheduler scheduler;
    private final List<Subscribe.Entry> wanted = new ArrayList<>();
    private final List<SubscriptionPeriod> history = new ArrayList<>();

    /** The periods of the current session that the client has not asked to end. */
    private final List<SubscriptionPeriod> open = new ArrayList<>();

    private final List<SubscriptionPeriod> ending = new ArrayList<>();
    private boolean needsSubscribe;
    private int session;

    ClientSubscriptions(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    List<Subscribe.Entry> wanted() {
        return wanted;
    }

    List<SubscriptionPeriod> history() {
        return history;
    }

    int session() {
        return session;
    }

    /** Whether the broker has confirmed all changes. */
    boolean isSettled() {
        return !needsSubscribe && ending.isEmpty();
    }

    void add(String filter, QoS qos) {
        wanted.add(new Subscribe.Entry(filter, SubscriptionOptions.of(qos)));
        needsSubscribe = true;
    }

    void remove(String filter) {
        wanted.removeIf(entry -> entry.filter().equals(filter));
        open.stream().filter(period -> period.entry.filter().equals(filter)).forEach(ending::add);
        open.removeAll(ending);
    }

    /** The packet to send now, unless all is settled. */
    Optional<MqttPacket> nextRequest() {
        long now = scheduler.millis();
        if (!ending.isEmpty()) {
            ending.forEach(period -> period.unsubscribeMillis = Math.min(period.unsubscribeMillis, now));
            List<String> filters =
                    ending.stream().map(period -> period.entry.filter()).toList();
            return Optional.of(new Unsubscribe(PACKET_ID, filters, PropertySet.NONE));
        }
        if (!needsSubscribe) {
            return Optional.empty();
        }
        for (Subscribe.Entry entry : wanted) {
            if (open.stream().noneMatch(period -> period.entry.equals(entry))) {
                SubscriptionPeriod period = new SubscriptionPeriod(entry, session, now);
                open.add(period);
                history.add(period);
            }
        }
        return Optional.of(new Subscribe(PACKET_ID, List.copyOf(wanted), PropertySet.NONE));
    }

    void onSubAck() {
        needsSubscribe = false;
        open.forEach(period -> period.subAckMillis = Math.min(period.subAckMillis, scheduler.millis()));
    }

    void onUnsubAck() {
        ending.forEach(period -> period.unsubAckMillis = scheduler.millis());
        ending.clear();
    }

    /** The broker has said that it has no session. */
    void onSessionGone() {
        history.forEach(period -> period.sessionGoneMillis = Math.min(period.sessionGoneMillis, scheduler.millis()));
        onSessionUncertain();
    }

    /** The broker's session may be one that began on a connection whose CONNACK was lost. */
    void onSessionUncertain() {
        session++;
        open.clear();
        ending.clear();
        needsSubscribe = !wanted.isEmpty();
    }
}
