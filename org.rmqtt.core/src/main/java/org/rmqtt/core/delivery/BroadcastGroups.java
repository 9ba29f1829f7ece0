package org.rmqtt.core.delivery;

/** What the nodes of a broadcast cluster know about the room in each other's shared groups. Thread-safe. */
public interface BroadcastGroups {
    /** There is no broadcast cluster. */
    BroadcastGroups NONE = new BroadcastGroups() {
        @Override
        public void reportFull(SharedPick member, boolean isFull) {}

        @Override
        public boolean hasRoomOnPeer(String filter) {
            return false;
        }
    };

    /** A member of this node has become full, or has room again. */
    void reportFull(SharedPick member, boolean isFull);

    /** Whether another node has a connected member with room in the group of a shared filter. */
    boolean hasRoomOnPeer(String filter);
}
