package org.rmqtt.simulator.world;

import org.rmqtt.simulator.kernel.Scheduler;

/** The volume under one store, which may hang or stay slow. It outlives the node's processes. */
public final class SimVolume {
    private final Scheduler scheduler;
    private long hungSince;
    private long hungUntil;
    private long syncMillis;
    private long bytesPerSecond;

    SimVolume(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** No sync finishes or fails for so long. */
    public void hang(long millis) {
        hungSince = isHung() ? hungSince : scheduler.millis();
        hungUntil = Math.max(hungUntil, scheduler.millis() + millis);
    }

    /** Each sync takes so long; 0 ends that. */
    public void setSyncMillis(long millis) {
        syncMillis = millis;
    }

    /** Limits the throughput of the fsyncs of each file; 0 ends that. */
    public void setBytesPerSecond(long bytes) {
        bytesPerSecond = bytes;
    }

    /** How much longer a sync of so many bytes takes. */
    long transferMillis(long bytes) {
        return bytesPerSecond == 0 ? 0 : 1000 * bytes / bytesPerSecond;
    }

    private boolean isHung() {
        return scheduler.millis() < hungUntil;
    }

    /** How long a sync takes that starts at a given time. */
    long delayMillis(long startMillis) {
        return Math.max(0, hungUntil - startMillis) + syncMillis;
    }

    boolean isHealthy() {
        return !isHung() && syncMillis == 0;
    }

    /** For a store that syncs without a pause: whether a sync has ended within the last so many milliseconds. */
    boolean hasSynced(long withinMillis) {
        return !isHung() && (syncMillis == 0 || scheduler.millis() % syncMillis < withinMillis);
    }

    /** What such a store measures. */
    long latencyMillis() {
        return Math.max(syncMillis, isHung() ? scheduler.millis() - hungSince : 0);
    }
}
