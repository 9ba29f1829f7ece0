package org.rmqtt.core.routing;

import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;

/** A list of subscribers for each loop. One thread at a time writes; any number read. */
final class LoopLists implements LocalSubscribers {
    /** No subscriber on any loop; nothing is added to it. */
    static final LocalSubscribers NOBODY = new LoopLists(Long.SIZE);

    private final SubscriberList[] lists;
    private volatile long loopMask;
    private volatile int count;

    LoopLists(int loops) {
        this.lists = new SubscriberList[loops];
    }

    @Override
    public long loopMask() {
        return loopMask;
    }

    @Override
    public int count() {
        return count;
    }

    void add(LocalSubscription subscription) {
        int loop = subscription.loop();
        SubscriberList list = lists[loop];
        if (list == null) {
            list = new SubscriberList();
            lists[loop] = list;
        }
        list.add(subscription);
        count = count + 1;
        loopMask |= 1L << loop;
    }

    void remove(LocalSubscription subscription) {
        int loop = subscription.loop();
        lists[loop].remove(subscription);
        count = count - 1;
        if (lists[loop].size() == 0) {
            loopMask &= ~(1L << loop);
        }
    }

    private LocalSubscription[] slots(int loop) {
        SubscriberList list = lists[loop];
        return list == null ? SubscriberList.NOBODY : list.slots();
    }

    @Override
    public void deliverOn(int loop, long turn, Message message, SharedFrames frames, RoutingTable table, long index) {
        LocalSubscription[] slots = slots(loop);
        SharedFrames shared = slots.length > 1 ? frames : null;
        for (int i = 0; i < slots.length; i++) {
            LocalSubscription subscription = SubscriberList.at(slots, i);
            if (subscription != null) {
                subscription.giveOn(loop, turn, message, shared, table, index);
            }
        }
    }

    @Override
    public void gatherOn(
            int loop, long turn, Message message, List<LocalClient> firsts, RoutingTable table, long index) {
        LocalSubscription[] slots = slots(loop);
        for (int i = 0; i < slots.length; i++) {
            LocalSubscription subscription = SubscriberList.at(slots, i);
            if (subscription != null) {
                subscription.gatherOn(loop, turn, message, firsts, table, index);
            }
        }
    }

    @Override
    public void deliverRetainedOn(int loop, Message message, long after) {
        LocalSubscription[] slots = slots(loop);
        for (int i = 0; i < slots.length; i++) {
            LocalSubscription subscription = SubscriberList.at(slots, i);
            if (subscription != null) {
                subscription.deliverRetainedOn(loop, message, after);
            }
        }
    }

    @Override
    public boolean has(LocalClient client, String text) {
        return anyMatchOn(client.loop().index(), subscription -> subscription.has(client, text));
    }

    @Override
    public boolean has(LocalClient client) {
        return anyMatchOn(client.loop().index(), subscription -> subscription.has(client));
    }

    @Override
    public boolean anyMatch(Predicate<LocalSubscription> test) {
        for (long rest = loopMask; rest != 0; rest &= rest - 1) {
            if (anyMatchOn(Long.numberOfTrailingZeros(rest), test)) {
                return true;
            }
        }
        return false;
    }

    private boolean anyMatchOn(int loop, Predicate<LocalSubscription> test) {
        LocalSubscription[] slots = slots(loop);
        for (int i = 0; i < slots.length; i++) {
            LocalSubscription subscription = SubscriberList.at(slots, i);
            if (subscription != null && test.test(subscription)) {
                return true;
            }
        }
        return false;
    }
}
