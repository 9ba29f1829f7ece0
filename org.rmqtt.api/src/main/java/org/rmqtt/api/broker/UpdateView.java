package org.rmqtt.api.broker;

/**
 * Whether an update to this release can still be rolled back.
 *
 * @param level the level of the data that the cluster, or a node without one, writes now
 * @param releaseLevel the level that it writes after the update is finalized
 * @param finalizesInMillis the time until the update is finalized automatically; -1 if it is finalized, or while there is an obstacle
 * @param obstacle why it cannot be finalized now; otherwise empty
 */
public record UpdateView(int level, int releaseLevel, long finalizesInMillis, String obstacle) {
    /** Whether the data is at the level of this release, so that only releases of that level can run on it. */
    public boolean isFinalized() {
        return level >= releaseLevel;
    }
}
