package org.rmqtt.simulator;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** What can go wrong in a run. Each run enables a random subset of the kinds that are switched on. */
public enum FaultKind {
    /** A process is killed, and started again. */
    CRASH(true),
    /** One or all machines lose power, with their unsynced writes. */
    POWER(true),
    /** A process is stopped, and continued. */
    PAUSE(true),
    /** One session loop, or the thread that applies the log, does not run. */
    STALL(true),
    /** Each fsync of a disk takes up to two seconds. */
    SLOW_DISK(true),
    /** The volume of a journal, of a log or of both finishes no fsync. */
    HUNG_DISK(true),
    /** Every fsync of such a volume takes a second and a half. */
    DEGRADED_DISK(true),
    /** The nodes are split into two sides, silently or with resets. */
    PARTITION(true),
    /** A node shuts down gracefully, and is started again. */
    TERMINATE(true),
    /** The cluster plug-in is updated in place. */
    UPDATE(true),
    /** The cluster plug-in is stopped with {@code on_stop} unset, and started again. */
    PLUGIN_STOP(true),
    /** The storage bundle is updated in place. */
    STORAGE_RESTART(true),
    /** The storage plug-in is unloaded, which means memory only, and loaded again. */
    STORAGE_UNLOAD(true),
    /** Writes to a disk fail. */
    FULL_DISK(true),
    /** Some or all fsyncs of a disk fail. */
    FAILING_FSYNC(true),
    /** A node is removed from the cluster, drained, dead or running, and added again with its disk or an empty one. */
    MEMBERSHIP(true),
    /** A node dies, and returns with an empty disk. */
    WIPE(true),
    /** A bit flips under a running node, or a node returns with a flipped bit, a truncated segment or a missing one. */
    ROT(true),
    /** One link is cut in one direction, on either port or on both. */
    ONE_WAY(true),
    /** One node or all nodes send with a low bandwidth. */
    NARROW_LINK(true),
    /** The system clocks of one node or of all nodes step. */
    CLOCK(true),
    /** The cluster plug-in is stopped, and the node keeps its clients. They miss messages then, so runs are expected to fail. */
    DETACH(false);

    private final boolean isOnByDefault;

    FaultKind(boolean isOnByDefault) {
        this.isOnByDefault = isOnByDefault;
    }

    /** The kinds that are on unless the command line says otherwise. */
    public static Set<FaultKind> defaults() {
        Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
        kinds.removeIf(kind -> !kind.isOnByDefault);
        return kinds;
    }

    /** Whether it ends a process, and with that all work that is only in its memory. */
    boolean endsProcess() {
        return this == CRASH || this == POWER || this == TERMINATE || this == WIPE || this == MEMBERSHIP;
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
