package org.rmqtt.api.journal;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A store that times its disk, so that the broker notices a disk that neither fails nor finishes. A {@link Journal} or a command log may
 * implement it. Any other store can be registered as a service of this type, which gets it the alarm. Thread-safe; nothing blocks.
 */
@ConsumerType
public interface TimedStore {
    /** Its directory, for operators. */
    String location();

    /**
     * The age of the oldest outstanding I/O, or the duration of the last write if that is longer. It measures a lack of progress, so
     * a large write counts only with the time that its size does not explain.
     */
    long latencyMillis();

    /** Asks an idle store for a small synced write, so that {@link #latencyMillis} is up to date. */
    void probe();
}
