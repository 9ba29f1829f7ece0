package org.rmqtt.api.broker;

import java.util.List;

/**
 * A store that all clients of a node share, and its largest owners. All sizes are estimates in bytes.
 *
 * @param limit 0 if the store has none
 * @param owners the largest first
 */
public record SpaceView(Store store, long used, long limit, List<Share> owners) {
    /** The stores whose last tenth is reserved for small owners. */
    public enum Store {
        /** The session storage on disk. */
        JOURNAL,
        /** The memory for client state. */
        STATE,
        /** The memory for the index of retained messages, and for those that are not persisted. */
        RETAINED,
        /** The memory for delayed messages, or their number if that limit is nearer. */
        DELAYED,
        /** The memory for wills. */
        WILLS
    }

    /**
     * What one owner has in a store.
     *
     * @param count sessions in the memory for client state, and messages in the other stores
     * @param isLarge whether the owner gets no more while the store is above 90 % of its limit
     */
    public record Share(SpaceOwner owner, long bytes, long count, boolean isLarge) {}
}
