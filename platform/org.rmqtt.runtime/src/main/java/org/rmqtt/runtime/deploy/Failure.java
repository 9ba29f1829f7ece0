package org.rmqtt.runtime.deploy;

import org.rmqtt.runtime.plugin.PluginStatus;

/**
 * Why a jar does not work.
 *
 * @param hasRun whether its code has run. Otherwise another attempt is harmless, and may succeed with other bundles
 */
record Failure(String reason, boolean hasRun) {
    static final Failure SUPERSEDED = new Failure("the bundle was changed again before it had started", false);

    static Failure of(Exception e) {
        return new Failure(
                e.getCause() == null ? String.valueOf(e.getMessage()) : e.getMessage() + " " + e.getCause(), false);
    }

    static Failure of(PluginStatus status) {
        return new Failure(status.reason(), status.cause() != PluginStatus.Cause.UNRESOLVED);
    }
}
