package org.rmqtt.state;

/** States of a release that offers the level with {@link InboxPlace}s. */
public final class StatesWithInboxes {
    /** That level. */
    public static final int LEVEL = BrokerState.KEEPS_INBOXES;

    private StatesWithInboxes() {}

    /** An empty state. */
    public static BrokerState create() {
        return new BrokerState(new StateObserver() {}, LEVEL);
    }
}
