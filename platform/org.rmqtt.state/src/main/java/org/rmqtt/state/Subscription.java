package org.rmqtt.state;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;

/** One subscription of one client. Written by the applier only. */
public final class Subscription {
    /** By this, messages for a client of another node come into the queue for that node. */
    public static final Subscription RELAYED =
            new Subscription(TopicFilter.parse("#").orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE));

    /** The one that each client has without asking, for messages that name it as their receiver. */
    public static final Subscription DIRECT =
            new Subscription(TopicFilter.parse("#").orElseThrow(), SubscriptionOptions.of(QoS.EXACTLY_ONCE));

    /** A filter that begins so only notes something for its session, and matches no message. */
    public static final String NOTE = "$rmqtt/as/";

    /** The note of a session whose queue is full and rejects publishers. */
    public static final String FULL = NOTE + "full";

    /** The note of a session whose connected client may no longer publish its will; see {@link ClientRecord#isWillDenied}. */
    public static final String DENIED_WILL = NOTE + "denied-will";

    private static final int MAX_SUBSCRIPTION_ID = 268_435_455;

    private final Object filter;
    private SubscriptionOptions options;
    private Object route;
    private long since;

    Subscription(TopicFilter filter, SubscriptionOptions options) {
        this.filter = PackedFilter.pack(filter);
        this.options = options;
    }

    /** The subscription identifier that ties the note {@link #DENIED_WILL} to a will, because an earlier release never removes the note. */
    public static int deniedWillId(String willTopic) {
        return 1 + Math.floorMod(willTopic.hashCode(), MAX_SUBSCRIPTION_ID);
    }

    /** What is subscribed to. */
    public TopicFilter filter() {
        return PackedFilter.unpack(filter);
    }

    /** What is subscribed to, see {@link PackedFilter}. */
    public Object packedFilter() {
        return filter;
    }

    /** The filter that topics are matched against. */
    public String matched() {
        return PackedFilter.filter(filter);
    }

    /** Whether it is a shared one. */
    public boolean isShared() {
        return filter instanceof TopicFilter whole && whole.isShared();
    }

    /** The whole filter as the client wrote it. */
    public String text() {
        return PackedFilter.text(filter);
    }

    /** How. */
    public SubscriptionOptions options() {
        return options;
    }

    void replace(SubscriptionOptions newOptions) {
        options = newOptions;
    }

    /** The log index of the SUBSCRIBE; a lower bound if it came with a snapshot or an import. No part of the state. */
    public long since() {
        return since;
    }

    void setSince(long index) {
        since = index;
    }

    /** What the read model keeps for this subscription; no part of the state. */
    public Object route() {
        return route;
    }

    /** Keeps something for the read model. */
    public void setRoute(Object newRoute) {
        route = newRoute;
    }
}
