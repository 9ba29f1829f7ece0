package org.rmqtt.core.routing;

import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.state.PackedFilter;
import org.rmqtt.state.Subscription;

/** A subscription of a client of this node, where the publish path finds it. Alone for its filter it is all its routes. */
public final class LocalSubscription implements FilterRoutes, LocalSubscribers {
    static final int ALONE = -1;
    private static final int GONE = -2;

    private final LocalClient client;
    private final Object filter;
    private final long since;
    private final Share share;
    private volatile SubscriptionOptions options;

    /** The place in the list that it is in. */
    volatile int slot = ALONE;

    /** A subscription as it is in the shared state, made at a log index. */
    public LocalSubscription(LocalClient client, Subscription subscription, long since) {
        this.since = since;
        this.client = client;
        this.filter = subscription.packedFilter();
        this.options = subscription.options();
        this.share = subscription.isShared() ? new Share(subscription.filter()) : null;
    }

    /** Whose subscription it is. */
    public LocalClient client() {
        return client;
    }

    /** The filter without any prefix. */
    public String filter() {
        return PackedFilter.filter(filter);
    }

    /** What is kept with a message that comes by it; null if it is no shared one. */
    public Share share() {
        return share;
    }

    /** The log index from which messages are routed to it, here or on a node from which its session has moved. */
    public long since() {
        return since;
    }

    /** The options of now; any thread. */
    public SubscriptionOptions options() {
        return options;
    }

    void replace(SubscriptionOptions newOptions) {
        options = newOptions;
    }

    /** Nothing leads here any more but a match of before, which no longer delivers to it. */
    void leave() {
        slot = GONE;
    }

    /** The index of the loop of the client. */
    int loop() {
        return client.loop().index();
    }

    private boolean isOn(int loop) {
        return loop() == loop && slot != GONE;
    }

    // ---- alone for its filter, or called by the list that it is in

    @Override
    public LocalSubscribers local() {
        return this;
    }

    @Override
    public long loopMask() {
        return 1L << loop();
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public void deliverOn(int loop, long turn, Message message, SharedFrames frames, RoutingTable table, long index) {
        giveOn(loop, turn, message, null, table, index);
    }

    /** As {@link #deliverOn}, with frames that others share; null if it is alone. */
    void giveOn(int loop, long turn, Message message, SharedFrames shared, RoutingTable table, long index) {
        if (isOn(loop) && client.takes(RoutingTable.since(table, index))) {
            client.deliver(message, this, shared);
        }
    }

    @Override
    public void gatherOn(
            int loop, long turn, Message message, List<LocalClient> firsts, RoutingTable table, long index) {
        if (isOn(loop) && client.takes(RoutingTable.since(table, index)) && client.gather(turn, message, this)) {
            firsts.add(client);
        }
    }

    @Override
    public void deliverRetainedOn(int loop, Message message, long after) {
        if (isOn(loop) && since > after) {
            client.deliverRetained(message, this);
        }
    }

    @Override
    public boolean has(LocalClient someClient, String text) {
        return has(someClient) && PackedFilter.text(filter).equals(text);
    }

    @Override
    public boolean has(LocalClient someClient) {
        return client == someClient && slot != GONE;
    }

    @Override
    public boolean anyMatch(Predicate<LocalSubscription> test) {
        return slot != GONE && test.test(this);
    }
}
