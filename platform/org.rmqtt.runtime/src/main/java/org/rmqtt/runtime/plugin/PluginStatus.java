package org.rmqtt.runtime.plugin;

import java.time.Duration;

/**
 * Where a plug-in is in its lifecycle, at one moment.
 *
 * @param reason the cause in words for an operator; may be empty
 * @param age how long it has been in this state
 * @param isOverdue whether this state has a deadline, and that has passed
 */
public record PluginStatus(State state, Cause cause, String reason, Duration age, boolean isOverdue) {
    /** The states of the manual's table. A bundle with several plug-ins has the last state that any of them has. */
    public enum State {
        STOPPED,
        /** Its start has returned, its components run, and its {@code Readiness} has completed. */
        READY,
        /** Its start has returned, but it is not ready. */
        WAITING,
        STARTING,
        STOPPING,
        FAILED
    }

    /** Why a plug-in is stopped, waits or has failed. */
    public enum Cause {
        NONE,
        /** Its bundle runs, but the plug-in must be requested by name. */
        NOT_REQUESTED,
        /** The bundle is missing or does not resolve, so none of its code has run. */
        UNRESOLVED,
        ACTIVATOR,
        /** A component has failed, or lacks a service or its configuration. */
        COMPONENT,
        READINESS,
        /** A hook has thrown a {@link LinkageError} in one of its first calls. */
        LINKAGE
    }

    /** A state that has just begun. */
    public PluginStatus(State state, Cause cause, String reason) {
        this(state, cause, reason, Duration.ZERO, false);
    }

    PluginStatus(State state) {
        this(state, Cause.NONE, "");
    }

    /** The same with another reason. */
    public PluginStatus because(String otherReason) {
        return new PluginStatus(state, cause, otherReason, age, isOverdue);
    }

    /** Why the plug-in is not ready, as the predicate of a sentence; empty if it is ready. */
    String problem() {
        String predicate = switch (state) {
            case READY -> "";
            case STOPPED, STOPPING -> "has not started";
            case STARTING, WAITING -> "is not ready";
            case FAILED -> cause == Cause.READINESS ? "failed to become ready" : "failed to start";
        };
        return reason.isEmpty() ? predicate : predicate + ": " + reason;
    }
}
